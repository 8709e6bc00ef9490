# c19: the subnet in egress-ipconfig counts, not the prefix of the node's own address (BZ2035439).
settings: { platform: AWS }
---
nodes:
  n1:
    address: 10.0.1.11/32
    labels: { k8s.ovn.org/egress-assignable: '' }
    annotations:
      cloud.network.openshift.io/egress-ipconfig: '[{"interface":"e","ifaddr":{"ipv4":"10.0.0.0/20"},"capacity":{"ipv4":9}}]'
egressips:
  e1: { addresses: [10.0.14.100] }
  e2: { addresses: [10.0.16.100] }
---
step: inside of the /20, and outside
advance: 10s
expect: { status: { e1: { 10.0.14.100: n1 }, e2: none } }
