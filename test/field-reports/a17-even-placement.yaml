# a17: addresses are spread evenly, whatever their names are (metallb#2284, antrea#6836).
nodes:
  n1: { address: 10.0.1.11/24, labels: { k8s.ovn.org/egress-assignable: '' } }
  n2: { address: 10.0.1.12/24, labels: { k8s.ovn.org/egress-assignable: '' } }
  n3: { address: 10.0.1.13/24, labels: { k8s.ovn.org/egress-assignable: '' } }
---
step: three addresses on three nodes
egressips:
  a: { addresses: [10.0.1.101] }
  b: { addresses: [10.0.1.102] }
  c: { addresses: [10.0.1.103] }
expect:
  status: { a: { 10.0.1.101: n1 }, b: { 10.0.1.102: n2 }, c: { 10.0.1.103: n3 } }
---
step: three more
egressips:
  d: { addresses: [10.0.1.104] }
  e: { addresses: [10.0.1.105] }
  f: { addresses: [10.0.1.106] }
expect:
  status: { d: { 10.0.1.104: n1 }, e: { 10.0.1.105: n2 }, f: { 10.0.1.106: n3 } }
