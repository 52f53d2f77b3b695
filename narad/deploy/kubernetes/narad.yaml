# Three nodes that elect a leader, each with a disk of its own. They need the secrets of narad/deploy/README.md first.
apiVersion: v1
kind: Service
metadata: {name: narad, labels: {app: narad}}
spec:
  selector: {app: narad}
  ports: [{name: api, port: 7942}]
---
# The nodes' own names: narad-0.narad-nodes and so on. A node needs the others before it is ready.
apiVersion: v1
kind: Service
metadata: {name: narad-nodes, labels: {app: narad}}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {app: narad}
  ports: [{name: api, port: 7942}, {name: raft, port: 7943}, {name: rpc, port: 7944}]
---
apiVersion: v1
kind: ConfigMap
metadata: {name: narad, labels: {app: narad}}
data:
  narad.json: |
    {
      "http": {"addr": ":7942", "tls_cert_file": "/etc/narad-tls/tls.crt", "tls_key_file": "/etc/narad-tls/tls.key"},
      "cluster": {
        "addr": ":7943",
        "peers": ["narad-0@narad-0.narad-nodes:7943", "narad-1@narad-1.narad-nodes:7943", "narad-2@narad-2.narad-nodes:7943"],
        "tls_cert_file": "/etc/narad-tls/tls.crt", "tls_key_file": "/etc/narad-tls/tls.key", "tls_ca_file": "/etc/narad-tls/ca.crt"
      },
      "storage": {"data_dir": "/var/lib/narad"},
      "remotes": {"api_hop_encrypted": true}
    }
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: {name: narad, labels: {app: narad}}
spec:
  maxUnavailable: 1
  selector: {matchLabels: {app: narad}}
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: narad, labels: {app: narad}}
spec:
  replicas: 3
  serviceName: narad-nodes
  podManagementPolicy: Parallel # the first is ready only with a second
  selector: {matchLabels: {app: narad}}
  template:
    metadata: {labels: {app: narad}}
    spec:
      enableServiceLinks: false # their variables begin with NARAD_ too
      terminationGracePeriodSeconds: 30
      securityContext: {runAsNonRoot: true, runAsUser: 10001, runAsGroup: 10001, fsGroup: 10001, seccompProfile: {type: RuntimeDefault}}
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm: {topologyKey: kubernetes.io/hostname, labelSelector: {matchLabels: {app: narad}}}
      containers:
        - name: narad
          image: narad:0.1.0
          args: [serve, --config, /etc/narad/narad.json]
          env:
            - {name: NARAD_NODE_ID, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
            - {name: NARAD_CLUSTER_SECRET, valueFrom: {secretKeyRef: {name: narad, key: cluster-secret}}}
            - {name: NARAD_ADMIN_PASSWORD, valueFrom: {secretKeyRef: {name: narad, key: admin-password}}}
          ports: [{name: api, containerPort: 7942}, {name: raft, containerPort: 7943}, {name: rpc, containerPort: 7944}]
          readinessProbe: {httpGet: {path: /readyz, port: api, scheme: HTTPS}, periodSeconds: 5, timeoutSeconds: 3}
          livenessProbe: {httpGet: {path: /healthz, port: api, scheme: HTTPS}, periodSeconds: 10, timeoutSeconds: 5, failureThreshold: 6}
          startupProbe: {httpGet: {path: /healthz, port: api, scheme: HTTPS}, periodSeconds: 5, timeoutSeconds: 3, failureThreshold: 120}
          resources: {requests: {cpu: 500m, memory: 1Gi}}
          securityContext: {allowPrivilegeEscalation: false, readOnlyRootFilesystem: true, capabilities: {drop: [ALL]}}
          volumeMounts:
            - {name: data, mountPath: /var/lib/narad}
            - {name: settings, mountPath: /etc/narad}
            - {name: tls, mountPath: /etc/narad-tls}
      volumes:
        - {name: settings, configMap: {name: narad}}
        - {name: tls, secret: {secretName: narad-tls}}
  volumeClaimTemplates:
    - metadata: {name: data}
      spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 20Gi}}}
