# a14: at the start, invalid items of an outdated status are replaced and valid ones stay (ovnk#2734).
nodes:
  n1: { address: 10.0.1.11/24, labels: { k8s.ovn.org/egress-assignable: '' } }
  n2: { address: 10.0.1.12/24 }
  n3: { address: 10.0.2.13/24, labels: { k8s.ovn.org/egress-assignable: '' } }
  n4: { address: 10.0.1.14/24, labels: { k8s.ovn.org/egress-assignable: '' } }
egressips:
  gone: { addresses: [10.0.1.101], status: { 10.0.1.101: no-such-node } }
  unlabelled: { addresses: [10.0.1.102], status: { 10.0.1.102: n2 } }
  other-subnet: { addresses: [10.0.1.103], status: { 10.0.1.103: n3 } }
  unwanted: { addresses: [10.0.1.104], status: { 10.0.1.104: n4, 10.0.1.199: n1 } }
  valid: { addresses: [10.0.1.105], status: { 10.0.1.105: n4 } }
---
step: Sluice starts
expect:
  status:
    gone: { 10.0.1.101: [n1, n4] }
    unlabelled: { 10.0.1.102: [n1, n4] }
    other-subnet: { 10.0.1.103: [n1, n4] }
    unwanted: { 10.0.1.104: n4 }
    valid: { 10.0.1.105: n4 }
  events: { valid: none, gone: Moved }
