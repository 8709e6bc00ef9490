{{- $full := include "sluice.fullname" . }}
{{- $names := dict "root" . "component" "test" }}
{{- /* `helm test --logs` reads the log after the pod has ended, and Helm 3 takes every hook for a pod. */}}
{{- $hook := dict "helm.sh/hook" "test" "helm.sh/hook-delete-policy" "before-hook-creation" }}
{{- $metadata := set (include "sluice.metadata" $names | fromYaml) "name" (printf "%s-check" $full) }}
# `helm test`: runs `sluice check`, with the right to read what it asks for, and no other.
apiVersion: v1
kind: ServiceAccount
metadata:
  namespace: {{ .Release.Namespace }}
  {{- toYaml $metadata | nindent 2 }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  {{- toYaml $metadata | nindent 2 }}
rules:
  - apiGroups: [""]
    resources: [nodes]
    verbs: [list]
  # To ask what the watcher and the publisher may do.
  - apiGroups: [authorization.k8s.io]
    resources: [subjectaccessreviews]
    verbs: [create]
  {{- include "sluice.evidenceRules" . | nindent 2 }}
  - apiGroups: [admissionregistration.k8s.io]
    resources: [validatingadmissionpolicies]
    resourceNames: [egressip-mark-annotation-validation, sluice-egressip-mark]
    verbs: [get]
  # The check looks for EgressIPs that select Sluice's own pods, or have IPv6 addresses.
  - apiGroups: [k8s.ovn.org]
    resources: [egressips]
    verbs: [list]
  - apiGroups: [""]
    resources: [namespaces]
    resourceNames: [{{ .Release.Namespace | quote }}]
    verbs: [get]
  # The timeout of the platform's probes.
  - apiGroups: [operator.openshift.io]
    resources: [networks]
    resourceNames: [cluster]
    verbs: [get]
  # Whether a node forwards the packets of a secondary host network.
  - apiGroups: [nmstate.io]
    resources: [nodenetworkstates]
    verbs: [list]
  {{- if include "sluice.hasClaims" . }}
  # Whether a range contains addresses of Services or of MetalLB.
  - apiGroups: [sluice.dev]
    resources: [egressipranges]
    verbs: [list]
  - apiGroups: [""]
    resources: [services]
    verbs: [list]
  - apiGroups: [metallb.io]
    resources: [ipaddresspools]
    verbs: [list]
  {{- end }}
  {{- if .Values.bgp.enabled }}
  # Whether a routing needs a feature of OVN-Kubernetes that is off.
  - apiGroups: [networking.openshift.io]
    resources: [cudnbgproutings, bgproutings]
    verbs: [list]
  # Whether a node's release of FRR delays BFD.
  - apiGroups: [frrk8s.metallb.io]
    resources: [frrnodestates]
    verbs: [list]
  # Whether another client wants another local ASN.
  - apiGroups: [frrk8s.metallb.io]
    resources: [frrconfigurations]
    verbs: [list]
  - apiGroups: [metallb.io]
    resources: [bgppeers]
    verbs: [list]
  {{- end }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  {{- toYaml $metadata | nindent 2 }}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: {{ $full }}-check
subjects:
  - kind: ServiceAccount
    name: {{ $full }}-check
    namespace: {{ .Release.Namespace }}
---
# To find the release by its pods, and read its settings.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  namespace: {{ .Release.Namespace }}
  {{- toYaml $metadata | nindent 2 }}
rules:
  - apiGroups: [""]
    resources: [pods]
    verbs: [list]
  - apiGroups: [""]
    resources: [configmaps]
    resourceNames: [{{ $full }}-config, {{ $full }}-probes]
    verbs: [get]
  - apiGroups: [networking.k8s.io]
    resources: [networkpolicies]
    verbs: [list]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  namespace: {{ .Release.Namespace }}
  {{- toYaml $metadata | nindent 2 }}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: {{ $full }}-check
subjects:
  - kind: ServiceAccount
    name: {{ $full }}-check
    namespace: {{ .Release.Namespace }}
---
apiVersion: v1
kind: Pod
metadata:
  name: {{ $full }}-test
  namespace: {{ .Release.Namespace }}
  labels: {{- include "sluice.podLabels" (dict "root" . "own" $metadata.labels) | nindent 4 }}
  annotations: {{- merge $hook (include "sluice.podAnnotations" . | fromYaml) | toYaml | nindent 4 }}
spec:
  restartPolicy: Never
  serviceAccountName: {{ $full }}-check
  enableServiceLinks: false
  {{- with include "sluice.helperPriority" . }}
  priorityClassName: {{ . }}
  {{- end }}
  securityContext: {{- include "sluice.podSecurity" . | nindent 4 }}
  {{- with .Values.image.pullSecrets }}
  imagePullSecrets: {{- toYaml . | nindent 4 }}
  {{- end }}
  {{- include "sluice.anyNode" . | nindent 2 }}
  containers:
    - name: check
      image: {{ include "sluice.image" . }}
      imagePullPolicy: {{ .Values.image.pullPolicy }}
      command:
        - node
        - /sluice/bin/sluice.mjs
        - check
        - --wait=60s
        - --no-events
        - --namespace={{ .Release.Namespace }}
        - --release={{ .Release.Name }}
        - --server={{ include "sluice.natsUrl" . }}
      envFrom:
        - configMapRef:
            name: {{ $full }}-config
      env: {{- include "sluice.readerEnv" . | nindent 8 }}
      resources: {{- include "sluice.helperResources" (dict "root" . "cpu" "10m" "memory" "64Mi" "limit" "256Mi") | nindent 8 }}
      securityContext: {{- include "sluice.containerSecurity" . | nindent 8 }}
      volumeMounts: {{- include "sluice.componentMounts" (dict "root" . "component" "test" "values" dict) | nindent 8 }}
  volumes: {{- include "sluice.componentVolumes" (dict "root" . "component" "test" "values" dict) | nindent 4 }}
