{{- /*
Charts up to 0.2.0 had the platform's policy for marks in the release, and Helm deletes what leaves a release.
So it stays there, as the cluster has it, and is kept at an uninstall. A new release never has it (ADR 53).
*/}}
{{- if .Release.IsUpgrade }}
{{- $version := "admissionregistration.k8s.io/v1" }}
{{- $name := "egressip-mark-annotation-validation" }}
{{- /* An upgrade of the platform may have replaced Helm's annotations. */}}
{{- $wasInRelease := and (not (include "sluice.installedWay" .)) (dig "enabled" true (.Values.markPolicy | default dict))
  (lookup "v1" "ConfigMap" .Release.Namespace (printf "%s-config" (include "sluice.fullname" .))) }}
{{- range $kind, $own := dict "ValidatingAdmissionPolicy" $name "ValidatingAdmissionPolicyBinding" (printf "%s-binding" $name) }}
{{- $found := lookup $version $kind "" $own }}
{{- $owner := list
  (dig "metadata" "annotations" "meta.helm.sh/release-namespace" "" $found)
  (dig "metadata" "annotations" "meta.helm.sh/release-name" "" $found) }}
{{- if and $found (or $wasInRelease (deepEqual $owner (list $.Release.Namespace $.Release.Name))) }}
---
apiVersion: {{ $version }}
kind: {{ $kind }}
metadata:
  name: {{ $own }}
  annotations:
    helm.sh/resource-policy: keep
spec: {{- toYaml $found.spec | nindent 2 }}
{{- end }}
{{- end }}
{{- end }}
