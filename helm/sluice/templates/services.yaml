{{- $root := . }}
{{- $full := include "sluice.fullname" . }}
{{- range $component, $values := include "sluice.components" . | fromYaml }}
{{- $names := dict "root" $root "component" $component }}
---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: {{ $full }}-{{ $component }}
  namespace: {{ $root.Release.Namespace }}
  {{- $role := dict }}
  {{- with $values.roleArn }}{{ $role = dict "eks.amazonaws.com/role-arn" . }}{{ end }}
  {{- include "sluice.metadata" (dict "root" $root "component" $component "annotations" $role) | nindent 2 }}
automountServiceAccountToken: false
---
# For metrics, also of components that are not ready.
apiVersion: v1
kind: Service
metadata:
  name: {{ $full }}-{{ $component }}
  namespace: {{ $root.Release.Namespace }}
  {{- include "sluice.metadata" (dict "root" $root "component" $component "labels" (dict "sluice.dev/metrics" "true")) | nindent 2 }}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {{- include "sluice.selector" $names | nindent 4 }}
  ports:
    {{- if include "sluice.metricsSecret" $root }}
    - name: https
      port: 8443
      targetPort: https
    {{- else }}
    - name: http
      port: 8080
      targetPort: http
    {{- end }}
{{- end }}
