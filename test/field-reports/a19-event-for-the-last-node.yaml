# a19: losing the last node causes one event, and so does getting one again (antrea#5996).
nodes:
  n1: { address: 10.0.1.11/24, labels: { k8s.ovn.org/egress-assignable: '' } }
egressips:
  e1: { addresses: [10.0.1.100] }
---
step: the address has a node
expect: { status: { e1: { 10.0.1.100: n1 } }, events: { e1: Assigned } }
---
step: the label is removed
label: { n1: { k8s.ovn.org/egress-assignable: null } }
expect:
  status: { e1: none }
  events: { e1: ['Released: does not match', NoMatchingNodeFound] }
---
step: there are no further events as time passes
advance: 10m
expect: { events: { e1: none }, writes: 0 }
---
step: the label is back
label: { n1: { k8s.ovn.org/egress-assignable: '' } }
advance: 10s
expect: { status: { e1: { 10.0.1.100: n1 } }, events: { e1: Assigned } }
