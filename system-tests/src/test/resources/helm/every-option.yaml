# Sets each value of the chart to something else than its default.
members: 5
image: {repository: "registry.example:5000/lockstep", tag: "1.0", pullPolicy: Always, pullSecrets: [registry]}
heap: 2G
resources:
  requests: {cpu: 2, memory: 3Gi}
  limits: {memory: 3Gi}
storage: {size: 50Gi, className: fast}
zones: [eu-1a, eu-1b, "3"]
oneMemberPerMachine: false
nodeSelector: {pool: stateful}
tolerations: [{key: stateful, operator: Exists}]
priorityClassName: system-cluster-critical
podLabels: {team: platform}
podAnnotations: {note: "a: {{ b }} # c"}
zookeeper: {enabled: true, plain: true}
clientPlain: true
extraArgs: [--timing=wan]
extraEnv: [{name: LOCKSTEP_LOG_LEVEL, value: DEBUG}]
extraVolumes: [{name: keys, configMap: {name: keys}}]
extraVolumeMounts: [{name: keys, mountPath: /etc/keys}]
fullnameOverride: other
restartAfterUpgrade: true
podSecurityContext: {runAsUser: 1000850000, fsGroup: 2000}
securityContext: {readOnlyRootFilesystem: false}
openShift: true
jobResources: {limits: {cpu: 1}}
serviceAccount: {create: true, name: locks, annotations: {role: backups}}
service: {type: LoadBalancer, annotations: {balancer: internal}}
clusterDomain: corp.example
certificates: {create: false, clients: [shop], days: 365, extraHosts: [locks.example]}
certManager:
  enabled: true
  cluster: prod
  issuer: {name: lockstep-ca, kind: ClusterIssuer, group: issuers.example}
  confirmedIssuer: earlier-ca
  duration: 720h
  extraHosts: ["*.lockstep.example"]
backup:
  enabled: true
  suspend: true
  every: 15m
  keep: 48h
  storage: {size: 100Gi, className: cheap}
  command: [rclone, copy, "{}", "remote:lockstep"]
  image: registry.example/lockstep-rclone
  extraVolumes: [{name: rclone, configMap: {name: rclone}}]
  extraVolumeMounts: [{name: rclone, mountPath: /etc/rclone}]
  envFrom: [{secretRef: {name: rclone}}]
  resources:
    requests: {cpu: 200m, memory: 512Mi}
prometheus:
  monitor: true
  interval: 30s
  rules: true
  labels: {release: prometheus}
