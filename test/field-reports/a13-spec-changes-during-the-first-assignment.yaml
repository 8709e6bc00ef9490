# a13: if the spec changes before the first status is written, the last spec applies (ovnk#3105).
nodes:
  n1: { address: 10.0.1.11/24, labels: { k8s.ovn.org/egress-assignable: '' } }
  n2: { address: 10.0.1.12/24, labels: { k8s.ovn.org/egress-assignable: '' } }
---
step: the EgressIP is created and changed at once
egressips:
  e1: { addresses: [10.0.1.101] }
patch: { e1: { spec: { egressIPs: [10.0.1.102] } } }
expect: { status: { e1: { 10.0.1.102: n1 } } }
---
step: the address that it no longer requests is free
egressips:
  e2: { addresses: [10.0.1.101] }
expect: { status: { e1: { 10.0.1.102: n1 }, e2: { 10.0.1.101: n2 } } }
