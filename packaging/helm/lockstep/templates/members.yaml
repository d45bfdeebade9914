{{- /* Existing volumes depend on the names, the selector and the claim template. Do not change them. */ -}}
{{- $name := include "lockstep.name" . }}
{{- $stopSeconds := .Values.terminationGracePeriodSeconds | default 30 | int }}
{{- $nameCheck := include "lockstep.nameCheck" . }}
{{- $ownVariables := list }}
{{- range .Values.extraEnv }}
{{- $ownVariables = append $ownVariables .name }}
{{- end }}
{{- range $index, $id := splitList " " (include "lockstep.ids" .Values.members) }}
{{- $zone := include "lockstep.zone" (list $ $id) }}
---
# Each member has its own StatefulSet, so that its pod mounts only its own private key.
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ $name }}-{{ $id }}
  labels: {app: {{ quote $name }}, member: {{ $id }}}
  {{- if ge $index 3 }}
  # A rollback to fewer members must not stop voters.
  annotations: {helm.sh/resource-policy: keep}
  {{- end }}
spec:
  replicas: 1
  serviceName: {{ $name }}-peers
  # A rolling update ignores the disruption budget and could stop a majority. After a change, run restart.sh.
  updateStrategy: {type: OnDelete}
  selector:
    matchLabels: {app: {{ quote $name }}, member: {{ $id }}}
  template:
    metadata: {{- include "lockstep.podMetadata" (list $ (dict "app" $name "member" $id)) | nindent 6 }}
    spec:
      terminationGracePeriodSeconds: {{ $stopSeconds }}
      {{- include "lockstep.pod" $ | nindent 6 }}
      affinity:
        {{- with $zone }}
        {{- include "lockstep.zoneAffinity" . | nindent 8 }}
        {{- end }}
        podAntiAffinity:
          {{- if $.Values.oneMemberPerMachine }}
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels: {app: {{ quote $name }}}
          {{- else }}
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                topologyKey: kubernetes.io/hostname
                labelSelector:
                  matchLabels: {app: {{ quote $name }}}
          {{- end }}
      containers:
        - name: lockstep
          image: {{ include "lockstep.image" $ | quote }}
          {{- include "lockstep.container" $ | nindent 10 }}
          # A node exits with 143 after SIGTERM. tini turns that into 0, so that a clean stop does not show as Error.
          command:
            - tini
            - -e
            - "143"
            - --
            - bash
            - -c
            # Clients check the advertised host against the certificate, so it has the namespace only if the certificate does.
            - |
              pod=$POD.{{ $name }}-peers
              for host in "$pod.$MEMBER_NAMESPACE.svc"{{ with $.Values.clusterDomain }} "$pod.$MEMBER_NAMESPACE.svc.{{ . }}"{{ end }} "$pod"; do
                openssl x509 -in /etc/lockstep/tls/tls.crt -noout -checkhost "$host" | grep -q 'does match' && break
              done
              exec "$0" "$@" "--client-url=https://$host:8400"
            - /opt/lockstep/bin/lockstep
          args:
            - node
            - --id=$(MEMBER)
            - --data=/var/lib/lockstep/data
            - --client=0.0.0.0:8400
            - --peer=0.0.0.0:8500
            - --peer-address=$(POD).{{ $name }}-peers:8500
            # These members form the cluster if all their volumes are empty. Otherwise an empty member joins.
            - --cluster={{ include "lockstep.founders" $ }}
            - --join=https://{{ $name }}:8400
            - --tls=/etc/lockstep/tls
            {{- if $.Values.zookeeper.enabled }}
            - --zookeeper=0.0.0.0:2181
            {{- end }}
            {{- if $.Values.zookeeper.plain }}
            - --zookeeper-plain=0.0.0.0:2180
            {{- end }}
            {{- if $.Values.clientPlain }}
            - --client-plain=0.0.0.0:2379
            {{- end }}
            {{- with $zone }}
            - --zone={{ . }}
            {{- end }}
            {{- range $.Values.extraArgs }}
            - {{ quote . }}
            {{- end }}
          env:
            - name: POD
              valueFrom:
                fieldRef: {fieldPath: metadata.name}
            - name: MEMBER_NAMESPACE
              valueFrom:
                fieldRef: {fieldPath: metadata.namespace}
            - name: MEMBER
              valueFrom:
                fieldRef: {fieldPath: "metadata.labels['member']"}
            # The keys are in secrets, so no machine takes one along. A member with a new volume joins with its old key.
            - {name: LOCKSTEP_REMOVED_MAY_JOIN, value: "1"}
            - {name: LOCKSTEP_HEAP, value: {{ $.Values.heap }}}
            {{- if not (has "LOCKSTEP_STOP_TIMEOUT" $ownVariables) }}
            - {name: LOCKSTEP_STOP_TIMEOUT, value: {{ $stopSeconds }}s}
            {{- end }}
            {{- with $.Values.extraEnv }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
          ports:
            - {name: client, containerPort: 8400}
            - {name: peer, containerPort: 8500}
            {{- if $.Values.zookeeper.enabled }}
            - {name: zookeeper, containerPort: 2181}
            {{- end }}
            {{- if $.Values.zookeeper.plain }}
            - {name: zookeeper-plain, containerPort: 2180}
            {{- end }}
            {{- if $.Values.clientPlain }}
            - {name: client-plain, containerPort: 2379}
            {{- end }}
          resources: {{- toYaml $.Values.resources | nindent 12 }}
          # /livez and /readyz need no client certificate. A node that waits for others is alive, but not ready.
          startupProbe:
            httpGet: {path: /livez, port: client, scheme: HTTPS}
            periodSeconds: 2
            failureThreshold: 60
          livenessProbe:
            httpGet: {path: /livez, port: client, scheme: HTTPS}
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
          readinessProbe:
            httpGet: {path: /readyz, port: client, scheme: HTTPS}
            periodSeconds: 2
            timeoutSeconds: 2
          volumeMounts:
            - {name: data, mountPath: /var/lib/lockstep}
            - {name: tls, mountPath: /etc/lockstep/tls, readOnly: true}
            {{- if $nameCheck }}
            # Nothing reads it, but the kubelet waits only for volumes that a container mounts.
            - {name: name-check, mountPath: /etc/lockstep/name-check, readOnly: true}
            {{- end }}
            {{- with $.Values.extraVolumeMounts }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
      volumes:
        - {name: tls, secret: {secretName: {{ $name }}-{{ $id }}-tls, defaultMode: 0440}}
        {{- with $nameCheck }}
        - {name: name-check, secret: {secretName: {{ . }}}}
        {{- end }}
        {{- with $.Values.extraVolumes }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec: {{- include "lockstep.claim" $.Values.storage | nindent 8 }}
{{- end }}
