# The cloud refuses the only node for longer than its controller tries: Sluice asks again.
settings: { platform: AWS }
---
nodes:
  worker-1: { address: 10.0.1.11/24, capacity: 10, labels: { egress: yes } }
---
step: the quota is used up
cloud: { fails: { worker-1: quota exceeded } }
egressips:
  web: { addresses: [10.0.1.100], on: egress=yes }
advance: 6m
expect:
  status: { web: none }
  events: { web: 'CloudAssignmentFailed: the cloud refuses it on worker-1 (quota exceeded)' }
---
step: the quota is raised, but the controller has given up
cloud: { fails: { worker-1: null } }
advance: 3m
expect:
  status: { web: none }
---
step: four minutes after the last attempt, Sluice creates the object again
advance: 1m
expect:
  status: { web: { 10.0.1.100: worker-1 } }
  events:
    web:
      - 'CloudAssignmentRetry: (reason: quota exceeded)'
      - 'Assigned: 10.0.1.100 is on worker-1'
