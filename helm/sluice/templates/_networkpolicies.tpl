{{/*
A digest of the network policies that select the pods of a component; takes root and component. OVN-Kubernetes
recreates the port group of an edited policy, which can cut off the running pods. A new pod repairs that.
*/}}
{{- define "sluice.policySum" -}}
{{- $specs := list -}}
{{- range include (print .root.Template.BasePath "/networkpolicies.yaml") .root | splitList "\n---" -}}
{{- $spec := (fromYaml .).spec -}}
{{- $selected := get $spec.podSelector.matchLabels "app.kubernetes.io/component" -}}
{{- if has $selected (list "" $.component) }}{{ $specs = append $specs $spec }}{{ end -}}
{{- end -}}
{{ toJson $specs | sha256sum | trunc 16 | quote }}
{{- end -}}
