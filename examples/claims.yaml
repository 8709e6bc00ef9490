# An administrator offers a range of addresses, and a team claims one in its own namespace.
#
# Works in every way, and needs `claims.enabled` in the chart.
#
#   kubectl label node worker-1 worker-2 k8s.ovn.org/egress-assignable=
#   kubectl apply -f claims.yaml
#
# The claim gets a free address, and is Ready when that has a node:
#
#   kubectl wait -n reports egressipclaim/web --for=condition=Ready
#   kubectl wait egressiprange/dmz --for=jsonpath='{.status.used}'=1
#   kubectl get egressipclaims -n reports
#
# Firewalls still trust the address of a deleted claim, so no other claim gets it for a week:
#
#   kubectl delete -n reports egressipclaim/web
#   kubectl wait egressiprange/dmz --for=jsonpath='{.status.held}'=1
apiVersion: sluice.dev/v1alpha1
kind: EgressIPRange
metadata:
  name: dmz
spec:
  groups:
    - name: main
      addresses: [203.0.113.160-203.0.113.169]
  namespaceSelector:
    matchLabels: { egress: allowed }
---
apiVersion: v1
kind: Namespace
metadata:
  name: reports
  labels: { egress: allowed }
---
apiVersion: sluice.dev/v1alpha1
kind: EgressIPClaim
metadata:
  name: web
  namespace: reports
spec:
  range: dmz
