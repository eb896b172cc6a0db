---
# SPDX-License-Identifier: GPL-2.0
#
# Alert rules for the metrics of paxosctl. Name the scrape job "paxos".

groups:
  - name: paxos
    rules:
      - alert: PaxosMetricsDown
        expr: up{job="paxos"} == 0
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} serves no metrics: check the host and its service."

      - alert: PaxosGroupMissing
        expr: up{job="paxos"} == 1 unless on (job, instance) (paxos_group_info or paxos_healthy)
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} runs no group: run paxosctl group health."

      - alert: PaxosUnhealthy
        expr: paxos_health_finding{level="fault"} == 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.group }} has the fault {{ $labels.id }}: run paxosctl group health."

      - alert: PaxosUnchecked
        expr: paxos_health_age_seconds > 120
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "The check of {{ $labels.group }} does not end: look at paxosd and its disks."

      - alert: PaxosLogDiverged
        expr: paxos_log_diverged == 1
        labels: {severity: critical}
        annotations:
          summary: "The logs of {{ $labels.group }} have diverged: run paxosctl group health."

      - alert: PaxosEquivocation
        expr: paxos_equivocation == 1
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.group }} has seen conflicting proposals: run paxosctl group health."

      - alert: PaxosNoLeader
        expr: paxos_leader_node == 0 unless paxos_removed == 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.group }} has no leader: run paxosctl group health."

      - alert: PaxosNoQuorum
        expr: paxos_voters_may_fail < 0 unless paxos_removed == 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.group }} has no quorum: bring its voters back."

      - alert: PaxosVoterMissing
        expr: >-
          paxos_member_votes{role="voter"} == 0
          unless ignoring (member, role) paxos_removed == 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Node {{ $labels.member }} of {{ $labels.group }} does not vote."

      - alert: PaxosNotWorking
        expr: paxos_state{state!~"voting|learning"} == 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.group }} stays {{ $labels.state }}: run paxosctl group health."

      - alert: PaxosRemoved
        expr: paxos_removed == 1
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "This node was removed from {{ $labels.group }}: run paxosctl cluster leave."

      - alert: PaxosOtherKey
        expr: paxos_member_other_key == 1
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "Node {{ $labels.member }} of {{ $labels.group }} has another key."

      # A rolling reboot may change the leader once for each voter.
      - alert: PaxosLeaderChanges
        expr: >-
          changes(paxos_leader_ballot[15m]) > 3
          unless changes(paxos_leader_ballot[30m]) <= max_over_time(paxos_voters[30m])
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.group }} keeps electing: check the links, or raise the timeout."

      - alert: PaxosLogFilling
        expr: paxos_log_used_bytes / paxos_log_size_bytes > 0.75
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "The log of {{ $labels.group }} is filling: run paxosctl group health."

      - alert: PaxosBehind
        expr: paxos_lag_instances > 10000 or paxos_needs_snapshot == 1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "This node of {{ $labels.group }} does not catch up."

      - alert: PaxosSlowDisk
        expr: histogram_quantile(0.99, rate(paxos_journal_write_seconds_bucket[5m])) > 0.1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "The journal of {{ $labels.group }} is on a slow or busy disk."

      - alert: PaxosSlowCommits
        expr: histogram_quantile(0.99, rate(paxos_commit_seconds_bucket[5m])) > 0.5
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "Commits of {{ $labels.group }} are slow: check the disks and the round trips."

      - alert: PaxosBadDatagrams
        expr: rate(paxos_drops_total{reason=~"auth|tag|address|checksum|identity"}[5m]) > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "Datagrams keep counting as drop-{{ $labels.reason }}: see paxosctl stats."

      - alert: PaxosSendFails
        expr: rate(paxos_send_failures_total{reason=~"no-route|no-memory"}[5m]) > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "Datagrams keep counting as send-{{ $labels.reason }}: see paxosctl stats."

      - alert: PaxosDamageFound
        expr: paxos_scrub_damaged > 0
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.group }} has found damage on its disk: run paxosctl group health."

      - alert: PaxosScrubOverdue
        expr: >-
          time() - paxos_scrub_completed_timestamp_seconds
          > ignoring (part) group_left 2 * (paxos_scrub_interval_seconds > 0)
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: "The scrub of {{ $labels.group }} does not complete: run paxosctl group scrub."

      # These need the metrics of paxos-kv.
      - alert: PaxosKvReplicasDiffer
        expr: paxos_kv_replicas_differing > 0
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} sees replicas that differ: run paxosctl group health."

      - alert: PaxosKvStoreDamaged
        expr: paxos_kv_store_damaged == 1 or paxos_kv_store_repaired == 1
        labels: {severity: warning}
        annotations:
          summary: "The store of {{ $labels.instance }} was damaged: its disk is probably failing."

      - alert: PaxosKvRefusesClients
        expr: >-
          sum without (reason)
          (increase(paxos_kv_refusals_total{reason=~"connections|evicted"}[5m])) > 0
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} is at its connection limit: raise --max-connections."

      # Kubernetes expects a revision to last for five minutes. The setting history does not
      # count: a busy store that is healthy exceeds its default in less time.
      - alert: PaxosKvHistoryShort
        expr: >-
          etcd_debugging_mvcc_compact_revision > etcd_debugging_mvcc_current_revision offset 5m
          and ignoring (cause) increase(paxos_kv_auto_compactions_total{cause="quota"}[5m]) > 0
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} keeps under five minutes of history: raise the quota."
