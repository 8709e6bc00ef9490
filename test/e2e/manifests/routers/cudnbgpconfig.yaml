# An example for routers of your own. Copy this folder, and replace each address and name.
# A profile may also have the kinds of v1beta1, under the same file names.
apiVersion: networking.openshift.io/v1alpha1
kind: CUDNBgpConfig
metadata:
  name: cluster
spec:
  # Label the router nodes yourself: kubectl label node worker-1 worker-2 bgp_router=true
  routerNodeSelector: { bgp_router: "true" }
  bgp:
    localASN: 65001
    livenessDetection: bgp-keepalive
    availabilityZones:
      # Each neighbor must accept a session from each router node that the selector matches.
      - nodeSelector: {}
        neighbors: [{ address: 203.0.113.1, remoteASN: 64512 }]
