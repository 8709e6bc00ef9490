{{- if .Values.nats.enabled }}
{{- $root := . }}
{{- $full := include "sluice.fullname" . }}
{{- $names := dict "root" . "component" "nats" }}
{{- $isPersistent := include "sluice.storage.isPersistent" . }}
{{- $placement := include "sluice.placement" . | fromYaml }}
{{- $isSmall := include "sluice.isSmall" . }}
{{- $sized := include "sluice.sized" (dict "root" . "values" .Values.nats) | fromJson }}
{{- $selector := include "sluice.selector" $names }}
{{- if $isSmall }}{{ $selector = printf "%s\nsluice.dev/size: small" $selector }}{{ end }}
{{- $affinity := include "sluice.small.together" (dict "root" .) | fromYaml }}
{{- $where := dict "root" . "placement" $placement "replicas" $sized.replicas "affinity" $affinity "isReplaced" $isSmall }}
{{- if and $isPersistent (include "sluice.storage.lacksDriver" $where) }}{{ $_ := set $placement "roles" list }}{{ end }}
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ $full }}-nats
  namespace: {{ .Release.Namespace }}
  labels: {{- include "sluice.labels" $names | nindent 4 }}
data:
  nats.conf: |
    {{- include "sluice.nats.conf" . | nindent 4 }}
  start.sh: |
    {{- .Files.Get "files/start-nats.sh" | trim | nindent 4 }}
  stop.sh: |
    {{- .Files.Get "files/stop-nats.sh" | trim | nindent 4 }}
---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: {{ $full }}-nats
  namespace: {{ .Release.Namespace }}
  labels: {{- include "sluice.labels" $names | nindent 4 }}
automountServiceAccountToken: false
---
apiVersion: v1
kind: Service
metadata:
  name: {{ $full }}-nats
  namespace: {{ .Release.Namespace }}
  labels: {{- include "sluice.labels" $names | nindent 4 }}
spec:
  selector: {{- $selector | nindent 4 }}
  ports:
    - name: nats
      port: 4222
      targetPort: nats
    {{- if $isSmall }}
    # The components use this port, which ends with the size: on three servers they would create streams with one copy.
    - name: small
      port: 4223
      targetPort: nats
    {{- end }}
---
apiVersion: v1
kind: Service
metadata:
  name: {{ $full }}-nats-headless
  namespace: {{ .Release.Namespace }}
  labels: {{- include "sluice.labels" $names | nindent 4 }}
spec:
  clusterIP: None
  # Servers must find each other before any of them is ready.
  publishNotReadyAddresses: true
  selector: {{- include "sluice.selector" $names | nindent 4 }}
  ports:
    - { name: nats, port: 4222, targetPort: nats }
    - { name: cluster, port: 6222, targetPort: cluster }
    - { name: monitor, port: 8222, targetPort: monitor }
---
apiVersion: apps/v1
{{- /* A StatefulSet does not replace the pod of a dead node. */}}
kind: {{ if $isSmall }}Deployment{{ else }}StatefulSet{{ end }}
metadata:
  name: {{ $full }}-nats
  namespace: {{ .Release.Namespace }}
  labels: {{- include "sluice.labels" $names | nindent 4 }}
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
  selector:
    matchLabels: {{- $selector | nindent 6 }}
  template:
    metadata:
      # Without versions, so that a new version of Sluice does not restart NATS.
      labels: {{- omit (include "sluice.labels" $names | fromYaml) "app.kubernetes.io/version" "helm.sh/chart" | toYaml | nindent 8 }}
        {{- if $isSmall }}
        sluice.dev/size: small
        {{- end }}
        {{- with .Values.podLabels }}{{ toYaml . | nindent 8 }}{{ end }}
      annotations:
        kubectl.kubernetes.io/default-container: nats
        sluice.dev/config: {{ include "sluice.nats.conf" . | replace "\r" "" | sha256sum | trunc 16 | quote }}
        # The command line looks for the event log under this prefix.
        sluice.dev/prefix: {{ include "sluice.prefix" . | quote }}
        {{- /* A server without a volume would lose its history with its pod. */}}
        {{- if and .Values.networkPolicies.enabled $isPersistent }}
        sluice.dev/network-policies: {{ include "sluice.policySum" $names }}
        {{- end }}
        {{- with .Values.podAnnotations }}{{ toYaml . | nindent 8 }}{{ end }}
    spec:
      serviceAccountName: {{ $full }}-nats
      automountServiceAccountToken: false
      enableServiceLinks: false
      {{- with .Values.priorityClassName }}
      priorityClassName: {{ . }}
      {{- end }}
      # For so long a server waits for a missing one. Otherwise it stops within seconds.
      terminationGracePeriodSeconds: {{ if $isSmall }}20{{ else }}900{{ end }}
      securityContext: {{- include "sluice.podSecurity" . | nindent 8 }}
      {{- with .Values.image.pullSecrets }}
      imagePullSecrets: {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- with .Values.nodeSelector }}
      nodeSelector: {{- toYaml . | nindent 8 }}
      {{- end }}
      # No early eviction from a StatefulSet: it replaces a pod only after its node has confirmed the end.
      tolerations: {{- include "sluice.tolerations" $where | nindent 8 }}
      affinity: {{- include "sluice.affinity" $where | nindent 8 }}
      # If two servers are on one node or in one zone, its loss costs the majority.
      topologySpreadConstraints: {{- include "sluice.spread" (dict "root" . "component" "nats" "policy" (include "sluice.nodeTaintsPolicy" $where)) | nindent 8 }}
      dnsConfig: {{- include "sluice.dnsConfig" . | nindent 8 }}
      {{- if .Values.nats.tls.existingSecret }}
      # For the signal of the reloader.
      shareProcessNamespace: true
      {{- end }}
      containers:
        - name: nats
          image: {{ include "sluice.nats.image" . }}
          imagePullPolicy: {{ .Values.nats.image.pullPolicy }}
          {{- /* A digest may stand for an image without a shell, whatever the tag says. */}}
          {{- $hasShell := and (contains "alpine" (toString .Values.nats.image.tag)) (not .Values.nats.image.digest) }}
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
          resources: {{- toYaml $sized.resources | nindent 12 }}
          securityContext: {{- include "sluice.containerSecurity" . | nindent 12 }}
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
              {{- .Files.Get "files/reloader.sh" | trim | nindent 14 }}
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
              {{- .Files.Get "files/reloader.ts" | trim | nindent 14 }}
          {{- end }}
            - /etc/nats-certs
            - /data/nats.pid
          resources:
            requests: { cpu: 5m, memory: 48Mi }
            limits: { memory: 192Mi }
          securityContext: {{- include "sluice.containerSecurity" . | nindent 12 }}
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
  {{- else }}
  volumeClaimTemplates:
    {{- /* The API server adds apiVersion and kind. Without them, Argo CD stays OutOfSync. */}}
    - apiVersion: v1
      kind: PersistentVolumeClaim
      metadata:
        name: data
        labels: {{- include "sluice.selector" $names | nindent 10 }}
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
  labels: {{- include "sluice.labels" $names | nindent 4 }}
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {{- include "sluice.selector" $names | nindent 6 }}
{{- end }}
{{- end }}
