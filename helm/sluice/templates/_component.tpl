{{/* Environment of a component; the chart's own settings cannot be overridden by the ConfigMap. */}}
{{- define "sluice.componentEnv" -}}
{{- $full := include "sluice.fullname" .root -}}
{{ include "sluice.natsEnv" . }}
{{- $nats := .root.Values.nats }}
- name: SLUICE_LOG_REPLICAS
  value: {{ ternary (include "sluice.nats.replicas" .root) $nats.externalReplicas $nats.enabled | toString | quote }}
# Only the publisher may create streams: it reads everything anyway (ADR 25).
- name: SLUICE_LOG_STREAMS
  value: {{ ternary "make" "wait" (eq .component "publisher") }}
- name: SLUICE_INSTANCE
  valueFrom:
    fieldRef: { fieldPath: metadata.uid }
{{- if eq .component "publisher" }}
- name: SLUICE_LOG_RECORD
  value: {{ .root.Release.Namespace }}/{{ $full }}-log
{{- with ($nats.history).maxAge }}
- name: SLUICE_HISTORY_MAX_AGE
  value: {{ . | quote }}
{{- end }}
{{- with ($nats.history).maxSize }}
- name: SLUICE_HISTORY_MAX_SIZE
  value: {{ . | quote }}
{{- end }}
{{- with include "sluice.storage.initialHistory" .root }}
- name: SLUICE_HISTORY_INITIAL_SIZE
  value: {{ . | quote }}
{{- end }}
{{- $labels := dict }}
{{- range $key, $value := .root.Values.commonLabels }}
{{- /* The publisher's policies would refuse each new object with a guarded key. */}}
{{- if not (regexMatch (include "sluice.guardedKeys" $) $key) }}{{ $_ := set $labels $key $value }}{{ end }}
{{- end }}
{{- range $name, $map := dict "SLUICE_COMMON_LABELS" $labels "SLUICE_COMMON_ANNOTATIONS" .root.Values.commonAnnotations }}
{{- with $map }}
- name: {{ $name }}
  {{- /* The kubelet would expand `$(NAME)`. */}}
  value: {{ toJson . | replace "$" `\u0024` | quote }}
{{- end }}
{{- end }}
# In the other ways it has no right on nodes, and a hook restores the labels (ADR 53).
- name: SLUICE_RESTORE_LABELS
  value: in-assist
{{- end }}
- name: SLUICE_HEALTH_PORT
  value: "8080"
{{- if include "sluice.metricsSecret" .root }}
- name: SLUICE_METRICS_TLS
  value: /etc/sluice/metrics
{{- if .root.Values.requireTls13 }}
- name: SLUICE_METRICS_MIN_TLS
  value: TLSv1.3
{{- end }}
{{- end }}
{{- if and (include "sluice.usesApi" .component) (not (and .root.Values.bgp.enabled .root.Values.awsSync.enabled)) }}
- name: SLUICE_BGP
  value: {{ ternary "without-cloud" "off" .root.Values.bgp.enabled | quote }}
{{- end }}
{{- if and (include "sluice.usesApi" .component) (include "sluice.hasClaims" .root) }}
- name: SLUICE_CLAIMS
  value: "on"
{{- end }}
{{- if and (include "sluice.usesApi" .component) (eq (int .values.replicas) 1) }}
- name: SLUICE_STANDBY
  value: none
{{- end }}
{{- if eq .component "watcher" }}
- name: SLUICE_PODS
  value: {{ .root.Release.Namespace }}/{{ .root.Release.Name }}
- name: SLUICE_NODE_NAME
  valueFrom:
    fieldRef: { fieldPath: spec.nodeName }
- name: SLUICE_PROBE_SETTINGS
  value: /etc/sluice/probes/probes.yaml
{{- if .values.probeCaSecret }}
- name: SLUICE_PROBE_CA_FILE
  value: /etc/sluice/probe-ca/ca.crt
{{- end }}
{{- end }}
{{- if and (eq .component "aws-sync") .values.roleArn }}
- name: AWS_ROLE_ARN
  value: {{ .values.roleArn | quote }}
- name: AWS_WEB_IDENTITY_TOKEN_FILE
  value: /var/run/secrets/aws/token
{{- end }}
{{- if .values.caConfigMap }}
- name: NODE_EXTRA_CA_CERTS
  value: /etc/sluice/aws-ca/ca-bundle.crt
- name: AWS_CA_BUNDLE
  value: /etc/sluice/aws-ca/ca-bundle.crt
{{- end }}
{{- if (.values.azure).clientID }}
- name: AZURE_CLIENT_ID
  value: {{ .values.azure.clientID | quote }}
- name: AZURE_TENANT_ID
  value: {{ required "awsSync.azure.clientID needs awsSync.azure.tenantID" .values.azure.tenantID | quote }}
- name: AZURE_FEDERATED_TOKEN_FILE
  value: /var/run/secrets/azure/token
{{- end }}
{{- if or (.values.gcp).provider (.values.gcp).secret }}
- name: GOOGLE_APPLICATION_CREDENTIALS
  value: /etc/sluice/gcp/service_account.json
{{- end }}
{{- if (.values.azure).secret }}
- name: AZURE_CREDENTIALS_FOLDER
  value: /etc/sluice/azure
{{- end }}
{{- if eq (.values.credentialsRequest | default "") "aws" }}
- name: AWS_SHARED_CREDENTIALS_FILE
  value: /etc/sluice/cloud/credentials
# Until the Secret is there, the SDK would ask for the role of the node.
- name: AWS_EC2_METADATA_DISABLED
  value: "true"
{{- else if eq (.values.credentialsRequest | default "") "azure" }}
- name: AZURE_CREDENTIALS_FOLDER
  value: /etc/sluice/cloud
{{- else if .values.credentialsRequest }}
- name: GOOGLE_APPLICATION_CREDENTIALS
  value: /etc/sluice/cloud/service_account.json
{{- end }}
{{- with .values.env }}
{{ toYaml . }}
{{- end }}
{{- end -}}

{{/* When a CredentialsRequest is answered with the credential of the whole cluster. */}}
{{- define "sluice.copiedCredential" -}}
{{- if eq .Values.awsSync.credentialsRequest "azure" }}On Azure{{ else }}Unless the operator can mint credentials{{ end -}}
, that is a copy of the CLUSTER'S OWN CLOUD CREDENTIAL, with all its permissions.
{{- end -}}

{{/* How people and `helm test` reach the event log: with a login that can only read. */}}
{{- define "sluice.readerEnv" -}}
{{ include "sluice.natsEnv" (dict "root" . "component" "sre") }}
{{- end -}}

{{/* What NATS asks of its clients, separated by commas. */}}
{{- define "sluice.natsAuth" -}}
{{ ternary (list) .Values.nats.externalAuth .Values.nats.enabled | join "," | default "password" }}
{{- end -}}

{{/* The address of NATS and the credentials of a user; takes root and component. */}}
{{- define "sluice.natsEnv" -}}
{{- $secret := printf "%s-nats-%s" (include "sluice.fullname" .root) .component -}}
{{- $auth := include "sluice.natsAuth" .root -}}
- name: NATS_URL
  value: {{ include "sluice.natsUrl" .root | quote }}
{{- if contains "password" $auth }}
- name: NATS_USER
  valueFrom:
    secretKeyRef: { name: {{ $secret }}, key: username }
- name: NATS_PASSWORD
  valueFrom:
    secretKeyRef: { name: {{ $secret }}, key: password }
{{- end }}
{{- if contains "creds" $auth }}
- name: NATS_CREDS
  value: /etc/sluice/credentials/user.creds
{{- end }}
{{- if contains "certificate" $auth }}
- name: NATS_CERT
  value: /etc/sluice/credentials/tls.crt
- name: NATS_KEY
  value: /etc/sluice/credentials/tls.key
{{- end }}
{{- if include "sluice.natsCaSecret" .root }}
- name: NATS_CA
  value: /etc/sluice/nats/ca.crt
{{- end }}
{{- end -}}

{{/* Rule of a NetworkPolicy: to the Kubernetes API. */}}
{{- define "sluice.apiEgress" -}}
- ports:
    {{- range .Values.networkPolicies.apiServerPorts }}
    - { protocol: TCP, port: {{ . }} }
    {{- end }}
  to:
    {{- range .Values.networkPolicies.apiServerCidrs }}
    - ipBlock: { cidr: {{ . | quote }} }
    {{- end }}
{{- end -}}

{{- define "sluice.componentMounts" -}}
{{- if ne (include "sluice.natsAuth" .root) "password" }}
- name: nats-credentials
  mountPath: /etc/sluice/credentials
  readOnly: true
{{- end }}
{{- if include "sluice.natsCaSecret" .root }}
- name: nats-ca
  mountPath: /etc/sluice/nats
  readOnly: true
{{- end }}
{{- if and (include "sluice.metricsSecret" .root) (not (has .component (list "ui" "test"))) }}
- name: metrics-tls
  mountPath: /etc/sluice/metrics
  readOnly: true
{{- end }}
{{- if eq .component "watcher" }}
- name: probes
  mountPath: /etc/sluice/probes
  readOnly: true
{{- if .values.probeCaSecret }}
- name: probe-ca
  mountPath: /etc/sluice/probe-ca
  readOnly: true
{{- end }}
{{- end }}
{{- if and (eq .component "aws-sync") .values.roleArn }}
- name: aws-token
  mountPath: /var/run/secrets/aws
  readOnly: true
{{- end }}
{{- if (.values.azure).clientID }}
- name: azure-token
  mountPath: /var/run/secrets/azure
  readOnly: true
{{- end }}
{{- if (.values.azure).secret }}
- name: azure-secret
  mountPath: /etc/sluice/azure
  readOnly: true
{{- end }}
{{- if or (.values.gcp).provider (.values.gcp).secret }}
- name: gcp
  mountPath: /etc/sluice/gcp
  readOnly: true
{{- end }}
{{- if .values.credentialsRequest }}
- name: cloud
  mountPath: /etc/sluice/cloud
  readOnly: true
{{- end }}
{{- if .values.caConfigMap }}
- name: aws-ca
  mountPath: /etc/sluice/aws-ca
  readOnly: true
{{- end }}
{{- end -}}

{{/* No emptyDir: `kubectl drain` refuses pods that have one. */}}
{{- define "sluice.componentVolumes" -}}
{{- if ne (include "sluice.natsAuth" .root) "password" }}
{{- $isReader := has .component (list "ui" "test") }}
- name: nats-credentials
  secret:
    secretName: {{ include "sluice.fullname" .root }}-nats-{{ ternary "sre" .component $isReader }}
{{- end }}
{{- with include "sluice.natsCaSecret" .root }}
- name: nats-ca
  secret:
    secretName: {{ . }}
    # Only the certificate of the CA, not the key.
    items: [{ key: ca.crt, path: ca.crt }]
{{- end }}
{{- if and (include "sluice.metricsSecret" .root) (not (has .component (list "ui" "test"))) }}
# A component also starts without it, because no failover may depend on metrics.
- name: metrics-tls
  secret: { secretName: {{ include "sluice.metricsSecret" .root | quote }}, optional: true }
{{- end }}
{{- if eq .component "watcher" }}
- name: probes
  configMap:
    name: {{ include "sluice.fullname" .root }}-probes
{{- with .values.probeCaSecret }}
- name: probe-ca
  secret:
    secretName: {{ . }}
    items: [{ key: ca.crt, path: ca.crt }]
{{- end }}
{{- end }}
{{- if and (eq .component "aws-sync") .values.roleArn }}
- name: aws-token
  projected:
    sources:
      - serviceAccountToken:
          path: token
          audience: {{ .values.audience }}
          expirationSeconds: 3600
{{- end }}
{{- if (.values.azure).clientID }}
- name: azure-token
  projected:
    sources:
      - serviceAccountToken:
          path: token
          audience: {{ .values.azure.audience | default "api://AzureADTokenExchange" | quote }}
          expirationSeconds: 3600
{{- end }}
{{- with (.values.azure).secret }}
# It may be made after the installation.
- name: azure-secret
  secret: { secretName: {{ . | quote }}, optional: true }
{{- end }}
{{- if (.values.gcp).provider }}
- name: gcp
  projected:
    sources:
      - configMap: { name: {{ include "sluice.fullname" .root }}-gcp }
      - serviceAccountToken:
          path: token
          audience: {{ .values.gcp.audience | default "openshift" | quote }}
          expirationSeconds: 3600
{{- else if (.values.gcp).secret }}
- name: gcp
  secret: { secretName: {{ .values.gcp.secret | quote }}, optional: true }
{{- end }}
{{- if .values.credentialsRequest }}
# The first is the Secret of earlier releases. The second replaces its files once it is there.
- name: cloud
  projected:
    sources:
      - secret: { name: {{ include "sluice.fullname" .root }}-cloud, optional: true }
      - secret: { name: {{ include "sluice.fullname" .root }}-cloud-login, optional: true }
{{- end }}
{{- with .values.caConfigMap }}
- name: aws-ca
  configMap:
    name: {{ . | quote }}
    items: [{ key: ca-bundle.crt, path: ca-bundle.crt }]
{{- end }}
{{- end -}}
