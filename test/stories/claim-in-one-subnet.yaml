# A claim gets the lowest free address. After its deletion, the next claim gets another one.
nodes:
  worker-1: { address: 203.0.113.1/24, labels: { k8s.ovn.org/egress-assignable: "" } }
  worker-2: { address: 203.0.113.2/24, labels: { k8s.ovn.org/egress-assignable: "" } }
namespaces:
  shop: { egress: allowed }
  bank: {}
---
apiVersion: sluice.dev/v1alpha1
kind: EgressIPRange
metadata: { name: dmz }
spec:
  groups:
    - name: main
      addresses: [203.0.113.100-203.0.113.150]
  namespaceSelector: { matchLabels: { egress: allowed } }
---
apiVersion: sluice.dev/v1alpha1
kind: EgressIPClaim
metadata: { name: web, namespace: shop }
spec: { range: dmz }
---
step: the claim is Ready
advance: 2s
expect:
  egressipclaims: { shop/web: { reason: Assigned, addresses: [203.0.113.100] } }
  status: { claim.shop.web: { 203.0.113.100: any } }
  egressipranges: { dmz: { reason: Available, used: 1, held: 0, free: 50 } }
---
step: a namespace without the label is refused
apply: { kind: EgressIPClaim, metadata: { name: web, namespace: bank }, spec: { range: dmz } }
expect:
  egressipclaims: { bank/web: { reason: NotAllowed, addresses: [] } }
---
step: the first claim is deleted, and its address is held
delete: claim/shop/web
advance: 3s
expect:
  status: { claim.shop.web: none }
  egressipranges: { dmz: { used: 0, held: 1, free: 50 } }
---
step: the other namespace gets the label, and the next address
label: { namespace/bank: { egress: allowed } }
advance: 2s
expect:
  egressipclaims: { bank/web: { reason: Assigned, addresses: [203.0.113.101] } }
