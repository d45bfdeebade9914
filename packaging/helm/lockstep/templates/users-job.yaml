{{- $users := list }}
{{- if .Values.backup.enabled }}{{ $users = append $users "backup=backup:read" }}{{ end }}
{{- if .Values.prometheus.monitor }}{{ $users = append $users "prometheus=cluster:read" }}{{ end }}
{{- if $users }}
{{- $isNeeded := true }}
{{- range include "lockstep.endedJobs" (list . "users") | fromJsonArray }}
{{- if and .status.succeeded (eq (first (first .spec.template.spec.containers).env).value (join " " $users)) }}{{ $isNeeded = false }}{{ end }}
{{- end }}
{{- /* The members of a new cluster can wait long for machines or volumes. */}}
{{- $spec := print "backoffLimit: 1000\ntemplate:" (include "lockstep.usersPod" (list . $users) | nindent 2) }}
{{- include "lockstep.jobs" (dict "context" . "job" "users" "spec" $spec "isNeeded" $isNeeded) }}
{{- end }}
