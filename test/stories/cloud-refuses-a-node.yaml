# The cloud refuses worker-1.
settings: { platform: AWS }
---
nodes:
  worker-1: { address: 10.0.1.11/24, capacity: 10, labels: { tier: production } }
  worker-2: { address: 10.0.1.12/24, capacity: 10, labels: { tier: production } }
---
step: the quota is used up
cloud: { delay: 1s, retry: 20s, fails: { worker-1: quota exceeded } }
egressips:
  web: { addresses: [10.0.1.100], on: tier=production }
advance: 2s
expect:
  status: { web: none }
  cloudPrivateIPConfigs: { 10.0.1.100: { node: worker-1, owner: web, assigned: 'False' } }
---
step: Sluice tries the other node, which takes two calls to the cloud
advance: 10s
expect:
  status: { web: { 10.0.1.100: worker-2 } }
  events: { web: 'Moved: 10.0.1.100 moved from worker-1 to worker-2' }
