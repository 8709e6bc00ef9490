# a35: an address that is added, removed and added elsewhere is only in the last place (origin#18866).
nodes:
  n1: { address: 10.0.1.11/24, labels: { pool: a } }
  n2: { address: 10.0.1.12/24, labels: { pool: b } }
egressips:
  e1: { addresses: [10.0.1.100], on: pool=a }
  e2: { addresses: [10.0.1.150], on: pool=b }
---
step: the address is on n1
expect: { status: { e1: { 10.0.1.100: n1 } } }
---
step: it is removed from n1 and added on n2
patch:
  e1: { spec: { egressIPs: [10.0.1.101] } }
  e2: { spec: { egressIPs: [10.0.1.100] } }
expect: { status: { e1: { 10.0.1.101: n1 }, e2: { 10.0.1.100: n2 } } }
---
step: and back again
patch:
  e1: { spec: { egressIPs: [10.0.1.100] } }
  e2: { spec: { egressIPs: [10.0.1.150] } }
expect: { status: { e1: { 10.0.1.100: n1 }, e2: { 10.0.1.150: n2 } } }
---
step: nothing is left of the earlier places
restart: all
advance: 1m
expect: { status: { e1: { 10.0.1.100: n1 }, e2: { 10.0.1.150: n2 } }, writes: 0 }
