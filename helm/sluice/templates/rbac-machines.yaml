{{- if include "sluice.watchesMachines" . }}
{{- $root := . }}
{{- $verbs := dict "watcher" (list "list" "watch") }}
{{- $_ := set $verbs "publisher" (ternary (list "get" "patch") (list "get") (has "routing" (include "sluice.writes" . | splitList " "))) }}
{{- range $component, $own := $verbs }}
{{- $name := printf "%s-%s" (include "sluice.fullname" $root) $component }}
{{- $metadata := include "sluice.metadata" (dict "root" $root "component" $component) }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: {{ $name }}
  namespace: openshift-machine-api
  {{- $metadata | nindent 2 }}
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
  {{- $metadata | nindent 2 }}
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: Role, name: {{ $name }} }
subjects:
  - { kind: ServiceAccount, name: {{ $name }}, namespace: {{ $root.Release.Namespace }} }
{{- end }}
{{- end }}
