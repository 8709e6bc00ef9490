{{- if include "sluice.watchesMachines" . }}
{{- $root := . }}
{{- $verbs := dict "watcher" (list "list" "watch") }}
{{- $_ := set $verbs "publisher" (ternary (list "get" "patch") (list "get") (has "routing" (include "sluice.writes" . | splitList " "))) }}
{{- range $component, $own := $verbs }}
{{- $name := printf "%s-%s" (include "sluice.fullname" $root) $component }}
{{- $labels := include "sluice.labels" (dict "root" $root "component" $component) }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: {{ $name }}
  namespace: openshift-machine-api
  labels: {{- $labels | nindent 4 }}
rules:
  - apiGroups: [machine.openshift.io]
    resources: [machines]
    verbs: {{ toJson $own }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: {{ $name }}
  namespace: openshift-machine-api
  labels: {{- $labels | nindent 4 }}
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: Role, name: {{ $name }} }
subjects:
  - { kind: ServiceAccount, name: {{ $name }}, namespace: {{ $root.Release.Namespace }} }
{{- end }}
{{- end }}
