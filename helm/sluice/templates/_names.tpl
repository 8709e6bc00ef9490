{{/* The prefix of all names. */}}
{{- define "sluice.fullname" -}}
{{- if .Values.fullnameOverride -}}
{{- .Values.fullnameOverride | trunc 40 | trimSuffix "-" -}}
{{- else if contains .Chart.Name .Release.Name -}}
{{- .Release.Name | trunc 40 | trimSuffix "-" -}}
{{- else -}}
{{- printf "%s-%s" .Release.Name .Chart.Name | trunc 40 | trimSuffix "-" -}}
{{- end -}}
{{- end -}}

{{/* Empty with `helm template` and Argo CD, where each `lookup` finds nothing. */}}
{{- define "sluice.seesCluster" -}}
{{- if lookup "v1" "Namespace" "" "kube-system" }}true{{ end -}}
{{- end -}}

{{/* Labels of an object; takes root and component. */}}
{{- define "sluice.labels" -}}
{{ include "sluice.selector" . }}
app.kubernetes.io/part-of: sluice
app.kubernetes.io/version: {{ .root.Chart.AppVersion | quote }}
app.kubernetes.io/managed-by: {{ .root.Release.Service }}
helm.sh/chart: {{ printf "%s-%s" .root.Chart.Name .root.Chart.Version | replace "+" "_" | trunc 63 | trimAll "-_." }}
{{- with .root.Values.commonLabels }}
{{- range $key, $_ := . }}
{{- if regexMatch "^(sluice.dev/.*|helm.sh/chart|app.kubernetes.io/(name|instance|component|part-of|version|managed-by))$" $key }}
{{- fail (printf "commonLabels cannot have %s, which the chart sets" $key) }}
{{- end }}
{{- end }}
{{ toYaml . }}
{{- end }}
{{- end -}}

{{/* Matches the labels and annotations that Sluice or OVN-Kubernetes read. */}}
{{- define "sluice.guardedKeys" -}}
(^|[.])(sluice[.]dev|k8s[.]ovn[.]org|networking[.]openshift[.]io)/|^kubectl[.]kubernetes[.]io/last-applied-configuration$
{{- end -}}

{{/* `commonAnnotations`; takes root, and the chart's own `annotations`, which count first. Empty if there are none. */}}
{{- define "sluice.annotations" -}}
{{- /* Each object repeats them. Beyond this size gzip misses the repeats, and the release outgrows its Secret. */ -}}
{{- if gt (list .root.Values.commonLabels .root.Values.commonAnnotations | toJson | len) 25000 -}}
{{- fail "commonLabels and commonAnnotations may take 25 kB together, or Helm could not store the release" -}}
{{- end -}}
{{- range $key, $_ := .root.Values.commonAnnotations -}}
{{- if or (regexMatch (include "sluice.guardedKeys" $) $key) (contains "helm.sh/" $key) -}}
{{- fail (printf "commonAnnotations cannot have %s, which has a meaning for Sluice, OVN-Kubernetes or Helm" $key) -}}
{{- end -}}
{{- end -}}
{{- with mergeOverwrite (dict) (.root.Values.commonAnnotations | default dict) (.annotations | default dict) }}{{ toYaml . }}{{ end -}}
{{- end -}}

{{/* The labels and annotations of an object; takes root and component, and perhaps more `labels` and `annotations`. */}}
{{- define "sluice.metadata" -}}
labels: {{- mergeOverwrite (include "sluice.labels" . | fromYaml) (.labels | default dict) | toYaml | nindent 2 }}
{{- with include "sluice.annotations" . }}
annotations: {{- nindent 2 . }}
{{- end }}
{{- end -}}

{{/* For an object without the chart's labels: its `metadata` with `commonLabels` and `commonAnnotations`. Also takes root. */}}
{{- define "sluice.withCommon" -}}
{{- $metadata := deepCopy .metadata -}}
{{- with .root.Values.commonLabels }}{{ $_ := set $metadata "labels" (mergeOverwrite (dict) . ($metadata.labels | default dict)) }}{{ end -}}
{{- with include "sluice.annotations" (dict "root" .root "annotations" $metadata.annotations) }}{{ $_ := set $metadata "annotations" (fromYaml .) }}{{ end -}}
{{ toYaml $metadata }}
{{- end -}}

{{/* The user's annotations of a pod. Empty if there are none. */}}
{{- define "sluice.podAnnotations" -}}
{{ include "sluice.annotations" (dict "root" . "annotations" .Values.podAnnotations) }}
{{- end -}}

{{/* Labels of a pod; takes root, and the chart's own labels as a map. */}}
{{- define "sluice.podLabels" -}}
{{- $more := .root.Values.podLabels | default dict -}}
{{- $fixed := merge (dict) .own (dict "app.kubernetes.io/part-of" "sluice") -}}
{{- range $key, $value := $more -}}
{{- if and (regexMatch "^(sluice.dev/size|app.kubernetes.io/(name|instance|component|part-of))$" $key) (ne $value (get $fixed $key)) -}}
{{- fail (printf "podLabels cannot replace %s, by which Sluice and its network policies find the pods" $key) -}}
{{- end -}}
{{- end -}}
{{ mergeOverwrite (dict) (.root.Values.commonLabels | default dict) .own $more | toYaml }}
{{- end -}}

{{/* Resources of the reloader, a hook or the test; takes root, and the defaults cpu, memory and limit. */}}
{{- define "sluice.helperResources" -}}
{{- $usual := dict "requests" (pick . "cpu" "memory") "limits" (dict "memory" .limit) -}}
{{ mergeOverwrite $usual (.root.Values.helperResources | default dict) | toYaml }}
{{- end -}}

{{/* Labels that select the pods of a component. */}}
{{- define "sluice.selector" -}}
app.kubernetes.io/name: {{ .root.Chart.Name }}
app.kubernetes.io/instance: {{ .root.Release.Name }}
app.kubernetes.io/component: {{ .component }}
{{- end -}}

{{/* The enabled components, as a YAML map from name to values. */}}
{{- define "sluice.components" -}}
watcher: {{ include "sluice.sized" (dict "root" . "values" .Values.watcher) }}
assigner: {{ include "sluice.sized" (dict "root" . "values" .Values.assigner) }}
publisher: {{ include "sluice.sized" (dict "root" . "values" .Values.publisher) }}
{{- if .Values.bgp.enabled }}
bgp: {{ include "sluice.sized" (dict "root" . "values" .Values.bgp) }}
{{- if .Values.awsSync.enabled }}
aws-sync: {{ include "sluice.sized" (dict "root" . "values" .Values.awsSync) }}
{{- end }}
{{- end }}
{{- end -}}

{{/* The components that use the Kubernetes API. */}}
{{- define "sluice.usesApi" -}}
{{- if has . (list "watcher" "publisher") }}true{{ end -}}
{{- end -}}

{{- define "sluice.image" -}}
{{- $_ := required "image.repository is required: the image of Sluice in your registry, such as registry.example/network/sluice" .Values.image.repository -}}
{{ include "sluice.imageName" (dict "root" . "image" .Values.image "tag" .Chart.AppVersion "path" "image") }}
{{- end -}}

{{- define "sluice.nats.image" -}}
{{ include "sluice.imageName" (dict "root" . "image" .Values.nats.image "tag" "" "path" "nats.image") }}
{{- end -}}

{{/* Takes root, image, its path in the values, and the default tag. A mirror replaces the registry, and keeps the path. */}}
{{- define "sluice.imageName" -}}
{{- $name := .image.repository -}}
{{- /* A tag before a digest is valid, and so is `NAME@sha256` with the digits as its tag. */ -}}
{{- if regexMatch (ternary "@|://" ":[^/]*$|://" (not (empty .image.digest))) $name -}}
{{- fail (printf "%s.repository must be a name without a scheme, tag or digest. Use %s.tag or %s.digest" .path .path .path) -}}
{{- end -}}
{{- if not (or .image.digest .image.tag .tag) }}{{ fail (printf "%s.tag is required without a digest" .path) }}{{ end -}}
{{- $mirror := .root.Values.image.mirror | default "" | trimSuffix "/" -}}
{{- if and $mirror (not (hasPrefix (printf "%s/" $mirror) $name)) -}}
{{- /* --reuse-values keeps the short name of older releases. */ -}}
{{- if eq $name "nats" }}{{ $name = "library/nats" }}{{ end -}}
{{- $name = printf "%s/%s" $mirror (regexReplaceAll "^(localhost|[^/]*[.:][^/]*)/" $name "") -}}
{{- end -}}
{{- if .image.digest -}}
{{ printf "%s@%s" $name .image.digest }}
{{- else -}}
{{ printf "%s:%s" $name (.image.tag | default .tag) }}
{{- end -}}
{{- end -}}

{{- define "sluice.prefix" -}}
{{ .Values.config.SLUICE_PREFIX | default "sluice" }}
{{- end -}}

{{/*
An address for each server, because the Service leads to a dead one for a while. Every certificate that works has
these names: the servers check them among each other. That of a single server may have only the Service.
*/}}
{{- define "sluice.natsUrl" -}}
{{- if and .Values.nats.enabled (gt (int (include "sluice.nats.replicas" .)) 1) -}}
{{- $full := include "sluice.fullname" . -}}
{{- range until (int (include "sluice.nats.replicas" .)) -}}
{{ if . }},{{ end }}tls://{{ $full }}-nats-{{ . }}.{{ $full }}-nats-headless.{{ $.Release.Namespace }}.svc:4222
{{- end -}}
{{- else if .Values.nats.enabled -}}
tls://{{ include "sluice.fullname" . }}-nats.{{ .Release.Namespace }}.svc:{{ if include "sluice.isSmall" . }}4223{{ else }}4222{{ end }}
{{- else -}}
{{ required "nats.url is needed without nats.enabled" .Values.nats.url }}
{{- end -}}
{{- end -}}

{{/* The Secret with the CA of NATS, if there is one. */}}
{{- define "sluice.natsCaSecret" -}}
{{- if not .Values.nats.enabled -}}
{{ .Values.nats.externalCaSecret }}
{{- else -}}
{{ .Values.nats.tls.existingSecret | default (printf "%s-nats-tls" (include "sluice.fullname" .)) }}
{{- end -}}
{{- end -}}

{{/* The Secret with the certificate for metrics; empty if they are served without TLS. */}}
{{- define "sluice.metricsSecret" -}}
{{- $tls := (.Values.metrics).tls | default dict -}}
{{- if and $tls.clientSecret (not $tls.existingSecret) }}{{ fail "metrics.tls.clientSecret needs metrics.tls.existingSecret" }}{{ end -}}
{{ $tls.existingSecret | default "" }}
{{- end -}}

{{/* The restricted SCC of OpenShift accepts only the users of the namespace, and sets one itself. */}}
{{- define "sluice.podSecurity" -}}
{{- $user := .Values.runAsUser -}}
{{- if eq (toString $user) "auto" -}}
{{- $user = ternary "platform" 65532 (.Capabilities.APIVersions.Has "security.openshift.io/v1") -}}
{{- end -}}
runAsNonRoot: true
{{- /* As a float, a user of OpenShift's size would be printed with an exponent. */}}
{{- with ternary 0 (int64 $user) (eq (toString $user) "platform") }}
runAsUser: {{ . }}
runAsGroup: {{ . }}
fsGroup: {{ . }}
{{- end }}
seccompProfile:
  type: RuntimeDefault
{{- end -}}

{{- define "sluice.containerSecurity" -}}
allowPrivilegeEscalation: false
readOnlyRootFilesystem: true
capabilities:
  drop: [ALL]
{{- end -}}
