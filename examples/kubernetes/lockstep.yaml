# Three Lockstep nodes with TLS. docs/how-to/run-on-kubernetes.md has the commands that create the secrets.
# Clients in the namespace use https://lockstep-n1-0.lockstep-peers:8400 and the same for n2 and n3, with a certificate of the cluster's CA.
# packaging/helm/print-example generates this file from the Helm chart.
---
# Refuses to evict a pod while another one is not ready. maxUnavailable would not count a StatefulSet whose pod is missing.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: "lockstep"
spec:
  minAvailable: 2 # one less than the number of members
  # Otherwise no pod could be replaced while all of them crash.
  unhealthyPodEvictionPolicy: AlwaysAllow
  selector:
    matchLabels: {app: "lockstep"}
---
apiVersion: v1
kind: Service
metadata:
  name: "lockstep"
  labels: {app: "lockstep"}
spec:
  selector: {app: "lockstep"}
  ports:
    - {name: client, port: 8400, targetPort: client}
---
# Gives each pod a name, such as lockstep-n1-0.lockstep-peers. Names must resolve before the pods are ready, because nodes need each other to become ready.
apiVersion: v1
kind: Service
metadata:
  name: lockstep-peers
  labels: {app: "lockstep"}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {app: "lockstep"}
  ports:
    - {name: client, port: 8400, targetPort: client}
    - {name: peer, port: 8500, targetPort: peer}
---
# Each member has its own StatefulSet, so that its pod mounts only its own private key.
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: lockstep-n1
  labels: {app: "lockstep", member: n1}
spec:
  replicas: 1
  serviceName: lockstep-peers
  # A rolling update ignores the disruption budget and could stop a majority. After a change, run restart.sh.
  updateStrategy: {type: OnDelete}
  selector:
    matchLabels: {app: "lockstep", member: n1}
  template:
    metadata:
      labels:
        app: lockstep
        member: n1
    spec:
      terminationGracePeriodSeconds: 30
      automountServiceAccountToken: false
      enableServiceLinks: false
      securityContext:
        fsGroup: 10001
        fsGroupChangePolicy: OnRootMismatch
        runAsGroup: 10001
        runAsNonRoot: true
        runAsUser: 10001
        seccompProfile:
          type: RuntimeDefault
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels: {app: "lockstep"}
      containers:
        - name: lockstep
          image: "lockstep:latest"
          imagePullPolicy: Always
          securityContext:
            allowPrivilegeEscalation: false
            capabilities:
              drop:
              - ALL
            readOnlyRootFilesystem: true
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
              pod=$POD.lockstep-peers
              for host in "$pod.$MEMBER_NAMESPACE.svc" "$pod.$MEMBER_NAMESPACE.svc.cluster.local" "$pod"; do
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
            - --peer-address=$(POD).lockstep-peers:8500
            # These members form the cluster if all their volumes are empty. Otherwise an empty member joins.
            - --cluster=n1=lockstep-n1-0.lockstep-peers:8500,n2=lockstep-n2-0.lockstep-peers:8500,n3=lockstep-n3-0.lockstep-peers:8500
            - --join=https://lockstep:8400
            - --tls=/etc/lockstep/tls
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
            - {name: LOCKSTEP_HEAP, value: 1g}
            - {name: LOCKSTEP_STOP_TIMEOUT, value: 30s}
          ports:
            - {name: client, containerPort: 8400}
            - {name: peer, containerPort: 8500}
          resources:
            limits:
              memory: 2Gi
            requests:
              cpu: "1"
              memory: 2Gi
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
---
# Each member has its own StatefulSet, so that its pod mounts only its own private key.
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: lockstep-n2
  labels: {app: "lockstep", member: n2}
spec:
  replicas: 1
  serviceName: lockstep-peers
  # A rolling update ignores the disruption budget and could stop a majority. After a change, run restart.sh.
  updateStrategy: {type: OnDelete}
  selector:
    matchLabels: {app: "lockstep", member: n2}
  template:
    metadata:
      labels:
        app: lockstep
        member: n2
    spec:
      terminationGracePeriodSeconds: 30
      automountServiceAccountToken: false
      enableServiceLinks: false
      securityContext:
        fsGroup: 10001
        fsGroupChangePolicy: OnRootMismatch
        runAsGroup: 10001
        runAsNonRoot: true
        runAsUser: 10001
        seccompProfile:
          type: RuntimeDefault
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels: {app: "lockstep"}
      containers:
        - name: lockstep
          image: "lockstep:latest"
          imagePullPolicy: Always
          securityContext:
            allowPrivilegeEscalation: false
            capabilities:
              drop:
              - ALL
            readOnlyRootFilesystem: true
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
              pod=$POD.lockstep-peers
              for host in "$pod.$MEMBER_NAMESPACE.svc" "$pod.$MEMBER_NAMESPACE.svc.cluster.local" "$pod"; do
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
            - --peer-address=$(POD).lockstep-peers:8500
            # These members form the cluster if all their volumes are empty. Otherwise an empty member joins.
            - --cluster=n1=lockstep-n1-0.lockstep-peers:8500,n2=lockstep-n2-0.lockstep-peers:8500,n3=lockstep-n3-0.lockstep-peers:8500
            - --join=https://lockstep:8400
            - --tls=/etc/lockstep/tls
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
            - {name: LOCKSTEP_HEAP, value: 1g}
            - {name: LOCKSTEP_STOP_TIMEOUT, value: 30s}
          ports:
            - {name: client, containerPort: 8400}
            - {name: peer, containerPort: 8500}
          resources:
            limits:
              memory: 2Gi
            requests:
              cpu: "1"
              memory: 2Gi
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
      volumes:
        - {name: tls, secret: {secretName: lockstep-n2-tls, defaultMode: 0440}}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests:
            storage: 20Gi
---
# Each member has its own StatefulSet, so that its pod mounts only its own private key.
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: lockstep-n3
  labels: {app: "lockstep", member: n3}
spec:
  replicas: 1
  serviceName: lockstep-peers
  # A rolling update ignores the disruption budget and could stop a majority. After a change, run restart.sh.
  updateStrategy: {type: OnDelete}
  selector:
    matchLabels: {app: "lockstep", member: n3}
  template:
    metadata:
      labels:
        app: lockstep
        member: n3
    spec:
      terminationGracePeriodSeconds: 30
      automountServiceAccountToken: false
      enableServiceLinks: false
      securityContext:
        fsGroup: 10001
        fsGroupChangePolicy: OnRootMismatch
        runAsGroup: 10001
        runAsNonRoot: true
        runAsUser: 10001
        seccompProfile:
          type: RuntimeDefault
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels: {app: "lockstep"}
      containers:
        - name: lockstep
          image: "lockstep:latest"
          imagePullPolicy: Always
          securityContext:
            allowPrivilegeEscalation: false
            capabilities:
              drop:
              - ALL
            readOnlyRootFilesystem: true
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
              pod=$POD.lockstep-peers
              for host in "$pod.$MEMBER_NAMESPACE.svc" "$pod.$MEMBER_NAMESPACE.svc.cluster.local" "$pod"; do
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
            - --peer-address=$(POD).lockstep-peers:8500
            # These members form the cluster if all their volumes are empty. Otherwise an empty member joins.
            - --cluster=n1=lockstep-n1-0.lockstep-peers:8500,n2=lockstep-n2-0.lockstep-peers:8500,n3=lockstep-n3-0.lockstep-peers:8500
            - --join=https://lockstep:8400
            - --tls=/etc/lockstep/tls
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
            - {name: LOCKSTEP_HEAP, value: 1g}
            - {name: LOCKSTEP_STOP_TIMEOUT, value: 30s}
          ports:
            - {name: client, containerPort: 8400}
            - {name: peer, containerPort: 8500}
          resources:
            limits:
              memory: 2Gi
            requests:
              cpu: "1"
              memory: 2Gi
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
      volumes:
        - {name: tls, secret: {secretName: lockstep-n3-tls, defaultMode: 0440}}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests:
            storage: 20Gi
---
# Creates a new cluster on the volume of n1. It never runs by itself: recover.sh starts it.
apiVersion: batch/v1
kind: CronJob
metadata:
  name: lockstep-restore-file
  labels: {app: "lockstep", member: n1}
spec:
  suspend: true
  schedule: 0 0 31 2 *
  jobTemplate:
    spec:
      backoffLimit: 0
      template:
        metadata:
          labels:
            app: lockstep.recovery
        spec:
          restartPolicy: Never
          automountServiceAccountToken: false
          enableServiceLinks: false
          securityContext:
            fsGroup: 10001
            fsGroupChangePolicy: OnRootMismatch
            runAsGroup: 10001
            runAsNonRoot: true
            runAsUser: 10001
            seccompProfile:
              type: RuntimeDefault
          containers:
            - name: lockstep
              image: "lockstep:latest"
              imagePullPolicy: Always
              securityContext:
                allowPrivilegeEscalation: false
                capabilities:
                  drop:
                  - ALL
                readOnlyRootFilesystem: true
              command: [tini, -g, --, bash, -efc]
              args:
                - |
                  if getent hosts lockstep-peers; then
                    echo "Members still have pods. Stop all of them, wait 30 s for the DNS, and create this job again" >&2
                    exit 1
                  fi
                  cd /var/lib/lockstep
                  rm -rf new
                  /opt/lockstep/bin/lockstep restore /var/lib/lockstep/restore.backup --id n1 --data new $OPTIONS
                  [ ! -e data ] || mv -vT data "data-old-$(date +%s)"
                  mv -vT new data
                  sync .
              env:
                - {name: LOCKSTEP_HEAP, value: 1g}
              resources:
                limits:
                  memory: 2Gi
                requests:
                  cpu: "1"
                  memory: 2Gi
              volumeMounts:
                - {name: data, mountPath: /var/lib/lockstep}
          volumes:
            - {name: data, persistentVolumeClaim: {claimName: data-lockstep-n1-0}}
---
# Creates a new cluster on the volume of n1. It never runs by itself: recover.sh starts it.
apiVersion: batch/v1
kind: CronJob
metadata:
  name: lockstep-recover-n1
  labels: {app: "lockstep", member: n1}
spec:
  suspend: true
  schedule: 0 0 31 2 *
  jobTemplate:
    spec:
      backoffLimit: 0
      template:
        metadata:
          labels:
            app: lockstep.recovery
        spec:
          restartPolicy: Never
          automountServiceAccountToken: false
          enableServiceLinks: false
          securityContext:
            fsGroup: 10001
            fsGroupChangePolicy: OnRootMismatch
            runAsGroup: 10001
            runAsNonRoot: true
            runAsUser: 10001
            seccompProfile:
              type: RuntimeDefault
          containers:
            - name: lockstep
              image: "lockstep:latest"
              imagePullPolicy: Always
              securityContext:
                allowPrivilegeEscalation: false
                capabilities:
                  drop:
                  - ALL
                readOnlyRootFilesystem: true
              command: [tini, -g, --, bash, -efc]
              args:
                - |
                  if getent hosts lockstep-peers; then
                    echo "Members still have pods. Stop all of them, wait 30 s for the DNS, and create this job again" >&2
                    exit 1
                  fi
                  cd /var/lib/lockstep
                  rm -rf new
                  /opt/lockstep/bin/lockstep recover /var/lib/lockstep/data --id n1 --data new $OPTIONS
                  [ ! -e data ] || mv -vT data "data-old-$(date +%s)"
                  mv -vT new data
                  sync .
              env:
                - {name: LOCKSTEP_HEAP, value: 1g}
              resources:
                limits:
                  memory: 2Gi
                requests:
                  cpu: "1"
                  memory: 2Gi
              volumeMounts:
                - {name: data, mountPath: /var/lib/lockstep}
          volumes:
            - {name: data, persistentVolumeClaim: {claimName: data-lockstep-n1-0}}
---
# Creates a new cluster on the volume of n2. It never runs by itself: recover.sh starts it.
apiVersion: batch/v1
kind: CronJob
metadata:
  name: lockstep-recover-n2
  labels: {app: "lockstep", member: n2}
spec:
  suspend: true
  schedule: 0 0 31 2 *
  jobTemplate:
    spec:
      backoffLimit: 0
      template:
        metadata:
          labels:
            app: lockstep.recovery
        spec:
          restartPolicy: Never
          automountServiceAccountToken: false
          enableServiceLinks: false
          securityContext:
            fsGroup: 10001
            fsGroupChangePolicy: OnRootMismatch
            runAsGroup: 10001
            runAsNonRoot: true
            runAsUser: 10001
            seccompProfile:
              type: RuntimeDefault
          containers:
            - name: lockstep
              image: "lockstep:latest"
              imagePullPolicy: Always
              securityContext:
                allowPrivilegeEscalation: false
                capabilities:
                  drop:
                  - ALL
                readOnlyRootFilesystem: true
              command: [tini, -g, --, bash, -efc]
              args:
                - |
                  if getent hosts lockstep-peers; then
                    echo "Members still have pods. Stop all of them, wait 30 s for the DNS, and create this job again" >&2
                    exit 1
                  fi
                  cd /var/lib/lockstep
                  rm -rf new
                  /opt/lockstep/bin/lockstep recover /var/lib/lockstep/data --id n2 --data new $OPTIONS
                  [ ! -e data ] || mv -vT data "data-old-$(date +%s)"
                  mv -vT new data
                  sync .
              env:
                - {name: LOCKSTEP_HEAP, value: 1g}
              resources:
                limits:
                  memory: 2Gi
                requests:
                  cpu: "1"
                  memory: 2Gi
              volumeMounts:
                - {name: data, mountPath: /var/lib/lockstep}
          volumes:
            - {name: data, persistentVolumeClaim: {claimName: data-lockstep-n2-0}}
---
# Creates a new cluster on the volume of n3. It never runs by itself: recover.sh starts it.
apiVersion: batch/v1
kind: CronJob
metadata:
  name: lockstep-recover-n3
  labels: {app: "lockstep", member: n3}
spec:
  suspend: true
  schedule: 0 0 31 2 *
  jobTemplate:
    spec:
      backoffLimit: 0
      template:
        metadata:
          labels:
            app: lockstep.recovery
        spec:
          restartPolicy: Never
          automountServiceAccountToken: false
          enableServiceLinks: false
          securityContext:
            fsGroup: 10001
            fsGroupChangePolicy: OnRootMismatch
            runAsGroup: 10001
            runAsNonRoot: true
            runAsUser: 10001
            seccompProfile:
              type: RuntimeDefault
          containers:
            - name: lockstep
              image: "lockstep:latest"
              imagePullPolicy: Always
              securityContext:
                allowPrivilegeEscalation: false
                capabilities:
                  drop:
                  - ALL
                readOnlyRootFilesystem: true
              command: [tini, -g, --, bash, -efc]
              args:
                - |
                  if getent hosts lockstep-peers; then
                    echo "Members still have pods. Stop all of them, wait 30 s for the DNS, and create this job again" >&2
                    exit 1
                  fi
                  cd /var/lib/lockstep
                  rm -rf new
                  /opt/lockstep/bin/lockstep recover /var/lib/lockstep/data --id n3 --data new $OPTIONS
                  [ ! -e data ] || mv -vT data "data-old-$(date +%s)"
                  mv -vT new data
                  sync .
              env:
                - {name: LOCKSTEP_HEAP, value: 1g}
              resources:
                limits:
                  memory: 2Gi
                requests:
                  cpu: "1"
                  memory: 2Gi
              volumeMounts:
                - {name: data, mountPath: /var/lib/lockstep}
          volumes:
            - {name: data, persistentVolumeClaim: {claimName: data-lockstep-n3-0}}
