# a03: a node that answers again during an update is used within one probe interval (ovnk#3267).
settings: { interval: 5s, grace: 0s }
---
nodes:
  n1: { address: 10.0.1.11/24, labels: { k8s.ovn.org/egress-assignable: '' } }
egressips:
  e1: { addresses: [10.0.1.100] }
---
step: the address is assigned
expect: { status: { e1: { 10.0.1.100: n1 } } }
---
step: the node stops answering
reachable: { n1: false }
advance: 10s
expect: { status: { e1: none } }
---
step: the node answers, and is updated at the same moment
reachable: { n1: true }
annotate: { n1: { touched: 'yes' } }
advance: 5s
expect: { status: { e1: { 10.0.1.100: n1 } } }
