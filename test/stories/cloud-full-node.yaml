# An address moves after the cloud has refused its node for five seconds; the cooldown is 15 minutes.
settings: { platform: AWS, interval: 5s }
---
nodes:
  worker-1: { address: 10.0.1.11/24, capacity: 10, labels: { egress: yes } }
  worker-2: { address: 10.0.1.12/24, capacity: 10, labels: { egress: yes } }
---
step: the first node is full although its capacity says otherwise
cloud: { limits: { worker-1: 0 }, retry: 10s, tries: 3 }
egressips:
  web: { addresses: [10.0.1.100], on: egress=yes }
expect:
  status: { web: none }
  cloudPrivateIPConfigs: { 10.0.1.100: { node: worker-1, assigned: 'False' } }
---
step: the cloud controller gets five seconds
advance: 4s
expect:
  cloudPrivateIPConfigs: { 10.0.1.100: { node: worker-1, assigned: 'False' } }
---
step: the address moves to another node
advance: 2s
expect:
  status: { web: { 10.0.1.100: worker-2 } }
  cloudPrivateIPConfigs: { 10.0.1.100: { node: worker-2, owner: web, assigned: 'True' } }
  events:
    web: 'Moved: 10.0.1.100 moved from worker-1 to worker-2: the cloud cannot assign it on worker-1'
---
step: ten minutes later the other node is lost, and the first one is still in cooldown
cloud: { limits: { worker-1: null } }
advance: 10m
ready: { worker-2: false }
expect:
  status: { web: none }
  cloudPrivateIPConfigs: { 10.0.1.100: none }
---
step: the first node is used again 15 minutes after the failure
advance: 5m
expect: { status: { web: { 10.0.1.100: worker-1 } } }
