# b03: a node that was unreachable before a restart is used when it answers again (ovnk#2153).
settings: { interval: 5s, grace: 0s }
---
nodes:
  n1: { address: 10.0.1.11/24, labels: { k8s.ovn.org/egress-assignable: '' } }
egressips:
  e1: { addresses: [10.0.1.100] }
---
step: the node answers, then stops
reachable: { n1: false }
advance: 10s
expect: { status: { e1: none } }
---
step: it still counts as unreachable after a restart
restart: all
advance: 10s
expect: { status: { e1: none }, writes: 0 }
---
step: it answers
reachable: { n1: true }
advance: 5s
expect: { status: { e1: { 10.0.1.100: n1 } } }
