# Made by `make chart`.
apiVersion: v1
kind: ServiceAccount
metadata:
  name: sluice-assigner
  labels:
    app.kubernetes.io/name: sluice
    app.kubernetes.io/instance: sluice
    app.kubernetes.io/component: assigner
    app.kubernetes.io/part-of: sluice
    app.kubernetes.io/version: 0.3.0
    app.kubernetes.io/managed-by: olm
automountServiceAccountToken: false
