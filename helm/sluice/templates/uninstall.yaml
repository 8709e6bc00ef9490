{{- $full := include "sluice.fullname" . }}
{{- $name := printf "%s-uninstall" $full }}
{{- $names := dict "root" . "component" "uninstall" }}
{{- $hook := dict "helm.sh/hook" "post-delete" "helm.sh/hook-delete-policy" "before-hook-creation,hook-succeeded" }}
{{- $metadata := dict "name" $name "annotations" $hook "labels" (include "sluice.labels" $names | fromYaml) }}
{{- /* Otherwise finalizers with these names belong to the CUDN BGP routing operator. */}}
{{- $hasFinalizers := and .Values.bgp.enabled (ne (.Values.config.SLUICE_MODE | default "enforce") "shadow") }}
# After `helm uninstall`: removes Sluice's finalizers and the pod of `helm test`. By then the publisher has lost
# its rights, so it cannot add a finalizer again (ADR 44).
apiVersion: v1
kind: ServiceAccount
metadata:
  namespace: {{ .Release.Namespace }}
  {{- toYaml $metadata | nindent 2 }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  namespace: {{ .Release.Namespace }}
  {{- toYaml $metadata | nindent 2 }}
rules:
  - apiGroups: [""]
    resources: [pods]
    resourceNames: [{{ $full }}-test]
    verbs: [delete]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  namespace: {{ .Release.Namespace }}
  {{- toYaml $metadata | nindent 2 }}
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: Role, name: {{ $name }} }
subjects:
  - { kind: ServiceAccount, name: {{ $name }}, namespace: {{ .Release.Namespace }} }
{{- if $hasFinalizers }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  {{- toYaml $metadata | nindent 2 }}
rules:
  - apiGroups: [networking.openshift.io]
    resources: [cudnbgpconfigs, cudnbgproutings]
    verbs: [list, patch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  {{- toYaml $metadata | nindent 2 }}
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: {{ $name }} }
subjects:
  - { kind: ServiceAccount, name: {{ $name }}, namespace: {{ .Release.Namespace }} }
{{- end }}
{{- if .Values.networkPolicies.enabled }}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  namespace: {{ .Release.Namespace }}
  {{- toYaml $metadata | nindent 2 }}
spec:
  podSelector:
    matchLabels: {{- include "sluice.selector" $names | nindent 6 }}
  policyTypes: [Ingress, Egress]
  egress:
    {{- include "sluice.apiEgress" . | nindent 4 }}
{{- end }}
---
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ $name }}
  namespace: {{ .Release.Namespace }}
  labels: {{- include "sluice.labels" $names | nindent 4 }}
  annotations: {{- merge (dict "helm.sh/hook-weight" "1") $hook | toYaml | nindent 4 }}
spec:
  # Enough to replace a pod that was sent to a dead node, and less than Helm waits.
  activeDeadlineSeconds: 180
  backoffLimit: 2
  ttlSecondsAfterFinished: 3600
  template:
    metadata:
      # Without `part-of`, by which the command line would take this pod for a release.
      labels: {{- include "sluice.selector" $names | nindent 8 }}
        {{- with .Values.podLabels }}{{ toYaml . | nindent 8 }}{{ end }}
      {{- with .Values.podAnnotations }}
      annotations: {{- toYaml . | nindent 8 }}
      {{- end }}
    spec:
      restartPolicy: Never
      serviceAccountName: {{ $name }}
      enableServiceLinks: false
      securityContext: {{- include "sluice.podSecurity" . | nindent 8 }}
      {{- with .Values.image.pullSecrets }}
      imagePullSecrets: {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- include "sluice.anyNode" . | nindent 6 }}
      containers:
        - name: uninstall
          image: {{ include "sluice.image" (dict "image" .Values.image "appVersion" .Chart.AppVersion) }}
          imagePullPolicy: {{ .Values.image.pullPolicy }}
          command:
            - node
            - /sluice/bin/uninstall.mjs
            - --pod=/api/v1/namespaces/{{ .Release.Namespace }}/pods/{{ $full }}-test
            {{- if $hasFinalizers }}
            - --finalizers
            {{- end }}
          resources:
            requests: { cpu: 10m, memory: 64Mi }
            limits: { memory: 256Mi }
          securityContext: {{- include "sluice.containerSecurity" . | nindent 12 }}
