# promtool test rules: each alert fires when it should, and not before.
rule_files:
  - ../../main/prometheus/lockstep.rules.yml
evaluation_interval: 30s
tests:
  - name: a healthy cluster causes no alert
    interval: 30s
    input_series:
      - { series: 'lockstep_raft_has_leader{job="a", instance="n1"}', values: '1x60' }
      - { series: 'lockstep_peer_links{job="a", instance="n1"}', values: '2x60' }
      - { series: 'lockstep_peer_links_up{job="a", instance="n1"}', values: '2x60' }
      - { series: 'lockstep_raft_commit_index{job="a", instance="n1"}', values: '0+3000x60' }
      - { series: 'lockstep_raft_applied_index{job="a", instance="n1"}', values: '0+3000x60' }
      - { series: 'lockstep_raft_commit_index{job="a", instance="n2"}', values: '0+3000x60' }
      - { series: 'lockstep_raft_applied_index{job="a", instance="n2"}', values: '0 0+3000x59' }
      - { series: 'lockstep_disk_free_bytes{job="a", instance="n1"}', values: '-1 3000000000x59' }
      - { series: 'lockstep_log_room{job="a", instance="n1"}', values: '0x60' }
      - { series: 'process_files_open_files{job="a", instance="n1"}', values: '800x60' }
      - { series: 'process_files_max_files{job="a", instance="n1"}', values: '1000x60' }
      - { series: 'process_files_open_files{job="other", instance="app"}', values: '999x60' }
      - { series: 'process_files_max_files{job="other", instance="app"}', values: '1000x60' }
      - { series: 'lockstep_state_bytes{job="a", instance="n1"}', values: '50x60' }
      - { series: 'lockstep_state_quota_bytes{job="a", instance="n1"}', values: '100x60' }
      - { series: 'lockstep_state_bytes{job="b", instance="without-quota"}', values: '50x60' }
      - { series: 'lockstep_state_quota_bytes{job="b", instance="without-quota"}', values: '0x60' }
      - { series: 'lockstep_certificate_expires_seconds{job="a", instance="n1"}', values: '5000000-30x60' }
      - { series: 'lockstep_clock_skew_seconds{job="a", instance="n1"}', values: '0 1.5x59' }
      - { series: 'lockstep_log_force_seconds_sum{job="a", instance="n1"}', values: '0+1x60' }
      - { series: 'lockstep_log_force_seconds_count{job="a", instance="n1"}', values: '0+1000x60' }
      - { series: 'lockstep_writes_held_seconds_total{job="a", instance="n1"}', values: '0+0.25x60' }
      - { series: 'lockstep_state_agreement{job="a", instance="n1"}', values: '0 1 0x58' }
      - { series: 'lockstep_state_members_diverged{job="a", instance="n1"}', values: '0x60' }
      - { series: 'lockstep_storage_damages_total{job="a", instance="n1"}', values: '0x60' }
      - { series: 'lockstep_thread_stalls_total{job="a", instance="n1", thread="apply"}', values: '0 1x59' }
      - { series: 'lockstep_http_requests_seconds_count{job="a", instance="n1", route="other", status="429"}', values: '0 1 1x58' }
      - { series: 'lockstep_http_requests_seconds_count{job="a", instance="n1", route="PUT /v1/kv", status="429"}', values: '0+300x60' }
      - { series: 'lockstep_tls_handshakes_abandoned_total{job="a", instance="n1"}', values: '0 900x59' }
      - { series: 'lockstep_tls_handshakes_waiting{job="a", instance="n1"}', values: '0 900 0x58' }
      - { series: 'lockstep_http_connections{job="a", instance="n1"}', values: '900x60' }
      - { series: 'lockstep_http_connections{job="a", instance="n2"}', values: '0x60' }
      - { series: 'lockstep_http_connections{job="a", instance="n3"}', values: '0x60' }
    promql_expr_test:
      - { expr: 'count(ALERTS) or vector(0)', eval_time: 25m, exp_samples: [ { value: 0 } ] }

  - name: each alert fires
    interval: 30s
    input_series:
      - { series: 'lockstep_raft_has_leader{job="a", instance="n1"}', values: '1 0x60' }
      - { series: 'lockstep_raft_has_leader{job="a", instance="n2"}', values: '1 1 0x60' }
      - { series: 'lockstep_peer_links{job="a", instance="n1"}', values: '2x60' }
      - { series: 'lockstep_peer_links_up{job="a", instance="n1"}', values: '2 1x60' }
      - { series: 'lockstep_raft_commit_index{job="a", instance="n1"}', values: '0+3000x60' }
      - { series: 'lockstep_raft_applied_index{job="a", instance="n1"}', values: '0+3000x60' }
      - { series: 'lockstep_raft_applied_index{job="a", instance="n2"}', values: '0+1000x60' }
      - { series: 'lockstep_disk_free_bytes{job="a", instance="n1"}', values: '2000000000x60' }
      - { series: 'lockstep_log_room{job="a", instance="n2"}', values: '1x60' }
      - { series: 'process_files_open_files{job="a", instance="n1"}', values: '801x60' }
      - { series: 'process_files_max_files{job="a", instance="n1"}', values: '1000x60' }
      - { series: 'process_files_open_files{job="a", instance="n2"}', values: 'NaN+0x60' }
      - { series: 'process_files_max_files{job="a", instance="n2"}', values: '1000x60' }
      - { series: 'lockstep_state_bytes{job="a", instance="n1"}', values: '81x60' }
      - { series: 'lockstep_state_quota_bytes{job="a", instance="n1"}', values: '100x60' }
      - { series: 'lockstep_certificate_expires_seconds{job="a", instance="n1"}', values: '86400x60' }
      - { series: 'lockstep_clock_skew_seconds{job="a", instance="n1"}', values: '0x60' }
      - { series: 'lockstep_clock_skew_seconds{job="a", instance="n2"}', values: '7200x60' }
      - { series: 'lockstep_clock_skew_seconds{job="a", instance="n3"}', values: '-3x60' }
      - { series: 'lockstep_log_force_seconds_sum{job="a", instance="n1"}', values: '0+10x60' }
      - { series: 'lockstep_log_force_seconds_count{job="a", instance="n1"}', values: '0+100x60' }
      - { series: 'lockstep_writes_held_seconds_total{job="a", instance="n1"}', values: '0+1x60' }
      - { series: 'lockstep_writes_held_seconds_total{job="a", instance="n2"}', values: '0+1x60' }
      - { series: 'lockstep_state_agreement{job="a", instance="n3"}', values: '2x60' }
      - { series: 'lockstep_state_agreement{job="a", instance="n2"}', values: '0 1x60' }
      - { series: 'lockstep_state_members_diverged{job="a", instance="n1"}', values: '1x60' }
      - { series: 'lockstep_storage_damages_total{job="a", instance="n1"}', values: '2x60' }
      - { series: 'lockstep_thread_stalls_total{job="a", instance="n1", thread="apply"}', values: '0+1x60' }
      - { series: 'lockstep_http_requests_seconds_count{job="a", instance="n1", route="other", status="429"}', values: '0+30x60' }
      - { series: 'lockstep_tls_handshakes_abandoned_total{job="a", instance="n1"}', values: '0+300x60' }
      - { series: 'lockstep_tls_handshakes_waiting{job="a", instance="n2"}', values: '500x60' }
      - { series: 'lockstep_http_connections{job="a", instance="n1"}', values: '6000x60' }
      - { series: 'lockstep_http_connections{job="a", instance="n2"}', values: '1100x60' }
      - { series: 'lockstep_http_connections{job="a", instance="n3"}', values: '0x60' }
    alert_rule_test:
      - { alertname: LockstepNoLeader, eval_time: 1m, exp_alerts: [] }
    promql_expr_test:
      - expr: 'count by (alertname, job, instance, severity) (ALERTS{alertstate="firing"})'
        eval_time: 25m
        exp_samples:
          - { labels: '{alertname="LockstepNoLeader", job="a", severity="critical"}', value: 1 }
          - { labels: '{alertname="LockstepMemberDown", job="a", severity="warning"}', value: 1 }
          - { labels: '{alertname="LockstepFollowerLags", job="a", instance="n2", severity="warning"}', value: 1 }
          - { labels: '{alertname="LockstepDiskNearlyFull", job="a", instance="n1", severity="critical"}', value: 1 }
          - { labels: '{alertname="LockstepDiskNearlyFull", job="a", instance="n2", severity="critical"}', value: 1 }
          - { labels: '{alertname="LockstepOpenFilesNearLimit", job="a", instance="n1", severity="warning"}', value: 1 }
          - { labels: '{alertname="LockstepOpenFilesNearLimit", job="a", instance="n2", severity="warning"}', value: 1 }
          - { labels: '{alertname="LockstepQuotaNearlyReached", job="a", instance="n1", severity="warning"}', value: 1 }
          - { labels: '{alertname="LockstepCertificateExpiresSoon", job="a", instance="n1", severity="warning"}', value: 1 }
          - { labels: '{alertname="LockstepClockDiffers", job="a", instance="n2", severity="warning"}', value: 1 }
          - { labels: '{alertname="LockstepClockDiffers", job="a", instance="n3", severity="warning"}', value: 1 }
          - { labels: '{alertname="LockstepSlowDisk", job="a", instance="n1", severity="warning"}', value: 1 }
          - { labels: '{alertname="LockstepWritesHeldBack", job="a", severity="warning"}', value: 1 }
          - { labels: '{alertname="LockstepStateDiverged", job="a", instance="n1", severity="critical"}', value: 1 }
          - { labels: '{alertname="LockstepStateDiverged", job="a", instance="n3", severity="critical"}', value: 1 }
          - { labels: '{alertname="LockstepStateUndecided", job="a", instance="n2", severity="critical"}', value: 1 }
          - { labels: '{alertname="LockstepStorageDamaged", job="a", instance="n1", severity="warning"}', value: 1 }
          - { labels: '{alertname="LockstepConnectionsRefused", job="a", instance="n1", severity="warning"}', value: 1 }
          - { labels: '{alertname="LockstepHandshakeStorm", job="a", instance="n1", severity="warning"}', value: 1 }
          - { labels: '{alertname="LockstepHandshakeStorm", job="a", instance="n2", severity="warning"}', value: 1 }
          - { labels: '{alertname="LockstepClientsUneven", job="a", instance="n1", severity="warning"}', value: 1 }
          - { labels: '{alertname="LockstepThreadStalled", job="a", instance="n1", severity="warning"}', value: 1 }

  - name: no node answers at all
    interval: 30s
    input_series:
      - { series: 'up{job="a", instance="n1"}', values: '0x10' }
    alert_rule_test:
      - eval_time: 2m
        alertname: LockstepNoLeader
        exp_alerts:
          - exp_labels: { severity: critical }
            exp_annotations:
              summary: "No Lockstep node knows a leader: writes and linearizable reads fail"
              runbook: docs/how-to/respond-to-alerts.md#lockstepnoleader

  - name: a cluster dies while other jobs are alive
    interval: 1m
    input_series:
      - { series: 'up{job="alive", instance="n1"}', values: '1x200' }
      - { series: 'lockstep_raft_has_leader{job="alive", instance="n1"}', values: '1x200' }
      - { series: 'up{job="alive", instance="n2"}', values: '1 1 0x200' }
      - { series: 'lockstep_raft_has_leader{job="alive", instance="n2"}', values: '1 1 stale' }
      - { series: 'up{job="dead", instance="n1"}', values: '1 1 0x200' }
      - { series: 'lockstep_raft_has_leader{job="dead", instance="n1"}', values: '1 1 stale' }
      - { series: 'up{job="without-targets", instance="n1"}', values: '1 1 stale' }
      - { series: 'lockstep_raft_has_leader{job="without-targets", instance="n1"}', values: '1 1 stale' }
      - { series: 'up{job="another-program", instance="db"}', values: '1 1 0x200' }
    promql_expr_test:
      - expr: 'count by (alertname, job) (ALERTS{alertstate="firing"})'
        eval_time: 3m
        exp_samples:
          - { labels: '{alertname="LockstepNoLeader", job="dead"}', value: 1 }
          - { labels: '{alertname="LockstepNoLeader", job="without-targets"}', value: 1 }
      # A job that was removed from Prometheus is forgotten. A job whose targets are down is not.
      - expr: 'count by (alertname, job) (ALERTS{alertstate="firing"})'
        eval_time: 190m
        exp_samples:
          - { labels: '{alertname="LockstepNoLeader", job="dead"}', value: 1 }

  - name: the only cluster dies and returns
    interval: 1m
    input_series:
      - { series: 'up{job="a", instance="n1"}', values: '1 1 0 0 0 1x5' }
      - { series: 'lockstep_raft_has_leader{job="a", instance="n1"}', values: '1 1 stale _ _ 1x5' }
    promql_expr_test:
      - expr: 'count by (alertname, job) (ALERTS)'
        eval_time: 4m
        exp_samples:
          - { labels: '{alertname="LockstepNoLeader", job="a"}', value: 1 }
      - { expr: 'count(ALERTS) or vector(0)', eval_time: 6m, exp_samples: [ { value: 0 } ] }

  - name: only lasting problems of shards on the leader cause alerts
    interval: 1m
    input_series:
      - { series: 'lockstep_raft_role{job="a", instance="n1"}', values: '3x20' }
      - { series: 'lockstep_shard_problems{problem="unowned", group="orders", job="a", instance="n1"}', values: '4x3 0x5 4x10' }
      - { series: 'lockstep_shard_problems{problem="overdue", group="orders", job="a", instance="n1"}', values: '0 0 1 1 0x5 1x10' }
      - { series: 'lockstep_shard_problems{problem="given_back", group="mail", job="a", instance="n1"}', values: '2x20' }
      - { series: 'lockstep_shard_problems{problem="failing", group="orders", job="a", instance="n1"}', values: '0x8 1x12' }
      - { series: 'lockstep_shard_problems{problem="long_reserved", group="", job="a", instance="n1"}', values: '0x8 3x12' }
      - { series: 'lockstep_raft_role{job="a", instance="n2"}', values: '0x20' }
      - { series: 'lockstep_shard_problems{problem="unowned", group="orders", job="a", instance="n2"}', values: '4x20' }
      - { series: 'lockstep_shard_problems{problem="overdue", group="orders", job="a", instance="n2"}', values: '1x20' }
    alert_rule_test:
      - { alertname: LockstepShardsUnowned, eval_time: 3m, exp_alerts: [] }
      - { alertname: LockstepShardsOverdue, eval_time: 3m, exp_alerts: [] }
      - { alertname: LockstepShardsUnowned, eval_time: 9m, exp_alerts: [] }
      - { alertname: LockstepShardsFailing, eval_time: 3m, exp_alerts: [] }
      - alertname: LockstepShardsFailing
        eval_time: 6m
        exp_alerts:
          - exp_labels: { job: a, group: mail, severity: warning }
            exp_annotations:
              summary: '2 shards of the group "mail" in a keep failing on some workers, or on all'
              runbook: docs/how-to/respond-to-alerts.md#lockstepshardsfailing
      - alertname: LockstepShardsReserved
        eval_time: 16m
        exp_alerts:
          - exp_labels: { job: a, severity: warning }
            exp_annotations:
              summary: 3 shards of further groups in a are idle, because they wait for a worker that is away
              runbook: docs/how-to/respond-to-alerts.md#lockstepshardsreserved
    promql_expr_test:
      - expr: 'count by (alertname, job, group) (ALERTS{alertstate="firing", severity="warning"})'
        eval_time: 16m
        exp_samples:
          - { labels: '{alertname="LockstepShardsUnowned", job="a", group="orders"}', value: 1 }
          - { labels: '{alertname="LockstepShardsOverdue", job="a", group="orders"}', value: 1 }
          - { labels: '{alertname="LockstepShardsFailing", job="a", group="orders"}', value: 1 }
          - { labels: '{alertname="LockstepShardsFailing", job="a", group="mail"}', value: 1 }
          - { labels: '{alertname="LockstepShardsReserved", job="a"}', value: 1 }

  - name: members of a replaced cluster cause one alert while they run
    interval: 1m
    input_series:
      - { series: 'lockstep_predecessor_members{job="a", instance="n1"}', values: '0 1 0 2x4 0x3' }
      - { series: 'lockstep_predecessor_members{job="a", instance="n2"}', values: '0 0 0 2x4 0x3' }
    alert_rule_test:
      - { alertname: LockstepPredecessorRuns, eval_time: 2m, exp_alerts: [] }
      - { alertname: LockstepPredecessorRuns, eval_time: 9m, exp_alerts: [] }
    promql_expr_test:
      - expr: 'count by (alertname, job) (ALERTS{alertstate="firing", severity="critical", job="a"})'
        eval_time: 5m
        exp_samples:
          - { labels: '{alertname="LockstepPredecessorRuns", job="a"}', value: 1 }

  - name: an overdue backup on the leader causes an alert until its schedule is retired
    interval: 1m
    input_series:
      - { series: 'lockstep_raft_role{job="a", instance="n1"}', values: '3x20' }
      - { series: 'lockstep_backup_overdue{job="a", instance="n1", schedule="late"}', values: '0 0 1x8 stale' }
      - { series: 'lockstep_backup_overdue{job="a", instance="n1", schedule="good"}', values: '0x20' }
      - { series: 'lockstep_raft_role{job="a", instance="n2"}', values: '0x20' }
      - { series: 'lockstep_backup_overdue{job="a", instance="n2", schedule="good"}', values: '1x20' }
    alert_rule_test:
      - { alertname: LockstepBackupOverdue, eval_time: 5m, exp_alerts: [] }
      - { alertname: LockstepBackupOverdue, eval_time: 13m, exp_alerts: [] }
    promql_expr_test:
      - expr: 'count by (job, schedule) (ALERTS{alertname="LockstepBackupOverdue", alertstate="firing"})'
        eval_time: 9m
        exp_samples:
          - { labels: '{job="a", schedule="late"}', value: 1 }

  - name: alerts keep their namespace, and a healthy job of the same name in another one gets none
    interval: 1m
    input_series:
      - { series: 'lockstep_raft_has_leader{namespace="shop", job="a", instance="n1", pod="x-n1-0"}', values: '0x40' }
      - { series: 'kube_statefulset_status_replicas_updated{namespace="shop", job="a", instance="n1", statefulset="x-n1"}', values: '0x40' }
      - { series: 'lockstep_predecessor_members{namespace="shop", job="a", instance="n1"}', values: '1x40' }
      - { series: 'lockstep_peer_links{namespace="shop", job="a", instance="n1"}', values: '2x40' }
      - { series: 'lockstep_peer_links_up{namespace="shop", job="a", instance="n1"}', values: '1x40' }
      - { series: 'lockstep_raft_role{namespace="shop", job="a", instance="n1"}', values: '3x40' }
      - { series: 'lockstep_raft_commit_index{namespace="shop", job="a", instance="n1"}', values: '900x40' }
      - { series: 'lockstep_backup_overdue{namespace="shop", job="a", instance="n1", schedule="s"}', values: '1x40' }
      - { series: 'lockstep_shard_problems{namespace="shop", job="a", instance="n1", problem="unowned"}', values: '1x40' }
      - { series: 'lockstep_shard_problems{namespace="shop", job="a", instance="n1", problem="overdue"}', values: '1x40' }
      - { series: 'lockstep_shard_problems{namespace="shop", job="a", instance="n1", problem="failing"}', values: '1x40' }
      - { series: 'lockstep_shard_problems{namespace="shop", job="a", instance="n1", problem="long_reserved"}', values: '1x40' }
      - { series: 'lockstep_raft_has_leader{namespace="mail", job="a", instance="n1", pod="x-n1-0"}', values: '1x40' }
      - { series: 'kube_statefulset_status_replicas_updated{namespace="mail", job="a", instance="n1", statefulset="x-n1"}', values: '1x40' }
      - { series: 'kube_statefulset_status_replicas_updated{namespace="mail", job="a", instance="n1", statefulset="database"}', values: '0x40' }
      - { series: 'lockstep_raft_applied_index{namespace="mail", job="a", instance="n1"}', values: '5x40' }
    promql_expr_test:
      - expr: 'count by (alertname, namespace) (ALERTS{alertstate="firing"})'
        eval_time: 35m
        exp_samples:
          - { labels: '{alertname="LockstepNoLeader", namespace="shop"}', value: 1 }
          - { labels: '{alertname="LockstepPredecessorRuns", namespace="shop"}', value: 1 }
          - { labels: '{alertname="LockstepMemberDown", namespace="shop"}', value: 1 }
          - { labels: '{alertname="LockstepBackupOverdue", namespace="shop"}', value: 1 }
          - { labels: '{alertname="LockstepShardsUnowned", namespace="shop"}', value: 1 }
          - { labels: '{alertname="LockstepShardsOverdue", namespace="shop"}', value: 1 }
          - { labels: '{alertname="LockstepShardsFailing", namespace="shop"}', value: 1 }
          - { labels: '{alertname="LockstepShardsReserved", namespace="shop"}', value: 1 }
          - { labels: '{alertname="LockstepRestartPending", namespace="shop"}', value: 1 }

  - name: LockstepDeadlock follows the leader's view
    interval: 30s
    input_series:
      - { series: 'lockstep_raft_role{job="a", instance="n1"}', values: '3x30' }
      - { series: 'lockstep_lock_deadlock_waiters{job="a", instance="n1"}', values: '2x30' }
      - { series: 'lockstep_lock_deadlock_waiters{job="a", instance="n2"}', values: '9x30' }
    alert_rule_test:
      - { eval_time: 30s, alertname: LockstepDeadlock }
      - eval_time: 2m
        alertname: LockstepDeadlock
        exp_alerts:
          - exp_labels: { severity: warning, job: a }
            exp_annotations:
              summary: 'Deadlock in a: lockstep status shows its cycle'
              runbook: docs/how-to/respond-to-alerts.md#lockstepdeadlock

  - name: LockstepHolderOverdue follows the leader's view
    interval: 30s
    input_series:
      - { series: 'lockstep_raft_role{job="a", instance="n1"}', values: '3x30' }
      - { series: 'lockstep_lock_problems{problem="overdue", kind="lock", job="a", instance="n1"}', values: '2x30' }
      - { series: 'lockstep_lock_problems{problem="overdue", kind="lock", job="a", instance="n2"}', values: '9x30' }
    alert_rule_test:
      - { eval_time: 30s, alertname: LockstepHolderOverdue }
      - eval_time: 3m
        alertname: LockstepHolderOverdue
        exp_alerts:
          - exp_labels: { severity: warning, job: a, kind: lock }
            exp_annotations:
              summary: '2 grants in a have outlived their longest hold'
              runbook: docs/how-to/respond-to-alerts.md#lockstepholderoverdue

  - name: LockstepJobFailing follows the leader's view
    interval: 30s
    input_series:
      - { series: 'lockstep_raft_role{job="a", instance="n1"}', values: '3x30' }
      - { series: 'lockstep_job_problems{problem="failing", kind="lock", job="a", instance="n1"}', values: '2x30' }
      - { series: 'lockstep_job_problems{problem="failing", kind="lock", job="a", instance="n2"}', values: '9x30' }
    alert_rule_test:
      - { eval_time: 30s, alertname: LockstepJobFailing }
      - eval_time: 6m
        alertname: LockstepJobFailing
        exp_alerts:
          - exp_labels: { severity: warning, job: a, kind: lock }
            exp_annotations:
              summary: '2 jobs in a have failed in their last run'
              runbook: docs/how-to/respond-to-alerts.md#lockstepjobfailing

  - name: LockstepSequenceNearMax follows the leader's view
    interval: 30s
    input_series:
      - { series: 'lockstep_raft_role{job="a", instance="n1"}', values: '3x30' }
      - { series: 'lockstep_sequences_near_max{job="a", instance="n1"}', values: '0 0 2x28' }
      - { series: 'lockstep_sequences_near_max{job="a", instance="n2"}', values: '9x30' }
    alert_rule_test:
      - { eval_time: 90s, alertname: LockstepSequenceNearMax }
      - eval_time: 3m
        alertname: LockstepSequenceNearMax
        exp_alerts:
          - exp_labels: { severity: warning, job: a }
            exp_annotations:
              summary: '2 sequences in a have used 90 % of their maximum'
              runbook: docs/how-to/respond-to-alerts.md#lockstepsequencenearmax

  - name: LockstepSequenceWaiting follows the leader's view
    interval: 30s
    input_series:
      - { series: 'lockstep_raft_role{job="a", instance="n1"}', values: '3x30' }
      - { series: 'lockstep_sequences_waiting{job="a", instance="n1"}', values: '0 0 2x28' }
      - { series: 'lockstep_sequences_waiting{job="a", instance="n2"}', values: '9x30' }
    alert_rule_test:
      - { eval_time: 90s, alertname: LockstepSequenceWaiting }
      - eval_time: 3m
        alertname: LockstepSequenceWaiting
        exp_alerts:
          - exp_labels: { severity: critical, job: a }
            exp_annotations:
              summary: '2 sequences in a refuse ids until their next id is set'
              runbook: docs/how-to/respond-to-alerts.md#lockstepsequencewaiting

  - name: LockstepJobLate follows the leader's view
    interval: 30s
    input_series:
      - { series: 'lockstep_raft_role{job="a", instance="n1"}', values: '3x30' }
      - { series: 'lockstep_job_problems{problem="late", kind="lock", job="a", instance="n1"}', values: '2x30' }
      - { series: 'lockstep_job_problems{problem="late", kind="lock", job="a", instance="n2"}', values: '9x30' }
    alert_rule_test:
      - { eval_time: 30s, alertname: LockstepJobLate }
      - eval_time: 6m
        alertname: LockstepJobLate
        exp_alerts:
          - exp_labels: { severity: warning, job: a, kind: lock }
            exp_annotations:
              summary: '2 jobs in a are late'
              description: 'To retire a job, use "lockstep jobs forget", which needs the permission lock:admin'
              runbook: docs/how-to/respond-to-alerts.md#lockstepjoblate

  - name: LockstepJobFailing names its job
    interval: 30s
    input_series:
      - { series: 'lockstep_raft_role{job="a", instance="n1"}', values: '3x30' }
      - { series: 'lockstep_job_problems{problem="failing", name="report", kind="once", job="a", instance="n1"}', values: '1x30' }
      - { series: 'lockstep_job_problems{problem="failing", name="other", kind="once", job="a", instance="n2"}', values: '1x30' }
    alert_rule_test:
      - { eval_time: 30s, alertname: LockstepJobFailing }
      - eval_time: 6m
        alertname: LockstepJobFailing
        exp_alerts:
          - exp_labels: { severity: warning, job: a, kind: once, name: report }
            exp_annotations:
              summary: 'The job report in a has failed in its last run'
              runbook: docs/how-to/respond-to-alerts.md#lockstepjobfailing

  - name: LockstepJobLate names its job
    interval: 30s
    input_series:
      - { series: 'lockstep_raft_role{job="a", instance="n1"}', values: '3x30' }
      - { series: 'lockstep_job_problems{problem="late", name="report", kind="once", job="a", instance="n1"}', values: '1x30' }
      - { series: 'lockstep_job_problems{problem="late", name="other", kind="once", job="a", instance="n2"}', values: '1x30' }
    alert_rule_test:
      - { eval_time: 30s, alertname: LockstepJobLate }
      - eval_time: 6m
        alertname: LockstepJobLate
        exp_alerts:
          - exp_labels: { severity: warning, job: a, kind: once, name: report }
            exp_annotations:
              summary: 'The job report in a is late'
              description: 'To retire a job, use "lockstep jobs forget", which needs the permission once:admin'
              runbook: docs/how-to/respond-to-alerts.md#lockstepjoblate

  - name: LockstepJobOverrunning names its job
    interval: 30s
    input_series:
      - { series: 'lockstep_raft_role{job="a", instance="n1"}', values: '3x30' }
      - { series: 'lockstep_job_problems{problem="overrunning", name="report", kind="once", job="a", instance="n1"}', values: '1x30' }
      - { series: 'lockstep_job_problems{problem="overrunning", name="other", kind="once", job="a", instance="n2"}', values: '1x30' }
    alert_rule_test:
      - { eval_time: 30s, alertname: LockstepJobOverrunning }
      - eval_time: 6m
        alertname: LockstepJobOverrunning
        exp_alerts:
          - exp_labels: { severity: warning, job: a, kind: once, name: report }
            exp_annotations:
              summary: 'The job report in a runs too long'
              runbook: docs/how-to/respond-to-alerts.md#lockstepjoboverrunning

  - name: LockstepJobSchedulesConflict names its job
    interval: 30s
    input_series:
      - { series: 'lockstep_raft_role{job="a", instance="n1"}', values: '3x30' }
      - { series: 'lockstep_job_problems{problem="conflicting", name="report", kind="once", job="a", instance="n1"}', values: '1x30' }
      - { series: 'lockstep_job_problems{problem="conflicting", name="other", kind="once", job="a", instance="n2"}', values: '1x30' }
    alert_rule_test:
      - { eval_time: 30s, alertname: LockstepJobSchedulesConflict }
      - eval_time: 6m
        alertname: LockstepJobSchedulesConflict
        exp_alerts:
          - exp_labels: { severity: warning, job: a, kind: once, name: report }
            exp_annotations:
              summary: 'The job report in a has two schedules'
              runbook: docs/how-to/respond-to-alerts.md#lockstepjobschedulesconflict

  - name: LockstepJobTableFull follows the leader's view
    interval: 30s
    input_series:
      - { series: 'lockstep_raft_role{job="a", instance="n1"}', values: '3x30' }
      - { series: 'lockstep_job_table_full{job="a", instance="n1"}', values: '1x30' }
    alert_rule_test:
      - { eval_time: 30s, alertname: LockstepJobTableFull }
      - eval_time: 6m
        alertname: LockstepJobTableFull
        exp_alerts:
          - exp_labels: { severity: warning, job: a }
            exp_annotations:
              summary: 'a has no room to record a further job'
              runbook: docs/how-to/respond-to-alerts.md#lockstepjobtablefull

  - name: LockstepHoldersExpiring follows the leader's view
    interval: 30s
    input_series:
      - { series: 'lockstep_raft_role{job="a", instance="n1"}', values: '3x30' }
      - { series: 'lockstep_lock_problems{problem="expiring", kind="lock", job="a", instance="n1"}', values: '2x30' }
      - { series: 'lockstep_lock_problems{problem="expiring", kind="lock", job="a", instance="n2"}', values: '9x30' }
    alert_rule_test:
      - { eval_time: 30s, alertname: LockstepHoldersExpiring }
      - eval_time: 6m
        alertname: LockstepHoldersExpiring
        exp_alerts:
          - exp_labels: { severity: warning, job: a, kind: lock }
            exp_annotations:
              summary: 'The holders of 2 names in a keep expiring'
              runbook: docs/how-to/respond-to-alerts.md#lockstepholdersexpiring

  - name: LockstepElectionUnstable follows the leader's view
    interval: 30s
    input_series:
      - { series: 'lockstep_raft_role{job="a", instance="n1"}', values: '3x30' }
      - { series: 'lockstep_lock_problems{problem="unstable", kind="election", job="a", instance="n1"}', values: '2x30' }
      - { series: 'lockstep_lock_problems{problem="unstable", kind="election", job="a", instance="n2"}', values: '9x30' }
    alert_rule_test:
      - { eval_time: 30s, alertname: LockstepElectionUnstable }
      - eval_time: 6m
        alertname: LockstepElectionUnstable
        exp_alerts:
          - exp_labels: { severity: warning, job: a, kind: election }
            exp_annotations:
              summary: 'The leaders of 2 elections in a keep failing'
              runbook: docs/how-to/respond-to-alerts.md#lockstepelectionunstable
