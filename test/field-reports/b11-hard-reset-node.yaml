# b11: no state depends on a dead node to clear it (cilium#41547).
nodes:
  n1: { address: 10.0.1.11/24, labels: { role: egress } }
  n2: { address: 10.0.1.12/24 }
egressips:
  e1: { addresses: [10.0.1.100], on: role=egress }
---
step: n1 has the address
expect: { status: { e1: { 10.0.1.100: n1 } } }
---
step: n1 fails
ready: { n1: Unknown }
reachable: { n1: false }
advance: 10s
expect: { status: { e1: none } }
---
step: its label is removed, and n2 gets one
label: { n1: { role: null }, n2: { role: egress } }
advance: 10s
expect: { status: { e1: { 10.0.1.100: n2 } } }
---
step: n1 returns
ready: { n1: true }
reachable: { n1: true }
advance: 1m
expect: { status: { e1: { 10.0.1.100: n2 } }, writes: 0 }
