# An IPv4 and an IPv6 address for the same pods. Addresses of one EgressIP are always on different nodes, so
# two nodes are needed.
#
# Works in assist, and also in pools and a takeover.
#
#   kubectl label node worker-3 worker-4 k8s.ovn.org/egress-assignable=
#   kubectl apply -f dual-stack.yaml
#   kubectl wait egressip/bank-dual --for=jsonpath='{.status.items[?(@.egressIP=="203.0.113.210")].node}'
#   kubectl wait egressip/bank-dual --for=jsonpath='{.status.items[?(@.egressIP=="2001:db8:113::210")].node}'
apiVersion: k8s.ovn.org/v1
kind: EgressIP
metadata:
  name: bank-dual
spec:
  egressIPs: [203.0.113.210, "2001:db8:113::210"]
  namespaceSelector:
    matchLabels: { tenant: bank }
