# An address moves to another matching node when its node loses the label.
settings: { grace: 0s }
---
nodes:
  ovn-control-plane: { address: 172.18.0.2/16 }
  ovn-worker: { address: 172.18.0.3/16, labels: { network-zone: dmz } }
  ovn-worker2: { address: 172.18.0.4/16, labels: { network-zone: dmz } }
egressips:
  egressip: { addresses: [172.18.0.100], on: network-zone=dmz }
---
step: all components are running
expect:
  status: { egressip: { 172.18.0.100: ovn-worker } }
---
step: ovn-worker loses the label
label: { ovn-worker: { network-zone: null } }
expect:
  status: { egressip: { 172.18.0.100: ovn-worker2 } }
  events: { egressip: 'Moved: 172.18.0.100 moved from ovn-worker to ovn-worker2' }
  marks: { egressip: 50000 }
---
step: it is no longer probed
advance: 5s
expect:
  probed: [ovn-worker2]
  writes: 0
---
step: the address is not moved outside of the selector
reachable: { ovn-worker2: false }
advance: 5s
expect:
  status: { egressip: none }
  events: { egressip: 'NoAvailableNode: ovn-worker2 is unreachable' }
