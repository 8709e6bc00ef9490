# c04: capacity 0 means no address; a missing or empty capacity means no limit (OCPBUGS-60806).
settings: { platform: AWS }
---
nodes:
  zero: { address: 10.0.1.11/24, capacity: { ipv4: 0 }, labels: { case: zero } }
  empty: { address: 10.0.1.12/24, capacity: {}, labels: { case: empty } }
  missing:
    address: 10.0.1.13/24
    labels: { case: missing }
    annotations:
      cloud.network.openshift.io/egress-ipconfig: '[{"interface":"e","ifaddr":{"ipv4":"10.0.1.0/24"}}]'
egressips:
  e-zero: { addresses: [10.0.1.101], on: case=zero }
  e-empty: { addresses: [10.0.1.102], on: case=empty }
  e-missing: { addresses: [10.0.1.103], on: case=missing }
---
step: only the node with 0 hosts nothing
expect:
  status: { e-zero: none, e-empty: { 10.0.1.102: empty }, e-missing: { 10.0.1.103: missing } }
  events: { e-zero: 'NoAvailableNode: full' }
---
step: 0 becomes 1
annotate:
  zero: { cloud.network.openshift.io/egress-ipconfig: '[{"interface":"e","ifaddr":{"ipv4":"10.0.1.0/24"},"capacity":{"ipv4":1}}]' }
expect: { status: { e-zero: { 10.0.1.101: zero } } }
