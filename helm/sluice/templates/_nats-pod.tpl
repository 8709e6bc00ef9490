{{/* A digest may stand for an image without a shell, whatever the tag says. */}}
{{- define "sluice.nats.hasShell" -}}
{{- if and (contains "alpine" (toString .Values.nats.image.tag)) (not .Values.nats.image.digest) }}true{{ end -}}
{{- end -}}

{{/* The pod template of NATS that the values ask for. */}}
{{- define "sluice.nats.pod" -}}
{{- $full := include "sluice.fullname" . }}
{{- $names := dict "root" . "component" "nats" }}
{{- $isPersistent := include "sluice.storage.isPersistent" . }}
{{- $placement := include "sluice.placement" . | fromYaml }}
{{- $isSmall := include "sluice.isSmall" . }}
{{- $sized := include "sluice.sized" (dict "root" . "values" .Values.nats) | fromJson }}
{{- $affinity := include "sluice.small.together" (dict "root" .) | fromYaml }}
{{- $where := dict "root" . "placement" $placement "replicas" $sized.replicas "affinity" $affinity "isReplaced" $isSmall }}
{{- if and $isPersistent (include "sluice.storage.lacksDriver" $where) }}{{ $_ := set $placement "roles" list }}{{ end }}
{{- $hasShell := include "sluice.nats.hasShell" . }}
{{- $labels := omit (include "sluice.labels" $names | fromYaml) "app.kubernetes.io/version" "helm.sh/chart" }}
{{- if $isSmall }}{{ $_ := set $labels "sluice.dev/size" "small" }}{{ end -}}
metadata:
  # Without versions, so that a new version of Sluice does not restart NATS.
  labels: {{- include "sluice.podLabels" (dict "root" . "own" $labels) | nindent 4 }}
  annotations:
    kubectl.kubernetes.io/default-container: nats
    {{- if not (include "sluice.nats.followsConfig" .) }}
    sluice.dev/config: {{ include "sluice.nats.conf" . | replace "\r" "" | sha256sum | trunc 16 | quote }}
    {{- end }}
    # The command line looks for the event log under this prefix.
    sluice.dev/prefix: {{ include "sluice.prefix" . | quote }}
    {{- /* A server without a volume would lose its history with its pod. */}}
    {{- if and .Values.networkPolicies.enabled $isPersistent }}
    sluice.dev/network-policies: {{ include "sluice.policySum" $names }}
    {{- end }}
    {{- with include "sluice.podAnnotations" . }}{{ nindent 4 . }}{{ end }}
spec:
  serviceAccountName: {{ $full }}-nats
  automountServiceAccountToken: false
  enableServiceLinks: false
  {{- with .Values.priorityClassName }}
  priorityClassName: {{ . }}
  {{- end }}
  # For so long a server waits for a missing one. Otherwise it stops within seconds.
  terminationGracePeriodSeconds: {{ if $isSmall }}20{{ else }}900{{ end }}
  securityContext: {{- include "sluice.podSecurity" . | nindent 4 }}
  {{- with .Values.image.pullSecrets }}
  imagePullSecrets: {{- toYaml . | nindent 4 }}
  {{- end }}
  {{- with .Values.nodeSelector }}
  nodeSelector: {{- toYaml . | nindent 4 }}
  {{- end }}
  # No early eviction from a StatefulSet: it replaces a pod only after its node has confirmed the end.
  tolerations: {{- include "sluice.tolerations" $where | nindent 4 }}
  affinity: {{- include "sluice.affinity" $where | nindent 4 }}
  # If two servers are on one node or in one zone, its loss costs the majority.
  topologySpreadConstraints: {{- include "sluice.spread" (dict "root" . "component" "nats" "policy" (include "sluice.nodeTaintsPolicy" $where)) | nindent 4 }}
  dnsConfig: {{- include "sluice.dnsConfig" . | nindent 4 }}
  {{- if .Values.nats.tls.existingSecret }}
  # For the signal of the reloader.
  shareProcessNamespace: true
  {{- end }}
  containers:
    - name: nats
      image: {{ include "sluice.nats.image" . }}
      imagePullPolicy: {{ .Values.nats.image.pullPolicy }}
      command: [{{ if $hasShell }}sh, /etc/nats/start.sh, {{ end }}nats-server, --config, /etc/nats/nats.conf]
      env:
        - name: POD_NAME
          valueFrom:
            fieldRef: { fieldPath: metadata.name }
        - name: GOMEMLIMIT
          value: {{ .Values.nats.goMemoryLimit }}
        {{- range include "sluice.nats.users" . | fromJsonArray }}
        {{- $variable := include "sluice.nats.passwordVariable" . }}
        - name: {{ if not $hasShell }}RAW_{{ end }}{{ $variable }}
          valueFrom:
            secretKeyRef: { name: {{ $full }}-nats-{{ . }}, key: password }
        {{- if not $hasShell }}
        # The kubelet adds the quotes, which suit every password without an apostrophe.
        - name: {{ $variable }}
          value: "'$(RAW_{{ $variable }})'"
        {{- end }}
        {{- end }}
      ports:
        - { name: nats, containerPort: 4222 }
        - { name: cluster, containerPort: 6222 }
        - { name: monitor, containerPort: 8222 }
      lifecycle:
        preStop:
          exec:
            # In an image without a shell this fails, and the server is stopped at once.
            command: [sh, /etc/nats/stop.sh, {{ $sized.replicas | int | quote }}, /data/nats.pid]
      # Until the server has caught up on every stream, a rollout or a drain must not stop the next one.
      startupProbe:
        httpGet: { path: /healthz, port: monitor }
        periodSeconds: 1
        timeoutSeconds: 5
        failureThreshold: 600
        terminationGracePeriodSeconds: 20
      livenessProbe:
        httpGet: { path: "/healthz?js-enabled-only=true", port: monitor }
        periodSeconds: 30
        timeoutSeconds: 5
        terminationGracePeriodSeconds: 20
      # A server that is cut off from the majority is not ready. An election is over sooner.
      readinessProbe:
        httpGet: { path: "/healthz?js-meta-only=true", port: monitor }
        periodSeconds: 5
        failureThreshold: 4
        timeoutSeconds: 5
      resources: {{- toYaml $sized.resources | nindent 8 }}
      securityContext: {{- include "sluice.containerSecurity" . | nindent 8 }}
      volumeMounts:
        - { name: config, mountPath: /etc/nats, readOnly: true }
        - { name: certs, mountPath: /etc/nats-certs, readOnly: true }
        - { name: data, mountPath: /data }
    {{- if .Values.nats.tls.existingSecret }}
    # NATS reads a renewed certificate only on SIGHUP.
    - name: reloader
      {{- if contains "alpine" (toString .Values.nats.image.tag) }}
      image: {{ include "sluice.nats.image" . }}
      imagePullPolicy: {{ .Values.nats.image.pullPolicy }}
      command:
        - sh
        - -c
        - |
          {{- .Files.Get "files/reloader.sh" | trim | nindent 10 }}
        - reloader
      {{- else }}
      # This image of NATS may have no shell. So each new image of Sluice restarts NATS.
      image: {{ include "sluice.image" . }}
      imagePullPolicy: {{ .Values.image.pullPolicy }}
      command:
        - node
        - --input-type=module-typescript
        - --eval
        - |
          {{- .Files.Get "files/reloader.ts" | trim | nindent 10 }}
      {{- end }}
        - /etc/nats-certs
        - /data/nats.pid
      resources: {{- include "sluice.helperResources" (dict "root" . "cpu" "5m" "memory" "48Mi" "limit" "192Mi") | nindent 8 }}
      securityContext: {{- include "sluice.containerSecurity" . | nindent 8 }}
      volumeMounts:
        - { name: certs, mountPath: /etc/nats-certs, readOnly: true }
        - { name: data, mountPath: /data, readOnly: true }
    {{- end }}
  volumes:
    - name: config
      configMap: { name: {{ $full }}-nats }
    - name: certs
      secret: { secretName: {{ include "sluice.natsCaSecret" . }} }
    {{- if not $isPersistent }}
    - name: data
      emptyDir: { sizeLimit: {{ .Values.nats.storage.size }} }
    {{- end }}
{{- end -}}
