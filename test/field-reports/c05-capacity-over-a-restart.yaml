# c05, c27: an address that the cloud has not confirmed yet uses capacity but is not assigned, also after a restart (OCPBUGS-63348).
settings: { platform: AWS }
---
nodes:
  n1: { address: 10.0.1.11/24, capacity: 2, labels: { k8s.ovn.org/egress-assignable: '' } }
egressips:
  e1: { addresses: [10.0.1.101] }
---
step: one address is confirmed, the next one takes two minutes
expect: { status: { e1: { 10.0.1.101: n1 } } }
---
step: two more are requested, but only one fits
cloud: { delay: 2m }
egressips:
  e2: { addresses: [10.0.1.102] }
---
step: a third one
egressips:
  e3: { addresses: [10.0.1.103] }
restart: all
advance: 1m
expect:
  status: { e2: none, e3: none }
  cloudPrivateIPConfigs: { 10.0.1.102: { node: n1, assigned: Unknown }, 10.0.1.103: none }
---
step: the second is confirmed; the third still does not fit
advance: 1m
expect: { status: { e2: { 10.0.1.102: n1 }, e3: none }, cloudPrivateIPConfigs: { 10.0.1.103: none } }
