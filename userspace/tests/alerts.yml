---
# SPDX-License-Identifier: GPL-2.0
#
# Tests of the alert rules, for "promtool test rules". A series has one value for each minute.

rule_files: [../prometheus/alerts.yml]

tests:
  - name: a healthy node
    interval: 1m
    input_series:
      - {series: 'up{job="paxos",instance="a"}', values: 1+0x30}
      - {series: 'paxos_group_info{group="g",job="paxos",instance="a"}', values: 1+0x30}
      - {series: 'paxos_leader_node{group="g"}', values: 2+0x30}
      - {series: 'paxos_leader_ballot{group="g"}', values: 1+0x20 2 3 4+0x8}
      - {series: 'paxos_voters_may_fail{group="g"}', values: 0+0x30}
      - {series: 'paxos_removed{group="g"}', values: 0+0x30}
      - {series: 'paxos_log_diverged{group="g"}', values: 0+0x30}
      - {series: 'paxos_equivocation{group="g"}', values: 0+0x30}
      - {series: 'paxos_member_votes{group="g",member="2",role="voter"}', values: 1+0x26 0+0x3}
      - {series: 'paxos_member_votes{group="g",member="3",role="learner"}', values: 0+0x30}
      - {series: 'paxos_member_other_key{group="g",member="2"}', values: 0+0x20 1+0x9}
      - {series: 'paxos_state{group="g",state="voting"}', values: 1+0x30}
      - {series: 'paxos_state{group="g",state="failed"}', values: 0+0x30}
      - {series: 'paxos_log_used_bytes{group="g"}', values: 70+0x30}
      - {series: 'paxos_log_size_bytes{group="g"}', values: 100+0x30}
      - {series: 'paxos_lag_instances{group="g"}', values: 1000+0x30}
      - {series: 'paxos_needs_snapshot{group="g"}', values: 0+0x30}
      - {series: 'paxos_drops_total{group="g",reason="duplicate"}', values: 0+100x30}
      - {series: 'paxos_drops_total{group="g",reason="auth"}', values: 5+0x30}
      - {series: 'paxos_send_failures_total{group="g",reason="no-route"}', values: 5+0x30}
      - {series: 'paxos_journal_write_seconds_bucket{group="g",le="0.065536"}', values: 0+995x30}
      - {series: 'paxos_journal_write_seconds_bucket{group="g",le="4.194304"}', values: 0+1000x30}
      - {series: 'paxos_journal_write_seconds_bucket{group="g",le="+Inf"}', values: 0+1000x30}
      - {series: 'paxos_commit_seconds_bucket{group="g",le="0.262144"}', values: 0+995x30}
      - {series: 'paxos_commit_seconds_bucket{group="g",le="4.194304"}', values: 0+1000x30}
      - {series: 'paxos_commit_seconds_bucket{group="g",le="+Inf"}', values: 0+1000x30}
    promql_expr_test:
      - expr: &firing count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 30m
        exp_samples: []

  - name: conflicting values are reported at once
    interval: 1m
    input_series:
      - {series: 'paxos_log_diverged{group="g"}', values: 0 1}
      - {series: 'paxos_equivocation{group="g"}', values: 0 1}
    promql_expr_test:
      - expr: *firing
        eval_time: 1m
        exp_samples:
          - {labels: '{alertname="PaxosLogDiverged"}', value: 1}
          - {labels: '{alertname="PaxosEquivocation"}', value: 1}

  - name: one host is down, and one has no group
    interval: 1m
    input_series:
      - {series: 'up{job="paxos",instance="a"}', values: 0+0x30}
      - {series: 'up{job="paxos",instance="b"}', values: 1+0x30}
      - {series: 'up{job="other",instance="c"}', values: 0+0x30}
      # The operator has stopped the only group of this host.
      - {series: 'up{job="paxos",instance="d"}', values: 1+0x30}
      - {series: 'paxos_healthy{job="paxos",instance="d",group="g"}', values: 1+0x30}
    promql_expr_test:
      - expr: *firing
        eval_time: 5m
        exp_samples:
          - {labels: '{alertname="PaxosMetricsDown"}', value: 1}
          - {labels: '{alertname="PaxosGroupMissing"}', value: 1}

  - name: a node is cut off
    interval: 1m
    input_series:
      - {series: 'paxos_leader_node{group="g"}', values: 0+0x30}
      - {series: 'paxos_voters_may_fail{group="g"}', values: -1+0x30}
      - {series: 'paxos_member_votes{group="g",member="2",role="voter"}', values: 0+0x30}
      - {series: 'paxos_removed{group="g"}', values: 0+0x30}
    promql_expr_test:
      - expr: *firing
        eval_time: 5m
        exp_samples:
          - {labels: '{alertname="PaxosNoLeader"}', value: 1}
          - {labels: '{alertname="PaxosNoQuorum"}', value: 1}
          - {labels: '{alertname="PaxosVoterMissing"}', value: 1}

  - name: a removed node raises only one alert
    interval: 1m
    input_series:
      - {series: 'paxos_leader_node{group="g"}', values: 0+0x30}
      - {series: 'paxos_voters_may_fail{group="g"}', values: -1+0x30}
      - {series: 'paxos_member_votes{group="g",member="2",role="voter"}', values: 0+0x30}
      - {series: 'paxos_removed{group="g"}', values: 1+0x30}
    promql_expr_test:
      - expr: *firing
        eval_time: 15m
        exp_samples:
          - {labels: '{alertname="PaxosRemoved"}', value: 1}

  - name: a journal has failed, and the log fills
    interval: 1m
    input_series:
      - {series: 'paxos_state{group="g",state="failed"}', values: 1+0x30}
      - {series: 'paxos_log_used_bytes{group="g"}', values: 80+0x30}
      - {series: 'paxos_log_size_bytes{group="g"}', values: 100+0x30}
    promql_expr_test:
      - expr: *firing
        eval_time: 5m
        exp_samples:
          - {labels: '{alertname="PaxosNotWorking"}', value: 1}
          - {labels: '{alertname="PaxosLogFilling"}', value: 1}

  - name: a member has another key
    interval: 1m
    input_series:
      - {series: 'paxos_member_other_key{group="g",member="2"}', values: 1+0x30}
      - {series: 'paxos_drops_total{group="g",reason="auth"}', values: 0+60x30}
    promql_expr_test:
      - expr: *firing
        eval_time: 20m
        exp_samples:
          - {labels: '{alertname="PaxosOtherKey"}', value: 1}
          - {labels: '{alertname="PaxosBadDatagrams"}', value: 1}

  - name: a route is missing, and leaders change
    interval: 1m
    input_series:
      - {series: 'paxos_leader_ballot{group="g"}', values: 1+1x30}
      - {series: 'paxos_send_failures_total{group="g",reason="no-route"}', values: 0+60x30}
    promql_expr_test:
      - expr: *firing
        eval_time: 20m
        exp_samples:
          - {labels: '{alertname="PaxosLeaderChanges"}', value: 1}
          - {labels: '{alertname="PaxosSendFails"}', value: 1}

  - name: five hosts reboot in turn, each while it leads
    interval: 1m
    input_series:
      - series: paxos_leader_ballot{group="g",job="east",instance="a"}
        values: 1+0x9 stale 2 3 3 4 4 5 5 6+0x20
      - {series: 'paxos_voters{group="g",job="east",instance="a"}', values: 5+0x9 stale 5+0x27}
      - series: paxos_leader_ballot{group="g",job="west",instance="e"}
        values: 1+0x9 2 2 3 3 4 4 5 5 stale _ 6+0x18
      - series: paxos_voters{group="g",job="west",instance="e"}
        values: 5+0x17 stale 0 5+0x18
    promql_expr_test:
      - expr: count_over_time(ALERTS[40m])
        eval_time: 38m
        exp_samples: []

  - name: the leader of five hosts flaps, fast in one group and slowly in another
    interval: 1m
    input_series:
      - {series: 'paxos_leader_ballot{group="g"}', values: 1+1x30}
      - {series: 'paxos_voters{group="g"}', values: 5+0x30}
      - {series: 'paxos_leader_ballot{group="h"}', values: 1x2 2x2 3x2 4x2 5x2 6x2 7x2}
      - {series: 'paxos_voters{group="h"}', values: 5+0x30}
    promql_expr_test:
      - expr: *firing
        eval_time: 6m
        exp_samples:
          - {labels: '{alertname="PaxosLeaderChanges"}', value: 1}
      - expr: *firing
        eval_time: 18m
        exp_samples:
          - {labels: '{alertname="PaxosLeaderChanges"}', value: 2}

  - name: one group lags, and one waits for a snapshot
    interval: 1m
    input_series:
      - {series: 'paxos_lag_instances{group="g"}', values: 20000+0x30}
      - {series: 'paxos_needs_snapshot{group="h"}', values: 1+0x30}
    promql_expr_test:
      - expr: *firing
        eval_time: 10m
        exp_samples:
          - {labels: '{alertname="PaxosBehind"}', value: 2}

  - name: the disk and the commits are slow
    interval: 1m
    input_series:
      - {series: 'paxos_journal_write_seconds_bucket{group="g",le="0.065536"}', values: 0+900x30}
      - {series: 'paxos_journal_write_seconds_bucket{group="g",le="4.194304"}', values: 0+1000x30}
      - {series: 'paxos_journal_write_seconds_bucket{group="g",le="+Inf"}', values: 0+1000x30}
      - {series: 'paxos_commit_seconds_bucket{group="g",le="0.262144"}', values: 0+900x30}
      - {series: 'paxos_commit_seconds_bucket{group="g",le="4.194304"}', values: 0+1000x30}
      - {series: 'paxos_commit_seconds_bucket{group="g",le="+Inf"}', values: 0+1000x30}
    promql_expr_test:
      - expr: *firing
        eval_time: 20m
        exp_samples:
          - {labels: '{alertname="PaxosSlowDisk"}', value: 1}
          - {labels: '{alertname="PaxosSlowCommits"}', value: 1}

  - name: one group has a fault, one a warning, and the check of one hangs
    interval: 1m
    input_series:
      - {series: 'paxos_health_finding{group="g",id="not-started",level="fault"}', values: 1+0x30}
      - {series: 'paxos_health_finding{group="h",id="stopped",level="warning"}', values: 1+0x30}
      - {series: 'paxos_health_age_seconds{group="g"}', values: 9+0x30}
      - {series: 'paxos_health_age_seconds{group="i"}', values: 0+60x30}
    promql_expr_test:
      - expr: *firing
        eval_time: 10m
        exp_samples:
          - {labels: '{alertname="PaxosUnhealthy"}', value: 1}
          - {labels: '{alertname="PaxosUnchecked"}', value: 1}

  - name: one group has found damage, and the scrub of one does not complete
    interval: 1m
    input_series:
      - {series: 'paxos_scrub_damaged{group="g",part="snapshots"}', values: 0+0x9 1+0x80}
      - {series: 'paxos_scrub_damaged{group="h",part="snapshots"}', values: 0+0x90}
      - {series: 'paxos_scrub_interval_seconds{group="g"}', values: 600+0x90}
      - {series: 'paxos_scrub_interval_seconds{group="h"}', values: 600+0x90}
      - {series: 'paxos_scrub_interval_seconds{group="off"}', values: 0+0x90}
      - series: paxos_scrub_completed_timestamp_seconds{group="g",part="snapshots"}
        values: -600+60x90
      - series: paxos_scrub_completed_timestamp_seconds{group="h",part="snapshots"}
        values: 0+0x90
      - series: paxos_scrub_completed_timestamp_seconds{group="off",part="snapshots"}
        values: 0+0x90
    promql_expr_test:
      - expr: *firing
        eval_time: 9m
        exp_samples: []
      - expr: *firing
        eval_time: 90m
        exp_samples:
          - {labels: '{alertname="PaxosDamageFound"}', value: 1}
          - {labels: '{alertname="PaxosScrubOverdue"}', value: 1}

  - name: one store is damaged, one was repaired, and one server sees replicas that differ
    interval: 1m
    input_series:
      - {series: 'paxos_kv_store_damaged{instance="a"}', values: 0+0x4 1+0x5}
      - {series: 'paxos_kv_store_repaired{instance="a"}', values: 0+0x10}
      - {series: 'paxos_kv_store_damaged{instance="b"}', values: 0+0x10}
      - {series: 'paxos_kv_store_repaired{instance="b"}', values: 0+0x4 1+0x5}
      - {series: 'paxos_kv_replicas_differing{instance="a"}', values: 0+0x10}
      - {series: 'paxos_kv_replicas_differing{instance="c"}', values: 0+0x4 2+0x5}
    promql_expr_test:
      - expr: *firing
        eval_time: 4m
        exp_samples: []
      - expr: *firing
        eval_time: 6m
        exp_samples:
          - {labels: '{alertname="PaxosKvStoreDamaged"}', value: 2}
          - {labels: '{alertname="PaxosKvReplicasDiffer"}', value: 1}

  - name: one server is at its limit of connections, and another refuses a wrong password
    interval: 1m
    input_series:
      - {series: 'paxos_kv_refusals_total{instance="a",reason="connections"}', values: 0+0x4 9+9x5}
      - {series: 'paxos_kv_refusals_total{instance="a",reason="evicted"}', values: 0+0x4 1+1x5}
      - {series: 'paxos_kv_refusals_total{instance="b",reason="password"}', values: 0+1x10}
    promql_expr_test:
      - expr: *firing
        eval_time: 4m
        exp_samples: []
      - expr: *firing
        eval_time: 6m
        exp_samples:
          - {labels: '{alertname="PaxosKvRefusesClients"}', value: 1}

  - name: a short history is an alert only if the quota has caused the compaction
    interval: 1m
    input_series:
      - {series: 'etcd_debugging_mvcc_current_revision{instance="short"}', values: 1000+100x10}
      - {series: 'etcd_debugging_mvcc_compact_revision{instance="short"}', values: 950+100x10}
      - {series: 'paxos_kv_auto_compactions_total{instance="short",cause="quota"}', values: 0+9x10}
      - {series: 'etcd_debugging_mvcc_current_revision{instance="long"}', values: 1000+100x10}
      - {series: 'etcd_debugging_mvcc_compact_revision{instance="long"}', values: 0+100x10}
      - {series: 'paxos_kv_auto_compactions_total{instance="long",cause="quota"}', values: 0+9x10}
      - {series: 'etcd_debugging_mvcc_current_revision{instance="asked"}', values: 1000+100x10}
      - {series: 'etcd_debugging_mvcc_compact_revision{instance="asked"}', values: 950+100x10}
      - {series: 'paxos_kv_auto_compactions_total{instance="asked",cause="quota"}', values: 7+0x10}
      - {series: 'etcd_debugging_mvcc_current_revision{instance="busy"}', values: 1000+100x10}
      - {series: 'etcd_debugging_mvcc_compact_revision{instance="busy"}', values: 950+100x10}
      - {series: 'paxos_kv_auto_compactions_total{instance="busy",cause="history"}', values: 0+9x10}
    promql_expr_test:
      - expr: *firing
        eval_time: 8m
        exp_samples:
          - {labels: '{alertname="PaxosKvHistoryShort"}', value: 1}
