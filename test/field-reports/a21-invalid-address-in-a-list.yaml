# a21: an invalid address is reported, and the valid ones stay where they are (ds-ovnk#349).
nodes:
  n1: { address: 10.0.1.11/24, labels: { k8s.ovn.org/egress-assignable: '' } }
egressips:
  e1: { addresses: [10.0.1.100] }
---
step: a valid address
expect: { status: { e1: { 10.0.1.100: n1 } } }
---
step: an octet is out of range
patch: { e1: { spec: { egressIPs: [10.0.1.100, 10.0.0.300] } } }
expect:
  status: { e1: { 10.0.1.100: n1 } }
  events: { e1: 'InvalidEgressIP: 10.0.0.300' }
  writes: 0
---
step: a range instead of an address
patch: { e1: { spec: { egressIPs: [10.0.1.100, 10.0.0.0/24] } } }
expect:
  status: { e1: { 10.0.1.100: n1 } }
  events: { e1: 'InvalidEgressIP: 10.0.0.0/24' }
  writes: 0
---
step: the invalid address is not retried
advance: 10m
expect: { events: { e1: none }, writes: 0 }
