# d01: different spellings of one address conflict; leading zeros and spaces are invalid (ovnk#3138).
nodes:
  n1: { address: 10.0.1.11/24, labels: { k8s.ovn.org/egress-assignable: '' } }
---
step: the first spelling
egressips:
  plain: { addresses: [10.0.1.5] }
---
step: the others
egressips:
  zeros: { addresses: ['010.0.1.5'] }
  blank: { addresses: ['10.0.1.5 '] }
  mapped: { addresses: ['::ffff:10.0.1.5'] }
expect:
  status: { plain: { 10.0.1.5: n1 }, zeros: none, blank: none, mapped: none }
  events:
    zeros: InvalidEgressIP
    blank: InvalidEgressIP
    mapped: UnsupportedRequest
