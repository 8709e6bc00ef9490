# b14: if two nodes lose their label at once, all addresses move to the third one in one step (metallb#1147).
nodes:
  w01: { address: 10.0.1.11/24, labels: { pool: lb } }
  w02: { address: 10.0.1.12/24, labels: { pool: lb } }
egressips:
  e1: { addresses: [10.0.1.101], on: pool=lb }
  e2: { addresses: [10.0.1.102], on: pool=lb }
---
step: one address on each node, then a third node joins
nodes:
  w03: { address: 10.0.1.13/24, labels: { pool: lb } }
expect: { status: { e1: { 10.0.1.101: w01 }, e2: { 10.0.1.102: w02 } } }
---
step: both labels are removed
label: { w01: { pool: null }, w02: { pool: null } }
expect:
  status: { e1: { 10.0.1.101: w03 }, e2: { 10.0.1.102: w03 } }
  writes: 2
