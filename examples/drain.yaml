# Maintenance of a node: its addresses leave while it still works.
#
# Works in assist, and also in pools and a takeover.
#
#   kubectl label node worker-1 worker-2 k8s.ovn.org/egress-assignable=
#   kubectl apply -f drain.yaml
#   kubectl wait egressip/shop-api --for=jsonpath='{.status.items[*].node}'
#
# Before the maintenance of the node that has the address:
#
#   node=$(kubectl get egressip/shop-api -o jsonpath='{.status.items[*].node}')
#   sluice drain "$node"
#
# After it, the node may host addresses again. Those that left do not come back by themselves:
#
#   sluice drain "$node" --undo
apiVersion: k8s.ovn.org/v1
kind: EgressIP
metadata:
  name: shop-api
spec:
  egressIPs: [203.0.113.110]
  namespaceSelector:
    matchLabels: { tenant: shop }
