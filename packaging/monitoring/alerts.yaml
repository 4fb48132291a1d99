# Prometheus alerts for MetaStore. docs/monitoring.md has the remedies.
#
# A cluster is the targets with the same labels job and namespace; the latter may be missing.
# metastore_build_info keeps the rules on etcd_* metrics away from servers of etcd.
# The rules about the quorum, the quota and full disks leave out replicas, because the cluster does not depend on them.
groups:
  - name: metastore-availability
    rules:
      - alert: MetastoreClusterDown
        expr: |
          group by (job, namespace) (
            last_over_time(metastore_build_info[1d])
            unless on (job, instance) last_over_time(metastore_server_is_replica[1d]) == 1
          )
          unless on (job, namespace) (metastore_build_info unless on (job, instance) metastore_server_is_replica == 1)
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: No member of {{ $labels.job }} answers Prometheus.
          runbook_url: docs/monitoring.md#cluster-down

      - alert: MetastoreNoLeader
        expr: |
          etcd_server_has_leader == 0 and on (job, instance) metastore_build_info
          unless on (job, instance) metastore_server_is_replica == 1
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: '{{ $labels.instance }} has no leader, so its clients cannot write.'
          runbook_url: docs/monitoring.md#no-leader

      # Learners are left out, because they serve no writes and may take long to catch up.
      - alert: MetastoreMemberStalled
        expr: metastore_server_stalled == 1 unless on (job, instance) etcd_server_is_learner == 1
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: '{{ $labels.instance }} cannot reach its leader or is far behind it, so its clients cannot write.'
          runbook_url: docs/monitoring.md#member-lags

      # The leader's view, because a pod that does not exist is no target.
      - alert: MetastoreMemberDown
        expr: |
          max by (job, namespace, Remote) (etcd_network_active_peers and on (job, instance) metastore_build_info) == 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: The member {{ $labels.Remote }} of {{ $labels.job }} does not answer the leader.
          runbook_url: docs/monitoring.md#member-down

      - alert: MetastoreClusterShrunk
        expr: max by (job, namespace) (metastore_server_voters_missing) > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: '{{ $labels.job }} lacks {{ $value }} of its voters, so fewer disks have each write.'
          runbook_url: docs/monitoring.md#cluster-shrunk

      - alert: MetastoreReplicaBehind
        expr: metastore_replica_lag_seconds and metastore_replica_behind == 1
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: The replica {{ $labels.instance }} is not ready, with a lag of {{ $value | humanizeDuration }}.
          runbook_url: docs/monitoring.md#replica-behind-or-down

      # This asks Prometheus and not the leader, because the cluster still lists a replica that was stopped on purpose.
      - alert: MetastoreReplicaDown
        expr: up == 0 and on (job, instance) last_over_time(metastore_server_is_replica[1d]) == 1
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: The replica {{ $labels.instance }} does not answer Prometheus.
          runbook_url: docs/monitoring.md#replica-behind-or-down

  - name: metastore-disks
    rules:
      - alert: MetastoreDiskSlow
        expr: |
          histogram_quantile(0.99, rate(etcd_disk_wal_fsync_duration_seconds_bucket[5m])) > 0.25
          and on (job, instance) metastore_build_info
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: One in a hundred disk syncs of {{ $labels.instance }} takes more than 250 ms.
          runbook_url: docs/monitoring.md#slow-disk

      # A sync that never ends is not in the histogram.
      - alert: MetastoreDiskStalled
        expr: increase(metastore_disk_stalled_seconds_total[5m]) > 30
        labels:
          severity: critical
        annotations:
          summary: The {{ $labels.disk }} disk of {{ $labels.instance }} has stalled for more than 30 s in five minutes.
          runbook_url: docs/monitoring.md#slow-disk

      # The trend counts only with an hour of samples, because a new member first fills its Raft log.
      - alert: MetastoreDiskRunningFull
        expr: |
          metastore_disk_free_bytes < 2 * metastore_disk_reserve_bytes
          or (
            predict_linear(metastore_disk_free_bytes[6h], 12 * 3600) < metastore_disk_reserve_bytes
            and metastore_disk_free_bytes offset 1h
          )
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: The {{ $labels.disk }} disk of {{ $labels.instance }} is nearly full, or will be within 12 hours.
          runbook_url: docs/monitoring.md#disk-running-full

      - alert: MetastoreDiskFull
        expr: |
          metastore_disk_free_bytes < metastore_disk_reserve_bytes
          unless on (job, instance) metastore_server_is_replica == 1
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: The {{ $labels.disk }} disk of {{ $labels.instance }} is below its reserve, where puts are refused.
          runbook_url: docs/monitoring.md#disk-running-full

      - alert: MetastoreQuotaRunningFull
        expr: |
          etcd_mvcc_db_total_size_in_bytes / (etcd_server_quota_backend_bytes > 0) > 0.8
          and on (job, instance) metastore_build_info
          unless on (job, instance) metastore_server_is_replica == 1
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: The store of {{ $labels.instance }} takes {{ $value | humanizePercentage }} of its quota.
          runbook_url: docs/monitoring.md#disk-running-full

      # While clients need a credential, the metrics name no prefix.
      - alert: MetastorePrefixRunningFull
        expr: |
          max by (job, namespace, prefix) (
            (
              metastore_quota_used_bytes / metastore_quota_limit_bytes > 0.8
              or metastore_quota_used_keys / metastore_quota_limit_keys > 0.8
            )
            unless on (job, instance) metastore_server_is_replica == 1
          )
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: The {{ with $labels.prefix }}prefix {{ . }}{{ else }}fullest prefix{{ end }} of {{ $labels.job }} uses {{ $value | humanizePercentage }} of its quota.
          runbook_url: docs/monitoring.md#prefix-running-full

  - name: metastore-data
    rules:
      # The second line finds a difference from before the first scrape.
      - alert: MetastoreMemberDiffers
        expr: |
          increase(metastore_store_differences_total[1h]) > 0
          or (metastore_store_differences_total > 0 unless last_over_time(metastore_store_differences_total[1d] offset 1h))
        labels:
          severity: critical
        annotations:
          summary: The store of {{ $labels.instance }} was damaged, or has differed from that of another member.
          runbook_url: docs/monitoring.md#differing-member

      # Any kind of backup by any member counts. A member forgets the two timestamps at a restart, so their history is read.
      - alert: MetastoreBackupOld
        expr: |
          group by (job, namespace) (metastore_build_info unless on (job, instance) metastore_server_is_replica == 1)
          unless on (job, namespace) metastore_backup_age_seconds < 25 * 3600
          unless on (job, namespace) time() - max_over_time(metastore_snapshot_sent_timestamp_seconds[25h]) < 25 * 3600
          unless on (job, namespace) time() - max_over_time(metastore_archive_complete_timestamp_seconds[25h]) < 25 * 3600
        for: 1h
        labels:
          severity: warning
        annotations:
          summary: '{{ $labels.job }} has no backup from the last day.'
          runbook_url: docs/monitoring.md#old-backup

      - alert: MetastoreBackupFailing
        expr: increase(metastore_backup_failures_total[10m]) > 0 or metastore_archive_failing == 1
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: '{{ $labels.instance }} cannot write its snapshots or its archive.'
          runbook_url: docs/monitoring.md#old-backup

  - name: metastore-maintenance
    rules:
      # Less than the 30 days at which cert-manager renews a certificate by default.
      - alert: MetastoreCertificateExpiring
        expr: metastore_tls_certificate_expiry_seconds < 14 * 86400
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: '{{ $labels.file }} of {{ $labels.instance }} is valid for less than 14 days.'
          runbook_url: docs/monitoring.md#expiring-certificate

      - alert: MetastoreCertificateExpiringToday
        expr: metastore_tls_certificate_expiry_seconds < 86400
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: '{{ $labels.file }} of {{ $labels.instance }} expires within a day, or has expired.'
          runbook_url: docs/monitoring.md#expiring-certificate

      - alert: MetastoreReleasesMixed
        expr: count by (job, namespace) (group by (job, namespace, version) (metastore_build_info)) > 1
        for: 6h
        labels:
          severity: warning
        annotations:
          summary: The members of {{ $labels.job }} run {{ $value }} different releases.
          runbook_url: docs/monitoring.md#unfinished-upgrade

      - alert: MetastoreUpgradeNotFinalized
        expr: |
          max by (job, namespace) (metastore_cluster_version)
          < min by (job, namespace) (metastore_cluster_version_supported_max)
        for: 1d
        labels:
          severity: warning
        annotations:
          summary: '{{ $labels.job }} still has cluster version {{ $value }}, although its members support a newer one.'
          runbook_url: docs/monitoring.md#unfinished-upgrade
