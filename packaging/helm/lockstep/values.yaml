# The manual of this chart is docs/how-to/run-on-kubernetes.md in Lockstep's archive.

# The start of the names of all objects, here NAME. It cannot change. Default: the name of the Helm release, or
# RELEASE-lockstep if this chart is a dependency and its parent sets `enabled: true` for it.
fullnameOverride: ""

# The number of members: 3, 5 or 7, or 1 for a trial. Use 4 and 6 only on the way between them.
members: 3

# After an upgrade, a job restarts the members whose pods have changed, one at a time. With false, run restart.sh.
restartAfterUpgrade: false

image:
  # The chart in the registry names the published image here.
  repository: lockstep
  # Default: the version of the chart.
  tag: ""
  pullPolicy: IfNotPresent
  # The names of secrets with credentials for the registry.
  pullSecrets: []

# The heap of a member. Its memory limit must be 256 MiB and a quarter of the heap larger.
heap: 1g
resources:
  requests: {cpu: "1", memory: 2Gi}
  limits: {memory: 2Gi}

# The volume of each member. Kubernetes refuses a later change.
storage:
  size: 20Gi
  # Default: the default storage class.
  className: ""

# Values of the label topology.kubernetes.io/zone. n1 runs in the first zone, n2 in the second, and so on in a circle.
zones: []
# With false, members may share a machine, and its loss may stop the cluster.
oneMemberPerMachine: true

# For the pods of members and of jobs.
nodeSelector: {}
tolerations: []
priorityClassName: ""
podLabels: {}
podAnnotations: {}
# These fields replace those of the chart, which meet the pod security standard `restricted` as user and group 10001.
podSecurityContext: {}
securityContext: {}
# true sets no user and no group, so that OpenShift chooses them. auto does so if the cluster has OpenShift's API.
openShift: auto

# For the jobs that create certificates, create users, bind the volume for backups and restart members, and for the pod NAME-first-start.
jobResources:
  requests: {cpu: 100m, memory: 256Mi}
  limits: {memory: 512Mi}

# The service account of members, backups, recoveries and the job for users. It needs no permissions.
serviceAccount:
  create: false
  # Default: NAME with `create`, and otherwise the default account of the namespace.
  name: ""
  annotations: {}

# The Service NAME, for clients.
service:
  # ClusterIP, NodePort or LoadBalancer. Default: ClusterIP. The other two never have a port without TLS.
  type: ""
  # The networks that may use a LoadBalancer, such as 192.0.2.0/24. Default: all.
  loadBalancerSourceRanges: []
  annotations: {}
# The DNS domain of Kubernetes, for the names in certificates.
clusterDomain: cluster.local

zookeeper:
  # Opens port 2181 for ZooKeeper's clients, with TLS.
  enabled: false
  # Opens port 2180 for them, without TLS. The Service NAME-plain has it.
  plain: false

# Opens port 2379 for HTTP and etcd's API, without TLS. The Service NAME-plain has it.
clientPlain: false

# The time in which a member must stop. It hands its clients over meanwhile.
terminationGracePeriodSeconds: 30

# More options and variables for `lockstep node`, such as --timing=wan.
extraArgs: []
extraEnv: []
# More volumes of the members, as in a pod.
extraVolumes: []
extraVolumeMounts: []

# Member n1 reads its certificate from the secret NAME-n1-tls, backups from NAME-backup-tls, and Prometheus from
# NAME-prometheus-tls.
certificates:
  # A job creates the missing secrets, with a CA in NAME-chart-ca. It never changes a secret, and creates none if
  # a member has a certificate of another CA.
  create: true
  # The users that get a secret NAME-USER-tls. Give each its roles with `lockstep user put`.
  clients: [client]
  days: 3650
  # More DNS names or IPv4 addresses at which clients reach the members.
  extraHosts: []

# cert-manager creates and renews the secrets of members, backups and Prometheus, in place of that job.
certManager:
  enabled: false
  # The name of the cluster in its certificates. Default: NAME. It cannot change.
  cluster: ""
  # The issuer must write ca.crt. Use it for this cluster alone: each of its certificates can name any member or user.
  issuer:
    name: ""
    kind: Issuer
    group: cert-manager.io
  # If the secrets exist and are not from this issuer, repeat its name here. That confirms that members trust its CA.
  confirmedIssuer: ""
  duration: 2160h
  # More DNS names at which clients reach the members.
  extraHosts: []

backup:
  enabled: false
  # Creates the volume and the jobs, but takes no backup.
  suspend: false
  # 5m, 10m, 15m, 20m, 30m, 1h, 2h, 3h, 4h, 6h, 8h, 12h or 24h.
  every: 1h
  # The option --keep of `lockstep backup run`.
  keep: 12,24h,7d,4w
  storage:
    size: 20Gi
    className: ""
    # A volume claim of your own, in place of NAME-backups.
    existingClaim: ""
  # Copies each backup to another place, such as [rclone, copy, "{}", "remote:lockstep"].
  command: []
  # An image that adds the program of the command to Lockstep's image. Default: the image of the members.
  image: ""
  # Secrets and config maps with variables for the command, as in a container's envFrom.
  envFrom: []
  # More volumes for the command.
  extraVolumes: []
  extraVolumeMounts: []
  resources:
    requests: {cpu: 100m, memory: 256Mi}

# Objects for the Prometheus operator.
prometheus:
  # A PodMonitor.
  monitor: false
  interval: 15s
  # A PrometheusRule with Lockstep's alerts. They cover all clusters that Prometheus scrapes, so turn them on only once.
  rules: false
  # The labels by which your Prometheus selects these objects.
  labels: {}
