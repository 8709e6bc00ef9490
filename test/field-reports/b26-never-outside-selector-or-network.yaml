# b26: an address is never on a node outside of its selector or its network (metallb#2068).
nodes:
  a1: { address: 10.0.1.11/24, labels: { zone: a }, ready: false }
  a2: { address: 10.0.2.12/24, labels: { zone: a } }
  b1: { address: 10.0.1.13/24, labels: { zone: b } }
---
step: zone a has a node that is not ready, and one without the network
egressips:
  e1: { addresses: [10.0.1.100], on: zone=a }
expect:
  status: { e1: none }
  events: { e1: 'NoAvailableNode: outside the networks of the available nodes (10.0.2.0/24); a1 is not ready' }
---
step: the right node becomes ready
ready: { a1: true }
advance: 10s
expect: { status: { e1: { 10.0.1.100: a1 } } }
