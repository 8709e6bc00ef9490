# a10: the addresses of a deleted EgressIP are free, even if its node is deleted too (ovnk#6450, OCPBUGS-85540).
nodes:
  n1: { address: 10.0.1.11/24, labels: { k8s.ovn.org/egress-assignable: '' } }
egressips:
  e1: { addresses: [10.0.1.100] }
---
step: e1 has the address
expect: { status: { e1: { 10.0.1.100: n1 } } }
---
step: e1 is deleted, and e2 requests the address at the same moment
delete: e1
egressips:
  e2: { addresses: [10.0.1.100] }
expect: { status: { e2: { 10.0.1.100: n1 } } }
---
step: e2 and the node are deleted together
delete: [e2, node/n1]
expect: { writes: 0 }
---
step: the node returns, and e3 requests the address
nodes:
  n1: { address: 10.0.1.11/24, labels: { k8s.ovn.org/egress-assignable: '' } }
egressips:
  e3: { addresses: [10.0.1.100] }
advance: 10s
expect: { status: { e3: { 10.0.1.100: n1 } } }
---
step: e4 is created and deleted before its status is written, then created again
egressips:
  e4: { addresses: [10.0.1.101] }
delete: e4
expect: { writes: 0 }
---
step: the same again
egressips:
  e4: { addresses: [10.0.1.101] }
expect: { status: { e4: { 10.0.1.101: n1 } } }
