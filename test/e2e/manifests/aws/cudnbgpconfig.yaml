# An example for AWS. Copy this folder, and replace the region and the Route Server.
# To test egress IPs too, add the egressip.yaml of the other example.
apiVersion: networking.openshift.io/v1alpha1
kind: CUDNBgpConfig
metadata:
  name: cluster
spec:
  # Label two or more nodes yourself. Each needs an endpoint of the Route Server in its subnet.
  routerNodeSelector: { bgp_router: "true" }
  bgp:
    localASN: 65001
    livenessDetection: bgp-keepalive
  aws:
    # These values fit the emulator of `make up AWS=emulator`.
    region: us-east-1
    routeServerIDs: [rs-09d3fb64afebede10]
    # Without this, the source/destination checks of the routers stay off after the run.
    restoreSourceDestCheck: true
