# The address of a hand-made EgressIP moves into a claim, by the steps of the guide.
nodes:
  worker-1: { address: 203.0.113.1/24, labels: { k8s.ovn.org/egress-assignable: "" } }
  worker-2: { address: 203.0.113.2/24, labels: { k8s.ovn.org/egress-assignable: "" } }
namespaces:
  lab: { egress: allowed }
  shop: { egress: allowed }
egressips:
  shop: { addresses: [203.0.113.120] }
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
step: another tenant has long been asking for the address
apply:
  kind: EgressIPClaim
  metadata: { name: web, namespace: lab }
  spec: { range: dmz, addresses: [203.0.113.120] }
advance: 1m
---
step: the address is meant for one claim
patch: { range/dmz: { spec: { handOver: [{ address: 203.0.113.120, claim: shop/web }] } } }
expect:
  status: { shop: { 203.0.113.120: any } }
---
step: the claim waits while the EgressIP exists
apply:
  kind: EgressIPClaim
  metadata: { name: web, namespace: shop }
  spec: { range: dmz }
expect:
  egressipclaims: { shop/web: { reason: SelectsSamePods, addresses: [] } }
---
step: the EgressIP is deleted, and the claim has its address at once
delete: shop
expect:
  egressipclaims: { shop/web: { reason: Assigned, addresses: [203.0.113.120] } }
  status: { claim.shop.web: { 203.0.113.120: any } }
---
step: the entry is removed
patch: { range/dmz: { spec: { handOver: null } } }
advance: 2s
expect:
  egressipclaims: { shop/web: { reason: Assigned, addresses: [203.0.113.120] } }
  egressipranges: { dmz: { used: 1, held: 0 } }
