{{- if .Values.restartAfterUpgrade }}
{{- $name := include "lockstep.name" . }}
{{- $sets := list }}
{{- $pods := list }}
{{- range splitList " " (include "lockstep.ids" .Values.members) }}
{{- $sets = append $sets (printf "%s-%s" $name .) }}
{{- $pods = append $pods (printf "%s-%s-0" $name .) }}
{{- end }}
{{- $readSets := dict "apiGroups" (list "apps") "resources" (list "statefulsets") "verbs" (list "get") "resourceNames" $sets }}
{{- $readPods := dict "apiGroups" (list "") "resources" (list "pods") "verbs" (list "get") "resourceNames" $pods }}
{{- $evict := dict "apiGroups" (list "") "resources" (list "pods/eviction") "verbs" (list "create") "resourceNames" $pods }}
{{ include "lockstep.jobAccount" (list (printf "%s-restart" $name) $readSets $readPods $evict) }}
---
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ $name }}-restart
  # Argo CD runs this as a PostSync hook.
  annotations:
    helm.sh/hook: post-upgrade,post-rollback
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
  {{- with lookup "v1" "Service" .Release.Namespace (printf "%s-peers" $name) }}
  # Helm never deletes a hook that has failed, so Kubernetes deletes it with this service.
  ownerReferences:
    - {apiVersion: v1, kind: Service, name: {{ .metadata.name }}, uid: {{ quote .metadata.uid }}}
  {{- end }}
spec:
  activeDeadlineSeconds: {{ mul 600 .Values.members }}
  # The script exits with 3 if a member crashes. Another attempt would not help.
  podFailurePolicy:
    rules:
      - {action: FailJob, onExitCodes: {operator: In, values: [3]}}
  template: {{- include "lockstep.jobPod" (dict "context" . "job" "restart" "script" "files/restart-members.bash" "variables" dict) | nindent 4 }}
{{- end }}
