# a08: a conflict of the first address does not affect the other addresses (ovnk#5973).
nodes:
  n1: { address: 10.0.1.11/24, labels: { k8s.ovn.org/egress-assignable: '' } }
  n2: { address: 10.0.1.12/24, labels: { k8s.ovn.org/egress-assignable: '' } }
---
step: the first address is also an address of n2
egressips:
  e1: { addresses: [10.0.1.12, 10.0.1.100] }
expect:
  status: { e1: { 10.0.1.12: none, 10.0.1.100: [n1, n2] } }
  events: { e1: 'EgressIPConflict: 10.0.1.12 is conflicting with a host (n2)' }
