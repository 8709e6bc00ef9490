# Maintenance of a node: its addresses leave while it still works.
#
# Needs a takeover, because only Sluice's CRD has `egressNodeSelector`. For assist and pools, change the
# file as examples/README.md says.
#
#   kubectl label node worker-1 worker-2 egress-pool=shop
#   kubectl apply -f drain.yaml
#   kubectl wait egressip/shop-api --for=jsonpath='{.status.items[*].node}'=worker-1
#
# Before the maintenance:
#
#   kubectl annotate node worker-1 sluice.dev/drain=true
#   kubectl wait egressip/shop-api --for=jsonpath='{.status.items[*].node}'=worker-2
#
# After it, worker-1 may host addresses again. Those that left do not come back by themselves:
#
#   kubectl annotate node worker-1 sluice.dev/drain-
apiVersion: k8s.ovn.org/v1
kind: EgressIP
metadata:
  name: shop-api
spec:
  egressIPs: [203.0.113.110]
  namespaceSelector:
    matchLabels: { tenant: shop }
  egressNodeSelector:
    matchLabels: { egress-pool: shop }
