{{- $root := . }}
{{- $full := include "sluice.fullname" . }}
{{- $names := dict "root" . "component" "nats" }}
{{- $tls := dict }}
{{- if .Values.nats.enabled }}
{{- $name := include "sluice.natsCaSecret" . }}
{{- $tls = (lookup "v1" "Secret" .Release.Namespace $name | default dict).data | default dict }}
{{- if not .Values.nats.tls.existingSecret }}
{{- if not (index $tls "tls.crt") }}
{{- $host := printf "%s-nats.%s.svc" $full .Release.Namespace }}
{{- $pods := printf "*.%s-nats-headless.%s.svc" $full .Release.Namespace }}
{{- $domain := .Values.nats.clusterDomain }}
{{- $hosts := list (printf "%s-nats" $full) $host (printf "%s.%s" $host $domain) $pods (printf "%s.%s" $pods $domain) "localhost" }}
{{- $ca := genCA (printf "%s-nats" $full) 3650 }}
{{- $cert := genSignedCert $host (list "127.0.0.1" "::1") $hosts 3650 $ca }}
{{- $tls = dict "ca.crt" ($ca.Cert | b64enc) "tls.crt" ($cert.Cert | b64enc) "tls.key" ($cert.Key | b64enc) }}
{{- end }}
---
apiVersion: v1
kind: Secret
metadata:
  name: {{ $name }}
  namespace: {{ .Release.Namespace }}
  {{- include "sluice.metadata" $names | nindent 2 }}
type: kubernetes.io/tls
data:
  ca.crt: {{ index $tls "ca.crt" }}
  tls.crt: {{ index $tls "tls.crt" }}
  tls.key: {{ index $tls "tls.key" }}
{{- end }}
{{- end }}
{{- if and .Values.nats.enabled .Values.nats.createCredentials }}
{{- range $user := include "sluice.nats.users" . | fromJsonArray }}
{{- $name := printf "%s-nats-%s" $full $user }}
{{- $old := (lookup "v1" "Secret" $root.Release.Namespace $name | default dict).data | default dict }}
---
apiVersion: v1
kind: Secret
metadata:
  name: {{ $name }}
  namespace: {{ $root.Release.Namespace }}
  {{- include "sluice.metadata" $names | nindent 2 }}
type: Opaque
data:
  username: {{ $user | b64enc }}
  # Starts with a letter, because nats.conf reads digits as a number.
  password: {{ $old.password | default (printf "p%s" (randAlphaNum 40) | b64enc) }}
  {{- if eq $user "sre" }}
  {{- with index $tls "ca.crt" }}
  # People may read this Secret, but not the one with the key of the server.
  ca.crt: {{ . }}
  {{- end }}
  {{- end }}
{{- end }}
{{- end }}
