# a01: a node with missing or invalid annotations unassigns no other EgressIP (ovnk#6773, OCPBUGS-99273).
nodes:
  n1: { address: 10.0.1.11/24, labels: { k8s.ovn.org/egress-assignable: '' } }
  n2: { address: 10.0.1.12/24, labels: { k8s.ovn.org/egress-assignable: '' } }
  n3: { labels: { k8s.ovn.org/egress-assignable: '' } }
  n4:
    address: 10.0.1.14/24
    labels: { k8s.ovn.org/egress-assignable: '' }
    annotations: { k8s.ovn.org/host-cidrs: garbage }
egressips:
  e1: { addresses: [10.0.1.101, 10.0.1.102] }
  e2: { addresses: [10.0.1.103] }
---
step: valid nodes are used, and the invalid annotation is reported on its node
expect:
  status: { e1: { 10.0.1.101: [n1, n2], 10.0.1.102: [n1, n2] }, e2: { 10.0.1.103: n1 } }
  events: { node/n4: InvalidNodeAnnotation, node/n3: none }
---
step: a node with an address gets an invalid annotation, and only its addresses move
annotate: { n1: { k8s.ovn.org/host-cidrs: '[]' } }
expect:
  status: { e1: { 10.0.1.101: none, 10.0.1.102: n2 }, e2: { 10.0.1.103: n2 } }
