# c10: a CloudPrivateIPConfig without an owner is never changed, and uses capacity (OCPBUGS-4500).
settings: { platform: AWS }
---
nodes:
  n1: { address: 10.0.1.11/24, capacity: 1, labels: { k8s.ovn.org/egress-assignable: '' } }
---
apiVersion: cloud.network.openshift.io/v1
kind: CloudPrivateIPConfig
metadata: { name: 10.0.1.200 }
spec: { node: n1 }
status: { node: n1, conditions: [{ type: Assigned, status: 'True' }] }
---
step: another address does not fit
egressips:
  e1: { addresses: [10.0.1.100] }
advance: 1m
expect:
  status: { e1: none }
  cloudPrivateIPConfigs: { 10.0.1.200: { node: n1, deleting: false }, 10.0.1.100: none }
---
step: it is deleted, and its place is used
delete: cloudprivateipconfig/10.0.1.200
advance: 1m
expect: { status: { e1: { 10.0.1.100: n1 } }, cloudPrivateIPConfigs: { 10.0.1.200: none } }
