# On AWS a claim gets one address in each zone, and keeps them when a zone is lost.
settings: { platform: AWS }
---
nodes:
  worker-a: { address: 10.0.1.11/24, capacity: 10, labels: { k8s.ovn.org/egress-assignable: '' } }
  worker-b: { address: 10.0.2.11/24, capacity: 10, labels: { k8s.ovn.org/egress-assignable: '' } }
  worker-c: { address: 10.0.3.11/24, capacity: 10, labels: { k8s.ovn.org/egress-assignable: '' } }
namespaces:
  shop: { egress: allowed }
---
apiVersion: sluice.dev/v1alpha1
kind: EgressIPRange
metadata: { name: vpc }
spec:
  groups:
    - { name: eu-west-1a, addresses: [10.0.1.192/27] }
    - { name: eu-west-1b, addresses: [10.0.2.192/27] }
    - { name: eu-west-1c, addresses: [10.0.3.192/27] }
  namespaceSelector: { matchLabels: { egress: allowed } }
---
step: a team claims
apply: { kind: EgressIPClaim, metadata: { name: web, namespace: shop }, spec: { range: vpc } }
advance: 2s
expect:
  egressipclaims: { shop/web: { reason: Assigned, addresses: [10.0.1.192, 10.0.2.192, 10.0.3.192] } }
  status: { claim.shop.web: { 10.0.1.192: worker-a, 10.0.2.192: worker-b, 10.0.3.192: worker-c } }
  egressipranges: { vpc: { reason: Available, used: 3, free: 93 } }
---
step: a zone is lost
ready: { worker-c: false }
advance: 2s
expect:
  egressipclaims: { shop/web: { reason: NoNode, addresses: [10.0.1.192, 10.0.2.192, 10.0.3.192] } }
  status: { claim.shop.web: { 10.0.1.192: worker-a, 10.0.2.192: worker-b } }
