# d15: an EgressIP whose selector has only NotIn leaves nothing behind when it is deleted (OCPBUGS-24055).
settings: { platform: AWS }
---
nodes:
  n1: { address: 10.0.1.11/24, capacity: 10, labels: { tier: a } }
  n2: { address: 10.0.1.12/24, capacity: 10, labels: { tier: b } }
egressips:
  e1:
    addresses: [10.0.1.100]
    nodeSelector: { matchExpressions: [{ key: tier, operator: NotIn, values: [a] }] }
---
step: the address is on the other node
expect: { status: { e1: { 10.0.1.100: n2 } }, cloudPrivateIPConfigs: { 10.0.1.100: n2 } }
---
step: the EgressIP is deleted
delete: e1
advance: 1m
expect: { cloudPrivateIPConfigs: { 10.0.1.100: none } }
---
step: no node is probed
advance: 1m
expect: { probed: none }
