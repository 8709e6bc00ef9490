# Pod networks over BGP on Azure, through a Route Server (docs/guide/azure.md).
# Works in every way, except a takeover of OVN-Kubernetes up to 1.3.
# Replace the subscription, resource group and Route Server with yours; the values here fit the emulator of
# `make up CLOUD=azure`.
#
#   kubectl label node worker-1 worker-2 worker-3 bgp_router=true
#   kubectl apply -f azure.yaml
#   kubectl wait bgpcc/cluster bgprouting/shop --for=condition=Available --timeout=20m
apiVersion: networking.openshift.io/v1beta1
kind: BGPCloudConfiguration
metadata:
  name: cluster
spec:
  platform: Azure
  routerNodeSelector:
    bgp_router: "true"
  bgp:
    localASN: 65001
  azure:
    subscriptionID: 00000000-0000-0000-0000-000000000001
    resourceGroup: Net
    routeServerName: Routes
---
apiVersion: v1
kind: Namespace
metadata:
  name: shop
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
