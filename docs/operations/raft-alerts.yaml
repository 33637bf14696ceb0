# Alert rules for Prometheus; one job for each cluster. Also alert on "up": a node that is down has no metrics.
groups:
  - name: quorate-raft
    rules:
      - alert: RaftNoLeader
        expr: max by (job, quorate_raft_group_id) (quorate_raft_leading) == 0
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: "A group has no leader: it takes no writes."
          description: "Run quorate raft status at any node, and start the voters that are missing."
      - alert: RaftNoFailureTolerated
        expr: quorate_raft_failures_tolerated <= 0 and on (job, quorate_raft_group_id) quorate_raft_follower_lag
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The next failure of a voter stops this group."
          description: "Start or replace the voter that quorate raft status names."
      - alert: RaftFollowerSilent
        expr: quorate_raft_follower_state{quorate_raft_peer_state="silent"} == 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The leader does not hear a member."
          description: "Start it, or remove it and add another."
      - alert: RaftGroupStopped
        expr: quorate_raft_groups{quorate_raft_group_state="stopped"} > 0
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: "A node takes no part in a group any more."
          description: "Correct the cause in its log line raft.stopped, and restart it."
      - alert: RaftFrequentElections
        expr: max by (job, quorate_raft_group_id) (changes(quorate_raft_term[15m])) > 5
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "The leader changes again and again."
          description: "Look for long pauses, a slow disk or a link that works one way."
      - alert: RaftDiskFull
        expr: quorate_raft_disk_full == 1
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: "A node has no room for commands."
          description: "Free space; no restart is needed."
      - alert: RaftDiskFillsUp
        expr: predict_linear(quorate_raft_disk_free_bytes[1h], 4 * 3600) < 0
        for: 30m
        labels: {severity: warning}
        annotations:
          summary: "A disk will be full within four hours."
          description: "Free space, and see whether snapshots fail."
      - alert: RaftDiskSlow
        expr: histogram_quantile(0.99, rate(quorate_raft_disk_force_duration_seconds_bucket[5m])) > 0.5
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "Fsyncs take more than half a second."
          description: "Transfer leadership away from this node, and check its disk."
      - alert: RaftNodeHangs
        expr: quorate_raft_status_age_seconds > 5 or quorate_raft_disk_force_wait_seconds > 5
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "A consensus thread or an fsync does not go on."
          description: "Check the disk; replace the node if it stays so."
      - alert: RaftInDoubt
        expr: quorate_raft_doubt == 1
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "A node may have lost data, and does not vote."
          description: "Stop no other node; quorate raft status says what it waits for."
      - alert: RaftApplyLag
        expr: quorate_raft_apply_lag > 10000
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "A state machine is slower than its commands."
          description: "Make commands quicker, or spread them over more groups."
      - alert: RaftSnapshotsFail
        expr: increase(quorate_raft_snapshot_duration_seconds_count{quorate_raft_snapshot_operation="take",error_type!=""}[30m]) > 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "Snapshots fail, so the log grows."
          description: "The log line raft.snapshot.failed has the cause."
