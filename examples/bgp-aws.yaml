# A pod network over BGP on AWS. Sluice finds the neighbors in your VPC Route Server, creates the peers there,
# and turns off the source/destination check of the workers. `docs/guide/aws.md` has the IAM role.
# Works in every way, except a takeover of OVN-Kubernetes up to 1.3.
# Replace the region and the Route Server's ID with yours; the values here fit the emulator of
# `make up AWS=emulator`.
#
#   kubectl label node worker-1 worker-2 worker-3 bgp_router=true
#   kubectl apply -f bgp-aws.yaml
#   kubectl wait bgpcc/cluster bgprouting/shop --for=condition=Available --timeout=5m
apiVersion: networking.openshift.io/v1beta1
kind: BGPCloudConfiguration
metadata:
  name: cluster
spec:
  platform: AWS
  routerNodeSelector: { bgp_router: "true" }
  # Without this, AWS drops the traffic of pods on workers that are not routers.
  forwardingNodeSelector: { node-role.kubernetes.io/worker: "" }
  bgp:
    localASN: 65001
    livenessDetection: bfd
  aws:
    region: us-east-1
    routeServerIDs: [rs-09d3fb64afebede10]
---
apiVersion: v1
kind: Namespace
metadata:
  name: shop-machines
  labels:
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
