{{- if and .Values.bgp.enabled .Values.bgp.createFrrNamespace }}
{{- $found := lookup "v1" "Namespace" "" (include "sluice.frrNamespace" .) }}
{{- $owner := list
  (dig "metadata" "labels" "app.kubernetes.io/managed-by" "" $found)
  (dig "metadata" "annotations" "meta.helm.sh/release-namespace" "" $found)
  (dig "metadata" "annotations" "meta.helm.sh/release-name" "" $found) }}
{{- /* Helm cannot roll back to a revision with an object that exists, but has left the release. */}}
{{- if or (not $found) (deepEqual $owner (list "Helm" .Release.Namespace .Release.Name)) }}
# OpenShift creates this namespace only after Sluice has enabled FRR, but the Roles need it before.
apiVersion: v1
kind: Namespace
metadata:
  name: {{ include "sluice.frrNamespace" . | quote }}
  annotations:
    helm.sh/resource-policy: keep
    argocd.argoproj.io/sync-options: Prune=false,Delete=false
  labels:
    # frr-k8s uses the host network.
    pod-security.kubernetes.io/enforce: privileged
    pod-security.kubernetes.io/audit: privileged
    pod-security.kubernetes.io/warn: privileged
    {{- with .Values.commonLabels }}{{ toYaml . | nindent 4 }}{{ end }}
{{- end }}
{{- end }}
