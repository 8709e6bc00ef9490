{{- $root := . }}
{{- $full := include "sluice.fullname" . }}
{{- $placement := include "sluice.placement" . | fromYaml }}
{{- $policy := include "sluice.nodeTaintsPolicy" (dict "root" . "placement" $placement "replicas" 2) }}
{{- $isSmall := include "sluice.isSmall" . }}
{{- $affinity := include "sluice.small.together" (dict "root" . "affinity" .Values.affinity) | fromYaml }}
{{- $hasAntiAffinity := ((.Values.affinity).podAntiAffinity).requiredDuringSchedulingIgnoredDuringExecution }}
{{- range $component, $values := include "sluice.components" . | fromYaml }}
{{- $names := dict "root" $root "component" $component }}
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ $full }}-{{ $component }}
  namespace: {{ $root.Release.Namespace }}
  {{- include "sluice.metadata" $names | nindent 2 }}
spec:
  replicas: {{ $values.replicas }}
  strategy:
    {{- /* Helm 3 waits for `replicas` less `maxUnavailable` pods, so that must not be 0. */}}
    {{- if or (gt (int $values.replicas) 1) (and $isSmall (not $hasAntiAffinity)) }}
    type: RollingUpdate
    {{- if $hasAntiAffinity }}
    # With this affinity there may be no node for a third pod.
    rollingUpdate: { maxSurge: 1, maxUnavailable: 1 }
    {{- else }}
    rollingUpdate: { maxSurge: 1, maxUnavailable: 0 }
    {{- end }}
    {{- else }}
    # There is one writer per stream: a new pod would only wait for the old one to stop.
    type: Recreate
    {{- end }}
  revisionHistoryLimit: 3
  selector:
    matchLabels: {{- include "sluice.selector" $names | nindent 6 }}
  template:
    metadata:
      {{- $labels := include "sluice.labels" $names | fromYaml }}
      {{- if $isSmall }}{{ $_ := set $labels "sluice.dev/size" "small" }}{{ end }}
      labels: {{- include "sluice.podLabels" (dict "root" $root "own" $labels) | nindent 8 }}
      annotations:
        kubectl.kubernetes.io/default-container: {{ $component }}
        sluice.dev/config: {{ include "sluice.configSum" $root }}
        {{- if $root.Values.networkPolicies.enabled }}
        sluice.dev/network-policies: {{ include "sluice.policySum" $names }}
        {{- end }}
        {{- if and $isSmall $root.Values.nats.enabled }}
        # Helm 3 does not wait for the single pod of NATS, but for new components, which need it.
        sluice.dev/nats-config: {{ toJson $root.Values.nats | sha256sum | trunc 16 | quote }}
        {{- end }}
        {{- with include "sluice.podAnnotations" $root }}{{ nindent 8 . }}{{ end }}
    spec:
      serviceAccountName: {{ $full }}-{{ $component }}
      automountServiceAccountToken: {{ include "sluice.usesApi" $component | eq "true" }}
      enableServiceLinks: false
      {{- with $root.Values.priorityClassName }}
      priorityClassName: {{ . }}
      {{- end }}
      # Longer than a component needs to finish its current work.
      terminationGracePeriodSeconds: 20
      securityContext: {{- include "sluice.podSecurity" $root | nindent 8 }}
      {{- with $root.Values.image.pullSecrets }}
      imagePullSecrets: {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- with $root.Values.nodeSelector }}
      nodeSelector: {{- toYaml . | nindent 8 }}
      {{- end }}
      tolerations: {{- include "sluice.tolerations" (dict "root" $root "placement" $placement "isReplaced" true) | nindent 8 }}
      affinity: {{- include "sluice.affinity" (dict "affinity" $affinity "placement" $placement) | nindent 8 }}
      topologySpreadConstraints: {{- include "sluice.spread" (dict "root" $root "component" $component "policy" $policy) | nindent 8 }}
      dnsConfig: {{- include "sluice.dnsConfig" $root | nindent 8 }}
      containers:
        - name: {{ $component }}
          image: {{ include "sluice.image" $root }}
          imagePullPolicy: {{ $root.Values.image.pullPolicy }}
          command:
            - node
            {{- if or $isSmall (has $component (list "bgp" "aws-sync")) }}
            - --max-semi-space-size=1
            {{- else }}
            # More memory for new objects: shorter pauses of the garbage collector under load.
            - --min-semi-space-size=8
            - --max-semi-space-size=8
            {{- end }}
            - /sluice/bin/{{ $component }}.mjs
          envFrom:
            - configMapRef:
                name: {{ $full }}-config
          env: {{- include "sluice.componentEnv" (dict "root" $root "component" $component "values" $values) | nindent 12 }}
          ports:
            - name: http
              containerPort: 8080
            {{- if include "sluice.metricsSecret" $root }}
            - name: https
              containerPort: 8443
            {{- end }}
          startupProbe:
            httpGet: { path: /healthz, port: http }
            periodSeconds: 1
            failureThreshold: 60
          livenessProbe:
            httpGet: { path: /healthz, port: http }
            periodSeconds: 10
            timeoutSeconds: 5
          readinessProbe:
            httpGet: { path: /readyz, port: http }
            periodSeconds: 5
            timeoutSeconds: 5
          resources: {{- toYaml $values.resources | nindent 12 }}
          securityContext: {{- include "sluice.containerSecurity" $root | nindent 12 }}
          volumeMounts: {{- include "sluice.componentMounts" (dict "root" $root "component" $component "values" $values) | nindent 12 }}
      volumes: {{- include "sluice.componentVolumes" (dict "root" $root "component" $component "values" $values) | nindent 8 }}
{{- if gt (int $values.replicas) 1 }}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ $full }}-{{ $component }}
  namespace: {{ $root.Release.Namespace }}
  {{- include "sluice.metadata" $names | nindent 2 }}
spec:
  maxUnavailable: 1
  # Pods that are not ready must not block a drain.
  unhealthyPodEvictionPolicy: AlwaysAllow
  selector:
    matchLabels: {{- include "sluice.selector" $names | nindent 6 }}
{{- end }}
{{- end }}
