# b10: a node can host addresses if it matches, is Ready and answers; taints, cordons and other conditions do not matter.
nodes:
  good: { address: 10.0.1.11/24, labels: { case: good } }
  not-ready: { address: 10.0.1.12/24, labels: { case: not-ready }, ready: false }
  unknown: { address: 10.0.1.13/24, labels: { case: unknown }, ready: Unknown }
  no-condition: { address: 10.0.1.14/24, labels: { case: no-condition }, ready: missing }
  silent: { address: 10.0.1.15/24, labels: { case: silent }, reachable: false }
---
apiVersion: v1
kind: Node
metadata:
  name: cordoned
  labels: { case: cordoned }
  annotations:
    k8s.ovn.org/node-primary-ifaddr: '{"ipv4":"10.0.1.16/24"}'
    k8s.ovn.org/node-subnets: '{"default":["10.140.0.0/24"]}'
    k8s.ovn.org/host-cidrs: '["10.0.1.16/24"]'
spec:
  unschedulable: true
  taints: [{ key: node.kubernetes.io/unschedulable, effect: NoSchedule }]
status: { conditions: [{ type: MemoryPressure, status: 'True' }, { type: Ready, status: 'True' }] }
---
step: one EgressIP for each node
egressips:
  e-good: { addresses: [10.0.1.101], on: case=good }
  e-not-ready: { addresses: [10.0.1.102], on: case=not-ready }
  e-unknown: { addresses: [10.0.1.103], on: case=unknown }
  e-no-condition: { addresses: [10.0.1.104], on: case=no-condition }
  e-silent: { addresses: [10.0.1.105], on: case=silent }
  e-cordoned: { addresses: [10.0.1.106], on: case=cordoned }
advance: 10s
expect:
  status:
    e-good: { 10.0.1.101: good }
    e-not-ready: none
    e-unknown: none
    e-no-condition: none
    e-silent: none
    e-cordoned: { 10.0.1.106: cordoned }
  events:
    e-not-ready: NoAvailableNode
    e-silent: NoAvailableNode
