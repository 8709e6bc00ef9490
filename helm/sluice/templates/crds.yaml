{{- /* files/crds has the CRDs that may have another owner. `make chart` copies them from crds (ADR 53). */}}
{{- $managed := .Values.crds.managed }}
{{- /* With `helm template` and Argo CD every lookup is empty, which does not mean that a CRD is missing. */}}
{{- $isLiveInstall := and .Release.IsInstall (include "sluice.seesCluster" .) }}
{{- if or $isLiveInstall (ne $managed "none") }}
{{- range $path, $text := .Files.Glob "{crds/sluice.dev_,files/crds/}*.yaml" }}
{{- $crd := $text | toString | fromYaml }}
{{- $found := lookup $crd.apiVersion $crd.kind "" $crd.metadata.name }}
{{- $annotations := dict }}
{{- if or (eq $managed "all") (and (eq $managed "own") (ne $crd.spec.group "k8s.ovn.org")) }}
{{- /* Helm refuses to adopt an operator's CRD, but Flux would replace it. */}}
{{- $existing := dig "metadata" "annotations" dict $found }}
{{- $isOfOperator := and (eq $crd.spec.group "networking.openshift.io") (hasKey $existing "controller-gen.kubebuilder.io/version") }}
{{- /* An operator that came later has kept the annotations of this release, but has written the schema. */}}
{{- $isOurs := false }}
{{- range dig "metadata" "managedFields" list $found }}
{{- if and (hasPrefix "helm" .manager) (hasKey (dig "fieldsV1" "f:spec" dict .) "f:versions") }}
{{- $isOurs = eq (get $existing "meta.helm.sh/release-name") $.Release.Name }}
{{- end }}
{{- end }}
{{- if and $isOfOperator (not $isOurs) }}
{{- fail (printf "crds.managed=%s would replace the CRD %s of another operator. Set crds.managed=none (docs/install/upgrade.md)." $managed $crd.metadata.name) }}
{{- end }}
{{- $annotations = dict "helm.sh/resource-policy" "keep" "argocd.argoproj.io/sync-options" "Prune=false,Delete=false" }}
{{- else if and $isLiveInstall (not $found) (hasPrefix "files/" $path) }}
{{- /* A hook is no part of the release, and Helm never deletes a hook that is a CRD. */}}
{{- $annotations = dict "helm.sh/hook" "pre-install" }}
{{- end }}
{{- if $annotations }}
{{- $_ := set $crd.metadata "annotations" (merge $annotations ($crd.metadata.annotations | default dict)) }}
{{- $_ := set $crd "metadata" (include "sluice.withCommon" (dict "root" $ "metadata" $crd.metadata) | fromYaml) }}
---
{{ toYaml $crd }}
{{- end }}
{{- end }}
{{- end }}
