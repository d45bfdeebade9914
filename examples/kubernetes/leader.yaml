# Runs /app/planner in one of two pods, from an unchanged image. Set both images first.
# docs/how-to/run-in-a-container.md explains why there is no probe and no Service.
apiVersion: apps/v1
kind: Deployment
metadata:
  name: planner
spec:
  replicas: 2
  # An update stops an old pod only after a new one has run for this time.
  minReadySeconds: 10
  selector:
    matchLabels: {app: planner}
  template:
    metadata:
      labels: {app: planner}
    spec:
      securityContext: {runAsNonRoot: true, runAsUser: 10001, fsGroup: 10001, seccompProfile: {type: RuntimeDefault}}
      initContainers:
        - name: lockstep-run
          image: ghcr.io/OWNER/lockstep:VERSION
          command: [cp, /usr/local/bin/lockstep-run, /lockstep/]
          securityContext: {allowPrivilegeEscalation: false, readOnlyRootFilesystem: true, capabilities: {drop: [ALL]}}
          volumeMounts:
            - {name: lockstep, mountPath: /lockstep}
      containers:
        - name: planner
          image: registry.example/planner
          command:
            - /lockstep/lockstep-run
            - elect
            - planner
            - --value=$(POD_IP):9000
            # This takes the place of a liveness probe, and runs only in the leader.
            - --check=/app/healthy
            - --
            - /app/planner
          env:
            - {name: POD_IP, valueFrom: {fieldRef: {fieldPath: status.podIP}}}
            - name: LOCKSTEP_ENDPOINTS
              value: https://lockstep-n1-0.lockstep-peers:8400,https://lockstep-n2-0.lockstep-peers:8400,https://lockstep-n3-0.lockstep-peers:8400
            - {name: LOCKSTEP_CERTS, value: /etc/lockstep/tls}
          securityContext: {allowPrivilegeEscalation: false, readOnlyRootFilesystem: true, capabilities: {drop: [ALL]}}
          volumeMounts:
            - {name: lockstep, mountPath: /lockstep, readOnly: true}
            - {name: tls, mountPath: /etc/lockstep/tls, readOnly: true}
      volumes:
        - {name: lockstep, emptyDir: {}}
        - {name: tls, secret: {secretName: lockstep-planner-tls, defaultMode: 0440}}
