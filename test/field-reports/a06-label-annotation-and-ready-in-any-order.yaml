# a06: a node can host addresses after label, annotation and Ready, in any order (ovnk#3331).
settings: { platform: AWS }
---
nodes:
  lar: { address: 10.0.1.11/24, ready: false }
  lra: { address: 10.0.1.12/24, ready: false }
  alr: { address: 10.0.1.13/24, ready: false }
  arl: { address: 10.0.1.14/24, ready: false }
  ral: { address: 10.0.1.15/24, ready: false }
  rla: { address: 10.0.1.16/24, ready: false }
egressips:
  e1: { addresses: [10.0.1.101], on: own=lar }
  e2: { addresses: [10.0.1.102], on: own=lra }
  e3: { addresses: [10.0.1.103], on: own=alr }
  e4: { addresses: [10.0.1.104], on: own=arl }
  e5: { addresses: [10.0.1.105], on: own=ral }
  e6: { addresses: [10.0.1.106], on: own=rla }
---
step: the first change of each node
label: { lar: { own: lar }, lra: { own: lra } }
annotate:
  alr: { cloud.network.openshift.io/egress-ipconfig: '[{"interface":"e","ifaddr":{"ipv4":"10.0.1.0/24"},"capacity":{"ipv4":9}}]' }
  arl: { cloud.network.openshift.io/egress-ipconfig: '[{"interface":"e","ifaddr":{"ipv4":"10.0.1.0/24"},"capacity":{"ipv4":9}}]' }
ready: { ral: true, rla: true }
advance: 1m
expect: { status: { e1: none, e2: none, e3: none, e4: none, e5: none, e6: none } }
---
step: the second change
annotate:
  lar: { cloud.network.openshift.io/egress-ipconfig: '[{"interface":"e","ifaddr":{"ipv4":"10.0.1.0/24"},"capacity":{"ipv4":9}}]' }
  ral: { cloud.network.openshift.io/egress-ipconfig: '[{"interface":"e","ifaddr":{"ipv4":"10.0.1.0/24"},"capacity":{"ipv4":9}}]' }
ready: { lra: true, arl: true }
label: { alr: { own: alr }, rla: { own: rla } }
advance: 1m
expect: { status: { e1: none, e2: none, e3: none, e4: none, e5: none, e6: none } }
---
step: the third change
ready: { lar: true, alr: true }
annotate:
  lra: { cloud.network.openshift.io/egress-ipconfig: '[{"interface":"e","ifaddr":{"ipv4":"10.0.1.0/24"},"capacity":{"ipv4":9}}]' }
  rla: { cloud.network.openshift.io/egress-ipconfig: '[{"interface":"e","ifaddr":{"ipv4":"10.0.1.0/24"},"capacity":{"ipv4":9}}]' }
label: { arl: { own: arl }, ral: { own: ral } }
advance: 1m
expect:
  status:
    e1: { 10.0.1.101: lar }
    e2: { 10.0.1.102: lra }
    e3: { 10.0.1.103: alr }
    e4: { 10.0.1.104: arl }
    e5: { 10.0.1.105: ral }
    e6: { 10.0.1.106: rla }
