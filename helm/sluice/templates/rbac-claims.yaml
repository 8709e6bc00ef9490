{{- if include "sluice.hasClaims" . }}
{{- $full := include "sluice.fullname" . }}
# For tenants. They may not write the status of a claim, or read ranges, whose status names other tenants.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: {{ $full }}-claims-edit
  {{- $editors := dict "rbac.authorization.k8s.io/aggregate-to-admin" "true" "rbac.authorization.k8s.io/aggregate-to-edit" "true" }}
  {{- include "sluice.metadata" (dict "root" . "component" "claims" "labels" $editors) | nindent 2 }}
rules:
  - apiGroups: [sluice.dev]
    resources: [egressipclaims]
    verbs: [get, list, watch, create, update, patch, delete, deletecollection]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: {{ $full }}-claims-view
  {{- $viewers := dict "rbac.authorization.k8s.io/aggregate-to-view" "true" }}
  {{- include "sluice.metadata" (dict "root" . "component" "claims" "labels" $viewers) | nindent 2 }}
rules:
  - apiGroups: [sluice.dev]
    resources: [egressipclaims]
    verbs: [get, list, watch]
{{- end }}
