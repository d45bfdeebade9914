{{- /* Most storage classes bind a claim only when a pod needs it, and `helm --wait` waits for that. This job is such a pod. */ -}}
{{- define "lockstep.backupVolumePod" -}}
{{- $name := include "lockstep.name" . -}}
metadata: {{- include "lockstep.podMetadata" (list . (dict "app" (printf "%s.backup-volume" $name))) | nindent 2 }}
spec:
  restartPolicy: Never
  {{- include "lockstep.pod" . | nindent 2 }}
  affinity:
    podAffinity:
      # All machines have the same value of this label, so the pod only waits until n1 has a machine.
      requiredDuringSchedulingIgnoredDuringExecution:
        - topologyKey: kubernetes.io/os
          labelSelector:
            matchLabels: {app: {{ quote $name }}, member: n1}
      {{- include "lockstep.nearFirstMember" $name | nindent 6 }}
  containers:
    - name: lockstep
      image: {{ include "lockstep.image" . | quote }}
      {{- include "lockstep.container" . | nindent 6 }}
      command: ["true"]
      resources: {{- .Values.jobResources | default dict | toYaml | nindent 8 }}
  # The container does not mount the volume, which a backup may be using on another machine.
  volumes:
    - {name: backups, persistentVolumeClaim: {claimName: {{ include "lockstep.backupClaim" . | quote }}}}
{{- end }}

{{- if and .Values.backup.enabled (not .Values.backup.storage.existingClaim) }}
{{- $claim := lookup "v1" "PersistentVolumeClaim" .Release.Namespace (include "lockstep.backupClaim" .) }}
{{- $spec := print "template:" (include "lockstep.backupVolumePod" . | nindent 2) }}
{{- include "lockstep.jobs" (dict "context" . "job" "backup-volume" "spec" $spec "isNeeded" (ne (dig "status" "phase" "" $claim) "Bound")) }}
{{- end }}
