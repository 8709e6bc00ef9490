# b01: an agent that is away for a moment moves nothing (ovnk#2996, BZ2100536).
settings: { interval: 5s, grace: 10s, recoveries: 2 }
---
nodes:
  n1: { address: 10.0.1.11/24, labels: { k8s.ovn.org/egress-assignable: '' } }
  n2: { address: 10.0.1.12/24, labels: { k8s.ovn.org/egress-assignable: '' } }
egressips:
  e1: { addresses: [10.0.1.100] }
---
step: the first probes succeed
expect: { status: { e1: { 10.0.1.100: n1 } } }
---
step: one probe fails
reachable: { n1: host }
advance: 5s
expect: { writes: 0 }
---
step: the next probes succeed
reachable: { n1: true }
advance: 30s
expect: { status: { e1: { 10.0.1.100: n1 } }, writes: 0 }
---
step: the agent stays away
reachable: { n1: host }
advance: 15s
expect: { status: { e1: { 10.0.1.100: n2 } }, writes: 1 }
