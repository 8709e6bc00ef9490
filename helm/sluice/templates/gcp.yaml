{{- if and .Values.bgp.enabled .Values.awsSync.enabled (.Values.awsSync.gcp).provider }}
{{- $account := required "awsSync.gcp.provider needs awsSync.gcp.serviceAccount" .Values.awsSync.gcp.serviceAccount }}
# How aws-sync exchanges the token of its ServiceAccount. It holds no secret.
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ include "sluice.fullname" . }}-gcp
  namespace: {{ .Release.Namespace }}
  {{- include "sluice.metadata" (dict "root" . "component" "aws-sync") | nindent 2 }}
data:
  service_account.json: |
    {
      "type": "external_account",
      "audience": "//iam.googleapis.com/{{ .Values.awsSync.gcp.provider }}",
      "subject_token_type": "urn:ietf:params:oauth:token-type:jwt",
      "token_url": "https://sts.googleapis.com/v1/token",
      "service_account_impersonation_url":
        "https://iamcredentials.googleapis.com/v1/projects/-/serviceAccounts/{{ $account }}:generateAccessToken",
      "credential_source": { "file": "/etc/sluice/gcp/token" }
    }
{{- end }}
