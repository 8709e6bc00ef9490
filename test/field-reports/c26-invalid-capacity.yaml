# c26: a capacity that is not an integer is reported on the node; a negative one means no address (antrea#8115).
settings: { platform: AWS }
---
nodes:
  negative: { address: 10.0.1.11/24, labels: { case: negative } }
  word: { address: 10.0.1.12/24, labels: { case: word } }
  large: { address: 10.0.1.13/24, labels: { case: large } }
egressips:
  e-negative: { addresses: [10.0.1.101], on: case=negative }
  e-word: { addresses: [10.0.1.102], on: case=word }
  e-large: { addresses: [10.0.1.103], on: case=large }
---
step: the events of the nodes
annotate:
  negative: { cloud.network.openshift.io/egress-ipconfig: '[{"interface":"e","ifaddr":{"ipv4":"10.0.1.0/24"},"capacity":{"ipv4":-1}}]' }
  word: { cloud.network.openshift.io/egress-ipconfig: '[{"interface":"e","ifaddr":{"ipv4":"10.0.1.0/24"},"capacity":{"ipv4":"abc"}}]' }
  large: { cloud.network.openshift.io/egress-ipconfig: '[{"interface":"e","ifaddr":{"ipv4":"10.0.1.0/24"},"capacity":{"ipv4":99999}}]' }
advance: 10s
expect:
  status: { e-negative: none, e-word: none, e-large: { 10.0.1.103: large } }
  events: { node/word: 'InvalidNodeAnnotation: capacity', node/large: none }
