# A pod network that two top-of-rack switches learn over BGP. Clients outside the cluster reach its pods by
# their own addresses. It needs OVN-Kubernetes with frr-k8s, as on OpenShift.
# Works in every way, except a takeover of OVN-Kubernetes up to 1.3.
#
#   kubectl label node worker-1 worker-2 bgp_router=true rack=a
#   kubectl apply -f bgp-bare-metal.yaml
#   kubectl wait bgpcc/cluster bgprouting/shop --for=condition=Available --timeout=5m
apiVersion: networking.openshift.io/v1beta1
kind: BGPCloudConfiguration
metadata:
  name: cluster
spec:
  platform: Manual
  routerNodeSelector: { bgp_router: "true" }
  bgp:
    localASN: 65001
    livenessDetection: bfd
    # Both nodes reach both switches, so either node can be rebooted.
    peerGroups:
      - nodeSelector: { rack: a }
        neighbors:
          - { address: 203.0.113.1, remoteASN: 64512 }
          - { address: 203.0.113.2, remoteASN: 64512 }
---
apiVersion: v1
kind: Namespace
metadata:
  name: shop-machines
  labels:
    # Kubernetes accepts this label only when the namespace is created.
    k8s.ovn.org/primary-user-defined-network: ""
    cluster-udn: shop
---
apiVersion: networking.openshift.io/v1beta1
kind: BGPRouting
metadata:
  name: shop
spec:
  network:
    name: shop
    subnets: [10.100.0.0/16]
