{{/* The small size (ADR 43). The values of older releases have neither `size` nor `smallRequests`. */}}

{{- define "sluice.isSmall" -}}
{{- if eq (.Values.size | default "default") "small" }}true{{ end -}}
{{- end -}}

{{/* The values of a component or of NATS in the chosen size, as JSON; takes root and values. */}}
{{- define "sluice.sized" -}}
{{- $values := deepCopy .values -}}
{{- if include "sluice.isSmall" .root -}}
{{- $requests := merge (dict) (.root.Values.smallRequests | default dict) (dict "cpu" "20m" "memory" "64Mi") -}}
{{- $_ := set $values "replicas" 1 -}}
{{- $_ := set $values "resources" (set ($values.resources | default dict) "requests" $requests) -}}
{{- end -}}
{{ toJson $values }}
{{- end -}}

{{- define "sluice.nats.replicas" -}}
{{ (include "sluice.sized" (dict "root" . "values" .Values.nats) | fromJson).replicas }}
{{- end -}}

{{/* An affinity that also prefers one node for all pods, so that only its loss stops Sluice; takes root and affinity. */}}
{{- define "sluice.small.together" -}}
{{- $affinity := deepCopy (.affinity | default dict) -}}
{{- if include "sluice.isSmall" .root -}}
{{- $labels := dict "app.kubernetes.io/instance" .root.Release.Name "sluice.dev/size" "small" -}}
{{- $term := dict "topologyKey" "kubernetes.io/hostname" "labelSelector" (dict "matchLabels" $labels) -}}
{{- $pods := $affinity.podAffinity | default dict -}}
{{- $terms := append ($pods.preferredDuringSchedulingIgnoredDuringExecution | default list) (dict "weight" 2 "podAffinityTerm" $term) -}}
{{- $_ := set $affinity "podAffinity" (set $pods "preferredDuringSchedulingIgnoredDuringExecution" $terms) -}}
{{- end -}}
{{ toYaml $affinity }}
{{- end -}}

{{- define "sluice.checkSize" -}}
{{- if include "sluice.isSmall" . -}}
{{- if has (include "sluice.way" .) (list "pools" "confirmed") -}}
{{- fail "size=small does not work with pools or a takeover: while the node of Sluice is dead, no other controller would move an address. Use size=default, or way=assist." -}}
{{- end -}}
{{- if and .Values.nats.enabled (eq (dig "persistent" "auto" .Values.nats.storage | toString) "true") -}}
{{- fail "size=small contradicts nats.storage.persistent=true: a volume would keep NATS on a dead node. Set nats.storage.persistent=auto." -}}
{{- end -}}
{{- end -}}
{{- end -}}
