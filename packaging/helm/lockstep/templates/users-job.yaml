{{- $name := include "lockstep.name" . }}
{{- $users := list }}
{{- if .Values.backup.enabled }}{{ $users = append $users "backup=backup:read" }}{{ end }}
{{- if .Values.prometheus.monitor }}{{ $users = append $users "prometheus=cluster:read" }}{{ end }}
{{- if $users }}
{{- $pod := include "lockstep.usersPod" (list . $users) }}
apiVersion: batch/v1
kind: Job
metadata:
  # Kubernetes refuses to change a job, so each version has its own name.
  name: {{ $name }}-users-{{ print $pod .Release.Revision | sha256sum | trunc 8 }}
  labels: {app: {{ $name }}.users}
spec:
  # The members of a new cluster can wait long for machines or volumes.
  backoffLimit: 1000
  template: {{- $pod | nindent 4 }}
{{- end }}
