# Three Lockstep nodes with TLS. docs/how-to/install.md has the commands that create the image and the secrets.
# Clients in the namespace use https://lockstep:8400 with a certificate of the cluster's CA.
apiVersion: v1
kind: Service
metadata:
  name: lockstep
  labels: {app: lockstep}
spec:
  selector: {app: lockstep}
  ports:
    - {name: client, port: 8400, targetPort: client}
---
# Gives each pod a name, such as lockstep-n1-0.lockstep-peers. Names must resolve before the pods are ready, because nodes need each other to become ready.
apiVersion: v1
kind: Service
metadata:
  name: lockstep-peers
  labels: {app: lockstep}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {app: lockstep}
  ports:
    - {name: client, port: 8400, targetPort: client}
    - {name: peer, port: 8500, targetPort: peer}
---
# Refuses to evict a pod while another one is not ready. maxUnavailable would not count a StatefulSet whose pod is missing.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: lockstep
spec:
  minAvailable: 2 # one less than the number of members
  selector:
    matchLabels: {app: lockstep}
---
# Each member has its own StatefulSet, so that its pod mounts only its own private key.
apiVersion: v1
kind: List
items:
  - apiVersion: apps/v1
    kind: StatefulSet
    metadata:
      name: lockstep-n1
      labels: &n1 {app: lockstep, member: n1}
    spec: &set
      replicas: 1
      serviceName: lockstep-peers
      # A rolling update ignores the disruption budget and could stop a majority. After a change, run restart.sh.
      updateStrategy: {type: OnDelete}
      selector: {matchLabels: *n1}
      template:
        metadata: {labels: *n1}
        spec: &pod
          terminationGracePeriodSeconds: 30
          enableServiceLinks: false
          automountServiceAccountToken: false
          securityContext:
            runAsNonRoot: true
            runAsUser: 10001
            runAsGroup: 10001
            fsGroup: 10001
            fsGroupChangePolicy: OnRootMismatch
            seccompProfile: {type: RuntimeDefault}
          affinity:
            podAntiAffinity:
              requiredDuringSchedulingIgnoredDuringExecution:
                - topologyKey: kubernetes.io/hostname
                  labelSelector:
                    matchLabels: {app: lockstep}
          containers:
            - name: lockstep
              image: lockstep
              # A node exits with 143 after SIGTERM. tini turns that into 0, so that a clean stop does not show as Error.
              command: [tini, -e, "143", --, /opt/lockstep/bin/lockstep]
              args:
                - node
                - --id=$(MEMBER)
                - --data=/var/lib/lockstep/data
                - --client=0.0.0.0:8400
                - --client-url=https://$(POD).lockstep-peers:8400
                - --peer=0.0.0.0:8500
                - --peer-address=$(POD).lockstep-peers:8500
                # These members form the cluster. Further members join it.
                - --cluster=n1=lockstep-n1-0.lockstep-peers:8500,n2=lockstep-n2-0.lockstep-peers:8500,n3=lockstep-n3-0.lockstep-peers:8500
                - --join=https://lockstep:8400
                - --tls=/etc/lockstep/tls
              env:
                - name: POD
                  valueFrom:
                    fieldRef: {fieldPath: metadata.name}
                - name: MEMBER
                  valueFrom:
                    fieldRef: {fieldPath: "metadata.labels['member']"}
                - {name: LOCKSTEP_HEAP, value: 1g}
              ports:
                - {name: client, containerPort: 8400}
                - {name: peer, containerPort: 8500}
              resources:
                requests: {cpu: "1", memory: 2Gi}
                limits: {memory: 2Gi}
              securityContext:
                allowPrivilegeEscalation: false
                readOnlyRootFilesystem: true
                capabilities: {drop: [ALL]}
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
                periodSeconds: 5
                timeoutSeconds: 2
              volumeMounts:
                - {name: data, mountPath: /var/lib/lockstep}
                - {name: tls, mountPath: /etc/lockstep/tls, readOnly: true}
          volumes:
            - {name: tls, secret: {secretName: lockstep-n1-tls, defaultMode: 0440}}
      volumeClaimTemplates:
        - metadata:
            name: data
          spec:
            accessModes: [ReadWriteOnce]
            resources:
              requests:
                storage: 20Gi
  - apiVersion: apps/v1
    kind: StatefulSet
    metadata:
      name: lockstep-n2
      labels: &n2 {app: lockstep, member: n2}
    spec:
      <<: *set
      selector: {matchLabels: *n2}
      template:
        metadata: {labels: *n2}
        spec:
          <<: *pod
          volumes:
            - {name: tls, secret: {secretName: lockstep-n2-tls, defaultMode: 0440}}
  - apiVersion: apps/v1
    kind: StatefulSet
    metadata:
      name: lockstep-n3
      labels: &n3 {app: lockstep, member: n3}
    spec:
      <<: *set
      selector: {matchLabels: *n3}
      template:
        metadata: {labels: *n3}
        spec:
          <<: *pod
          volumes:
            - {name: tls, secret: {secretName: lockstep-n3-tls, defaultMode: 0440}}
