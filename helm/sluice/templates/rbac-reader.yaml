{{- if .Values.nats.enabled }}
{{- $full := include "sluice.fullname" . }}
{{- $pods := list }}
{{- range until (int (include "sluice.nats.replicas" .)) }}{{ $pods = append $pods (printf "%s-nats-%d" $full .) }}{{ end }}
# What people need for `sluice status` and the other commands: no rights on anything outside of this
# namespace, and on no other Secret. Bind it to them with `kubectl create rolebinding`.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: {{ $full }}-reader
  namespace: {{ .Release.Namespace }}
  {{- include "sluice.metadata" (dict "root" . "component" "reader") | nindent 2 }}
rules:
  # `kubectl port-forward` reads the pod first.
  - apiGroups: [""]
    resources: [pods]
    verbs: [get, list]
  # Kubernetes 1.35 and newer ask for `create`, older versions for `get`.
  - apiGroups: [""]
    resources: [pods/portforward]
    {{- /* The pod of a Deployment has no fixed name. */}}
    {{- if not (include "sluice.isSmall" .) }}
    resourceNames: {{ toJson $pods }}
    {{- end }}
    verbs: [get, create]
  # The login that can only read the event log.
  - apiGroups: [""]
    resources: [secrets]
    resourceNames: [{{ $full }}-nats-sre]
    verbs: [get]
{{- end }}
