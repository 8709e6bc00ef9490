{{- if include "sluice.hasClaims" . }}
{{- $full := include "sluice.fullname" . }}
{{- $names := dict "root" . "component" "claims" }}
# For tenants. They may not write the status of a claim, or read ranges, whose status names other tenants.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: {{ $full }}-claims-edit
  labels: {{- include "sluice.labels" $names | nindent 4 }}
    rbac.authorization.k8s.io/aggregate-to-admin: "true"
    rbac.authorization.k8s.io/aggregate-to-edit: "true"
rules:
  - apiGroups: [sluice.dev]
    resources: [egressipclaims]
    verbs: [get, list, watch, create, update, patch, delete, deletecollection]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: {{ $full }}-claims-view
  labels: {{- include "sluice.labels" $names | nindent 4 }}
    rbac.authorization.k8s.io/aggregate-to-view: "true"
rules:
  - apiGroups: [sluice.dev]
    resources: [egressipclaims]
    verbs: [get, list, watch]
{{- end }}
