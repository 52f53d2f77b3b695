# yaml-language-server: $schema=../schema.json
# The authority of the target is rotated and back, over a bundle of both.
#
# The authority is rotated as it should be, and back: the remote trusts both, with the new one second; the target shows a certificate of the new one;
# the remote trusts the new one alone; it trusts both again; the target goes back. No handshake fails on the way.
#
# What breaks it: a bundle of which the first certificate alone counts; a client that keeps its pool of trust over a change; a remote that goes on
# showing when the old certificate ends.
name: a rotated authority
covers: [password-opens-once, https-and-verified, states-clear-by-themselves]
topics: {orders: }
remotes: {b: {limits: {conn_max_age_ms: 10000}}}
links: [{parent: orders, child: orders-to-b}]
load: [{topic: orders, rate: 50/s, for: 100s, keys: 50, batch: 10}]
faults:
  - {at: 15s, for: 45s, between: [source, target], tls: other_ca}
steps:
  - {at: 8s, action: remote_ca, to: both}
  - {at: 12s, action: look, link: orders-to-b, shows: {certificate_days: "== 365"}}
  - {at: 28s, action: look, link: orders-to-b, shows: {certificate_days: "== 300"}}
  - {at: 30s, action: remote_ca, to: other}
  - {at: 45s, action: remote_ca, to: both}
expect:
  drained: 60s
  never: {orders-to-b: [tls_failed, auth_failed, destination_refused]}
  metrics: {narad_remote_credential_decrypts_total: "== 4"}
