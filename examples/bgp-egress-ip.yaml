# An egress IP that your switch learns over BGP, as a host route from the node that has it.
# Works in assist, and also in pools. A takeover needs a patched cluster manager (docs/install/migration.md).
# Each egress node must be a router.
#
#   kubectl label node worker-1 worker-2 bgp_router=true k8s.ovn.org/egress-assignable=
#   kubectl apply -f bgp-egress-ip.yaml
#   kubectl wait bgpcc/cluster --for=condition=Available --timeout=5m
#   kubectl wait routeadvertisements/egress-ips --for=condition=Accepted
#   kubectl wait egressip/billing --for=jsonpath='{.status.items[0].node}'
#
# `sluice why billing` then names the route.
apiVersion: networking.openshift.io/v1beta1
kind: BGPCloudConfiguration
metadata:
  name: cluster
spec:
  platform: Manual
  # Do not select by egress-assignable: assist removes that label in a drain.
  routerNodeSelector: { bgp_router: "true" }
  bgp:
    localASN: 65001
    livenessDetection: bfd
    peerGroups:
      - nodeSelector: { bgp_router: "true" }
        neighbors: [{ address: 203.0.113.1, remoteASN: 64512 }]
---
apiVersion: k8s.ovn.org/v1
kind: RouteAdvertisements
metadata:
  name: egress-ips
spec:
  advertisements: [EgressIP]
  networkSelectors:
    - networkSelectionType: DefaultNetwork
  nodeSelector: {}
  # Without this label, the object would block each edit of the sessions.
  frrConfigurationSelector:
    matchLabels: { sluice.dev/advertised: "true" }
---
apiVersion: v1
kind: Namespace
metadata:
  name: billing
---
apiVersion: k8s.ovn.org/v1
kind: EgressIP
metadata:
  name: billing
spec:
  egressIPs: [203.0.113.220]
  namespaceSelector:
    matchLabels: { kubernetes.io/metadata.name: billing }
