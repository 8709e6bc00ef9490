{{- $root := . }}
{{- $full := include "sluice.fullname" . }}
{{- if .Values.serviceMonitor.enabled }}
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  name: {{ $full }}
  namespace: {{ .Release.Namespace }}
  labels: {{- include "sluice.labels" (dict "root" . "component" "monitoring") | nindent 4 }}
    {{- with .Values.serviceMonitor.labels }}{{ toYaml . | nindent 4 }}{{ end }}
spec:
  selector:
    matchLabels:
      app.kubernetes.io/instance: {{ .Release.Name }}
      sluice.dev/metrics: "true"
  endpoints:
    - port: http
      path: /metrics
      interval: {{ .Values.serviceMonitor.interval }}
{{- end }}
{{- if .Values.prometheusRule.enabled }}
{{- $components := include "sluice.components" . | fromYaml | keys | sortAlpha }}
{{- $scope := printf "namespace=%q,job=~%q" .Release.Namespace (printf "%s-(%s)" $full (join "|" $components)) }}
{{- $disabled := .Values.prometheusRule.disabled | default list }}
{{- /* The chart does not know the size of your own NATS. */}}
{{- if not .Values.nats.enabled }}{{ $disabled = append $disabled "SluiceLogAlmostFull" }}{{ end }}
{{- /* An installation with a single replica has chosen that. */}}
{{- $replicas := list .Values.watcher.replicas .Values.assigner.replicas .Values.publisher.replicas (ternary .Values.nats.replicas 3 .Values.nats.enabled) }}
{{- if include "sluice.isSmall" . }}{{ $replicas = list 1 }}{{ end }}
{{- range $replicas }}{{ if lt (int .) 2 }}{{ $disabled = append $disabled "SluiceOneLossFromStopping" }}{{ end }}{{ end }}
{{- /* In these ways the statuses are those of the built-in controller, for good. */}}
{{- if has (include "sluice.way" .) (list "assist" "never") }}{{ $disabled = append $disabled "SluiceShadowDiffers" }}{{ end }}
{{- $down := list }}
{{- range $components }}
{{- /* `absent` takes its labels only from a bare selector. */}}
{{- $up := printf "up{namespace=%q,job=\"%s-%s\"}" $root.Release.Namespace $full . }}
{{- $down = append $down (printf "absent(%s) or max by (namespace, job) (%s) == 0" $up $up) }}
{{- end }}
{{- $words := dict "COMPONENTS_DOWN" (join " or " $down) "STORE_BYTES" (include "sluice.storage.maxBytes" .) }}
{{- $_ := set $words "NO_LOG" "(max by (namespace, job) (sluice_log_connected{SCOPE}) == 0)" }}
{{- $_ := set $words "NO_API" "(min by (namespace, job) (sluice_kubernetes_silent_seconds{SCOPE}) > 30)" }}
{{- $_ := set $words "UNWRITTEN" "(time() - min by (namespace, job, kind) (sluice_unwritten_since_seconds{SCOPE} > 0) > 60)" }}
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: {{ $full }}
  namespace: {{ .Release.Namespace }}
  labels: {{- include "sluice.labels" (dict "root" . "component" "monitoring") | nindent 4 }}
    {{- with .Values.prometheusRule.labels }}{{ toYaml . | nindent 4 }}{{ end }}
spec:
  groups:
    - name: {{ $full }}
      rules:
        {{- range .Files.Get "files/alerts.yaml" | fromYamlArray }}
        {{- $alert := .alert }}
        {{- $old := get (include "sluice.oldAlertNames" $root | fromYaml) $alert | default $alert }}
        {{- if not (or (has $alert $disabled) (has $old $disabled)) }}
        - alert: {{ if $root.Values.prometheusRule.oldNames }}{{ $old }}{{ else }}{{ $alert }}{{ end }}
          {{- $expr := .expr }}
          {{- if .merged }}
          {{- $expr = printf "count by (namespace) (%s) > 1 or on (namespace) (%s)" $expr $expr }}
          {{- end }}
          {{- range $word, $meaning := $words }}{{ $expr = replace $word $meaning $expr }}{{ end }}
          expr: {{ $expr | replace "SCOPE" $scope | toJson }}
          {{- /* A new leader needs a while to find the same problem. */}}
          keep_firing_for: 3m
          {{- if ne (index . "for") "0m" }}
          for: {{ index . "for" }}
          {{- end }}
          labels:
            severity: {{ .severity }}
          annotations:
            summary: {{ .summary | toJson }}
            description: {{ .description | toJson }}
            {{- with $root.Values.runbookUrl | default $root.Values.prometheusRule.runbookUrl }}
            runbook_url: {{ printf "%s#%s" . (lower $alert) }}
            {{- end }}
        {{- end }}
        {{- end }}
{{- end }}
{{- if .Values.dashboard.enabled }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ $full }}-dashboard
  namespace: {{ .Release.Namespace }}
  labels: {{- include "sluice.labels" (dict "root" . "component" "monitoring") | nindent 4 }}
    {{- with .Values.dashboard.labels }}{{ toYaml . | nindent 4 }}{{ end }}
data:
  {{- $dashboard := .Files.Get "files/dashboard.json" | replace "RUNBOOKS" (.Values.runbookUrl | default "") }}
  {{- if not .Values.runbookUrl }}
  {{- $dashboard = $dashboard | fromJson }}
  {{- range prepend $dashboard.panels $dashboard }}{{ $_ := unset . "links" }}{{ end }}
  {{- $dashboard = toPrettyJson $dashboard }}
  {{- end }}
  sluice.json: |
    {{- $dashboard | nindent 4 }}
{{- end }}
