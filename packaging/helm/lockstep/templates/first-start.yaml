{{- /*
`helm --wait` and Flux count a StatefulSet with OnDelete as ready, so they get a Deployment that is ready once the cluster has served.
A hook would also block an installation without --wait. Helm 4 does not wait for the end of a job, and Helm 3 never accepts a pod that has ended.

An upgrade removes the Deployment, unless it repeats an installation that has failed. The job for restarts comes after the wait,
and must be able to repair such an installation. Tools that only render the chart look at the pods themselves.
*/ -}}
{{- $name := include "lockstep.name" . }}
{{- $needed := false }}
{{- if .Release.IsInstall }}
{{- $needed = lookup "apps/v1" "StatefulSet" .Release.Namespace "" }}
{{- else if not .Values.restartAfterUpgrade }}
{{- with lookup "apps/v1" "Deployment" .Release.Namespace (printf "%s-first-start" $name) }}
{{- $needed = not (dig "status" "readyReplicas" 0 .) }}
{{- end }}
{{- end }}
{{- if $needed }}
apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ $name }}-first-start
  labels: {app: {{ $name }}.first-start}
spec:
  # Helm's own timeout decides how long the members may take.
  progressDeadlineSeconds: 86400
  selector:
    matchLabels: {app: {{ $name }}.first-start}
  template:
    metadata: {{- include "lockstep.podMetadata" (list . (dict "app" (printf "%s.first-start" $name))) | nindent 6 }}
    spec:
      {{- include "lockstep.pod" . | nindent 6 }}
      containers:
        - name: lockstep
          image: {{ include "lockstep.image" . | quote }}
          {{- include "lockstep.container" . | nindent 10 }}
          command: [tini, -e, "143", --, sleep, infinity]
          resources: {{- .Values.jobResources | default dict | toYaml | nindent 12 }}
          # Like the probes of the members, this one sends no secret and checks no certificate.
          startupProbe:
            exec:
              command: [curl, -fsSk, --noproxy, "*", --max-time, "4", "https://{{ $name }}:8400/readyz"]
            periodSeconds: 2
            timeoutSeconds: 5
            failureThreshold: 43200
{{- end }}
