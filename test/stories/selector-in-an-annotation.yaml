# The annotation carries the selector where the field is absent or has its default.
nodes:
  worker-1: { address: 10.0.1.11/24, labels: { k8s.ovn.org/egress-assignable: '' } }
  worker-2: { address: 10.0.1.12/24, labels: { pool: dmz } }
  worker-3: { address: 10.0.1.13/24, labels: { pool: lan } }
egressips:
  web: { addresses: [10.0.1.101], annotations: { sluice.dev/egress-node-selector: pool=dmz } }
  mail: { addresses: [10.0.1.102], on: pool=lan, annotations: { sluice.dev/egress-node-selector: pool=dmz } }
---
step: the annotation beats the default, and a field of its own beats the annotation
expect:
  status: { web: { 10.0.1.101: worker-2 }, mail: { 10.0.1.102: worker-3 } }
  events: { mail: 'InvalidAnnotation: sluice.dev/egress-node-selector="pool=dmz" is ignored' }
---
step: another pool moves the address
annotate: { egressip/web: { sluice.dev/egress-node-selector: 'pool in (lan)' } }
advance: 2s
expect:
  status: { web: { 10.0.1.101: worker-3 } }
---
step: an invalid annotation leaves the address on its node
annotate: { egressip/web: { sluice.dev/egress-node-selector: pool in lan } }
expect:
  status: { web: { 10.0.1.101: worker-3 } }
  events: { web: 'InvalidSelector: the egressNodeSelector is invalid: sluice.dev/egress-node-selector="pool in lan"' }
---
step: without the annotation the default counts
annotate: { egressip/web: { sluice.dev/egress-node-selector: null } }
advance: 2s
expect:
  status: { web: { 10.0.1.101: worker-1 } }
