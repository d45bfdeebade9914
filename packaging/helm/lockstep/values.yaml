# The manual of this chart is docs/how-to/run-on-kubernetes.md in Lockstep's archive.
# The names of all objects begin with the name of the Helm release, here NAME.

# The number of members: 3, 5 or 7. Use 4 and 6 only on the way between them.
members: 3

image:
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

# Opens port 2181 for ZooKeeper's clients, with TLS.
zookeeper:
  enabled: false

# More options and variables for `lockstep node`, such as --timing=wan.
extraArgs: []
extraEnv: []

# Member n1 reads its certificate from the secret NAME-n1-tls, backups from NAME-backup-tls, and Prometheus from
# NAME-prometheus-tls. Create these secrets yourself, or let cert-manager create them.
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
  keep: 24h,7d,4w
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
