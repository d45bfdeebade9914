{{- /* A job creates the secrets, because a template would make new keys whenever a tool renders it without the cluster. */ -}}
{{- $nameCheck := include "lockstep.nameCheck" . }}
{{- if or (include "lockstep.createsCertificates" .) $nameCheck }}
{{- $name := include "lockstep.name" . }}
{{- $options := .Values.certificates | default dict }}
{{- $users := $options.clients | default list }}
{{- if .Values.backup.enabled }}{{ $users = append $users "backup" }}{{ end }}
{{- if .Values.prometheus.monitor }}{{ $users = append $users "prometheus" }}{{ end }}
{{- $secrets := list (printf "%s-chart-ca" $name) }}
{{- $missing := false }}
{{- range concat (splitList " " (include "lockstep.ids" .Values.members)) $users }}
{{- $secrets = append $secrets (printf "%s-%s-tls" $name .) }}
{{- if not (lookup "v1" "Secret" $.Release.Namespace (last $secrets)) }}{{ $missing = true }}{{ end }}
{{- end }}
{{- with $nameCheck }}
{{- $secrets = list . }}
{{- $missing = not (lookup "v1" "Secret" $.Release.Namespace .) }}
{{- end }}
{{- $hosts := concat (include "lockstep.hosts" (list . "@member" "@namespace") | splitList ",") ($options.extraHosts | default list) }}
{{- $variables := dict "CLUSTER" (include "lockstep.certificateCluster" .) "USERS" (join " " $users) "HOSTS" (join "," $hosts) "DAYS" ($options.days | default 3650) }}
{{- $other := include "lockstep.otherName" . }}
{{- $_ := set $variables "OTHER_NAME" $other }}
{{- if $nameCheck }}{{ $_ := set $variables "ONLY_CHECK_NAME" true }}{{ end }}
{{- $pod := include "lockstep.jobPod" (dict "context" . "job" "certificates" "script" "files/create-certificates.bash" "variables" $variables) }}
{{- $read := dict "apiGroups" (list "") "resources" (list "secrets") "verbs" (list "get") "resourceNames" $secrets }}
{{- $create := dict "apiGroups" (list "") "resources" (list "secrets") "verbs" (list "create") }}
{{- $account := list (printf "%s-certificates" $name) $read $create }}
{{- with $other }}
{{- $account = append $account (dict "apiGroups" (list "") "resources" (list "persistentvolumeclaims") "verbs" (list "get") "resourceNames" (list (printf "data-%s-n1-0" .) (printf "data-%s-n1-0" $name))) }}
{{- $account = append $account (dict "apiGroups" (list "") "resources" (list "pods") "verbs" (list "get") "resourceNames" (list (printf "%s-n1-0" $name))) }}
{{- end }}
{{- with include "lockstep.jobs" (dict "context" . "job" "certificates" "spec" (print "template:" (nindent 2 $pod)) "isNeeded" $missing) }}
{{ include "lockstep.jobAccount" $account }}
{{- . }}
{{- end }}
{{- end }}
