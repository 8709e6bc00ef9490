# a15, b17: a failed node loses its addresses once, and its return moves nothing (egw#852, egw#583).
nodes:
  n1: { address: 10.0.1.11/24, labels: { k8s.ovn.org/egress-assignable: '' } }
  n2: { address: 10.0.1.12/24, labels: { k8s.ovn.org/egress-assignable: '' } }
egressips:
  e1: { addresses: [10.0.1.100] }
---
step: the address is on n1
expect: { status: { e1: { 10.0.1.100: n1 } } }
---
step: n1 is powered off, but not deleted
ready: { n1: Unknown }
reachable: { n1: false }
expect: { status: { e1: { 10.0.1.100: n2 } }, writes: 1 }
---
step: n1 returns
ready: { n1: true }
reachable: { n1: true }
advance: 1m
expect: { status: { e1: { 10.0.1.100: n2 } }, writes: 0 }
---
step: another node joins
nodes:
  n4: { address: 10.0.1.14/24, labels: { k8s.ovn.org/egress-assignable: '' } }
advance: 1m
expect: { status: { e1: { 10.0.1.100: n2 } }, writes: 0 }
