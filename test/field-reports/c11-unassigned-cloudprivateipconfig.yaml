# c11, c09: a CloudPrivateIPConfig that was never assigned is deleted with its EgressIP or address (ovnk#2946).
settings: { platform: AWS }
---
nodes:
  n1: { address: 10.0.1.11/24, capacity: 10, labels: { k8s.ovn.org/egress-assignable: '' } }
---
step: the requests are in progress
cloud: { delay: 1m }
egressips:
  e1: { addresses: [10.0.1.101] }
  e2: { addresses: [10.0.1.102] }
  e3: { addresses: [10.9.9.9] }
expect:
  cloudPrivateIPConfigs: { 10.0.1.101: { node: n1, assigned: Unknown }, 10.0.1.102: n1, 10.9.9.9: none }
---
step: one EgressIP is deleted, the other requests another address
delete: [e1, e3]
patch: { e2: { spec: { egressIPs: [10.0.1.103] } } }
advance: 5m
expect:
  status: { e2: { 10.0.1.103: n1 } }
  cloudPrivateIPConfigs: { 10.0.1.101: none, 10.0.1.102: none, 10.9.9.9: none, 10.0.1.103: n1 }
