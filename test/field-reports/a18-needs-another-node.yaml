# a18: an address without a node says that the other addresses of its EgressIP are the reason (ovnk#6801).
nodes:
  n1: { address: 10.0.1.11/24, labels: { k8s.ovn.org/egress-assignable: '' } }
  n2: { address: 10.0.1.12/24, labels: { k8s.ovn.org/egress-assignable: '' } }
---
step: three addresses, two nodes
egressips:
  e1: { addresses: [10.0.1.101, 10.0.1.102, 10.0.1.103] }
expect:
  status: { e1: { 10.0.1.101: n1, 10.0.1.102: n2, 10.0.1.103: none } }
  events: { e1: 'UnassignedRequest: the EgressIP needs another node (n1 already has 10.0.1.101' }
