# a33: if two EgressIPs request one address, the older gets it and the other is told who has it (ovnk#3683).
nodes:
  n1: { address: 10.0.1.11/24, labels: { k8s.ovn.org/egress-assignable: '' } }
egressips:
  z-older: { addresses: [10.0.1.100] }
---
step: the older EgressIP
advance: 1m
expect: { status: { z-older: { 10.0.1.100: n1 } } }
---
step: the newer one
egressips:
  a-younger: { addresses: [10.0.1.100] }
expect:
  status: { z-older: { 10.0.1.100: n1 }, a-younger: none }
  events: { a-younger: 'UnsupportedRequest: already allocated for EgressIP: z-older on n1' }
