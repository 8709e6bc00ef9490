{{/* A pod that has the only copy of the history is replaced only with consent (ADR 43). */}}

{{- define "sluice.nats.isOnlyCopy" -}}
{{- if and .Values.nats.enabled (eq (int (include "sluice.nats.replicas" .)) 1) (not (include "sluice.storage.isPersistent" .)) }}true{{ end -}}
{{- end -}}

{{/* "true" if a new nats.conf restarts only the container, which keeps the emptyDir. */}}
{{- define "sluice.nats.followsConfig" -}}
{{- and (include "sluice.nats.isOnlyCopy" .) (include "sluice.nats.hasShell" .) -}}
{{- end -}}

{{- define "sluice.nats.podSum" -}}
pod-{{ include "sluice.nats.pod" . | fromYaml | toJson | sha256sum | trunc 12 }}
{{- end -}}

{{/* The workload of a NATS that runs without volumes, as JSON; empty if the user lets its history go. */}}
{{- define "sluice.nats.protected" -}}
{{- $name := printf "%s-nats" (include "sluice.fullname" .) -}}
{{- $found := or (lookup "apps/v1" "Deployment" .Release.Namespace $name) (lookup "apps/v1" "StatefulSet" .Release.Namespace $name) -}}
{{- $restart := .Values.nats.restart -}}
{{- $isNew := and $restart (ne (toJson $restart) (dig "metadata" "annotations" "sluice.dev/restart" "" $found)) -}}
{{- $hasConsent := or $isNew (eq (toString $restart) "always") -}}
{{- if and $found (not $found.spec.volumeClaimTemplates) (not $hasConsent) -}}
{{- /* A pod that has never started has no history, and a corrected value must reach it. */ -}}
{{- range (lookup "v1" "Pod" .Release.Namespace "").items -}}
{{- $labels := .metadata.labels | default dict -}}
{{- $isServer := deepEqual $labels (merge (dict) $found.spec.selector.matchLabels $labels) -}}
{{- if and $isServer (eq .status.phase "Running") (not .metadata.deletionTimestamp) }}{{ toJson $found }}{{ break }}{{ end -}}
{{- end -}}
{{- end -}}
{{- end -}}

{{- define "sluice.nats.isRestartDue" -}}
{{- with and (include "sluice.nats.isOnlyCopy" .) (include "sluice.nats.protected" .) -}}
{{- $sum := fromJson . | dig "spec" "template" "metadata" "annotations" "sluice.dev/nats-pod" "" -}}
{{- if ne $sum (include "sluice.nats.podSum" $) }}true{{ end -}}
{{- end -}}
{{- end -}}

{{- define "sluice.archiveCommand" -}}
sluice tail -n {{ .Release.Namespace }} --release {{ .Release.Name }} --archive > sluice-history.jsonl
{{- end -}}

{{/* The selector and the template of the only server, and what keeps its pod; takes root and the selector's labels. */}}
{{- define "sluice.nats.keptSpec" -}}
{{- $selector := dict "matchLabels" .labels -}}
{{- with .root -}}
{{- $sum := include "sluice.nats.podSum" . -}}
{{- $pod := include "sluice.nats.pod" . | fromYaml -}}
{{- $_ := set $pod.metadata.annotations "sluice.dev/nats-pod" $sum -}}
{{- $spec := dict "selector" $selector "template" $pod -}}
{{- $mayRestart := eq (toString .Values.nats.restart) "always" -}}
{{- if include "sluice.seesCluster" . -}}
{{- with include "sluice.nats.protected" . -}}
{{- $running := (fromJson .).spec.template -}}
{{- /* If Helm owned the annotation of `kubectl rollout restart`, a rollback would remove it. */ -}}
{{- $annotations := omit ($running.metadata.annotations | default dict) "kubectl.kubernetes.io/restartedAt" -}}
{{- $_ := set $spec "template" (dict "metadata" (dict "labels" $running.metadata.labels "annotations" $annotations) "spec" $running.spec) -}}
{{- end -}}
{{- else if include "sluice.isSmall" . -}}
{{- /* Helm sees no cluster. A selector is immutable, so with the digest in it the API server refuses another pod. */ -}}
{{- $kept := .Values.nats.keepPod | default (ternary "earlier" $sum $mayRestart) -}}
{{- if ne $kept "earlier" -}}
{{- $guard := dict "key" "sluice.dev/a-new-pod-erases-the-history.see-nats.keepPod" "operator" "NotIn" "values" (list $kept) -}}
{{- $_ := set $selector "matchExpressions" (list $guard) -}}
{{- end -}}
{{- if and (ne $kept $sum) (not $mayRestart) }}{{ $_ := set $spec "paused" true }}{{ end -}}
{{- else if not $mayRestart -}}
{{- /* The API server would refuse OnDelete beside the partition that it has added to an existing StatefulSet. */ -}}
{{- $_ := set $spec "updateStrategy" (dict "type" "RollingUpdate" "rollingUpdate" (dict "partition" 1)) -}}
{{- end -}}
{{ toYaml $spec }}
{{- end -}}
{{- end -}}

{{/* What the components rely on in a pod template of NATS, by the values that set it. */}}
{{- define "sluice.nats.offers" -}}
{{- $logins := list -}}
{{- range (first .spec.containers).env }}{{ $logins = append $logins (dig "valueFrom" "secretKeyRef" "name" "" .) }}{{ end -}}
bgp.enabled or awsSync.enabled: {{ compact $logins | sortAlpha | toJson }}
nats.tls.existingSecret: {{ range .spec.volumes }}{{ if eq .name "certs" }}{{ quote .secret.secretName }}{{ end }}{{ end }}
config.SLUICE_PREFIX: {{ dig "metadata" "annotations" "sluice.dev/prefix" "sluice" . | quote }}
{{- end -}}

{{/* Refuses a change that ends the history, and that cannot wait because Sluice would not work with the old pod. */}}
{{- define "sluice.nats.checkRestart" -}}
{{- with include "sluice.nats.protected" . -}}
{{- $running := fromJson . -}}
{{- $value := "" -}}
{{- if not $.Values.nats.enabled -}}
{{- $value = "nats.enabled" -}}
{{- else if ne (eq $running.kind "StatefulSet") (empty (include "sluice.isSmall" $)) -}}
{{- $value = "size" -}}
{{- else if ne (int $running.spec.replicas) (int (include "sluice.nats.replicas" $)) -}}
{{- $value = "nats.replicas" -}}
{{- else if ne (include "sluice.nats.accounts" $) (include "sluice.nats.installedAccounts" $) -}}
{{- $value = "nats.accounts" -}}
{{- else if include "sluice.nats.isOnlyCopy" $ -}}
{{- $offers := include "sluice.nats.offers" $running.spec.template | fromYaml -}}
{{- range $name, $wanted := include "sluice.nats.offers" (include "sluice.nats.pod" $ | fromYaml) | fromYaml -}}
{{- if not (deepEqual $wanted (get $offers $name)) }}{{ $value = $name }}{{ end -}}
{{- end -}}
{{- end -}}
{{- if $value -}}
{{- fail (printf "this change of %s would erase the history, because NATS has no volume. Save it with `%s`, then add --set nats.restart=$(date +%%s)" $value (include "sluice.archiveCommand" $)) -}}
{{- end -}}
{{- end -}}
{{- end -}}
