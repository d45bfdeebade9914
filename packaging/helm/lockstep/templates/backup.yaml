{{- if .Values.backup.enabled }}
{{- $name := include "lockstep.name" . }}
{{- $backup := .Values.backup }}
{{- if not $backup.storage.existingClaim }}
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: {{ include "lockstep.backupClaim" . }}
  # The backups outlive the release. The claim has no label app, because that selects the claims of members.
  annotations: {helm.sh/resource-policy: keep}
spec: {{- include "lockstep.claim" $backup.storage | nindent 2 }}
---
{{- end }}
apiVersion: batch/v1
kind: CronJob
metadata:
  name: {{ $name }}-backup
  labels: {app: {{ quote $name }}}
spec:
  suspend: {{ $backup.suspend }}
  # One minute after the start of each period, because the clocks of Kubernetes and Lockstep can differ.
  {{- if hasSuffix "m" $backup.every }}
  schedule: 1-59/{{ trimSuffix "m" $backup.every }} * * * *
  {{- else }}
  schedule: 1 */{{ trimSuffix "h" $backup.every }} * * *
  {{- end }}
  timeZone: Etc/UTC
  concurrencyPolicy: Forbid
  jobTemplate:
    spec:
      backoffLimit: 3
      # A job that hangs would prevent all later ones. It gets one period, and at least an hour.
      activeDeadlineSeconds: {{ trimSuffix "h" $backup.every | atoi | max 1 | mul 3600 }}
      template:
        metadata: {{- include "lockstep.podMetadata" (list . (dict "app" (printf "%s.backup" $name))) | nindent 10 }}
        spec:
          restartPolicy: Never
          {{- include "lockstep.pod" . | nindent 10 }}
          affinity:
            podAffinity: {{- include "lockstep.nearFirstMember" $name | nindent 14 }}
          containers:
            - name: lockstep
              image: {{ $backup.image | default (include "lockstep.image" .) | quote }}
              {{- include "lockstep.container" . | nindent 14 }}
              command: [tini, --, /opt/lockstep/bin/lockstep]
              args:
                - backup
                - run
                - --once
                - --every={{ $backup.every }}
                - --keep={{ $backup.keep }}
                - --to=/var/backups/lockstep
                - --place=pvc/{{ include "lockstep.backupClaim" . }}
                - --endpoints=https://{{ $name }}:8400
                - --certs=/etc/lockstep/tls
                {{- with $backup.command }}
                - --
                {{- toYaml . | nindent 16 }}
                {{- end }}
              {{- with $backup.envFrom }}
              envFrom: {{- toYaml . | nindent 16 }}
              {{- end }}
              resources: {{- toYaml $backup.resources | nindent 16 }}
              volumeMounts:
                - {name: backups, mountPath: /var/backups/lockstep}
                - {name: tls, mountPath: /etc/lockstep/tls, readOnly: true}
                - {name: tmp, mountPath: /tmp}
                {{- with $backup.extraVolumeMounts }}
                {{- toYaml . | nindent 16 }}
                {{- end }}
          volumes:
            - {name: backups, persistentVolumeClaim: {claimName: {{ include "lockstep.backupClaim" . | quote }}}}
            - {name: tls, secret: {secretName: {{ $name }}-backup-tls, defaultMode: 0440}}
            - {name: tmp, emptyDir: {}}
            {{- with $backup.extraVolumes }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
{{- end }}
