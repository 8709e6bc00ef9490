{{- if (.Values.ui).enabled }}
{{- /* With --reuse-values, the defaults are those of the installed chart, which may have none. */}}
{{- $resources := fromYaml "{ requests: { cpu: 20m, memory: 128Mi }, limits: { memory: 1Gi } }" }}
{{- $full := include "sluice.fullname" . }}
{{- $names := dict "root" . "component" "ui" }}
# The map and the timeline. The page listens on the pod's loopback only: people reach it with `kubectl
# port-forward`, so the API server decides who may see it.
apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ $full }}-ui
  namespace: {{ .Release.Namespace }}
  {{- include "sluice.metadata" $names | nindent 2 }}
spec:
  replicas: 1
  revisionHistoryLimit: 3
  selector:
    matchLabels: {{- include "sluice.selector" $names | nindent 6 }}
  template:
    metadata:
      labels: {{- include "sluice.podLabels" (dict "root" . "own" (include "sluice.labels" $names | fromYaml)) | nindent 8 }}
      annotations:
        kubectl.kubernetes.io/default-container: ui
        sluice.dev/config: {{ include "sluice.configSum" . }}
        {{- if .Values.networkPolicies.enabled }}
        sluice.dev/network-policies: {{ include "sluice.policySum" $names }}
        {{- end }}
        {{- with include "sluice.podAnnotations" . }}{{ nindent 8 . }}{{ end }}
    spec:
      automountServiceAccountToken: false
      enableServiceLinks: false
      {{- with include "sluice.helperPriority" . }}
      priorityClassName: {{ . }}
      {{- end }}
      securityContext: {{- include "sluice.podSecurity" . | nindent 8 }}
      {{- with .Values.image.pullSecrets }}
      imagePullSecrets: {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- include "sluice.anyNode" . | nindent 6 }}
      containers:
        - name: ui
          image: {{ include "sluice.image" . }}
          imagePullPolicy: {{ .Values.image.pullPolicy }}
          command: [node, /sluice/bin/sluice.mjs, ui, --port, "7171", --past, {{ .Values.ui.past | default "7d" | quote }}, --no-token, --no-browser]
          envFrom:
            - configMapRef:
                name: {{ $full }}-config
          env: {{- include "sluice.readerEnv" . | nindent 12 }}
          # The kubelet cannot connect to the pod's loopback.
          readinessProbe:
            exec:
              command: [node, -e, "fetch('http://127.0.0.1:7171/').then(({ ok }) => process.exit(ok ? 0 : 1))"]
            initialDelaySeconds: 2
            periodSeconds: 30
            timeoutSeconds: 10
          resources: {{- toYaml (dig "resources" $resources .Values.ui) | nindent 12 }}
          securityContext: {{- include "sluice.containerSecurity" . | nindent 12 }}
          volumeMounts: {{- include "sluice.componentMounts" (dict "root" . "component" "ui" "values" .Values.ui) | nindent 12 }}
      volumes: {{- include "sluice.componentVolumes" (dict "root" . "component" "ui" "values" .Values.ui) | nindent 8 }}
{{- end }}
