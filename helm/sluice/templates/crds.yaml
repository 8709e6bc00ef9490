{{- if ne .Values.crds.managed "none" }}
{{- $pattern := ternary "crds/*.yaml" "crds/{networking.openshift.io,sluice.dev}_*.yaml" (eq .Values.crds.managed "all") }}
{{- range $path, $text := .Files.Glob $pattern }}
{{- $crd := $text | toString | fromYaml }}
{{- $annotations := merge (dict "helm.sh/resource-policy" "keep") ($crd.metadata.annotations | default dict) }}
{{- $_ := set $crd.metadata "annotations" $annotations }}
---
{{ toYaml $crd }}
{{- end }}
{{- end }}
