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

{{/* The jobs of one kind that this release has created and that have ended, as a JSON list. Arguments: the context, and the kind */}}
{{- define "lockstep.endedJobs" -}}
{{- $top := first . }}
{{- $app := printf "%s.%s" (include "lockstep.name" $top) (last .) }}
{{- $ended := list }}
{{- range (lookup "batch/v1" "Job" $top.Release.Namespace "").items }}
{{- $isOwn := eq (dig "metadata" "annotations" "meta.helm.sh/release-name" "" .) $top.Release.Name }}
{{- $hasEnded := dig "status" "succeeded" 0 . }}
{{- range dig "status" "conditions" list . }}{{ $hasEnded = or $hasEnded (eq .type "Failed") }}{{ end }}
{{- if and $isOwn $hasEnded (eq (dig "metadata" "labels" "app" "" .) $app) }}{{ $ended = append $ended . }}{{ end }}
{{- end }}
{{- toJson $ended }}
{{- end }}

{{/*
The jobs of one kind. Arguments by name: context, job, spec, and isNeeded, which says whether work is left.

Kubernetes refuses to change a job, so the name has a hash of the spec. A job that has succeeded stays in the release:
`helm uninstall` deletes only the objects of the last revision, even if that revision has failed before it deleted the older ones.
*/}}
{{- define "lockstep.jobs" -}}
{{- $name := include "lockstep.name" .context }}
{{- $new := printf "%s-%s-%s" $name .job (sha256sum .spec | trunc 8) }}
{{- $specs := dict }}
{{- $isTaken := false }}
{{- range include "lockstep.endedJobs" (list .context .job) | fromJsonArray }}
{{- $isTaken = or $isTaken (eq .metadata.name $new) }}
{{- if .status.succeeded }}
{{- $pod := .spec.template.metadata }}
{{- $_ := set $pod "labels" (omit $pod.labels "controller-uid" "job-name" "batch.kubernetes.io/controller-uid" "batch.kubernetes.io/job-name") }}
{{- $_ := set $specs .metadata.name (eq .metadata.name $new | ternary $.spec (pick .spec "backoffLimit" "template" | toYaml)) }}
{{- end }}
{{- end }}
{{- if .isNeeded }}
{{- if $isTaken }}{{ $new = printf "%s-%s-%s" $name .job (print .spec .context.Release.Revision | sha256sum | trunc 8) }}{{ end }}
{{- $_ := set $specs $new .spec }}
{{- end }}
{{- range $job, $spec := $specs }}
---
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ $job }}
  labels: {app: {{ $name }}.{{ $.job }}}
spec: {{- $spec | nindent 2 }}
{{- end }}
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
