# Prometheus alert rules. Use one job per cluster. Also alert on "up", because a node that is down exports no metrics.
groups:
  - name: quorate-raft
    rules:
      - alert: RaftNoLeader
        expr: max by (job, quorate_raft_group_id) (quorate_raft_leading) == 0
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: "A Raft group has no leader and cannot accept writes."
          description: "Run quorate raft status against any node, and start the voters that are down."
      - alert: RaftNoFailureTolerated
        expr: quorate_raft_failures_tolerated <= 0 and on (job, quorate_raft_group_id) quorate_raft_follower_lag
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The group will lose its quorum if one more voter fails."
          description: "Start or replace the voter that quorate raft status reports as failed."
      - alert: RaftFollowerSilent
        expr: quorate_raft_follower_state{quorate_raft_peer_state="silent"} == 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "A member is not responding to the leader."
          description: "Start the member, or remove it and add a replacement."
      - alert: RaftGroupStopped
        expr: quorate_raft_groups{quorate_raft_group_state="stopped"} > 0
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: "A node has stopped participating in a group."
          description: "Fix the cause given in the raft.stopped log line, then restart the node."
      - alert: RaftFrequentElections
        expr: max by (job, quorate_raft_group_id) (changes(quorate_raft_term[15m])) > 5
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "Leader elections are happening frequently."
          description: "Check for long process pauses, a slow disk or an asymmetric network failure."
      - alert: RaftDiskFull
        expr: quorate_raft_disk_full == 1 or quorate_raft_disk_free_bytes < 64 * 1024 * 1024
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: "A node's disk is full, or has less than 64 MiB free."
          description: "Free disk space. Restart the node only if quorate raft status reports it as stopped."
      - alert: RaftDiskFillsUp
        expr: predict_linear(quorate_raft_disk_free_bytes[1h], 4 * 3600) < 0
        for: 30m
        labels: {severity: warning}
        annotations:
          summary: "A disk is predicted to fill up within four hours."
          description: "Free disk space, and check whether snapshots are failing."
      - alert: RaftDiskSlow
        expr: histogram_quantile(0.99, rate(quorate_raft_disk_force_duration_seconds_bucket[5m])) > 0.5
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "The p99 fsync latency exceeds half a second."
          description: "Transfer leadership away from this node, and check its disk."
      - alert: RaftNodeHangs
        expr: quorate_raft_status_age_seconds > 5 or quorate_raft_disk_force_wait_seconds > 5
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "The consensus thread or an fsync is stalled."
          description: "Check the disk, and replace the node if it does not recover."
      - alert: RaftInDoubt
        expr: quorate_raft_doubt == 1
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "A node may have lost data and is not voting."
          description: "Do not stop any other node. Run quorate raft status to see what the node is waiting for."
      - alert: RaftApplyLag
        expr: quorate_raft_apply_lag > 10000
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "A state machine is falling behind the committed log."
          description: "Make commands cheaper to apply, or spread them across more groups."
      - alert: RaftStateMachineStalled
        expr: quorate_raft_apply_stall_seconds > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "A state machine's thread is making no progress."
          description: "Find the cause in the stack of the raft.machine.stalled log line, or restart the node."
      - alert: RaftForeignPeer
        expr: quorate_raft_peers_foreign > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "A peer has the history of another group and is refused."
          description: "Run quorate raft status, and decide which history to keep before deleting any data."
      - alert: RaftSnapshotsFail
        expr: increase(quorate_raft_snapshot_duration_seconds_count{quorate_raft_snapshot_operation="take",error_type!=""}[30m]) > 0 or (quorate_raft_snapshot_duration_seconds_count{quorate_raft_snapshot_operation="take",error_type!=""} unless quorate_raft_snapshot_duration_seconds_count{quorate_raft_snapshot_operation="take",error_type!=""} offset 30m)
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "Snapshots are failing, so the log keeps growing."
          description: "Find the cause in the raft.snapshot.failed log line."
