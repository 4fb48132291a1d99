# Tests of the alerts that fire within minutes: promtool test rules minutes.yaml
#
# Each test has healthy series beside the faulty ones, and expects exactly the listed alerts.
rule_files: [../alerts.yaml]
evaluation_interval: 1m
tests:
  - name: a cluster is down when its last member is, whatever runs in another namespace
    interval: 1m
    input_series:
      - {series: 'metastore_build_info{job="a", instance="n1", version="1", namespace="one"}', values: 1x2 stale}
      - {series: 'metastore_build_info{job="a", instance="n2", version="1", namespace="one"}', values: 1x9 stale}
      - {series: 'metastore_build_info{job="a", instance="n3", version="1", namespace="two"}', values: 1x20}
    alert_rule_test:
      - {eval_time: 9m, alertname: MetastoreClusterDown, exp_alerts: []}
      - eval_time: 13m
        alertname: MetastoreClusterDown
        exp_alerts:
          - exp_labels: {severity: critical, job: a, namespace: one}
            exp_annotations:
              summary: No member of a answers Prometheus.
              runbook_url: docs/monitoring.md#cluster-down

  - name: no leader, but neither an election nor a server of etcd
    interval: 1m
    input_series:
      - {series: 'metastore_build_info{job="a", instance="n1", version="1"}', values: 1x9}
      - {series: 'metastore_build_info{job="a", instance="n2", version="1"}', values: 1x9}
      - {series: 'etcd_server_has_leader{job="a", instance="n1"}', values: 1 1 0x7}
      - {series: 'etcd_server_has_leader{job="a", instance="n2"}', values: 1 0 1x7}
      - {series: 'etcd_server_has_leader{job="etcd", instance="e1"}', values: 0x9}
    alert_rule_test:
      - {eval_time: 1m, alertname: MetastoreNoLeader, exp_alerts: []}
      - eval_time: 4m
        alertname: MetastoreNoLeader
        exp_alerts:
          - exp_labels: {severity: critical, job: a, instance: n1}
            exp_annotations:
              summary: n1 has no leader, so its clients cannot write.
              runbook_url: docs/monitoring.md#no-leader

  - name: a voter lags, another only for a moment, and a learner catches up
    interval: 1m
    input_series:
      - {series: 'metastore_server_stalled{job="a", instance="n1"}', values: 0 1x8}
      - {series: 'metastore_server_stalled{job="a", instance="n2"}', values: 0x3 1 0x4}
      - {series: 'metastore_server_stalled{job="a", instance="n3"}', values: 1x9}
      - {series: 'etcd_server_is_learner{job="a", instance="n1"}', values: 0x9}
      - {series: 'etcd_server_is_learner{job="a", instance="n3"}', values: 1x9}
    alert_rule_test:
      - eval_time: 4m
        alertname: MetastoreMemberStalled
        exp_alerts:
          - exp_labels: {severity: critical, job: a, instance: n1}
            exp_annotations:
              summary: n1 cannot reach its leader or is far behind it, so its clients cannot write.
              runbook_url: docs/monitoring.md#member-lags

  - name: a member stays down while the leader changes, and another only restarts
    interval: 1m
    input_series:
      - {series: 'metastore_build_info{job="a", instance="n1", version="1"}', values: 1x9}
      - {series: 'metastore_build_info{job="a", instance="n2", version="1"}', values: 1x9}
      - {series: 'etcd_network_active_peers{job="a", instance="n1", Remote="c3"}', values: 1 0 0 stale}
      - {series: 'etcd_network_active_peers{job="a", instance="n2", Remote="c3"}', values: _x3 0x6}
      - {series: 'etcd_network_active_peers{job="a", instance="n2", Remote="c1"}', values: _x3 0 0 1x4}
    alert_rule_test:
      - {eval_time: 5m, alertname: MetastoreMemberDown, exp_alerts: []}
      - eval_time: 7m
        alertname: MetastoreMemberDown
        exp_alerts:
          - exp_labels: {severity: warning, job: a, Remote: c3}
            exp_annotations:
              summary: The member c3 of a does not answer the leader.
              runbook_url: docs/monitoring.md#member-down

  - name: a cluster that has shrunk, but not one that grows again
    interval: 1m
    input_series:
      - {series: 'metastore_server_voters_missing{job="a", instance="n1"}', values: 0 2x8}
      - {series: 'metastore_server_voters_missing{job="b", instance="n2"}', values: 0 2 2 0x6}
    alert_rule_test:
      - {eval_time: 5m, alertname: MetastoreClusterShrunk, exp_alerts: []}
      - eval_time: 7m
        alertname: MetastoreClusterShrunk
        exp_alerts:
          - exp_labels: {severity: warning, job: a}
            exp_annotations:
              summary: a lacks 2 of its voters, so fewer disks have each write.
              runbook_url: docs/monitoring.md#cluster-shrunk

  - name: a slow disk, but not a rare slow sync
    interval: 1m
    input_series:
      - {series: 'metastore_build_info{job="a", instance="n1", version="1"}', values: 1x20}
      - {series: 'metastore_build_info{job="a", instance="n2", version="1"}', values: 1x20}
      - {series: 'etcd_disk_wal_fsync_duration_seconds_bucket{job="a", instance="n1", le="0.128"}', values: 0+900x20}
      - {series: 'etcd_disk_wal_fsync_duration_seconds_bucket{job="a", instance="n1", le="0.512"}', values: 0+1000x20}
      - {series: 'etcd_disk_wal_fsync_duration_seconds_bucket{job="a", instance="n1", le="+Inf"}', values: 0+1000x20}
      - {series: 'etcd_disk_wal_fsync_duration_seconds_bucket{job="a", instance="n2", le="0.128"}', values: 0+995x20}
      - {series: 'etcd_disk_wal_fsync_duration_seconds_bucket{job="a", instance="n2", le="0.512"}', values: 0+1000x20}
      - {series: 'etcd_disk_wal_fsync_duration_seconds_bucket{job="a", instance="n2", le="+Inf"}', values: 0+1000x20}
    alert_rule_test:
      - {eval_time: 9m, alertname: MetastoreDiskSlow, exp_alerts: []}
      - eval_time: 15m
        alertname: MetastoreDiskSlow
        exp_alerts:
          - exp_labels: {severity: warning, job: a, instance: n1}
            exp_annotations:
              summary: One in a hundred disk syncs of n1 takes more than 250 ms.
              runbook_url: docs/monitoring.md#slow-disk

  - name: a stalled disk, but not a stall of seconds
    interval: 1m
    input_series:
      - {series: 'metastore_disk_stalled_seconds_total{job="a", instance="n1", disk="log"}', values: 0x5 60 120x10}
      - {series: 'metastore_disk_stalled_seconds_total{job="a", instance="n2", disk="log"}', values: 0x5 3x11}
    alert_rule_test:
      - {eval_time: 5m, alertname: MetastoreDiskStalled, exp_alerts: []}
      - eval_time: 7m
        alertname: MetastoreDiskStalled
        exp_alerts:
          - exp_labels: {severity: critical, job: a, instance: n1, disk: log}
            exp_annotations:
              summary: The log disk of n1 has stalled for more than 30 s in five minutes.
              runbook_url: docs/monitoring.md#slow-disk
      - {eval_time: 15m, alertname: MetastoreDiskStalled, exp_alerts: []}

  - name: a disk that is nearly full, one that fills fast, and one that fills slowly
    interval: 5m
    input_series:
      - {series: 'metastore_disk_free_bytes{job="a", instance="n1", disk="store"}', values: 150x24 90x5}
      - {series: 'metastore_disk_free_bytes{job="a", instance="n2", disk="store"}', values: 10000-100x30}
      - {series: 'metastore_disk_free_bytes{job="a", instance="n3", disk="store"}', values: 10000-10x30}
      - {series: 'metastore_disk_reserve_bytes{job="a", instance="n1", disk="store"}', values: 100x30}
      - {series: 'metastore_disk_reserve_bytes{job="a", instance="n2", disk="store"}', values: 100x30}
      - {series: 'metastore_disk_reserve_bytes{job="a", instance="n3", disk="store"}', values: 100x30}
    alert_rule_test:
      - eval_time: 30m
        alertname: MetastoreDiskRunningFull
        exp_alerts:
          - exp_labels: {severity: warning, job: a, instance: n1, disk: store}
            exp_annotations:
              summary: The store disk of n1 is nearly full, or will be within 12 hours.
              runbook_url: docs/monitoring.md#disk-running-full
      - eval_time: 90m
        alertname: MetastoreDiskRunningFull
        exp_alerts:
          - exp_labels: {severity: warning, job: a, instance: n1, disk: store}
            exp_annotations:
              summary: The store disk of n1 is nearly full, or will be within 12 hours.
              runbook_url: docs/monitoring.md#disk-running-full
          - exp_labels: {severity: warning, job: a, instance: n2, disk: store}
            exp_annotations:
              summary: The store disk of n2 is nearly full, or will be within 12 hours.
              runbook_url: docs/monitoring.md#disk-running-full
      - {eval_time: 90m, alertname: MetastoreDiskFull, exp_alerts: []}
      - eval_time: 130m
        alertname: MetastoreDiskFull
        exp_alerts:
          - exp_labels: {severity: critical, job: a, instance: n1, disk: store}
            exp_annotations:
              summary: The store disk of n1 is below its reserve, where puts are refused.
              runbook_url: docs/monitoring.md#disk-running-full

  - name: a store near its quota, but not one without a quota
    interval: 1m
    input_series:
      - {series: 'metastore_build_info{job="a", instance="n1", version="1"}', values: 1x20}
      - {series: 'metastore_build_info{job="a", instance="n2", version="1"}', values: 1x20}
      - {series: 'etcd_mvcc_db_total_size_in_bytes{job="a", instance="n1"}', values: 70x9 90x10}
      - {series: 'etcd_server_quota_backend_bytes{job="a", instance="n1"}', values: 100x20}
      - {series: 'etcd_mvcc_db_total_size_in_bytes{job="a", instance="n2"}', values: 90x20}
      - {series: 'etcd_server_quota_backend_bytes{job="a", instance="n2"}', values: 0x20}
    alert_rule_test:
      - {eval_time: 9m, alertname: MetastoreQuotaRunningFull, exp_alerts: []}
      - eval_time: 16m
        alertname: MetastoreQuotaRunningFull
        exp_alerts:
          - exp_labels: {severity: warning, job: a, instance: n1}
            exp_annotations:
              summary: The store of n1 takes 90% of its quota.
              runbook_url: docs/monitoring.md#disk-running-full

  - name: a prefix near either limit, once for all members, and whatever a replica says
    interval: 1m
    input_series:
      - {series: 'metastore_quota_used_bytes{job="a", instance="n1", prefix="/big/"}', values: 70x9 90x10}
      - {series: 'metastore_quota_limit_bytes{job="a", instance="n1", prefix="/big/"}', values: 100x20}
      - {series: 'metastore_quota_used_bytes{job="a", instance="n2", prefix="/big/"}', values: 70x9 90x10}
      - {series: 'metastore_quota_limit_bytes{job="a", instance="n2", prefix="/big/"}', values: 100x20}
      - {series: 'metastore_quota_used_bytes{job="a", instance="n1", prefix="/many/"}', values: 5000x20}
      - {series: 'metastore_quota_used_keys{job="a", instance="n1", prefix="/many/"}', values: 8x9 10x10}
      - {series: 'metastore_quota_limit_keys{job="a", instance="n1", prefix="/many/"}', values: 10x20}
      - {series: 'metastore_quota_used_bytes{job="guarded", instance="n1"}', values: 80x9 85x10}
      - {series: 'metastore_quota_limit_bytes{job="guarded", instance="n1"}', values: 100x20}
      - {series: 'metastore_quota_used_bytes{job="a", instance="r1", prefix="/stale/"}', values: 99x20}
      - {series: 'metastore_quota_limit_bytes{job="a", instance="r1", prefix="/stale/"}', values: 100x20}
      - {series: 'metastore_server_is_replica{job="a", instance="r1"}', values: 1x20}
    alert_rule_test:
      - {eval_time: 9m, alertname: MetastorePrefixRunningFull, exp_alerts: []}
      - eval_time: 16m
        alertname: MetastorePrefixRunningFull
        exp_alerts:
          - exp_labels: {severity: warning, job: a, prefix: /big/}
            exp_annotations:
              summary: The prefix /big/ of a uses 90% of its quota.
              runbook_url: docs/monitoring.md#prefix-running-full
          - exp_labels: {severity: warning, job: a, prefix: /many/}
            exp_annotations:
              summary: The prefix /many/ of a uses 100% of its quota.
              runbook_url: docs/monitoring.md#prefix-running-full
          - exp_labels: {severity: warning, job: guarded}
            exp_annotations:
              summary: The fullest prefix of guarded uses 85% of its quota.
              runbook_url: docs/monitoring.md#prefix-running-full

  - name: a difference is reported for an hour, also one from before the first scrape
    interval: 1m
    input_series:
      - {series: 'metastore_store_differences_total{job="a", instance="n1"}', values: 0x69 1x90}
      - {series: 'metastore_store_differences_total{job="a", instance="n2"}', values: _x70 1x90}
      - {series: 'metastore_store_differences_total{job="a", instance="n3"}', values: 0x160}
    alert_rule_test:
      - {eval_time: 69m, alertname: MetastoreMemberDiffers, exp_alerts: []}
      - eval_time: 71m
        alertname: MetastoreMemberDiffers
        exp_alerts:
          - exp_labels: {severity: critical, job: a, instance: n1}
            exp_annotations:
              summary: The store of n1 was damaged, or has differed from that of another member.
              runbook_url: docs/monitoring.md#differing-member
          - exp_labels: {severity: critical, job: a, instance: n2}
            exp_annotations:
              summary: The store of n2 was damaged, or has differed from that of another member.
              runbook_url: docs/monitoring.md#differing-member
      - {eval_time: 140m, alertname: MetastoreMemberDiffers, exp_alerts: []}

  - name: snapshots or an archive that keep failing, but not a single failure
    interval: 1m
    input_series:
      - {series: 'metastore_backup_failures_total{job="a", instance="n1"}', values: 0+1x30}
      - {series: 'metastore_backup_failures_total{job="a", instance="n2"}', values: 0x9 1x20}
      - {series: 'metastore_archive_failing{job="a", instance="n2"}', values: 0x30}
      - {series: 'metastore_archive_failing{job="a", instance="n3"}', values: 1x30}
    alert_rule_test:
      - {eval_time: 14m, alertname: MetastoreBackupFailing, exp_alerts: []}
      - eval_time: 17m
        alertname: MetastoreBackupFailing
        exp_alerts:
          - exp_labels: {severity: warning, job: a, instance: n1}
            exp_annotations:
              summary: n1 cannot write its snapshots or its archive.
              runbook_url: docs/monitoring.md#old-backup
          - exp_labels: {severity: warning, job: a, instance: n3}
            exp_annotations:
              summary: n3 cannot write its snapshots or its archive.
              runbook_url: docs/monitoring.md#old-backup
      - eval_time: 26m
        alertname: MetastoreBackupFailing
        exp_alerts:
          - exp_labels: {severity: warning, job: a, instance: n1}
            exp_annotations:
              summary: n1 cannot write its snapshots or its archive.
              runbook_url: docs/monitoring.md#old-backup
          - exp_labels: {severity: warning, job: a, instance: n3}
            exp_annotations:
              summary: n3 cannot write its snapshots or its archive.
              runbook_url: docs/monitoring.md#old-backup

  - name: certificates with 29 days, with 10 days, and expired
    interval: 1m
    input_series:
      - {series: 'metastore_tls_certificate_expiry_seconds{job="a", instance="n1", file="a.crt"}', values: 2505600-60x20}
      - {series: 'metastore_tls_certificate_expiry_seconds{job="a", instance="n2", file="b.crt"}', values: 864000-60x20}
      - {series: 'metastore_tls_certificate_expiry_seconds{job="a", instance="n3", file="c.crt"}', values: 0-60x20}
    alert_rule_test:
      - eval_time: 20m
        alertname: MetastoreCertificateExpiring
        exp_alerts:
          - exp_labels: {severity: warning, job: a, instance: n2, file: b.crt}
            exp_annotations:
              summary: b.crt of n2 is valid for less than 14 days.
              runbook_url: docs/monitoring.md#expiring-certificate
          - exp_labels: {severity: warning, job: a, instance: n3, file: c.crt}
            exp_annotations:
              summary: c.crt of n3 is valid for less than 14 days.
              runbook_url: docs/monitoring.md#expiring-certificate
      - eval_time: 20m
        alertname: MetastoreCertificateExpiringToday
        exp_alerts:
          - exp_labels: {severity: critical, job: a, instance: n3, file: c.crt}
            exp_annotations:
              summary: c.crt of n3 expires within a day, or has expired.
              runbook_url: docs/monitoring.md#expiring-certificate

  - name: a replica that is cut off, one that is down, one that catches up, and one that is scaled away
    interval: 1m
    input_series:
      - {series: 'metastore_build_info{job="a", instance="r1", version="1"}', values: 1x9}
      - {series: 'etcd_server_has_leader{job="a", instance="r1"}', values: 1 0x8}
      - {series: 'metastore_server_is_replica{job="a", instance="r1"}', values: 1x9}
      - {series: 'metastore_replica_lag_seconds{job="a", instance="r1"}', values: 0+60x9}
      - {series: 'metastore_replica_behind{job="a", instance="r1"}', values: 0 1x8}
      - {series: 'metastore_server_is_replica{job="a", instance="r2"}', values: 1 stale}
      - {series: 'up{job="a", instance="r2"}', values: 1 0x8}
      - {series: 'metastore_replica_lag_seconds{job="a", instance="r3"}', values: 0 60 120 1x6}
      - {series: 'metastore_replica_behind{job="a", instance="r3"}', values: 0 1 1 0x6}
      - {series: 'metastore_server_is_replica{job="a", instance="r4"}', values: 1 1 stale}
      - {series: 'up{job="a", instance="r4"}', values: 1 1 0 stale}
      - {series: 'metastore_server_is_replica{job="a", instance="n1"}', values: 0 stale}
      - {series: 'up{job="a", instance="n1"}', values: 1 0x8}
    alert_rule_test:
      - {eval_time: 5m, alertname: MetastoreReplicaBehind, exp_alerts: []}
      - {eval_time: 7m, alertname: MetastoreNoLeader, exp_alerts: []}
      - {eval_time: 7m, alertname: MetastoreClusterDown, exp_alerts: []}
      - eval_time: 7m
        alertname: MetastoreReplicaBehind
        exp_alerts:
          - exp_labels: {severity: warning, job: a, instance: r1}
            exp_annotations:
              summary: The replica r1 is not ready, with a lag of 7m 0s.
              runbook_url: docs/monitoring.md#replica-behind-or-down
      - eval_time: 7m
        alertname: MetastoreReplicaDown
        exp_alerts:
          - exp_labels: {severity: warning, job: a, instance: r2}
            exp_annotations:
              summary: The replica r2 does not answer Prometheus.
              runbook_url: docs/monitoring.md#replica-behind-or-down

  - name: a replica does not hide that the voters are down, and its full disk stops no puts
    interval: 1m
    input_series:
      - {series: 'metastore_build_info{job="a", instance="n1", version="1"}', values: 1x2 stale}
      - {series: 'metastore_server_is_replica{job="a", instance="n1"}', values: 0x2 stale}
      - {series: 'metastore_build_info{job="a", instance="r1", version="1"}', values: 1x9}
      - {series: 'metastore_server_is_replica{job="a", instance="r1"}', values: 1x9}
      - {series: 'metastore_disk_free_bytes{job="a", instance="r1", disk="store"}', values: 50x9}
      - {series: 'metastore_disk_reserve_bytes{job="a", instance="r1", disk="store"}', values: 100x9}
      - {series: 'etcd_mvcc_db_total_size_in_bytes{job="a", instance="r1"}', values: 90x9}
      - {series: 'etcd_server_quota_backend_bytes{job="a", instance="r1"}', values: 100x9}
    alert_rule_test:
      - {eval_time: 7m, alertname: MetastoreDiskFull, exp_alerts: []}
      - {eval_time: 7m, alertname: MetastoreQuotaRunningFull, exp_alerts: []}
      - eval_time: 7m
        alertname: MetastoreClusterDown
        exp_alerts:
          - exp_labels: {severity: critical, job: a}
            exp_annotations:
              summary: No member of a answers Prometheus.
              runbook_url: docs/monitoring.md#cluster-down
