# Runs /app/report until it has succeeded once in a day, also if several Kubernetes clusters have this CronJob.
# Its image has lockstep-run from `COPY --from`: see docs/how-to/run-in-a-container.md.
apiVersion: batch/v1
kind: CronJob
metadata:
  name: report
spec:
  # The later starts repeat a run that has failed, and do nothing after a success.
  schedule: "*/10 3-5 * * *"
  timeZone: Europe/Berlin
  jobTemplate:
    spec:
      backoffLimit: 0
      template:
        spec:
          restartPolicy: Never
          securityContext: {runAsNonRoot: true, runAsUser: 10001, fsGroup: 10001, seccompProfile: {type: RuntimeDefault}}
          containers:
            - name: report
              image: registry.example/report
              command:
                - /usr/local/bin/lockstep-run
                - once
                - report
                - --cron=0 3 * * *
                - --zone=Europe/Berlin
                - --conflict-exit-code=0
                - --
                - /app/report
              env:
                - name: LOCKSTEP_ENDPOINTS
                  value: https://lockstep-n1-0.lockstep-peers:8400,https://lockstep-n2-0.lockstep-peers:8400,https://lockstep-n3-0.lockstep-peers:8400
                - {name: LOCKSTEP_CERTS, value: /etc/lockstep/tls}
              securityContext: {allowPrivilegeEscalation: false, readOnlyRootFilesystem: true, capabilities: {drop: [ALL]}}
              volumeMounts:
                - {name: tls, mountPath: /etc/lockstep/tls, readOnly: true}
          volumes:
            - {name: tls, secret: {secretName: lockstep-report-tls, defaultMode: 0440}}
