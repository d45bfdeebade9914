{{/* The ids of the first COUNT members, separated by spaces. Argument: COUNT */}}
{{- define "lockstep.ids" -}}
{{- range $index := until (int .) }}{{ if $index }} {{ end }}n{{ add1 $index }}{{ end }}
{{- end }}

{{/*
The value of --cluster. Nodes form a cluster only if all nodes of this list are empty, so it is as long as possible.
A new cluster needs an odd number. Any other node joins.
*/}}
{{- define "lockstep.founders" -}}
{{- $count := sub .Values.members (mod (add1 .Values.members) 2) }}
{{- range $index, $id := splitList " " (include "lockstep.ids" $count) }}
{{- if $index }},{{ end }}{{ $id }}={{ $.Release.Name }}-{{ $id }}-0.{{ $.Release.Name }}-peers:8500
{{- end }}
{{- end }}

{{- define "lockstep.image" -}}
{{ .Values.image.repository }}:{{ .Values.image.tag | default .Chart.AppVersion }}
{{- end }}

{{- define "lockstep.backupClaim" -}}
{{ .Values.backup.storage.existingClaim | default (printf "%s-backups" .Release.Name) }}
{{- end }}

{{- define "lockstep.certificateCluster" -}}
{{ .Values.certManager.cluster | default .Release.Name }}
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

{{/* The fields that the pods of members and of jobs share. */}}
{{- define "lockstep.pod" -}}
enableServiceLinks: false
automountServiceAccountToken: false
securityContext:
  runAsNonRoot: true
  runAsUser: 10001
  runAsGroup: 10001
  fsGroup: 10001
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile: {type: RuntimeDefault}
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
securityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities: {drop: [ALL]}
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
