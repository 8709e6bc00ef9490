# Made by `make chart`.
apiVersion: v1
kind: ConfigMap
metadata:
  name: sluice-config
  annotations:
    sluice.dev/way: ask
  labels:
    app.kubernetes.io/name: sluice
    app.kubernetes.io/instance: sluice
    app.kubernetes.io/component: config
    app.kubernetes.io/part-of: sluice
    app.kubernetes.io/version: 0.10.0
    app.kubernetes.io/managed-by: olm
data:
  SLUICE_MODE: enforce
  SLUICE_TAKE_OVER: ask
