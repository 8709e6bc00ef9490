# A node whose agent stays away loses its address after 10 s; a crash or a lost log moves nothing.
nodes:
  worker-1: { address: 10.0.1.11/24, labels: { k8s.ovn.org/egress-assignable: '' } }
  worker-2: { address: 10.0.1.12/24, labels: { k8s.ovn.org/egress-assignable: '' } }
---
step: an EgressIP as kubectl takes it
apply:
  apiVersion: k8s.ovn.org/v1
  kind: EgressIP
  metadata: { name: web }
  spec:
    egressIPs: [10.0.1.100]
    namespaceSelector: { matchLabels: { app: web } }
expect:
  status: { web: { 10.0.1.100: worker-1 } }
  probed: [worker-1, worker-2]
---
step: the agent of worker-1 stops, which may be a restart
reachable: { worker-1: host }
advance: 10s
expect: { writes: 0 }
---
step: it does not come back, and all components are killed at that moment
advance: 1s
restart: all
expect:
  status: { web: { 10.0.1.100: worker-2 } }
  tail: ['10.0.1.100 moves worker-1 → worker-2: worker-1 is unreachable']
---
step: the log is lost; the status in the cluster still says where the address is
lose: log
expect:
  status: { web: { 10.0.1.100: worker-2 } }
  events: { web: none }
  writes: 0
