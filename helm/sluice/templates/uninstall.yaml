{{- /*
After `helm uninstall`: removes Sluice's finalizers, its hooks on Machines and the pod of `helm test`, and restores the labels of nodes.
By then the publisher has lost its rights, so it cannot undo that (ADR 53).
*/}}
{{- $way := include "sluice.way" . }}
{{- /* Otherwise finalizers with these names belong to the CUDN BGP routing operator. */}}
{{- $finalizers := and .Values.bgp.enabled (ne $way "shadow") }}
{{- $leaves := include "sluice.leavesAssist" . }}
{{- $labels := or (eq $way "assist") $leaves }}
{{- $leavesMachines := include "sluice.leavesMachines" . }}
{{- $hooks := or (include "sluice.watchesMachines" .) $leavesMachines }}
{{- if dig "enabled" true (.Values.uninstallHooks | default dict) }}
{{- include "sluice.cleanup" (dict "root" . "component" "uninstall" "hook" "post-delete" "pod" true "finalizers" $finalizers "labels" $labels "hooks" $hooks) }}
{{- /* Helm prints only the name of a Job that fails. */}}
{{- if has $way (list "pools" "confirmed") }}
{{- include "sluice.cleanup" (dict "root" . "component" "hand-back-first" "hook" "pre-delete" "way" $way) }}
{{- end }}
{{- end }}
{{- with include "sluice.handsBackFrom" . }}
{{- include "sluice.cleanup" (dict "root" $ "component" "hand-back-first" "hook" "pre-upgrade" "way" .) }}
{{- end }}
{{- if $leaves }}
{{- include "sluice.cleanup" (dict "root" . "component" "restore-labels" "hook" "post-upgrade" "labels" true) }}
{{- end }}
{{- if $leavesMachines }}
{{- include "sluice.cleanup" (dict "root" . "component" "remove-hooks" "hook" "post-upgrade" "hooks" true) }}
{{- end }}
