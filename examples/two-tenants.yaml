# Two tenants, each with its own egress IPs on its own nodes.
#
# Needs a takeover, in which Sluice chooses the nodes that are named below. In assist, add one
# line to each selector (docs/guide/assist.md). In pools, put the selector
# into an annotation (docs/guide/pools.md).
#
#   kubectl label node worker-1 worker-2 egress-pool=shop
#   kubectl label node worker-3 worker-4 egress-pool=bank
#   kubectl apply -f two-tenants.yaml
#
# Each address gets a node of its tenant:
#
#   kubectl wait egressip/shop --for=jsonpath='{.status.items[*].node}'=worker-1
#   kubectl wait egressip/bank --for=jsonpath='{.status.items[*].node}'=worker-3
#
# When a node leaves the pool, its address moves to the other node of the tenant, and stays there:
#
#   kubectl label node worker-1 egress-pool-
#   kubectl wait egressip/shop --for=jsonpath='{.status.items[*].node}'=worker-2
#   kubectl label node worker-1 egress-pool=shop
apiVersion: v1
kind: Namespace
metadata:
  name: shop
  labels: { tenant: shop }
---
apiVersion: v1
kind: Namespace
metadata:
  name: bank
  labels: { tenant: bank }
---
apiVersion: k8s.ovn.org/v1
kind: EgressIP
metadata:
  name: shop
spec:
  egressIPs: [203.0.113.100]
  namespaceSelector:
    matchLabels: { tenant: shop }
  egressNodeSelector:
    matchLabels: { egress-pool: shop }
    matchExpressions: []
---
apiVersion: k8s.ovn.org/v1
kind: EgressIP
metadata:
  name: bank
spec:
  egressIPs: [203.0.113.200]
  namespaceSelector:
    matchLabels: { tenant: bank }
  egressNodeSelector:
    matchLabels: { egress-pool: bank }
    matchExpressions: []
