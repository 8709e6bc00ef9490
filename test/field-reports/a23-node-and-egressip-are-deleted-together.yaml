# a23, a24: deleting a node and an EgressIP in any order leaves nothing behind (ovnk#3008).
nodes:
  n1: { address: 10.0.1.11/24, labels: { k8s.ovn.org/egress-assignable: '' } }
  n2: { address: 10.0.1.12/24, labels: { k8s.ovn.org/egress-assignable: '' } }
egressips:
  e1: { addresses: [10.0.1.101] }
  e2: { addresses: [10.0.1.102] }
---
step: both addresses are assigned
expect: { status: { e1: { 10.0.1.101: n1 }, e2: { 10.0.1.102: n2 } } }
---
step: the node is deleted first, or the EgressIP
delete: [node/n1, e1, e2, node/n2]
advance: 10m
expect: { writes: 0 }
---
step: the names are used again
nodes:
  n1: { address: 10.0.1.11/24, labels: { k8s.ovn.org/egress-assignable: '' } }
egressips:
  e1: { addresses: [10.0.1.102] }
advance: 10s
expect: { status: { e1: { 10.0.1.102: n1 } } }
