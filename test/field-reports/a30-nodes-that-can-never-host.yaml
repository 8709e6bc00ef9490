# a30: nodes that can never host addresses are ignored, with or without the label (ovnk#4093).
settings: { noHostSubnetNodes: kubernetes.io/os=windows }
---
nodes:
  n1: { address: 10.0.1.11/24, labels: { k8s.ovn.org/egress-assignable: '' } }
  w1: { labels: { k8s.ovn.org/egress-assignable: '', kubernetes.io/os: windows } }
  w2:
    labels: { k8s.ovn.org/egress-assignable: '', kubernetes.io/os: windows }
    annotations: { k8s.ovn.org/hybrid-overlay-node-subnet: 10.132.0.0/24 }
egressips:
  e1: { addresses: [10.0.1.101, 10.0.1.102] }
---
step: only the Linux node is used
expect:
  status: { e1: { 10.0.1.101: n1 } }
  events: { node/w1: none, node/w2: none }
