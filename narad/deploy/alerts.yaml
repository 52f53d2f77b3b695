# Prometheus rules for Narad. They take each cluster to be one job.
# Set the 300 seconds of NaradLinkBehind to what you may lose in a failover. The headroom rules expect a retention of more than 12 hours.
groups:
  - name: narad-links
    rules:
      - alert: NaradLinkNeedsOperator
        expr: max by (job, parent, child, state) (narad_fanout_remote_state{state!~"running|paused|unavailable|throttled|unknown"}) == 1
        labels: {severity: page}
        annotations:
          summary: "Link {{ $labels.child }} is {{ $labels.state }}"
          description: "Waiting does not end this state. Run `narad topic children {{ $labels.parent }}` and follow the table of states in docs/links.md."
      - alert: NaradLinkStalled
        expr: max by (job, parent, child) (narad_fanout_remote_state{state=~"unavailable|throttled|unknown"}) == 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Link {{ $labels.child }} has been stalled for 5 minutes"
          description: "Check the target, its limits and the network. `narad topic children {{ $labels.parent }}` shows the state."
      - alert: NaradLinkBehind
        expr: max by (job, parent, child) (narad_fanout_remote_lag_seconds) > 300
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "Link {{ $labels.child }} is {{ $value | humanizeDuration }} behind"
          description: "If the link runs, give it more lanes or bandwidth. Otherwise mend what its state names."
      - alert: NaradLinkHeadroomLow
        expr: min by (job, parent, child) (narad_fanout_remote_retention_headroom_seconds) < 12 * 3600
        labels: {severity: warning}
        annotations:
          summary: "Link {{ $labels.child }} loses records in {{ $value | humanizeDuration }}"
          description: "Get the link running, or increase the retention of {{ $labels.parent }}."
      - alert: NaradLinkHeadroomCritical
        expr: min by (job, parent, child) (narad_fanout_remote_retention_headroom_seconds) < 4 * 3600
        labels: {severity: page}
        annotations:
          summary: "Link {{ $labels.child }} loses records in {{ $value | humanizeDuration }}"
          description: "Increase the retention of {{ $labels.parent }} first, then get the link running."
      - alert: NaradLinkSilent
        expr: >-
          max by (job, instance, parent, child) (narad_fanout_remote_lag_seconds) > 0
          unless on (job, instance, parent, child) (time() - narad_fanout_remote_last_success_timestamp_seconds < 300)
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has records for {{ $labels.child }} and no success in the last 5 minutes"
          description: "Check the way from this node to the target with `narad remote test`. Resume the link if it is paused."
      - alert: NaradChildLostRecords
        expr: sum by (job, parent, child) (increase(narad_fanout_child_dropped_messages[15m])) > 0
        labels: {severity: page}
        annotations:
          summary: "Retention deleted records before {{ $labels.child }} had them"
          description: "The log names the offsets. Increase the retention of {{ $labels.parent }}, and have the records produced again."
      - alert: NaradLinkSkippedRecords
        expr: sum by (job, parent, child) (increase(narad_fanout_remote_skipped_records_total[15m])) > 0
        labels: {severity: warning}
        annotations:
          summary: "Link {{ $labels.child }} skipped records"
          description: "The audit lines of the log say who skipped which. Tell the consumers on the target."
  - name: narad-remotes
    rules:
      - alert: NaradDestinationRefused
        expr: >-
          increase(narad_remote_destination_refused_total[15m]) > 0
          or (narad_remote_destination_refused_total > 0 unless narad_remote_destination_refused_total offset 15m)
        labels: {severity: page}
        annotations:
          summary: "{{ $labels.instance }} refused to connect to {{ $labels.remote }} ({{ $labels.reason }})"
          description: "Find out who changed the URL or its DNS entry. If the destination is right, allow it in the settings remotes.*."
      - alert: NaradCredentialUnusable
        expr: narad_remote_credential_state{state=~"credential_unreadable|node_insecure"} == 1
        labels: {severity: page}
        annotations:
          summary: "{{ $labels.instance }} cannot use the password of {{ $labels.remote }} ({{ $labels.state }})"
          description: "Restart the node with NARAD_CLUSTER_SECRET_PREVIOUS if it is unreadable, without security.allow_legacy_cluster_auth if the node is insecure."
      - alert: NaradHeldBytesHigh
        expr: narad_remote_held_bytes > 0.8 * narad_remotes_max_held_bytes
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Waiting links fill their memory on {{ $labels.instance }}"
          description: "Get them running or increase remotes.max_held_bytes. Beyond it records are read from the disk again; none is lost."
      - alert: NaradPasswordOld
        expr: max by (job, remote) (narad_remote_credential_age_seconds) > 80 * 86400
        labels: {severity: warning}
        annotations:
          summary: "The password of {{ $labels.remote }} is older than 80 days"
          description: "Change it as docs/links.md describes."
      - alert: NaradPasswordUnderOldKey
        expr: min by (job, remote) (narad_remote_credential_key_current) == 0
        for: 1d
        labels: {severity: warning}
        annotations:
          summary: "The password of {{ $labels.remote }} still needs the previous cluster secret"
          description: "Run `narad remote reencrypt`, then remove NARAD_CLUSTER_SECRET_PREVIOUS."
      - alert: NaradKeyWornOut
        expr: max by (job, key) (narad_remote_key_seals) > 2 ^ 29
        labels: {severity: warning}
        annotations:
          summary: "The cluster secret has encrypted too many passwords"
          description: "Rotate it as docs/operate.md describes."
  - name: narad-nodes
    rules:
      - alert: NaradIngressFailed
        expr: narad_ingress_wal_failed == 1
        labels: {severity: page}
        annotations:
          summary: "The ingress log of {{ $labels.instance }} has failed"
          description: "It hands produces to another member, and refuses them if there is none. Check its disk, then restart it."
      - alert: NaradIngressBacklog
        expr: narad_ingress_dispatch_backlog_records > 100000
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Records accepted by {{ $labels.instance }} do not reach their partitions"
          description: "Look for a dead node with `narad cluster members`, and for a full disk."
      - alert: NaradConsumersLostRecords
        expr: sum by (job, topic) (increase(narad_consumer_dropped_messages[15m])) > 0
        labels: {severity: warning}
        annotations:
          summary: "Retention deleted records of {{ $labels.topic }} that nobody had acknowledged"
          description: "Add consumers or increase the retention. Silence this for a topic that only children read."
      - alert: NaradRecordsDamaged
        expr: increase(narad_errors_total{kind="damaged"}[15m]) > 0 or increase(narad_consumer_corrupt_skipped_total[15m]) > 0
        labels: {severity: page}
        annotations:
          summary: "Consumers meet damaged records on {{ $labels.instance }}"
          description: "Find the partition whose consumer lag does not fall. Check the disk and restore its files from a backup."
      - alert: NaradDiskAlmostFull
        expr: narad_data_dir_available_bytes / narad_data_dir_capacity_bytes < 0.1
        for: 1m
        labels: {severity: page}
        annotations:
          summary: "{{ $labels.instance }} has {{ $value | humanizePercentage }} of its disk left"
          description: "Enlarge the disk, shorten the retention of the largest topics, or move partitions away."
      - alert: NaradNoLeader
        expr: narad_raft_has_leader == 0
        for: 1m
        labels: {severity: page}
        annotations:
          summary: "{{ $labels.instance }} knows no leader"
          description: "Check that most nodes run and reach each other. Until then topics, users and links cannot be changed."
      - alert: NaradMoveBlocked
        expr: max by (job, reason) (narad_moves_blocked) > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "A move cannot go on ({{ $labels.reason }})"
          description: "Run `narad cluster moves`. Bring the node back or abort the move."
      - alert: NaradDecommissionBlocked
        expr: max by (job, node, reason) (narad_decommission_blocked) > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.node }} cannot leave ({{ $labels.reason }})"
          description: "Run `narad cluster members`, which says what it waits for."
      - alert: NaradRaftCertificateEnds
        expr: narad_raft_tls_cert_not_after_seconds - time() < 7 * 86400
        labels: {severity: warning}
        annotations:
          summary: "A Raft certificate of {{ $labels.instance }} ends within 7 days ({{ $labels.kind }})"
          description: "Replace the files of cluster.tls_* and restart the nodes one by one."
