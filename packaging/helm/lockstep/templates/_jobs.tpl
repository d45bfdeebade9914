{{/* The service account of a job, with its permissions. Arguments: its name, and the rules of its role */}}
{{- define "lockstep.jobAccount" -}}
apiVersion: v1
kind: ServiceAccount
metadata:
  name: {{ first . }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: {{ first . }}
rules: {{- rest . | toYaml | nindent 2 }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: {{ first . }}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: {{ first . }}}
subjects:
  - {kind: ServiceAccount, name: {{ first . }}}
{{- end }}

{{/* The pod of a job that calls the API of Kubernetes. Arguments by name: context, job, script, variables */}}
{{- define "lockstep.jobPod" -}}
{{- $top := .context }}
{{- $name := include "lockstep.name" $top -}}
metadata: {{- include "lockstep.podMetadata" (list $top (dict "app" (printf "%s.%s" $name .job))) | nindent 2 }}
spec:
  restartPolicy: Never
  serviceAccountName: {{ $name }}-{{ .job }}
  automountServiceAccountToken: true
  {{- include "lockstep.anyPod" $top | nindent 2 }}
  containers:
    - name: lockstep
      image: {{ include "lockstep.image" $top | quote }}
      {{- include "lockstep.container" $top | nindent 6 }}
      command: [tini, -g, --, bash, -c]
      args:
        - |
          {{- print ($top.Files.Get "files/api.bash") ($top.Files.Get .script) | trim | nindent 10 }}
      env:
        - {name: NAME, value: {{ quote $name }}}
        - {name: MEMBERS, value: {{ include "lockstep.ids" $top.Values.members }}}
        {{- range $variable, $value := .variables }}
        - {name: {{ $variable }}, value: {{ quote $value }}}
        {{- end }}
      resources: {{- $top.Values.jobResources | default dict | toYaml | nindent 8 }}
      volumeMounts:
        - {name: tmp, mountPath: /tmp}
  volumes:
    - {name: tmp, emptyDir: {medium: Memory}}
{{- end }}

{{/* The pod that creates users, with the certificate of n1. Arguments: the context, and a list of NAME=PERMISSION */}}
{{- define "lockstep.usersPod" -}}
{{- $top := first . }}
{{- $name := include "lockstep.name" $top -}}
metadata: {{- include "lockstep.podMetadata" (list $top (dict "app" (printf "%s.users" $name))) | nindent 2 }}
spec:
  restartPolicy: OnFailure
  {{- include "lockstep.pod" $top | nindent 2 }}
  containers:
    - name: lockstep
      image: {{ include "lockstep.image" $top | quote }}
      {{- include "lockstep.container" $top | nindent 6 }}
      command: [tini, -g, --, bash, -c]
      args:
        - |
          {{- $top.Files.Get "files/create-users.bash" | trim | nindent 10 }}
        - create-users
        - --endpoints=https://{{ $name }}:8400
        - --certs=/etc/lockstep/tls
        - --timeout=5m
      env:
        - {name: USERS, value: {{ join " " (last .) | quote }}}
      resources: {{- $top.Values.jobResources | default dict | toYaml | nindent 8 }}
      volumeMounts:
        - {name: tls, mountPath: /etc/lockstep/tls, readOnly: true}
        - {name: tmp, mountPath: /tmp}
  volumes:
    - {name: tls, secret: {secretName: {{ $name }}-n1-tls, defaultMode: 0440}}
    - {name: tmp, emptyDir: {medium: Memory}}
{{- end }}
