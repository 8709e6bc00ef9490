# The network that the suite creates and advertises. No namespace may use it yet.
apiVersion: networking.openshift.io/v1alpha1
kind: CUDNBgpRouting
metadata:
  name: e2e
spec:
  network:
    name: e2e
    # Your routers will get routes to this subnet, so it must be unused.
    subnets: [10.100.0.0/16]
