# a11: an EgressIP gets a freed address or place without any change of a node (ovnk#2776).
nodes:
  n1: { address: 10.0.1.11/24, labels: { k8s.ovn.org/egress-assignable: '' } }
egressips:
  e1: { addresses: [10.0.1.100] }
---
step: e2 waits for the address, e3 for a second node
egressips:
  e2: { addresses: [10.0.1.100] }
  e3: { addresses: [10.0.1.101, 10.0.1.102] }
expect:
  status: { e1: { 10.0.1.100: n1 }, e2: none, e3: { 10.0.1.101: n1 } }
---
step: e1 is deleted
delete: e1
expect: { status: { e2: { 10.0.1.100: n1 } } }
---
step: the first address of e3 is removed from its spec
patch: { e3: { spec: { egressIPs: [10.0.1.102] } } }
expect: { status: { e3: { 10.0.1.102: n1 } } }
