# b09: a node stays unreachable when an address is created again (sdn#503).
nodes:
  n1: { address: 10.0.1.11/24, labels: { k8s.ovn.org/egress-assignable: '' } }
  n2: { address: 10.0.1.12/24, labels: { k8s.ovn.org/egress-assignable: '' } }
egressips:
  e1: { addresses: [10.0.1.100] }
---
step: n1 does not answer
reachable: { n1: false }
advance: 10s
expect: { status: { e1: { 10.0.1.100: n2 } } }
---
step: the address is removed and added again
patch: { e1: { spec: { egressIPs: [] } } }
---
step: once more
patch: { e1: { spec: { egressIPs: [10.0.1.100, 10.0.1.101] } } }
expect: { status: { e1: { 10.0.1.100: n2 } } }
---
step: all EgressIPs are deleted, so nothing is probed; then one is created
delete: e1
advance: 1m
expect: { probed: none }
---
step: n1 is probed before it is used
egressips:
  e2: { addresses: [10.0.1.102, 10.0.1.103] }
advance: 2s
expect: { status: { e2: { 10.0.1.102: n2 } }, probed: [n1, n2] }
