# Made by `make chart`.
apiVersion: v1
kind: Service
metadata:
  name: sluice-watcher
  labels:
    app.kubernetes.io/component: watcher
    app.kubernetes.io/instance: sluice
    app.kubernetes.io/managed-by: olm
    app.kubernetes.io/name: sluice
    app.kubernetes.io/part-of: sluice
    app.kubernetes.io/version: 0.17.0
    sluice.dev/metrics: "true"
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector:
    app.kubernetes.io/name: sluice
    app.kubernetes.io/instance: sluice
    app.kubernetes.io/component: watcher
  ports:
    - name: http
      port: 8080
      targetPort: http
