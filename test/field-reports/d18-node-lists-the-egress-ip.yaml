# d18: a node that lists its egress IP among its own addresses causes no conflict (kubernetes#74197).
nodes:
  n1: { address: 10.0.1.11/24, labels: { k8s.ovn.org/egress-assignable: '' } }
  n2: { address: 10.0.1.12/24, labels: { k8s.ovn.org/egress-assignable: '' } }
egressips:
  e1: { addresses: [10.0.1.100] }
---
step: the address is assigned
expect: { status: { e1: { 10.0.1.100: n1 } } }
---
step: the egress IP appears in the annotation of the node
annotate: { n1: { k8s.ovn.org/host-cidrs: '["10.0.1.11/24","10.0.1.100/32"]' } }
advance: 1m
expect: { status: { e1: { 10.0.1.100: n1 } }, events: { e1: none }, writes: 0 }
---
step: it appears in the status of the Node too, in another order
apply:
  apiVersion: v1
  kind: Node
  metadata: { name: n1, labels: { k8s.ovn.org/egress-assignable: '' } }
  status:
    addresses: [{ type: InternalIP, address: 10.0.1.100 }, { type: InternalIP, address: 10.0.1.11 }]
    conditions: [{ type: Ready, status: 'True' }]
advance: 1m
expect: { status: { e1: { 10.0.1.100: n1 } }, events: { e1: none }, writes: 0 }
---
step: the address moves, and the old node still lists it for a while
label: { n1: { k8s.ovn.org/egress-assignable: null } }
advance: 1m
expect: { status: { e1: { 10.0.1.100: n2 } }, writes: 1 }
