# Tests of the alerts that fire after hours: promtool test rules hours.yaml
#
# Each test has healthy series beside the faulty ones, and expects exactly the listed alerts.
rule_files: [../alerts.yaml]
evaluation_interval: 30m
tests:
  # The clock starts at 0, where the timestamp 0 would be recent. So the series begin after 30 hours, at 108000.
  - name: each kind of backup counts for a day, also after a restart
    interval: 5m
    input_series:
      - {series: 'metastore_build_info{job="none", instance="n1", version="1"}', values: _x360 1x330}
      - {series: 'metastore_snapshot_sent_timestamp_seconds{job="none", instance="n1"}', values: _x360 0x330}
      - {series: 'metastore_build_info{job="scheduled", instance="n1", version="1"}', values: _x360 1x330}
      - {series: 'metastore_backup_age_seconds{job="scheduled", instance="n1"}', values: _x360 0+300x330}
      - {series: 'metastore_build_info{job="sent", instance="n1", version="1"}', values: _x360 1x330}
      - {series: 'metastore_snapshot_sent_timestamp_seconds{job="sent", instance="n1"}', values: _x360 108000 0x329}
      - {series: 'metastore_build_info{job="archived", instance="n1", version="1"}', values: _x360 1x330}
      - {series: 'metastore_archive_complete_timestamp_seconds{job="archived", instance="n1"}', values: _x360 108000 0x329}
      - {series: 'metastore_build_info{job="healthy", instance="n1", version="1"}', values: _x360 1x330}
      - {series: 'metastore_backup_age_seconds{job="healthy", instance="n1"}', values: _x360 0+300x330}
      - {series: 'metastore_backup_age_seconds{job="healthy", instance="n2"}', values: _x360 0+300x287 0+300x42}
    alert_rule_test:
      - {eval_time: 30h30m, alertname: MetastoreBackupOld, exp_alerts: []}
      - eval_time: 55h30m
        alertname: MetastoreBackupOld
        exp_alerts:
          - exp_labels: {severity: warning, job: none}
            exp_annotations:
              summary: none has no backup from the last day.
              runbook_url: docs/monitoring.md#old-backup
      - eval_time: 56h30m
        alertname: MetastoreBackupOld
        exp_alerts:
          - exp_labels: {severity: warning, job: none}
            exp_annotations:
              summary: none has no backup from the last day.
              runbook_url: docs/monitoring.md#old-backup
          - exp_labels: {severity: warning, job: scheduled}
            exp_annotations:
              summary: scheduled has no backup from the last day.
              runbook_url: docs/monitoring.md#old-backup
          - exp_labels: {severity: warning, job: sent}
            exp_annotations:
              summary: sent has no backup from the last day.
              runbook_url: docs/monitoring.md#old-backup
          - exp_labels: {severity: warning, job: archived}
            exp_annotations:
              summary: archived has no backup from the last day.
              runbook_url: docs/monitoring.md#old-backup

  - name: a rolling upgrade that stops halfway, but not one that ends
    interval: 5m
    input_series:
      - {series: 'metastore_build_info{job="a", instance="n1", version="1"}', values: 1x90}
      - {series: 'metastore_build_info{job="a", instance="n2", version="2"}', values: 1x90}
      - {series: 'metastore_build_info{job="b", instance="n1", version="1"}', values: 1x5 stale}
      - {series: 'metastore_build_info{job="b", instance="n1", version="2"}', values: _x6 1x84}
      - {series: 'metastore_build_info{job="b", instance="n2", version="2"}', values: 1x90}
    alert_rule_test:
      - {eval_time: 5h, alertname: MetastoreReleasesMixed, exp_alerts: []}
      - eval_time: 7h
        alertname: MetastoreReleasesMixed
        exp_alerts:
          - exp_labels: {severity: warning, job: a}
            exp_annotations:
              summary: The members of a run 2 different releases.
              runbook_url: docs/monitoring.md#unfinished-upgrade

  - name: an upgrade that is not finalized, but neither a finalized one nor one that cannot be
    interval: 5m
    input_series:
      - {series: 'metastore_cluster_version{job="a", instance="n1"}', values: 2x300}
      - {series: 'metastore_cluster_version_supported_max{job="a", instance="n1"}', values: 3x300}
      - {series: 'metastore_cluster_version{job="finalized", instance="n1"}', values: 2x100 3x199}
      - {series: 'metastore_cluster_version_supported_max{job="finalized", instance="n1"}', values: 3x300}
      - {series: 'metastore_cluster_version{job="mixed", instance="n1"}', values: 2x300}
      - {series: 'metastore_cluster_version_supported_max{job="mixed", instance="n1"}', values: 3x300}
      - {series: 'metastore_cluster_version_supported_max{job="mixed", instance="n2"}', values: 2x300}
    alert_rule_test:
      - {eval_time: 23h, alertname: MetastoreUpgradeNotFinalized, exp_alerts: []}
      - eval_time: 25h
        alertname: MetastoreUpgradeNotFinalized
        exp_alerts:
          - exp_labels: {severity: warning, job: a}
            exp_annotations:
              summary: a still has cluster version 2, although its members support a newer one.
              runbook_url: docs/monitoring.md#unfinished-upgrade
