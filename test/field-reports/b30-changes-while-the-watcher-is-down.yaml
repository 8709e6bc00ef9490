# b30: the watcher detects everything that was created or deleted while it was down.
nodes:
  n1: { address: 10.0.1.11/24, labels: { k8s.ovn.org/egress-assignable: '' } }
  n2: { address: 10.0.1.12/24, labels: { k8s.ovn.org/egress-assignable: '' } }
egressips:
  e1: { addresses: [10.0.1.101] }
  e2: { addresses: [10.0.1.102] }
---
step: all addresses are assigned
expect: { status: { e1: { 10.0.1.101: n1 }, e2: { 10.0.1.102: n2 } } }
---
step: changes while the watcher is down
stop: watcher
delete: [e1, node/n1]
egressips:
  e3: { addresses: [10.0.1.101] }
expect: { writes: 0 }
---
step: the watcher is back
start: watcher
advance: 10s
expect: { status: { e2: { 10.0.1.102: n2 }, e3: { 10.0.1.101: n2 } }, writes: 1 }
