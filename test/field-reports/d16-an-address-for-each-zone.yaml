# d16: if a zone fails, an EgressIP with an address for each zone keeps the other one (ipam-op#69).
nodes:
  a1: { address: 10.0.1.11/24, labels: { k8s.ovn.org/egress-assignable: '', zone: a } }
  b1: { address: 10.0.2.11/24, labels: { k8s.ovn.org/egress-assignable: '', zone: b } }
egressips:
  e1: { addresses: [10.0.1.100, 10.0.2.100] }
---
step: one address in each zone
expect: { status: { e1: { 10.0.1.100: a1, 10.0.2.100: b1 } } }
---
step: zone a fails
delete: node/a1
expect: { status: { e1: { 10.0.1.100: none, 10.0.2.100: b1 } } }
---
step: zone a returns
nodes:
  a2: { address: 10.0.1.12/24, labels: { k8s.ovn.org/egress-assignable: '', zone: a } }
advance: 10s
expect: { status: { e1: { 10.0.1.100: a2, 10.0.2.100: b1 } } }
