# d02: different spellings of an IPv6 address are one address; the status is canonical and not rewritten.
nodes:
  n1: { address: 'fd00::11/64', labels: { k8s.ovn.org/egress-assignable: '' } }
---
step: the short form
egressips:
  e1: { addresses: ['FD00::A'] }
expect: { status: { e1: { 'fd00::a': n1 } }, writes: 1 }
---
step: the long form, in another EgressIP
egressips:
  e2: { addresses: ['fd00:0:0:0:0:0:0:a'] }
advance: 10m
expect:
  status: { e1: { 'fd00::a': n1 }, e2: none }
  events: { e2: UnsupportedRequest }
---
step: the first EgressIP changes its spelling
patch: { e1: { spec: { egressIPs: ['fd00:0000::000a'] } } }
advance: 10m
expect: { status: { e1: { 'fd00::a': n1 } }, writes: 0 }
