# c23: a CloudPrivateIPConfig without conditions or status counts as not confirmed.
settings: { platform: AWS }
---
nodes:
  n1: { address: 10.0.1.11/24, capacity: 10, labels: { k8s.ovn.org/egress-assignable: '' } }
egressips:
  e1: { addresses: [10.0.1.101] }
---
apiVersion: cloud.network.openshift.io/v1
kind: CloudPrivateIPConfig
metadata: { name: 10.0.1.101, annotations: { k8s.ovn.org/egressip-owner-ref: e1 } }
spec: { node: n1 }
status: { node: '', conditions: [] }
---
step: it is confirmed later, and requested only once
advance: 1m
expect:
  status: { e1: { 10.0.1.101: n1 } }
  cloudPrivateIPConfigs: { 10.0.1.101: { node: n1, owner: e1, assigned: 'True' } }
