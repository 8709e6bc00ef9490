# a07: an IPv6 subnet that a cloud node gets late is used, and other annotations cause no work (ovnk#6648).
settings: { platform: AWS }
---
nodes:
  n1: { address: [10.0.1.11/24, 'fd00:1::11/64'], labels: { k8s.ovn.org/egress-assignable: '' } }
egressips:
  e1: { addresses: ['fd00:1::100'] }
---
step: the node has only IPv4
annotate:
  n1: { cloud.network.openshift.io/egress-ipconfig: '[{"interface":"e","ifaddr":{"ipv4":"10.0.1.0/24"},"capacity":{"ip":9}}]' }
expect: { status: { e1: none } }
---
step: the node gets an IPv6 subnet
annotate:
  n1: { cloud.network.openshift.io/egress-ipconfig: '[{"interface":"e","ifaddr":{"ipv4":"10.0.1.0/24","ipv6":"fd00:1::/64"},"capacity":{"ip":9}}]' }
advance: 1m
expect: { status: { e1: { 'fd00:1::100': n1 } } }
---
step: another annotation changes
annotate: { n1: { csi.volume.kubernetes.io/nodeid: '{}' } }
advance: 1m
expect: { status: { e1: { 'fd00:1::100': n1 } }, writes: 0 }
