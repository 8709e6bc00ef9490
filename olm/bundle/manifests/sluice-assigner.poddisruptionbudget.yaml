# Made by `make chart`.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: sluice-assigner
  labels:
    app.kubernetes.io/component: assigner
    app.kubernetes.io/instance: sluice
    app.kubernetes.io/managed-by: olm
    app.kubernetes.io/name: sluice
    app.kubernetes.io/part-of: sluice
    app.kubernetes.io/version: 0.17.0
spec:
  maxUnavailable: 1
  unhealthyPodEvictionPolicy: AlwaysAllow
  selector:
    matchLabels:
      app.kubernetes.io/name: sluice
      app.kubernetes.io/instance: sluice
      app.kubernetes.io/component: assigner
