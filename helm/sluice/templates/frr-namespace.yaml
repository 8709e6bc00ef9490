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
{{- $kept := dict "helm.sh/resource-policy" "keep" "argocd.argoproj.io/sync-options" "Prune=false,Delete=false" }}
{{- /* frr-k8s uses the host network. */}}
{{- $labels := dict }}
{{- range list "enforce" "audit" "warn" }}{{ $_ := set $labels (print "pod-security.kubernetes.io/" .) "privileged" }}{{ end }}
{{- $metadata := dict "name" (include "sluice.frrNamespace" .) "labels" $labels "annotations" $kept }}
metadata: {{- include "sluice.withCommon" (dict "root" . "metadata" $metadata) | nindent 2 }}
{{- end }}
{{- end }}
