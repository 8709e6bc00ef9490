# c25: when a node fails, the others take as many addresses as fit, the oldest EgressIPs first; the rest report full nodes.
settings: { platform: AWS }
---
nodes:
  n1: { address: 10.0.1.11/24, capacity: 2, labels: { k8s.ovn.org/egress-assignable: '' } }
  n2: { address: 10.0.1.12/24, capacity: 2, labels: { k8s.ovn.org/egress-assignable: '' } }
  n3: { address: 10.0.1.13/24, capacity: 2, labels: { k8s.ovn.org/egress-assignable: '' } }
egressips:
  e1: { addresses: [10.0.1.101] }
  e2: { addresses: [10.0.1.102] }
  e3: { addresses: [10.0.1.103] }
  e4: { addresses: [10.0.1.104] }
  e5: { addresses: [10.0.1.105] }
---
step: five addresses, six places
expect:
  status:
    e1: { 10.0.1.101: n1 }
    e2: { 10.0.1.102: n2 }
    e3: { 10.0.1.103: n3 }
    e4: { 10.0.1.104: n1 }
    e5: { 10.0.1.105: n2 }
---
step: n1 fails
delete: node/n1
advance: 1m
expect:
  status: { e1: { 10.0.1.101: n3 }, e4: none }
  events: { e4: 'NoAvailableNode: full', e5: none }
---
step: a new node takes the waiting address
nodes:
  n4: { address: 10.0.1.14/24, capacity: 2, labels: { k8s.ovn.org/egress-assignable: '' } }
advance: 1m
expect: { status: { e4: { 10.0.1.104: n4 } } }
