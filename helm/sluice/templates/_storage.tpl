{{/* The StorageClass that the claims of NATS get, as JSON; empty if there is none or Helm cannot look. */}}
{{- define "sluice.storage.class" -}}
{{- $name := .Values.nats.storage.className -}}
{{- range (lookup "storage.k8s.io/v1" "StorageClass" "" "").items -}}
{{- $notes := .metadata.annotations | default dict -}}
{{- $isDefault := has "true" (list (get $notes "storageclass.kubernetes.io/is-default-class") (get $notes "storageclass.beta.kubernetes.io/is-default-class")) -}}
{{- if ternary $isDefault (eq .metadata.name (toString $name)) (not $name) }}{{ toJson . }}{{ break }}{{ end -}}
{{- end -}}
{{- end -}}

{{/* "true" if each server finds a volume without a StorageClass: of an earlier release, or made by hand. */}}
{{- define "sluice.storage.isPrepared" -}}
{{- $claims := printf "data-%s-nats-" (include "sluice.fullname" .) -}}
{{- $found := 0 -}}
{{- range (lookup "v1" "PersistentVolume" "" "").items -}}
{{- $claim := .spec.claimRef | default dict -}}
{{- $isOurs := and (eq (get $claim "namespace") $.Release.Namespace) (hasPrefix $claims (get $claim "name")) -}}
{{- $isFree := and (not $claim) (not .spec.storageClassName) (has "ReadWriteOnce" .spec.accessModes) -}}
{{- if and (or $isOurs $isFree) (not (has .status.phase (list "Released" "Failed"))) }}{{ $found = add1 $found }}{{ end -}}
{{- end -}}
{{- if ge $found (int .Values.nats.replicas) }}true{{ end -}}
{{- end -}}

{{/* "true" if NATS keeps the event log on volumes. */}}
{{- define "sluice.storage.isPersistent" -}}
{{- $wanted := dig "persistent" "auto" .Values.nats.storage | toString -}}
{{- if and (eq $wanted "auto") .Values.nats.storage.className }}{{ $wanted = "true" }}{{ end -}}
{{- $name := printf "%s-nats" (include "sluice.fullname" .) -}}
{{- $existing := lookup "apps/v1" "StatefulSet" .Release.Namespace $name -}}
{{- if include "sluice.isSmall" . -}}
{{- else if $existing -}}
{{- $has := not (empty $existing.spec.volumeClaimTemplates) -}}
{{- if not (has $wanted (list "auto" (toString $has))) -}}
{{- fail (printf "nats.storage: NATS runs %s volumes, and Kubernetes cannot change that in a StatefulSet. Run `kubectl -n %s delete statefulset %s` and upgrade again. No address moves, but the history is lost" (ternary "with" "without" $has) .Release.Namespace $name) -}}
{{- end -}}
{{- if $has }}true{{ end -}}
{{- else if ne $wanted "auto" -}}
{{- if eq $wanted "true" }}true{{ end -}}
{{- else -}}
{{- /* With `helm template` and Argo CD every lookup is empty, which says nothing about the cluster. */ -}}
{{- $isBlind := not (include "sluice.seesCluster" .) -}}
{{- if or $isBlind (include "sluice.storage.class" .) (include "sluice.storage.isPrepared" .) }}true{{ end -}}
{{- end -}}
{{- end -}}

{{/*
"true" if the CSI driver of the volumes runs on some nodes, but not on the control plane; takes root and placement.
The scheduler does not check that, and a server there would never start.
*/}}
{{- define "sluice.storage.lacksDriver" -}}
{{- with include "sluice.storage.class" .root -}}
{{- $driver := (fromJson .).provisioner -}}
{{- $served := dict -}}
{{- range $node := (lookup "storage.k8s.io/v1" "CSINode" "" "").items -}}
{{- range .spec.drivers }}{{ if eq .name $driver }}{{ $_ := set $served $node.metadata.name true }}{{ end }}{{ end -}}
{{- end -}}
{{- $lacks := false -}}
{{- if $served -}}
{{- range $node := (lookup "v1" "Node" "" "").items -}}
{{- range $.placement.roles -}}
{{- $lacks = or $lacks (and (hasKey ($node.metadata.labels | default dict) .) (not (hasKey $served $node.metadata.name))) -}}
{{- end -}}
{{- end -}}
{{- end -}}
{{- if $lacks }}true{{ end -}}
{{- end -}}
{{- end -}}

{{/* The bytes of a size as NATS and Kubernetes read it: G is a power of 1000; GB, Gi and GiB are powers of 1024. */}}
{{- define "sluice.bytes" -}}
{{- $size := . -}}
{{- $bytes := regexFind "^[0-9.]+" $size | float64 -}}
{{- range until (get (dict "K" 1 "M" 2 "G" 3 "T" 4) (regexFind "[KMGT]" $size)) -}}
{{- $bytes = mulf $bytes (ternary 1024 1000 (regexMatch "[iB]$" $size)) -}}
{{- end -}}
{{ printf "%.0f" $bytes }}
{{- end -}}

{{/* A full store stops Sluice, so the history must leave 2 GB to the other streams, or a quarter of a small store. */}}
{{- define "sluice.storage.room" -}}
{{- $bytes := include "sluice.bytes" . | int64 -}}
{{ sub $bytes (min (include "sluice.bytes" "2GB" | int64) (div $bytes 4)) }}
{{- end -}}

{{- define "sluice.storage.checkHistory" -}}
{{- with (.Values.nats.history).maxSize -}}
{{- $history := include "sluice.bytes" . | int64 -}}
{{- range $name, $size := pick $.Values.nats.storage "maxFileStore" "size" -}}
{{- $room := include "sluice.storage.room" $size | int64 -}}
{{- if gt $history $room -}}
{{- fail (printf "a history of %dMB does not fit nats.storage.%s=%s beside the other streams. Set nats.history.maxSize to at most %dMB, or enlarge the store (docs/operate/alerts.md)" (div $history 1048576) $name $size (div $room 1048576)) -}}
{{- end -}}
{{- end -}}
{{- end -}}
{{- end -}}

{{/* The size of a new history, such as 768MB. Empty if the user has chosen one, or the publisher's own choice fits. */}}
{{- define "sluice.storage.initialHistory" -}}
{{- if and .Values.nats.enabled (not (.Values.nats.history).maxSize) -}}
{{- $storage := .Values.nats.storage -}}
{{- $history := include "sluice.bytes" "2GB" | int64 -}}
{{- $store := include "sluice.bytes" $storage.maxFileStore | int64 -}}
{{- /* The publisher takes a quarter until NATS accepts the size. */ -}}
{{- range until 6 }}{{ if gt $history $store }}{{ $history = div $history 4 }}{{ end }}{{ end -}}
{{- $room := min (include "sluice.storage.room" $storage.maxFileStore) (include "sluice.storage.room" $storage.size) -}}
{{- if gt $history $room }}{{ div $room 1048576 | max 1 }}MB{{ end -}}
{{- end -}}
{{- end -}}

{{/*
The metadata of the volumes. The API server refuses a change of it, so an existing StatefulSet keeps what it has.
Argo CD cannot look that up, so a new one gets only values that are meant for it, and not `commonLabels`.
*/}}
{{- define "sluice.storage.metadata" -}}
{{- $selector := include "sluice.selector" (dict "root" . "component" "nats") | fromYaml -}}
{{- $metadata := dict "name" "data" "labels" (mergeOverwrite (dict) (.Values.nats.storage.labels | default dict) $selector) -}}
{{- with .Values.nats.storage.annotations }}{{ $_ := set $metadata "annotations" . }}{{ end -}}
{{- $found := lookup "apps/v1" "StatefulSet" .Release.Namespace (printf "%s-nats" (include "sluice.fullname" .)) -}}
{{- with dig "spec" "volumeClaimTemplates" list $found -}}
{{- $metadata = pick (first .).metadata "name" "labels" "annotations" -}}
{{- end -}}
{{ toYaml $metadata }}
{{- end -}}
