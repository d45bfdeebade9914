{{/* A value that the schema does not require can be missing: `helm upgrade --reuse-values` ignores new defaults. */}}

{{/* Not empty if this chart is a dependency of another one. */}}
{{- define "lockstep.isDependency" -}}
{{ if contains "/charts/" .Template.BasePath }}true{{ end }}
{{- end }}

{{/*
The start of all names, and the label app. Volumes depend on it, so it must be the same with and without `lookup`.
A dependency without `enabled` may have been installed by chart 0.5.0, which refuses that value and uses the release's name.
*/}}
{{- define "lockstep.name" -}}
{{- if .Values.fullnameOverride }}{{ .Values.fullnameOverride }}
{{- else if and (include "lockstep.isDependency" .) .Values.enabled }}{{ .Release.Name }}-{{ .Chart.Name | lower | replace "_" "-" }}
{{- else }}{{ .Release.Name }}
{{- end }}
{{- end }}

{{/* The name that a dependency would have with the other value of `enabled`, or nothing if that value does not count. */}}
{{- define "lockstep.otherName" -}}
{{- if and (include "lockstep.isDependency" .) (not .Values.fullnameOverride) }}
{{- include "lockstep.name" (dict "Values" (dict "enabled" (not .Values.enabled)) "Release" .Release "Chart" .Chart "Template" .Template) }}
{{- end }}
{{- end }}

{{/*
The secret that members wait for if their name can change and cert-manager issues their certificates, or nothing.
The job for certificates cannot withhold those, so it withholds this secret.
*/}}
{{- define "lockstep.nameCheck" -}}
{{- if and .Values.certManager.enabled (include "lockstep.otherName" .) }}{{ include "lockstep.name" . }}-name-check{{ end }}
{{- end }}

{{/* The ids of the first COUNT members, separated by spaces. Argument: COUNT */}}
{{- define "lockstep.ids" -}}
{{- range $index := until (int .) }}{{ if $index }} {{ end }}n{{ add1 $index }}{{ end }}
{{- end }}

{{/*
The value of --cluster. Nodes form a cluster only if all nodes of this list are empty, so it is as long as possible.
A new cluster needs an odd number. Any other node joins.
*/}}
{{- define "lockstep.founders" -}}
{{- $name := include "lockstep.name" . }}
{{- $count := sub .Values.members (mod (add1 .Values.members) 2) }}
{{- range $index, $id := splitList " " (include "lockstep.ids" $count) }}
{{- if $index }},{{ end }}{{ $id }}={{ $name }}-{{ $id }}-0.{{ $name }}-peers:8500
{{- end }}
{{- end }}

{{/* The addresses of all members within the namespace, separated by commas. Arguments: the context, the scheme or "", and the port */}}
{{- define "lockstep.endpoints" -}}
{{- $name := include "lockstep.name" (first .) }}
{{- range $index, $id := splitList " " (include "lockstep.ids" (first .).Values.members) }}
{{- if $index }},{{ end }}{{ with index $ 1 }}{{ . }}://{{ end }}{{ $name }}-{{ $id }}-0.{{ $name }}-peers:{{ last $ }}
{{- end }}
{{- end }}

{{/* The ports without TLS, as in a Service. */}}
{{- define "lockstep.plainPorts" -}}
{{- if .Values.zookeeper.plain }}
- {name: zookeeper-plain, port: 2180, targetPort: zookeeper-plain}
{{- end }}
{{- if .Values.clientPlain }}
- {name: client-plain, port: 2379, targetPort: client-plain}
{{- end }}
{{- end }}

{{- define "lockstep.image" -}}
{{ .Values.image.repository }}:{{ .Values.image.tag | default .Chart.AppVersion }}
{{- end }}

{{- define "lockstep.backupClaim" -}}
{{ .Values.backup.storage.existingClaim | default (printf "%s-backups" (include "lockstep.name" .)) }}
{{- end }}

{{- define "lockstep.certificateCluster" -}}
{{ .Values.certManager.cluster | default (include "lockstep.name" .) }}
{{- end }}

{{/* Not empty unless the certificates are known to come from elsewhere. Without `lookup`, the job finds that out. */}}
{{- define "lockstep.createsCertificates" -}}
{{- if and (.Values.certificates).create (not .Values.certManager.enabled) }}
{{- $name := include "lockstep.name" . }}
{{- $authority := lookup "v1" "Secret" .Release.Namespace (printf "%s-chart-ca" $name) }}
{{- if or $authority (not (lookup "v1" "Secret" .Release.Namespace (printf "%s-n1-tls" $name))) }}true{{ end }}
{{- end }}
{{- end }}

{{/* The DNS names of a member, separated by commas. Arguments: the context, the member's id, and the namespace */}}
{{- define "lockstep.hosts" -}}
{{- $name := include "lockstep.name" (first .) }}
{{- range $index, $host := list $name (printf "%s-%s-0.%s-peers" $name (index . 1) $name) }}
{{- if $index }},{{ end }}{{ $host }},{{ $host }}.{{ last $ }}.svc
{{- with (first $).Values.clusterDomain }},{{ $host }}.{{ last $ }}.svc.{{ . }},{{ $host }}.{{ last $ }}{{ end }}
{{- end }}
{{- end }}

{{/* The service account of members, backups and recoveries, or nothing for the default one. */}}
{{- define "lockstep.account" -}}
{{- with .Values.serviceAccount }}
{{- if .name }}{{ .name }}{{ else if .create }}{{ include "lockstep.name" $ }}{{ end }}
{{- end }}
{{- end }}

{{/* Not empty if OpenShift chooses the user. Members that have a fixed user keep it, because it owns their files. */}}
{{- define "lockstep.openShift" -}}
{{- if kindIs "bool" .Values.openShift }}
{{- if .Values.openShift }}true{{ end }}
{{- else if .Capabilities.APIVersions.Has "security.openshift.io/v1" }}
{{- $present := lookup "apps/v1" "StatefulSet" .Release.Namespace (printf "%s-n1" (include "lockstep.name" .)) }}
{{- if not (dig "spec" "template" "spec" "securityContext" "runAsUser" 0 $present) }}true{{ end }}
{{- end }}
{{- end }}

{{/* Replaces whole fields, also by false or 0, and removes those that are null. Arguments: the defaults, and the user's fields */}}
{{- define "lockstep.override" -}}
{{- $fields := first . }}
{{- range $key, $value := last . }}
{{- if kindIs "invalid" $value }}{{ $_ := unset $fields $key }}{{ else }}{{ $_ := set $fields $key $value }}{{ end }}
{{- end }}
{{- toYaml $fields }}
{{- end }}

{{/* The specification of a volume claim. Argument: the values with size and className */}}
{{- define "lockstep.claim" -}}
accessModes: [ReadWriteOnce]
{{- with .className }}
storageClassName: {{ quote . }}
{{- end }}
resources:
  requests:
    storage: {{ .size }}
{{- end }}

{{/* The metadata of a pod. Arguments: the context, and the labels that the chart sets */}}
{{- define "lockstep.podMetadata" -}}
{{- $values := (first .).Values -}}
labels: {{- merge (last .) $values.podLabels | toYaml | nindent 2 }}
{{- with $values.podAnnotations }}
annotations: {{- toYaml . | nindent 2 }}
{{- end }}
{{- end }}

{{/* The fields that the pods of members, backups and recoveries share. */}}
{{- define "lockstep.pod" -}}
automountServiceAccountToken: false
{{- with include "lockstep.account" . }}
serviceAccountName: {{ quote . }}
{{- end }}
{{ include "lockstep.anyPod" . }}
{{- end }}

{{/* The fields that all pods share. */}}
{{- define "lockstep.anyPod" -}}
enableServiceLinks: false
{{- $security := dict "runAsNonRoot" true "fsGroupChangePolicy" "OnRootMismatch" "seccompProfile" (dict "type" "RuntimeDefault") }}
{{- if not (include "lockstep.openShift" .) }}
{{- $security = merge $security (dict "runAsUser" 10001 "runAsGroup" 10001 "fsGroup" 10001) }}
{{- end }}
securityContext: {{- include "lockstep.override" (list $security .Values.podSecurityContext) | nindent 2 }}
{{- with .Values.image.pullSecrets }}
imagePullSecrets:
  {{- range . }}
  - name: {{ quote . }}
  {{- end }}
{{- end }}
{{- with .Values.nodeSelector }}
nodeSelector: {{- toYaml . | nindent 2 }}
{{- end }}
{{- with .Values.tolerations }}
tolerations: {{- toYaml . | nindent 2 }}
{{- end }}
{{- with .Values.priorityClassName }}
priorityClassName: {{ quote . }}
{{- end }}
{{- end }}

{{/* The fields that all containers share. */}}
{{- define "lockstep.container" -}}
imagePullPolicy: {{ .Values.image.pullPolicy }}
{{- $security := dict "allowPrivilegeEscalation" false "readOnlyRootFilesystem" true "capabilities" (dict "drop" (list "ALL")) }}
securityContext: {{- include "lockstep.override" (list $security .Values.securityContext) | nindent 2 }}
{{- end }}

{{/* Prefers the zone and the machine of n1, because a restore mounts the backups together with the volume of a member. Argument: the name */}}
{{- define "lockstep.nearFirstMember" -}}
preferredDuringSchedulingIgnoredDuringExecution:
  {{- range list "topology.kubernetes.io/zone" "kubernetes.io/hostname" }}
  - weight: 100
    podAffinityTerm:
      topologyKey: {{ . }}
      labelSelector:
        matchLabels: {app: {{ quote $ }}, member: n1}
  {{- end }}
{{- end }}

{{/* The zone of a member, or nothing. Arguments: the context, and the member's id */}}
{{- define "lockstep.zone" -}}
{{- $number := last . | trimPrefix "n" | atoi }}
{{- with (first .).Values.zones }}{{ index . (mod (sub $number 1) (len .)) }}{{ end }}
{{- end }}

{{/* Keeps a pod in a zone. Argument: the zone */}}
{{- define "lockstep.zoneAffinity" -}}
nodeAffinity:
  requiredDuringSchedulingIgnoredDuringExecution:
    nodeSelectorTerms:
      - matchExpressions:
          - {key: topology.kubernetes.io/zone, operator: In, values: [{{ quote . }}]}
{{- end }}
