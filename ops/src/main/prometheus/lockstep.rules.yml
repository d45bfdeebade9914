# Alert rules for Prometheus. Scrape the nodes of one cluster under one job name.
# The runbook of each alert is in docs/how-to/respond-to-alerts.md.
groups:
  - name: lockstep
    rules:
      # The jobs that scrape a cluster. A dead cluster has no metrics, so this rule remembers a job as long as it has
      # targets.
      - record: job:lockstep:known
        expr: group by (job) (lockstep_raft_has_leader or (max_over_time(job:lockstep:known[3h]) and on (job) up))

      # The same for each namespace of Kubernetes. All alerts keep that label, because routes select by it.
      - record: namespace_job:lockstep:known
        expr: group by (namespace, job) (lockstep_raft_has_leader or (max_over_time(namespace_job:lockstep:known[3h]) and on (namespace, job) up))

      # Service discovery may drop the targets of a dead cluster, so the alert lasts 3 h longer than the targets.
      - alert: LockstepNoLeader
        expr: (max_over_time(namespace_job:lockstep:known[3h]) unless on (namespace, job) lockstep_raft_has_leader == 1) or absent_over_time(job:lockstep:known[3h])
        for: 30s
        labels:
          severity: critical
        annotations:
          summary: "No Lockstep node{{ with $labels.job }} of {{ . }}{{ end }} knows a leader: writes and linearizable reads fail"
          runbook: docs/how-to/respond-to-alerts.md#lockstepnoleader

      - alert: LockstepPredecessorRuns
        expr: max by (namespace, job) (lockstep_predecessor_members) > 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "{{ $value }} nodes of the cluster that {{ $labels.job }} has replaced seem to run: a lock can have two holders"
          description: "'lockstep status' names them. On the host of each, run 'sudo systemctl disable --now lockstep@ID'."
          runbook: docs/how-to/respond-to-alerts.md#locksteppredecessorruns

      - alert: LockstepMemberDown
        expr: max by (namespace, job) (lockstep_peer_links - lockstep_peer_links_up) > 0
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: "A node of {{ $labels.job }} cannot reach {{ $value }} of the other members"
          runbook: docs/how-to/respond-to-alerts.md#lockstepmemberdown

      # Compares with what was committed a minute ago, because nodes are scraped at different moments.
      - alert: LockstepFollowerLags
        expr: lockstep_raft_applied_index < on (namespace, job) group_left () max by (namespace, job) (lockstep_raft_commit_index offset 1m)
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} is more than a minute behind the leader"
          runbook: docs/how-to/respond-to-alerts.md#lockstepfollowerlags

      # Negative while the node does not know it.
      - alert: LockstepDiskNearlyFull
        expr: (lockstep_disk_free_bytes >= 0) < 2 * 2^30 or lockstep_log_room > 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "The disk of {{ $labels.instance }} is nearly full: soon it refuses writes"
          runbook: docs/how-to/respond-to-alerts.md#lockstepdisknearlyfull

      # A node without a free descriptor cannot count its files, and reports NaN. Other programs have these metrics too.
      - alert: LockstepOpenFilesNearLimit
        expr: (process_files_open_files unless process_files_open_files <= 0.8 * process_files_max_files) and on (namespace, job, instance) lockstep_raft_has_leader
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} uses more than 80 % of its limit on open files: soon it takes no more clients"
          runbook: docs/how-to/respond-to-alerts.md#lockstepopenfilesnearlimit

      # A quota of 0 means that there is none.
      - alert: LockstepQuotaNearlyReached
        expr: lockstep_state_bytes > 0.8 * (lockstep_state_quota_bytes > 0)
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "The state on {{ $labels.instance }} takes more than 80 % of the cluster's quota"
          runbook: docs/how-to/respond-to-alerts.md#lockstepquotanearlyreached

      - alert: LockstepCertificateExpiresSoon
        expr: lockstep_certificate_expires_seconds < 14 * 86400
        labels:
          severity: warning
        annotations:
          summary: "The certificate of {{ $labels.instance }} expires in {{ $value | humanizeDuration }}"
          runbook: docs/how-to/respond-to-alerts.md#lockstepcertificateexpiressoon

      - alert: LockstepClockDiffers
        expr: abs(lockstep_clock_skew_seconds) > 2
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "The clock of {{ $labels.instance }} differs from the cluster's clock by {{ $value | humanizeDuration }}"
          runbook: docs/how-to/respond-to-alerts.md#lockstepclockdiffers

      - alert: LockstepSlowDisk
        expr: rate(lockstep_log_force_seconds_sum[5m]) > 0.05 * rate(lockstep_log_force_seconds_count[5m])
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "The disk of {{ $labels.instance }} takes more than 50 ms to force the log"
          runbook: docs/how-to/respond-to-alerts.md#lockstepslowdisk

      - alert: LockstepWritesHeldBack
        expr: max by (job) (increase(lockstep_writes_held_seconds_total[10m])) > 10
        labels:
          severity: warning
        annotations:
          summary: "Large writes to {{ $labels.job }} wait, because the leader is short of memory"
          runbook: docs/how-to/respond-to-alerts.md#lockstepwritesheldback

      - alert: LockstepStateDiverged
        expr: lockstep_state_agreement == 2 or lockstep_state_members_diverged > 0
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} reports a member whose state differs from that of the majority"
          runbook: docs/how-to/respond-to-alerts.md#lockstepstatediverged

      - alert: LockstepStateUndecided
        expr: lockstep_state_agreement == 1
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} serves no data: the states of the voters differ, and no majority agrees"
          runbook: docs/how-to/respond-to-alerts.md#lockstepstateundecided

      - alert: LockstepStorageDamaged
        expr: lockstep_storage_damages_total > 0
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} found {{ $value }} damaged files at its last start"
          runbook: docs/how-to/respond-to-alerts.md#lockstepstoragedamaged

      - alert: LockstepConnectionsRefused
        expr: rate(lockstep_http_requests_seconds_count{route="other", status="429"}[5m]) > 0.1
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} refuses clients, because too many connections are open"
          runbook: docs/how-to/respond-to-alerts.md#lockstepconnectionsrefused

      - alert: LockstepHandshakeStorm
        expr: rate(lockstep_tls_handshakes_abandoned_total[2m]) > 1 or min_over_time(lockstep_tls_handshakes_waiting[1m]) >= 100
        for: 3m
        labels:
          severity: warning
        annotations:
          summary: "Clients connect to {{ $labels.instance }} faster than it computes their TLS handshakes"
          runbook: docs/how-to/respond-to-alerts.md#lockstephandshakestorm

      - alert: LockstepClientsUneven
        expr: (lockstep_http_connections > 1000) > on (job) group_left 2 * avg by (job) (lockstep_http_connections)
        for: 20m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} has {{ $value }} connections, more than twice its share"
          runbook: docs/how-to/respond-to-alerts.md#lockstepclientsuneven

      - alert: LockstepThreadStalled
        expr: increase(lockstep_thread_stalls_total[15m]) > 0
        labels:
          severity: warning
        annotations:
          summary: "A long turn of the thread {{ $labels.thread }} on {{ $labels.instance }} has delayed other clients"
          runbook: docs/how-to/respond-to-alerts.md#lockstepthreadstalled

      # Only the leader counts, because a node that is cut off reports an old state.
      - alert: LockstepDeadlock
        expr: max by (namespace, job) (lockstep_lock_deadlock_waiters and on (namespace, job, instance) lockstep_raft_role == 3) > 0
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: 'Deadlock in {{ $labels.job }}: lockstep status shows its cycle'
          runbook: docs/how-to/respond-to-alerts.md#lockstepdeadlock

      - alert: LockstepHolderOverdue
        expr: max by (namespace, job, kind, prefix) (lockstep_lock_problems{problem="overdue"} and on (namespace, job, instance) lockstep_raft_role == 3) > 0
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: '{{ $value }} grants in {{ $labels.job }} have outlived their longest hold'
          runbook: docs/how-to/respond-to-alerts.md#lockstepholderoverdue

      - alert: LockstepSequenceNearMax
        expr: max by (namespace, job) (lockstep_sequences_near_max and on (namespace, job, instance) lockstep_raft_role == 3) > 0
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: '{{ $value }} sequences in {{ $labels.job }} have used 90 % of their maximum'
          runbook: docs/how-to/respond-to-alerts.md#lockstepsequencenearmax

      - alert: LockstepSequenceWaiting
        expr: max by (namespace, job) (lockstep_sequences_waiting and on (namespace, job, instance) lockstep_raft_role == 3) > 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: '{{ $value }} sequences in {{ $labels.job }} refuse ids until their next id is set'
          runbook: docs/how-to/respond-to-alerts.md#lockstepsequencewaiting

      - alert: LockstepJobFailing
        expr: max by (namespace, job, kind, prefix, name) (lockstep_job_problems{problem="failing"} and on (namespace, job, instance) lockstep_raft_role == 3) > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: '{{ if $labels.name }}The job {{ $labels.name }} in {{ $labels.job }} has failed in its last run{{ else }}{{ $value }} jobs in {{ $labels.job }} have failed in their last run{{ end }}'
          runbook: docs/how-to/respond-to-alerts.md#lockstepjobfailing

      - alert: LockstepJobLate
        expr: max by (namespace, job, kind, prefix, name) (lockstep_job_problems{problem="late"} and on (namespace, job, instance) lockstep_raft_role == 3) > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: '{{ if $labels.name }}The job {{ $labels.name }} in {{ $labels.job }} is late{{ else }}{{ $value }} jobs in {{ $labels.job }} are late{{ end }}'
          description: 'To retire a job, use "lockstep jobs forget", which needs the permission {{ $labels.kind }}:admin'
          runbook: docs/how-to/respond-to-alerts.md#lockstepjoblate

      - alert: LockstepJobOverrunning
        expr: max by (namespace, job, kind, prefix, name) (lockstep_job_problems{problem="overrunning"} and on (namespace, job, instance) lockstep_raft_role == 3) > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: '{{ if $labels.name }}The job {{ $labels.name }} in {{ $labels.job }} runs too long{{ else }}{{ $value }} jobs in {{ $labels.job }} run too long{{ end }}'
          runbook: docs/how-to/respond-to-alerts.md#lockstepjoboverrunning

      - alert: LockstepJobSchedulesConflict
        expr: max by (namespace, job, kind, prefix, name) (lockstep_job_problems{problem="conflicting"} and on (namespace, job, instance) lockstep_raft_role == 3) > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: '{{ if $labels.name }}The job {{ $labels.name }} in {{ $labels.job }} has two schedules{{ else }}{{ $value }} jobs in {{ $labels.job }} have two schedules{{ end }}'
          runbook: docs/how-to/respond-to-alerts.md#lockstepjobschedulesconflict

      - alert: LockstepJobTableFull
        expr: max by (namespace, job) (lockstep_job_table_full and on (namespace, job, instance) lockstep_raft_role == 3) > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: '{{ $labels.job }} has no room to record a further job'
          runbook: docs/how-to/respond-to-alerts.md#lockstepjobtablefull

      - alert: LockstepHoldersExpiring
        expr: max by (namespace, job, kind, prefix) (lockstep_lock_problems{problem="expiring"} and on (namespace, job, instance) lockstep_raft_role == 3) > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: 'The holders of {{ $value }} names in {{ $labels.job }} keep expiring'
          runbook: docs/how-to/respond-to-alerts.md#lockstepholdersexpiring

      - alert: LockstepElectionUnstable
        expr: max by (namespace, job, kind, prefix) (lockstep_lock_problems{problem="unstable"} and on (namespace, job, instance) lockstep_raft_role == 3) > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: 'The leaders of {{ $value }} elections in {{ $labels.job }} keep failing'
          runbook: docs/how-to/respond-to-alerts.md#lockstepelectionunstable

      - alert: LockstepShardsUnowned
        expr: max by (namespace, job, group) (lockstep_shard_problems{problem="unowned"} and on (namespace, job, instance) lockstep_raft_role == 3) > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: '{{ $value }} shards of {{ with $labels.group }}the group {{ printf "%q" . }}{{ else }}further groups{{ end }} in {{ $labels.job }} have no owner'
          runbook: docs/how-to/respond-to-alerts.md#lockstepshardsunowned

      - alert: LockstepShardsOverdue
        expr: max by (namespace, job, group) (lockstep_shard_problems{problem="overdue"} and on (namespace, job, instance) lockstep_raft_role == 3) > 0
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: '{{ $value }} shards of {{ with $labels.group }}the group {{ printf "%q" . }}{{ else }}further groups{{ end }} in {{ $labels.job }} cannot move, because their owners do not release them'
          runbook: docs/how-to/respond-to-alerts.md#lockstepshardsoverdue

      - alert: LockstepShardsFailing
        expr: max by (namespace, job, group) (lockstep_shard_problems{problem=~"failing|given_back"} and on (namespace, job, instance) lockstep_raft_role == 3) > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: '{{ $value }} shards of {{ with $labels.group }}the group {{ printf "%q" . }}{{ else }}further groups{{ end }} in {{ $labels.job }} keep failing on some workers, or on all'
          runbook: docs/how-to/respond-to-alerts.md#lockstepshardsfailing

      - alert: LockstepShardsReserved
        expr: max by (namespace, job, group) (lockstep_shard_problems{problem="long_reserved"} and on (namespace, job, instance) lockstep_raft_role == 3) > 0
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: '{{ $value }} shards of {{ with $labels.group }}the group {{ printf "%q" . }}{{ else }}further groups{{ end }} in {{ $labels.job }} are idle, because they wait for a worker that is away'
          runbook: docs/how-to/respond-to-alerts.md#lockstepshardsreserved

      # A cluster without a schedule has no series, and so no alert.
      - alert: LockstepBackupOverdue
        expr: max by (namespace, job, schedule) (lockstep_backup_overdue and ignoring (schedule) lockstep_raft_role == 3) > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "The backup of the schedule {{ $labels.schedule }} in {{ $labels.job }} is overdue"
          runbook: docs/how-to/respond-to-alerts.md#lockstepbackupoverdue

      # Only on Kubernetes, with kube-state-metrics.
      - alert: LockstepRestartPending
        expr: label_replace(lockstep_raft_has_leader, "statefulset", "$1", "pod", "(.+)-0") and on (namespace, statefulset) kube_statefulset_status_replicas_updated == 0
        for: 30m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.pod }} still has the image and the options from before the last upgrade"
          runbook: docs/how-to/respond-to-alerts.md#locksteprestartpending
