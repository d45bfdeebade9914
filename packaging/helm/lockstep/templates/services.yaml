{{- $name := include "lockstep.name" . -}}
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
  selector: {app: {{ quote $name }}}
  ports:
    - {name: client, port: 8400, targetPort: client}
    {{- if .Values.zookeeper.enabled }}
    - {name: zookeeper, port: 2181, targetPort: zookeeper}
    {{- end }}
    {{- if .Values.zookeeper.plain }}
    - {name: zookeeper-plain, port: 2180, targetPort: zookeeper-plain}
    {{- end }}
    {{- if .Values.clientPlain }}
    - {name: client-plain, port: 2379, targetPort: client-plain}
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
    {{- if .Values.zookeeper.plain }}
    - {name: zookeeper-plain, port: 2180, targetPort: zookeeper-plain}
    {{- end }}
    {{- if .Values.clientPlain }}
    - {name: client-plain, port: 2379, targetPort: client-plain}
    {{- end }}
