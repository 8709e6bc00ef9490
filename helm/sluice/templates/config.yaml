apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ include "sluice.fullname" . }}-config
  namespace: {{ .Release.Namespace }}
  labels: {{- include "sluice.labels" (dict "root" . "component" "config") | nindent 4 }}
  annotations:
    # For the next upgrade.
    sluice.dev/way: {{ include "sluice.way" . }}
    {{- if include "sluice.nats.isOnlyCopy" . }}
    # `sluice check` compares this with the pod of NATS.
    sluice.dev/nats-pod: {{ include "sluice.nats.podSum" . }}
    {{- end }}
data:
  {{- range $name, $value := set (deepCopy .Values.config) "SLUICE_TAKE_OVER" (include "sluice.takeOver" .) }}
  {{ $name }}: {{ $value | toString | quote }}
  {{- end }}
---
# Changes take effect without a restart (docs/guide/failover.md).
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ include "sluice.fullname" . }}-probes
  namespace: {{ .Release.Namespace }}
  labels: {{- include "sluice.labels" (dict "root" . "component" "config") | nindent 4 }}
data:
  probes.yaml: |
    {{- toYaml .Values.probeSettings | nindent 4 }}
---
# The publisher stores here how far the log was at its last write to the cluster (ADR 31).
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ include "sluice.fullname" . }}-log
  namespace: {{ .Release.Namespace }}
  labels: {{- include "sluice.labels" (dict "root" . "component" "log") | nindent 4 }}
