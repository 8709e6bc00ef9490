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

{{/* Labels of an object; takes root and component. */}}
{{- define "sluice.labels" -}}
{{ include "sluice.selector" . }}
app.kubernetes.io/part-of: sluice
app.kubernetes.io/version: {{ .root.Chart.AppVersion | quote }}
app.kubernetes.io/managed-by: {{ .root.Release.Service }}
helm.sh/chart: {{ printf "%s-%s" .root.Chart.Name .root.Chart.Version }}
{{- end -}}

{{/* Labels that select the pods of a component. */}}
{{- define "sluice.selector" -}}
app.kubernetes.io/name: {{ .root.Chart.Name }}
app.kubernetes.io/instance: {{ .root.Release.Name }}
app.kubernetes.io/component: {{ .component }}
{{- end -}}

{{/* The enabled components, as a YAML map from name to values. */}}
{{- define "sluice.components" -}}
watcher: {{ .Values.watcher | toJson }}
assigner: {{ .Values.assigner | toJson }}
publisher: {{ .Values.publisher | toJson }}
{{- if .Values.bgp.enabled }}
bgp: {{ .Values.bgp | toJson }}
{{- if .Values.awsSync.enabled }}
aws-sync: {{ .Values.awsSync | toJson }}
{{- end }}
{{- end }}
{{- end -}}

{{/* The components that use the Kubernetes API. */}}
{{- define "sluice.usesApi" -}}
{{- if has . (list "watcher" "publisher") }}true{{ end -}}
{{- end -}}

{{- define "sluice.image" -}}
{{- $_ := required "image.repository is required: the image of Sluice in your registry, such as registry.example/network/sluice" .image.repository -}}
{{- $tag := .image.tag | default .appVersion -}}
{{- if .image.digest -}}
{{ printf "%s@%s" .image.repository .image.digest }}
{{- else -}}
{{ printf "%s:%s" .image.repository $tag }}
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
{{- if and .Values.nats.enabled (gt (int .Values.nats.replicas) 1) -}}
{{- $full := include "sluice.fullname" . -}}
{{- range until (int .Values.nats.replicas) -}}
{{ if . }},{{ end }}tls://{{ $full }}-nats-{{ . }}.{{ $full }}-nats-headless.{{ $.Release.Namespace }}.svc:4222
{{- end -}}
{{- else if .Values.nats.enabled -}}
tls://{{ include "sluice.fullname" . }}-nats.{{ .Release.Namespace }}.svc:4222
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

{{- define "sluice.podSecurity" -}}
runAsNonRoot: true
{{- with .Values.runAsUser }}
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
