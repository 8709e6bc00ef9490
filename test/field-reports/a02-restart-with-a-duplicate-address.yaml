# a02: after a restart the owner keeps an address that another EgressIP also requests (ovnk#5760).
nodes:
  n1: { address: 10.0.1.11/24, labels: { k8s.ovn.org/egress-assignable: '' } }
  n2: { address: 10.0.1.12/24, labels: { k8s.ovn.org/egress-assignable: '' } }
egressips:
  e2: { addresses: [10.0.1.100], on: k8s.ovn.org/egress-assignable }
---
step: e2 has the address, although e1 is first by name
egressips:
  e1: { addresses: [10.0.1.100], on: k8s.ovn.org/egress-assignable }
expect:
  status: { e2: { 10.0.1.100: n1 }, e1: none }
  events: { e1: UnsupportedRequest }
---
step: all components are killed
restart: all
expect: { status: { e2: { 10.0.1.100: n1 }, e1: none }, writes: 0 }
---
step: the log is lost too
lose: log
restart: all
advance: 1m
expect: { status: { e2: { 10.0.1.100: n1 }, e1: none }, writes: 0 }
