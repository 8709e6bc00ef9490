# The cloud cannot release an address for longer than its controller tries: Sluice asks again.
settings: { platform: AWS }
---
nodes:
  worker-1: { address: 10.0.1.11/24, capacity: 10, labels: { egress: yes } }
  worker-2: { address: 10.0.1.12/24, capacity: 10, labels: { egress: yes } }
  worker-3: { address: 10.0.1.13/24, capacity: 10, labels: { egress: yes } }
egressips:
  web: { addresses: [10.0.1.100], on: egress=yes }
expect:
  status: { web: { 10.0.1.100: worker-1 } }
---
step: the node fails while the cloud is throttled, and a Warning has the cloud's error
cloud: { releaseFails: { worker-1: throttled } }
nodes:
  worker-1: { ready: false }
advance: 9m
expect:
  status: { web: none }
  cloudPrivateIPConfigs: { 10.0.1.100: { node: worker-2, assigned: 'False', deleting: false } }
  events: { web: 'CloudAssignmentFailed: for a minute; last error: throttled' }
---
step: the controller has given up, so the object is deleted
advance: 1m
expect:
  status: { web: none }
  cloudPrivateIPConfigs: { 10.0.1.100: { node: worker-2, deleting: true } }
  events: { web: 'CloudAssignmentRetry: given up by the cloud controller on node worker-1 (reason: throttled)' }
---
step: the cloud works again
cloud: { releaseFails: { worker-1: null } }
advance: 15s
expect:
  status: { web: { 10.0.1.100: worker-2 } }
