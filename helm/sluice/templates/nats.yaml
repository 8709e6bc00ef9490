{{- include "sluice.nats.checkRestart" . }}
{{- if .Values.nats.enabled }}
{{- include "sluice.storage.checkHistory" . }}
{{- $full := include "sluice.fullname" . }}
{{- $names := dict "root" . "component" "nats" }}
{{- $isPersistent := include "sluice.storage.isPersistent" . }}
{{- $isSmall := include "sluice.isSmall" . }}
{{- $sized := include "sluice.sized" (dict "root" . "values" .Values.nats) | fromJson }}
{{- $selector := include "sluice.selector" $names }}
{{- if $isSmall }}{{ $selector = printf "%s\nsluice.dev/size: small" $selector }}{{ end }}
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ $full }}-nats
  namespace: {{ .Release.Namespace }}
  {{- include "sluice.metadata" $names | nindent 2 }}
data:
  nats.conf: |
    {{- include "sluice.nats.conf" . | nindent 4 }}
  start.sh: |
    {{- .Files.Get "files/start-nats.sh" | trim | nindent 4 }}
  {{- if include "sluice.nats.followsConfig" . }}
  follow.sh: |
    {{- .Files.Get "files/follow-config.sh" | trim | nindent 4 }}
  {{- end }}
  stop.sh: |
    {{- .Files.Get "files/stop-nats.sh" | trim | nindent 4 }}
---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: {{ $full }}-nats
  namespace: {{ .Release.Namespace }}
  {{- include "sluice.metadata" $names | nindent 2 }}
automountServiceAccountToken: false
---
apiVersion: v1
kind: Service
metadata:
  name: {{ $full }}-nats
  namespace: {{ .Release.Namespace }}
  {{- include "sluice.metadata" $names | nindent 2 }}
spec:
  selector: {{- $selector | nindent 4 }}
  ports:
    - name: nats
      port: 4222
      targetPort: nats
      appProtocol: tcp
    {{- if $isSmall }}
    # The components use this port, which ends with the size: on three servers they would create streams with one copy.
    - name: small
      port: 4223
      targetPort: nats
      appProtocol: tcp
    {{- end }}
---
apiVersion: v1
kind: Service
metadata:
  name: {{ $full }}-nats-headless
  namespace: {{ .Release.Namespace }}
  {{- include "sluice.metadata" $names | nindent 2 }}
spec:
  clusterIP: None
  # Servers must find each other before any of them is ready.
  publishNotReadyAddresses: true
  selector: {{- include "sluice.selector" $names | nindent 4 }}
  ports:
    - { name: nats, port: 4222, targetPort: nats, appProtocol: tcp }
    - { name: cluster, port: 6222, targetPort: cluster, appProtocol: tcp }
    - { name: monitor, port: 8222, targetPort: monitor }
---
apiVersion: apps/v1
{{- /* A StatefulSet does not replace the pod of a dead node. */}}
kind: {{ if $isSmall }}Deployment{{ else }}StatefulSet{{ end }}
metadata:
  name: {{ $full }}-nats
  namespace: {{ .Release.Namespace }}
  {{- /* The next upgrade sees here that this consent is used up. */}}
  {{- $consent := dict }}
  {{- with .Values.nats.restart }}{{ $consent = dict "sluice.dev/restart" (toJson .) }}{{ end }}
  {{- include "sluice.metadata" (dict "root" . "component" "nats" "annotations" $consent) | nindent 2 }}
spec:
  replicas: {{ $sized.replicas }}
  {{- if $isSmall }}
  # Two servers would have two logs. `Recreate` would wait for a pod on a dead node, which never confirms its end.
  strategy:
    type: RollingUpdate
    rollingUpdate: { maxSurge: 0, maxUnavailable: 1 }
  revisionHistoryLimit: 3
  {{- else }}
  serviceName: {{ $full }}-nats-headless
  # Start all at once: a single server waits for the others and never becomes ready.
  podManagementPolicy: Parallel
  # DNS may give clients the old address of a new pod for 30 s.
  minReadySeconds: 35
  {{- end }}
  {{- if include "sluice.nats.isOnlyCopy" . }}
  {{- include "sluice.nats.keptSpec" (dict "root" . "labels" (fromYaml $selector)) | nindent 2 }}
  {{- else }}
  selector:
    matchLabels: {{- $selector | nindent 6 }}
  template: {{- include "sluice.nats.pod" . | nindent 4 }}
  {{- end }}
  {{- if $isPersistent }}
  volumeClaimTemplates:
    {{- /* The API server adds apiVersion and kind. Without them, Argo CD stays OutOfSync. */}}
    - apiVersion: v1
      kind: PersistentVolumeClaim
      metadata: {{- include "sluice.storage.metadata" . | nindent 8 }}
      spec:
        accessModes: [ReadWriteOnce]
        {{- with .Values.nats.storage.className }}
        storageClassName: {{ . }}
        {{- end }}
        resources:
          requests:
            storage: {{ .Values.nats.storage.size }}
  {{- end }}
{{- if gt (int $sized.replicas) 1 }}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ $full }}-nats
  namespace: {{ .Release.Namespace }}
  {{- include "sluice.metadata" $names | nindent 2 }}
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {{- include "sluice.selector" $names | nindent 6 }}
{{- end }}
{{- end }}
