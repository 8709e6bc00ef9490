{{- if .Values.networkPolicies.enabled }}
{{- $root := . }}
{{- $full := include "sluice.fullname" . }}
{{- $all := dict "app.kubernetes.io/instance" .Release.Name "app.kubernetes.io/part-of" "sluice" }}
{{- $nats := include "sluice.selector" (dict "root" . "component" "nats") | fromYaml }}
# Deny everything that is not allowed below.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ $full }}-default-deny
  namespace: {{ .Release.Namespace }}
  {{- include "sluice.metadata" (dict "root" . "component" "network") | nindent 2 }}
spec:
  podSelector:
    matchLabels: {{- toYaml $all | nindent 6 }}
  policyTypes: [Ingress, Egress]
---
# DNS, for the names of NATS and AWS. OpenShift's DNS uses port 5353.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ $full }}-dns
  namespace: {{ .Release.Namespace }}
  {{- include "sluice.metadata" (dict "root" . "component" "network") | nindent 2 }}
spec:
  podSelector:
    matchLabels: {{- toYaml $all | nindent 6 }}
  policyTypes: [Egress]
  egress:
    - ports:
        {{- range $port := list 53 5353 }}
        {{- range $protocol := list "UDP" "TCP" }}
        - { protocol: {{ $protocol }}, port: {{ $port }} }
        {{- end }}
        {{- end }}
{{- range $component, $values := include "sluice.components" . | fromYaml }}
{{- $names := dict "root" $root "component" $component }}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ $full }}-{{ $component }}
  namespace: {{ $root.Release.Namespace }}
  {{- include "sluice.metadata" $names | nindent 2 }}
spec:
  podSelector:
    matchLabels: {{- include "sluice.selector" $names | nindent 6 }}
  policyTypes: [Ingress, Egress]
  ingress:
    - ports: [{ protocol: TCP, port: {{ if include "sluice.metricsSecret" $root }}8443{{ else }}8080{{ end }} }]
      from:
        - namespaceSelector: {{- toYaml $root.Values.networkPolicies.monitoringNamespaces | nindent 12 }}
  egress:
    {{- include "sluice.natsEgress" $root | nindent 4 }}
    {{- if include "sluice.usesApi" $component }}
    {{- include "sluice.apiEgress" $root | nindent 4 }}
    {{- end }}
    {{- if eq $component "watcher" }}
    # The health port of the nodes, and a port of their hosts.
    - ports:
        {{- $agent := $root.Values.config.SLUICE_PROBE_PORT | default (ternary 9 9107 (eq ($root.Values.config.SLUICE_PROBES | default "grpc") "tcp")) | int }}
        {{- $host := dig "SLUICE_PROBE_HOST_PORT" 9107 $root.Values.config | int }}
        {{- range list $agent $host | compact | uniq }}
        - { protocol: TCP, port: {{ . }} }
        {{- end }}
      to:
        {{- range $root.Values.networkPolicies.nodeCidrs }}
        - ipBlock: { cidr: {{ . | quote }} }
        {{- end }}
    {{- end }}
    {{- if eq $component "aws-sync" }}
    # The clouds have public addresses that change.
    - ports: [{ protocol: TCP, port: 443 }]
    {{- with $values.proxyPort }}
    - ports: [{ protocol: TCP, port: {{ . }} }]
    {{- end }}
    {{- if $values.podIdentity }}
    # The agent of EKS Pod Identity on the pod's node.
    - ports: [{ protocol: TCP, port: 80 }]
      to:
        - ipBlock: { cidr: 169.254.170.23/32 }
        - ipBlock: { cidr: "fd00:ec2::23/128" }
    {{- end }}
    {{- end }}
{{- end }}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ $full }}-test
  namespace: {{ .Release.Namespace }}
  {{- include "sluice.metadata" (dict "root" . "component" "network") | nindent 2 }}
spec:
  podSelector:
    matchLabels: {{- include "sluice.selector" (dict "root" . "component" "test") | nindent 6 }}
  policyTypes: [Ingress, Egress]
  egress:
    {{- include "sluice.natsEgress" . | nindent 4 }}
    {{- include "sluice.apiEgress" . | nindent 4 }}
{{- if include "sluice.hasWebhook" . }}
{{- $names := dict "root" . "component" "pools-webhook" }}
---
# The API server calls from an address of the pod network, which `apiServerCidrs` does not have.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ include "sluice.webhook.name" . }}
  namespace: {{ .Release.Namespace }}
  {{- include "sluice.metadata" $names | nindent 2 }}
spec:
  podSelector:
    matchLabels: {{- include "sluice.selector" $names | nindent 6 }}
  policyTypes: [Ingress, Egress]
  ingress:
    - ports: [{ protocol: TCP, port: 8443 }]
      {{- with .Values.networkPolicies.webhookClients }}
      from: {{- toYaml . | nindent 8 }}
      {{- end }}
{{- end }}
{{- if (.Values.ui).enabled }}
{{- $names := dict "root" . "component" "ui" }}
---
# Only to NATS. Port-forwarding begins inside of the pod, and needs no rule.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ $full }}-ui
  namespace: {{ .Release.Namespace }}
  {{- include "sluice.metadata" $names | nindent 2 }}
spec:
  podSelector:
    matchLabels: {{- include "sluice.selector" $names | nindent 6 }}
  policyTypes: [Ingress, Egress]
  egress:
    {{- include "sluice.natsEgress" . | nindent 4 }}
{{- end }}
{{- if .Values.nats.enabled }}
{{- $amongServers := "[{ protocol: TCP, port: 6222 }, { protocol: TCP, port: 8222 }, { protocol: TCP, port: 8223 }]" }}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ $full }}-nats
  namespace: {{ .Release.Namespace }}
  {{- include "sluice.metadata" (dict "root" . "component" "nats") | nindent 2 }}
spec:
  podSelector:
    matchLabels: {{- toYaml $nats | nindent 6 }}
  policyTypes: [Ingress, Egress]
  ingress:
    # The components, and pods in which people run `sluice`.
    - ports: [{ protocol: TCP, port: 4222 }]
      from:
        - podSelector:
            matchLabels: {{- toYaml $all | nindent 14 }}
        - podSelector:
            matchLabels:
              sluice.dev/reads-log: "true"
    # Routes, and what a stopping server asks the others.
    - ports: {{ $amongServers }}
      from:
        - podSelector:
            matchLabels: {{- toYaml $nats | nindent 14 }}
    {{- /* This port has neither TLS nor a login. */}}
    {{- if not (include "sluice.metricsSecret" .) }}
    - ports: [{ protocol: TCP, port: 8222 }]
      from:
        - namespaceSelector: {{- toYaml .Values.networkPolicies.monitoringNamespaces | nindent 12 }}
    {{- end }}
  egress:
    - ports: {{ $amongServers }}
      to:
        - podSelector:
            matchLabels: {{- toYaml $nats | nindent 14 }}
{{- end }}
{{- end }}
