# a31, a32: each real change causes one write; heartbeats and Sluice's own writes cause none (ovnk#5286).
nodes:
  n1: { address: 10.0.1.11/24, labels: { k8s.ovn.org/egress-assignable: '' } }
  n2: { address: 10.0.1.12/24, labels: { k8s.ovn.org/egress-assignable: '' } }
---
step: one EgressIP, one write
egressips:
  e1: { addresses: [10.0.1.101, 10.0.1.102] }
expect: { status: { e1: { 10.0.1.101: n1, 10.0.1.102: n2 } }, writes: 1 }
---
step: heartbeats, and time passes
apply:
  apiVersion: v1
  kind: Node
  metadata: { name: n1, labels: { k8s.ovn.org/egress-assignable: '' } }
  status:
    conditions: [{ type: Ready, status: 'True', lastHeartbeatTime: '2026-01-05T10:00:10Z' }]
advance: 10m
expect: { writes: 0 }
---
step: a changed spec, one more write
patch: { e1: { spec: { egressIPs: [10.0.1.101, 10.0.1.103] } } }
expect: { status: { e1: { 10.0.1.101: n1, 10.0.1.103: n2 } }, writes: 1 }
