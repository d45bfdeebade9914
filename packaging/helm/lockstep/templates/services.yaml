{{- $name := include "lockstep.name" . }}
{{- $plainPorts := include "lockstep.plainPorts" . | trim -}}
apiVersion: v1
kind: Service
metadata:
  name: {{ quote $name }}
  labels: {app: {{ quote $name }}}
  {{- with (.Values.service).annotations }}
  annotations: {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  {{- with (.Values.service).type }}
  type: {{ . }}
  {{- end }}
  {{- with (.Values.service).loadBalancerSourceRanges }}
  loadBalancerSourceRanges: {{- toYaml . | nindent 4 }}
  {{- end }}
  selector: {app: {{ quote $name }}}
  ports:
    - {name: client, port: 8400, targetPort: client}
    {{- if .Values.zookeeper.enabled }}
    - {name: zookeeper, port: 2181, targetPort: zookeeper}
    {{- end }}
    {{- if and $plainPorts (eq ((.Values.service).type | default "ClusterIP") "ClusterIP") }}
    {{- $plainPorts | nindent 4 }}
    {{- end }}
{{- with $plainPorts }}
---
# Passwords and tokens cross these ports unencrypted, so they are never published outside of Kubernetes.
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}-plain
  labels: {app: {{ quote $name }}}
spec:
  selector: {app: {{ quote $name }}}
  ports: {{- . | nindent 4 }}
{{- end }}
---
# Gives each pod a name, such as {{ $name }}-n1-0.{{ $name }}-peers. Names must resolve before the pods are ready, because nodes need each other to become ready.
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}-peers
  labels: {app: {{ quote $name }}}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {app: {{ quote $name }}}
  ports:
    - {name: client, port: 8400, targetPort: client}
    - {name: peer, port: 8500, targetPort: peer}
    {{- if .Values.zookeeper.enabled }}
    - {name: zookeeper, port: 2181, targetPort: zookeeper}
    {{- end }}
    {{- with $plainPorts }}
    {{- . | nindent 4 }}
    {{- end }}
