# Made by `make chart`.
apiVersion: v1
kind: ConfigMap
metadata:
  name: sluice-log
  labels:
    app.kubernetes.io/name: sluice
    app.kubernetes.io/instance: sluice
    app.kubernetes.io/component: log
    app.kubernetes.io/part-of: sluice
    app.kubernetes.io/version: 0.10.0
    app.kubernetes.io/managed-by: olm
