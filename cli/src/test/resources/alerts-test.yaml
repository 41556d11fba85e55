# For promtool. Samples are 30 seconds apart. In each case nothing fires for a while, although most have a short blip;
# then one alert does.
rule_files: [../../../../packaging/monitoring/alerts.yaml]
evaluation_interval: 30s
tests:
  - interval: 30s
    input_series:
      - {series: 'etcd_server_has_leader{job="p",instance="a"}', values: 1x4 0 1x4 0x20}
      - {series: 'pharos_build_info{job="p",instance="a"}', values: 1x31}
    promql_expr_test:
      - {expr: &fired 'count by (alertname) (last_over_time(ALERTS{alertstate="firing"}[2d]))', eval_time: 4m30s, exp_samples: []}
      - {expr: *fired, eval_time: 15m, exp_samples: [{labels: '{alertname="PharosNoLeader"}', value: 1}]}
  - interval: 30s
    input_series:
      - {series: 'etcd_network_known_peers{job="p",instance="a",Remote="a"}', values: 1x31}
      - {series: 'etcd_network_known_peers{job="p",instance="a",Remote="b"}', values: 1x31}
      - {series: 'etcd_server_id{job="p",instance="a",server_id="a"}', values: 1x31}
      - {series: 'etcd_network_active_peers{job="p",instance="a",Remote="b"}', values: 1x4 0 1x4 0x20}
      - {series: 'pharos_build_info{job="p",instance="a"}', values: 1x31}
    promql_expr_test:
      - {expr: *fired, eval_time: 4m30s, exp_samples: []}
      - {expr: *fired, eval_time: 15m, exp_samples: [{labels: '{alertname="PharosMemberDown"}', value: 1}]}
  - interval: 30s
    input_series:
      - {series: 'up{job="p",instance="a"}', values: 1x4 0 1x4 0x20}
      - {series: 'haproxy_template_healthy{job="p",instance="a"}', values: 1x9}
    promql_expr_test:
      - {expr: *fired, eval_time: 4m30s, exp_samples: []}
      - {expr: *fired, eval_time: 15m, exp_samples: [{labels: '{alertname="PharosTargetDown"}', value: 1}]}
  - interval: 30s
    input_series:
      - {series: 'etcd_server_leader_changes_seen_total{job="p",instance="a"}', values: 0 1 2 3x7 4+1x20}
      - {series: 'pharos_build_info{job="p",instance="a"}', values: 1x31}
    promql_expr_test:
      - {expr: *fired, eval_time: 4m30s, exp_samples: []}
      - {expr: *fired, eval_time: 15m, exp_samples: [{labels: '{alertname="PharosLeaderChanges"}', value: 1}]}
  - interval: 30s
    input_series:
      - {series: 'etcd_disk_wal_fsync_duration_seconds_sum{job="p",instance="a"}', values: 0+1x10 70+60x20}
      - {series: 'etcd_disk_wal_fsync_duration_seconds_count{job="p",instance="a"}', values: 0+100x31}
      - {series: 'pharos_build_info{job="p",instance="a"}', values: 1x31}
    promql_expr_test:
      - {expr: *fired, eval_time: 4m30s, exp_samples: []}
      - {expr: *fired, eval_time: 15m, exp_samples: [{labels: '{alertname="PharosDiskSlow"}', value: 1}]}
  - interval: 30s
    input_series:
      - {series: 'etcd_network_peer_round_trip_time_seconds_sum{job="p",instance="a"}', values: 0+1x10 30+20x20}
      - {series: 'etcd_network_peer_round_trip_time_seconds_count{job="p",instance="a"}', values: 0+100x31}
      - {series: 'pharos_build_info{job="p",instance="a"}', values: 1x31}
    promql_expr_test:
      - {expr: *fired, eval_time: 4m30s, exp_samples: []}
      - {expr: *fired, eval_time: 15m, exp_samples: [{labels: '{alertname="PharosNetworkSlow"}', value: 1}]}
  - interval: 30s
    input_series:
      - {series: 'etcd_debugging_server_alarms{job="p",instance="a",alarm_type="CORRUPT"}', values: 0x10 1x20}
      - {series: 'pharos_build_info{job="p",instance="a"}', values: 1x31}
    promql_expr_test:
      - {expr: *fired, eval_time: 4m30s, exp_samples: []}
      - {expr: *fired, eval_time: 15m, exp_samples: [{labels: '{alertname="PharosDataCorrupt"}', value: 1}]}
  - interval: 30s
    input_series:
      - {series: 'etcd_debugging_server_alarms{job="p",instance="a",alarm_type="NOSPACE"}', values: 0x10 1x20}
      - {series: 'pharos_build_info{job="p",instance="a"}', values: 1x31}
    promql_expr_test:
      - {expr: *fired, eval_time: 4m30s, exp_samples: []}
      - {expr: *fired, eval_time: 15m, exp_samples: [{labels: '{alertname="PharosStoreFull"}', value: 1}]}
  - interval: 30s
    input_series:
      - {series: 'pharos_build_info{job="p",instance="a",version="1"}', values: 1x300}
      - {series: 'pharos_build_info{job="p",instance="b",version="2"}', values: 1x300}
    promql_expr_test:
      - {expr: *fired, eval_time: 1h, exp_samples: []}
      - {expr: *fired, eval_time: 125m, exp_samples: [{labels: '{alertname="PharosVersionsDiffer"}', value: 1}]}
  - interval: 30s
    input_series:
      - {series: 'pharos_tls_certificate_expiry_timestamp_seconds{job="p",instance="a"}', values: 2592600x31}
    promql_expr_test:
      - {expr: *fired, eval_time: 10m, exp_samples: []}
      - {expr: *fired, eval_time: 15m, exp_samples: [{labels: '{alertname="PharosCertificateExpires"}', value: 1}]}
  - interval: 30s
    input_series:
      - {series: 'pharos_tls_reload_failed{job="p",instance="a"}', values: 0x4 1 0x4 1x20}
    promql_expr_test:
      - {expr: *fired, eval_time: 4m30s, exp_samples: []}
      - {expr: *fired, eval_time: 15m, exp_samples: [{labels: '{alertname="PharosCertificateNotLoaded"}', value: 1}]}
  - interval: 30s
    input_series:
      - {series: 'pharos_share_rejections_total{job="p",instance="a"}', values: 0x10 1+1x50}
    promql_expr_test:
      - {expr: *fired, eval_time: 5m, exp_samples: []}
      - {expr: *fired, eval_time: 25m, exp_samples: [{labels: '{alertname="PharosShareExceeded"}', value: 1}]}
  - interval: 30s
    input_series:
      - {series: 'pharos_audit_records_lost_total{job="p",instance="a"}', values: 0x10 1+1x50}
    promql_expr_test:
      - {expr: *fired, eval_time: 5m, exp_samples: []}
      - {expr: *fired, eval_time: 25m, exp_samples: [{labels: '{alertname="PharosAuditRecordsLost"}', value: 1}]}
  - interval: 30s
    input_series:
      - {series: 'pharos_tls_rejected_connections_total{job="p",instance="a"}', values: 0x10 1+1x50}
    promql_expr_test:
      - {expr: *fired, eval_time: 5m, exp_samples: []}
      - {expr: *fired, eval_time: 25m, exp_samples: [{labels: '{alertname="PharosTlsConnectionsRejected"}', value: 1}]}
  - interval: 30s
    input_series:
      - {series: 'pharos_backup_last_timestamp_seconds{job="p",instance="a"}', values: 0x3200}
    promql_expr_test:
      - {expr: *fired, eval_time: 25h, exp_samples: []}
      - {expr: *fired, eval_time: 1570m, exp_samples: [{labels: '{alertname="PharosBackupOld"}', value: 1}]}
  - interval: 30s
    input_series:
      - {series: 'etcd_mvcc_db_total_size_in_use_in_bytes{job="p",instance="a"}', values: 70x10 81x20}
      - {series: 'etcd_server_quota_backend_bytes{job="p",instance="a"}', values: 100x31}
      - {series: 'pharos_build_info{job="p",instance="a"}', values: 1x31}
    promql_expr_test:
      - {expr: *fired, eval_time: 4m30s, exp_samples: []}
      - {expr: *fired, eval_time: 15m, exp_samples: [{labels: '{alertname="PharosStoreNearlyFull"}', value: 1}]}
  - interval: 30s
    input_series:
      - {series: 'etcd_mvcc_db_total_size_in_use_in_bytes{job="p",instance="a"}', values: 0+1x10 30+20x20}
      - {series: 'etcd_server_quota_backend_bytes{job="p",instance="a"}', values: 1000x31}
      - {series: 'pharos_build_info{job="p",instance="a"}', values: 1x31}
    promql_expr_test:
      - {expr: *fired, eval_time: 4m30s, exp_samples: []}
      - {expr: *fired, eval_time: 15m, exp_samples: [{labels: '{alertname="PharosStoreFilling"}', value: 1}]}
  - interval: 30s
    input_series:
      - {series: 'pharos_key_memory_bytes{job="p",instance="a"}', values: 70x4 81 70x4 81x20}
      - {series: 'pharos_key_memory_limit_bytes{job="p",instance="a"}', values: 100x31}
    promql_expr_test:
      - {expr: *fired, eval_time: 4m30s, exp_samples: []}
      - {expr: *fired, eval_time: 15m, exp_samples: [{labels: '{alertname="PharosMemoryNearlyFull"}', value: 1}]}
  - interval: 30s
    input_series:
      - {series: 'pharos_rejections_total{job="p",instance="a"}', values: 0x3 5x6 6+1x20}
      - {series: 'pharos_build_info{job="p",instance="a"}', values: 1x31}
      - {series: 'pharos_top_tenants{job="p",instance="a",measure="rejected_1m",tenant="user shop"}', values: 3x31}
      - {series: 'pharos_top_tenants{job="p",instance="a",measure="rejected_1m",tenant="user jobs"}', values: 2x31}
      - {series: 'pharos_top_tenants{job="p",instance="b",measure="rejected_1m",tenant="user jobs"}', values: 2x31}
      - {series: 'pharos_top_tenants{job="q",instance="c",measure="rejected_1m",tenant="user other"}', values: 9x31}
    alert_rule_test:
      - eval_time: 15m
        alertname: PharosCallsRejected
        exp_alerts:
          - exp_labels: {job: p, severity: warning}
            exp_annotations:
              summary: Calls are rejected because of a quota or lack of space. Most of the calls come from user jobs.
              description: "Fix the client, or increase its quota. Run: pharos top --once --sort rejected"
              runbook_url: file:///opt/pharos/docs/operate/monitoring.md#pharoscallsrejected
    promql_expr_test:
      - {expr: *fired, eval_time: 4m30s, exp_samples: []}
      - {expr: *fired, eval_time: 15m, exp_samples: [{labels: '{alertname="PharosCallsRejected"}', value: 1}]}
  - interval: 30s
    input_series:
      - {series: 'pharos_leases_without_keys{job="p",instance="a"}', values: 10000x10 30000x20}
      - {series: 'pharos_connections{job="p",instance="a",from="clients"}', values: 10000x31}
    promql_expr_test:
      - {expr: *fired, eval_time: 4m30s, exp_samples: []}
      - {expr: *fired, eval_time: 15m, exp_samples: [{labels: '{alertname="PharosLeasesLeak"}', value: 1}]}
  - interval: 30s
    input_series:
      - {series: 'etcd_debugging_mvcc_events_total{job="p",instance="a"}', values: 0+300000x31}
      - {series: 'etcd_debugging_mvcc_current_revision{job="p",instance="a"}', values: 0+30000x10 300300+300x20}
      - {series: 'pharos_build_info{job="p",instance="a"}', values: 1x31}
    promql_expr_test:
      - {expr: *fired, eval_time: 4m30s, exp_samples: []}
      - {expr: *fired, eval_time: 15m, exp_samples: [{labels: '{alertname="PharosHotKey"}', value: 1}]}
  - interval: 30s
    input_series:
      - {series: 'pharos_registry_available_instances{job="p",instance="a",service="s"}', values: 2x4 0 2x4 0x20}
      - {series: 'pharos_registry_reachable_instances{job="p",instance="a",service="s"}', values: 2x4 0 2x4 0x20}
    promql_expr_test:
      - {expr: *fired, eval_time: 4m30s, exp_samples: []}
      - {expr: *fired, eval_time: 15m, exp_samples: [{labels: '{alertname="PharosServiceUnavailable"}', value: 1}]}
  - interval: 30s
    input_series:
      - {series: 'pharos_registry_expiries_total{job="p",instance="a",service="s"}', values: 0 1x9 2+1x20}
    promql_expr_test:
      - {expr: *fired, eval_time: 4m30s, exp_samples: []}
      - {expr: *fired, eval_time: 15m, exp_samples: [{labels: '{alertname="PharosInstancesExpire"}', value: 1}]}
  - interval: 30s
    input_series:
      - {series: 'pharos_link_current{job="p",instance="a"}', values: 1x4 0 1x4 0x20}
    promql_expr_test:
      - {expr: *fired, eval_time: 4m30s, exp_samples: []}
      - {expr: *fired, eval_time: 15m, exp_samples: [{labels: '{alertname="PharosLinkStale"}', value: 1}]}
  - interval: 30s
    input_series:
      - {series: 'pharos_agent_rejections{job="p",instance="a"}', values: 0x4 1 0x4 1x20}
      - {series: 'pharos_agent_registry_age_seconds{job="p",instance="a"}', values: 1x31}
    promql_expr_test:
      - {expr: *fired, eval_time: 4m30s, exp_samples: []}
      - {expr: *fired, eval_time: 15m, exp_samples: [{labels: '{alertname="PharosAgentUnhealthy"}', value: 1}]}
  - interval: 30s
    input_series:
      - {series: 'pharos_agent_definitions_with_problems{job="p",instance="a"}', values: 0x4 1 0x4 1x20}
    promql_expr_test:
      - {expr: *fired, eval_time: 4m30s, exp_samples: []}
      - {expr: *fired, eval_time: 15m, exp_samples: [{labels: '{alertname="PharosAgentDefinitionProblem"}', value: 1}]}
  - interval: 30s
    input_series:
      - {series: 'haproxy_template_healthy{job="p",instance="a"}', values: 1x4 0 1x4 0x20}
    promql_expr_test:
      - {expr: *fired, eval_time: 4m30s, exp_samples: []}
      - {expr: *fired, eval_time: 15m, exp_samples: [{labels: '{alertname="PharosProxyBehind"}', value: 1}]}
  - interval: 30s
    input_series:
      - {series: 'pharos_build_info{job="p",instance="a"}', values: 1 1 stale 1x7 stale}
      - {series: 'etcd_server_has_leader{job="p",instance="a"}', values: 1x31}
    promql_expr_test:
      - {expr: *fired, eval_time: 4m30s, exp_samples: []}
      - {expr: *fired, eval_time: 15m, exp_samples: [{labels: '{alertname="PharosClusterGone"}', value: 1}]}
  - interval: 30s
    input_series:
      - {series: 'pharos_build_info{job="p",instance="a"}', values: 1x31}
      - {series: 'etcd_server_proposals_committed_total{job="p",instance="a"}', values: 0+10x31}
      - {series: 'etcd_server_proposals_applied_total{job="p",instance="b"}', values: 0+10x10 100x20}
    promql_expr_test:
      - {expr: *fired, eval_time: 4m30s, exp_samples: []}
      - {expr: *fired, eval_time: 15m, exp_samples: [{labels: '{alertname="PharosMemberStalled"}', value: 1}]}
  - interval: 30s
    input_series:
      - {series: 'pharos_backup_restorable_timestamp_seconds{job="p",instance="a"}', values: 1+30x10 301x20}
      - {series: 'pharos_backup_restorable_timestamp_seconds{job="without",instance="a"}', values: 0x31}
    promql_expr_test:
      - {expr: *fired, eval_time: 10m, exp_samples: []}
      - {expr: *fired, eval_time: 15m, exp_samples: [{labels: '{alertname="PharosBackupBehind"}', value: 1}]}
  - interval: 30s
    input_series:
      - {series: 'pharos_registry_available_instances{job="p",instance="a",service="s"}', values: 2x4 0 2x4 0x20}
      - {series: 'pharos_registry_reachable_instances{job="p",instance="a",service="s"}', values: 3x4 1 3x4 1x20}
      - {series: 'pharos_registry_reachable_instances{job="p",instance="a",service="always-remote"}', values: 1x31}
    promql_expr_test:
      - {expr: *fired, eval_time: 4m30s, exp_samples: []}
      - {expr: *fired, eval_time: 15m, exp_samples: [{labels: '{alertname="PharosServiceInOtherSite"}', value: 1}]}
  - interval: 30s
    input_series:
      - {series: 'pharos_disk_size_bytes{job="p",instance="a"}', values: 1e11x200}
      - {series: 'pharos_disk_free_bytes{job="p",instance="a"}', values: 4e10-1e6x80 39900000000-2e8x119}
    promql_expr_test:
      - {expr: *fired, eval_time: 40m, exp_samples: []}
      - {expr: *fired, eval_time: 80m, exp_samples: [{labels: '{alertname="PharosDiskFilling"}', value: 1}]}
  - interval: 30s
    input_series:
      - {series: 'pharos_disk_size_bytes{job="p",instance="a"}', values: 2e8x31}
      - {series: 'pharos_disk_free_bytes{job="p",instance="a"}', values: 6e7x10 2e6x20}
    promql_expr_test:
      - {expr: *fired, eval_time: 5m, exp_samples: []}
      - {expr: *fired, eval_time: 6m, exp_samples: [{labels: '{alertname="PharosDiskNearlyFull"}', value: 1}]}
