# a28: an address on a secondary network does not limit the nodes for the other addresses, in any order.
nodes:
  n1:
    address: 192.168.1.11/24
    also: [10.10.10.11/24]
    labels: { k8s.ovn.org/egress-assignable: '' }
  n2: { address: 192.168.1.12/24, labels: { k8s.ovn.org/egress-assignable: '' } }
  n3: { address: 192.168.1.13/24, labels: { k8s.ovn.org/egress-assignable: '' } }
---
step: both orders
egressips:
  e1: { addresses: [10.10.10.100, 192.168.1.50] }
  e2: { addresses: [192.168.1.51, 10.10.10.101] }
expect:
  status:
    e1: { 10.10.10.100: n1, 192.168.1.50: [n2, n3] }
    e2: { 10.10.10.101: n1, 192.168.1.51: [n2, n3] }
