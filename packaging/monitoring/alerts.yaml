# Alert rules for Prometheus. Members with the same "job" label are treated as one cluster. The thresholds match
# "pharos doctor", and the rules wait longer than a restart takes. To install them, see docs/operate/monitoring.md.
# Rules on etcd's metrics end with a line that keeps them from matching etcd clusters.
groups:
  - name: pharos-members
    rules:
      - alert: PharosNoLeader
        expr: |
          etcd_server_has_leader == 0
          and on (job) pharos_build_info
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} has no leader"
          description: >-
            Clients of this member can neither write nor renew leases. Start the members that are down.
            Run: pharos doctor
          runbook_url: file:///opt/pharos/docs/operate/monitoring.md#pharosnoleader
      - alert: PharosMemberDown
        expr: |
          (count by (job, Remote) (etcd_network_known_peers == 1)
           unless on (job, Remote) (etcd_network_active_peers == 1)
           unless on (job, Remote) label_replace(etcd_server_id, "Remote", "$1", "server_id", "(.*)"))
          and on (job) pharos_build_info
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "Member {{ $labels.Remote }} is unreachable from all other members"
          description: >-
            Another failure may stop the cluster. Start or replace the member. For its name, run: pharos doctor
            If it is gone permanently, as after kubectl scale, run: pharos cluster remove {{ $labels.Remote }}
          runbook_url: file:///opt/pharos/docs/operate/monitoring.md#pharosmemberdown
      - alert: PharosTargetDown
        expr: |
          up == 0 and on (job, instance) (
            last_over_time(pharos_build_info[7d])
            or on (job, instance) last_over_time(pharos_agent_rejections[7d])
            or on (job, instance) last_over_time(haproxy_template_healthy[7d]))
        for: 3m
        labels: {severity: critical}
        annotations:
          summary: "Prometheus cannot scrape {{ $labels.instance }}"
          description: "A member, an agent or haproxy-template is down or hung. Check its log, and restart the process."
          runbook_url: file:///opt/pharos/docs/operate/monitoring.md#pharostargetdown
      - alert: PharosClusterGone
        expr: count by (job) (last_over_time(pharos_build_info[1d])) unless count by (job) (pharos_build_info)
        for: 3m
        labels: {severity: critical}
        annotations:
          summary: "No member of {{ $labels.job }} is reporting metrics"
          description: "All members are down, or their pods are gone or pending. Start them, and run: pharos doctor"
          runbook_url: file:///opt/pharos/docs/operate/monitoring.md#pharosclustergone
      - alert: PharosMemberStalled
        expr: |
          (etcd_server_proposals_applied_total
             < on (job) group_left max by (job) (etcd_server_proposals_committed_total offset 1m)
           or (rate(etcd_server_proposals_failed_total[1m]) > 0 and delta(etcd_server_proposals_applied_total[1m]) == 0
             and etcd_server_has_leader == 1))
          and on (job) pharos_build_info
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} is stalled, or more than a minute behind"
          description: "Writes through this member fail. Its disk may be hung. Run: pharos doctor"
          runbook_url: file:///opt/pharos/docs/operate/monitoring.md#pharosmemberstalled
      - alert: PharosLeaderChanges
        expr: |
          increase(etcd_server_leader_changes_seen_total[15m]) > 6
          and on (job) pharos_build_info
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has seen frequent leader changes"
          description: "A disk or the network is too slow, or the CPUs are overloaded. Run: pharos doctor"
          runbook_url: file:///opt/pharos/docs/operate/monitoring.md#pharosleaderchanges
      - alert: PharosDiskSlow
        expr: |
          rate(etcd_disk_wal_fsync_duration_seconds_sum[1m])
            / rate(etcd_disk_wal_fsync_duration_seconds_count[1m]) > 0.05
          and on (job) pharos_build_info
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "The disk of {{ $labels.instance }} takes {{ $value | humanizeDuration }} per write"
          description: >-
            Stop other processes that use the disk. If this member is the leader, transfer leadership. For the
            command, run: pharos doctor
          runbook_url: file:///opt/pharos/docs/operate/monitoring.md#pharosdiskslow
      - alert: PharosDiskFilling
        expr: |
          pharos_disk_free_bytes < clamp_max(pharos_disk_size_bytes / 4, 2^30)
          or (pharos_disk_free_bytes < 8 * (pharos_disk_free_bytes offset 30m - pharos_disk_free_bytes)
            and pharos_disk_free_bytes < pharos_disk_size_bytes / 2)
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The disk of {{ $labels.instance }} is nearly full, or will be full within four hours"
          description: "A member stops when its disk is full. Find out what is filling the disk, and free some space."
          runbook_url: file:///opt/pharos/docs/operate/monitoring.md#pharosdiskfilling
      - alert: PharosDiskNearlyFull
        expr: pharos_disk_free_bytes < clamp_max(pharos_disk_size_bytes / 10, 2^28)
        labels: {severity: critical}
        annotations:
          summary: "The disk of {{ $labels.instance }} has only {{ $value | humanize1024 }}B left"
          description: "The member stops as soon as a write fails. Free some space now."
          runbook_url: file:///opt/pharos/docs/operate/monitoring.md#pharosdisknearlyfull
      - alert: PharosNetworkSlow
        expr: |
          rate(etcd_network_peer_round_trip_time_seconds_sum[1m])
            / rate(etcd_network_peer_round_trip_time_seconds_count[1m]) > 0.15
          and on (job) pharos_build_info
        for: 3m
        labels: {severity: warning}
        annotations:
          summary: >-
            A round trip from {{ $labels.instance }} to member {{ $labels.To }} takes {{ $value | humanizeDuration
            }}
          description: "Check the network, and the load of both machines. Run: pharos doctor"
          runbook_url: file:///opt/pharos/docs/operate/monitoring.md#pharosnetworkslow
      - alert: PharosDataCorrupt
        expr: |
          max by (job) (etcd_debugging_server_alarms{alarm_type="CORRUPT"}) == 1
          and on (job) pharos_build_info
        labels: {severity: critical}
        annotations:
          summary: "The members have different data, and requests are rejected"
          description: "Replace the member whose data differs, and disarm the alarm. To identify it, run: pharos doctor"
          runbook_url: file:///opt/pharos/docs/operate/monitoring.md#pharosdatacorrupt
      - alert: PharosVersionsDiffer
        expr: count by (job) (count by (job, version, commit) (pharos_build_info)) > 1
        for: 2h
        labels: {severity: warning}
        annotations:
          summary: "The members run different versions"
          description: "Finish the upgrade. For the versions, run: pharos doctor"
          runbook_url: file:///opt/pharos/docs/operate/monitoring.md#pharosversionsdiffer
      - alert: PharosCertificateExpires
        expr: pharos_tls_certificate_expiry_timestamp_seconds - time() < 30 * 86400
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "A certificate of {{ $labels.instance }} expires in {{ $value | humanizeDuration }}"
          description: >-
            Replace the file of the {{ $labels.use }} certificate for {{ $labels.for }}. The member reloads it without a
            restart.
          runbook_url: file:///opt/pharos/docs/operate/monitoring.md#pharoscertificateexpires
      - alert: PharosCertificateNotLoaded
        expr: pharos_tls_reload_failed == 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} cannot load its new TLS files"
          description: "The member keeps its old certificates, but would fail to restart. See its log for the reason."
          runbook_url: file:///opt/pharos/docs/operate/monitoring.md#pharoscertificatenotloaded
      - alert: PharosTlsConnectionsRejected
        expr: sum by (job, instance) (rate(pharos_tls_rejected_connections_total[5m])) > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} keeps rejecting TLS connections"
          description: "A client or a member has a wrong, expired or revoked certificate. The log names its address."
          runbook_url: file:///opt/pharos/docs/operate/monitoring.md#pharostlsconnectionsrejected
      - alert: PharosAuditRecordsLost
        expr: sum by (job, instance) (increase(pharos_audit_records_lost_total[10m])) > 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has lost records of its audit log"
          description: "Check the disk of the audit log, and the log of the member."
          runbook_url: file:///opt/pharos/docs/operate/monitoring.md#pharosauditrecordslost
      - alert: PharosShareExceeded
        expr: sum by (job, instance) (rate(pharos_share_rejections_total[5m])) > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} keeps rejecting a client that exceeds its share of memory"
          description: "Find the client with: pharos top --sort rejected"
          runbook_url: file:///opt/pharos/docs/operate/monitoring.md#pharosshareexceeded
      - alert: PharosBackupOld
        expr: time() - max by (job) (max_over_time(pharos_backup_last_timestamp_seconds[1h])) > 3600
        for: 25h
        labels: {severity: warning}
        annotations:
          summary: "No backup has been taken for more than a day"
          description: "Fix the backup job, or run: pharos backup --to DIR"
          runbook_url: file:///opt/pharos/docs/operate/monitoring.md#pharosbackupold
      - alert: PharosBackupBehind
        expr: time() - (max by (job) (max_over_time(pharos_backup_restorable_timestamp_seconds[1d])) > 0) > 300
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "The continuous backup has stored nothing for more than five minutes"
          description: "Recent writes cannot be restored. See the log of pharos backup for the reason."
          runbook_url: file:///opt/pharos/docs/operate/monitoring.md#pharosbackupbehind
  - name: pharos-tenants
    rules:
      - alert: PharosStoreFull
        expr: |
          max by (job) (etcd_debugging_server_alarms{alarm_type="NOSPACE"}) == 1
          and on (job) pharos_build_info
        labels: {severity: critical}
        annotations:
          summary: >-
            The store is full: clients cannot write keys, register instances or acquire locks.
            {{ with printf "topk(1, sum by (tenant) (pharos_top_tenants{job=%q,measure='bytes_written_1h'}))" $labels.job | query }}The most bytes in the last hour came from {{ . | first | label "tenant" }}.{{ end }}
          description: >-
            Stop the client that filled the store, delete keys, and compact. To identify the client and get the
            commands, run: pharos doctor
          runbook_url: file:///opt/pharos/docs/operate/monitoring.md#pharosstorefull
      - alert: PharosStoreNearlyFull
        expr: |
          max by (job) (etcd_mvcc_db_total_size_in_use_in_bytes / (etcd_server_quota_backend_bytes > 0)) > 0.8
          and on (job) pharos_build_info
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: >-
            The store has reached {{ $value | humanizePercentage }} of its quota.
            {{ with printf "topk(1, sum by (tenant) (pharos_top_tenants{job=%q,measure='bytes_written_1h'}))" $labels.job | query }}The most bytes in the last hour came from {{ . | first | label "tenant" }}.{{ end }}
          description: >-
            Limit the client that is filling the store, delete keys, and compact. To identify the client and get the
            commands, run: pharos doctor
          runbook_url: file:///opt/pharos/docs/operate/monitoring.md#pharosstorenearlyfull
      - alert: PharosStoreFilling
        expr: |
          min by (job) (deriv(etcd_mvcc_db_total_size_in_use_in_bytes[1m]) * 3600
            / (etcd_server_quota_backend_bytes > 0)) > 0.7
          and on (job) pharos_build_info
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: >-
            The store is growing by {{ $value | humanizePercentage }} of its quota per hour.
            {{ with printf "topk(1, sum by (tenant) (pharos_top_tenants{job=%q,measure='bytes_written_1m'}))" $labels.job | query }}The most bytes come from {{ . | first | label "tenant" }}.{{ end }}
          description: >-
            The store will be full before its history can be compacted. To identify the client, run: pharos doctor
          runbook_url: file:///opt/pharos/docs/operate/monitoring.md#pharosstorefilling
      - alert: PharosMemoryNearlyFull
        expr: max by (job) (pharos_key_memory_bytes / pharos_key_memory_limit_bytes) > 0.8
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: >-
            Keys and leases use {{ $value | humanizePercentage }} of their memory limit.
            {{ with printf "topk(1, sum by (tenant) (pharos_top_tenants{job=%q,measure='writes_1h'}))" $labels.job | query }}The most writes in the last hour came from {{ . | first | label "tenant" }}.{{ end }}
          description: >-
            Delete keys and compact, or increase PHAROS_HEAP. To see who owns the keys, run:
            pharos top --once --sort keys
          runbook_url: file:///opt/pharos/docs/operate/monitoring.md#pharosmemorynearlyfull
      - alert: PharosCallsRejected
        expr: sum by (job) (rate(pharos_rejections_total[1m])) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: >-
            Calls are rejected because of a quota or lack of space.
            {{ with printf "topk(1, sum by (tenant) (pharos_top_tenants{job=%q,measure='rejected_1m'}))" $labels.job | query }}Most of the calls come from {{ . | first | label "tenant" }}.{{ end }}
          description: "Fix the client, or increase its quota. Run: pharos top --once --sort rejected"
          runbook_url: file:///opt/pharos/docs/operate/monitoring.md#pharoscallsrejected
      - alert: PharosLeasesLeak
        expr: |
          min by (job) (pharos_leases_without_keys)
            > 1000 + 2 * sum by (job) (pharos_connections{from="clients"})
        for: 3m
        labels: {severity: warning}
        annotations:
          summary: >-
            {{ $value }} leases have no keys.
            {{ with printf "topk(1, sum by (tenant) (pharos_top_tenants{job=%q,measure='leases_without_keys'}))" $labels.job | query }}Most of them belong to {{ . | first | label "tenant" }}.{{ end }}
          description: >-
            A client is probably granting leases without revoking them. To identify the client, run: pharos doctor
          runbook_url: file:///opt/pharos/docs/operate/monitoring.md#pharosleasesleak
      - alert: PharosHotKey
        expr: |
          rate(etcd_debugging_mvcc_events_total[1m]) >= 2000
          and rate(etcd_debugging_mvcc_events_total[1m]) >= 100 * deriv(etcd_debugging_mvcc_current_revision[1m])
          and on (job) pharos_build_info
        for: 3m
        labels: {severity: warning}
        annotations:
          summary: >-
            {{ $labels.instance }} sends {{ $value | humanize }} watch events per second, caused by few writes.
            {{ with printf "topk(1, sum by (tenant) (pharos_top_tenants{job=%q,measure='writes_1m'}))" $labels.job | query }}The most writes come from {{ . | first | label "tenant" }}.{{ end }}
          description: "Many clients watch a key that changes often. To identify the key, run: pharos doctor"
          runbook_url: file:///opt/pharos/docs/operate/monitoring.md#pharoshotkey
  - name: pharos-registry
    rules:
      - alert: PharosServiceUnavailable
        expr: max by (job, registry, service) (pharos_registry_reachable_instances) == 0
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "No instance of {{ $labels.service }} accepts calls in any site"
          description: "All instances are deregistered, unhealthy or drained. Run: pharos services events SERVICE"
          runbook_url: file:///opt/pharos/docs/operate/monitoring.md#pharosserviceunavailable
      - alert: PharosServiceInOtherSite
        expr: |
          max by (job, registry, service) (pharos_registry_available_instances) == 0
          and max by (job, registry, service) (pharos_registry_reachable_instances) > 0
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "Only another site serves {{ $labels.service }}"
          description: "No instance in this site accepts calls, so callers have failed over. Run: pharos sites list"
          runbook_url: file:///opt/pharos/docs/operate/monitoring.md#pharosserviceinothersite
      - alert: PharosInstancesExpire
        expr: max by (job, registry, service) (increase(pharos_registry_expiries_total[10m])) > 5
        labels: {severity: warning}
        annotations:
          summary: "Instances of {{ $labels.service }} keep expiring"
          description: "The instances crash, pause, or cannot reach the cluster. Check their logs. Run: pharos doctor"
          runbook_url: file:///opt/pharos/docs/operate/monitoring.md#pharosinstancesexpire
      - alert: PharosLinkStale
        expr: max by (job, site, prefix) (pharos_link_current) == 0
        for: 3m
        labels: {severity: warning}
        annotations:
          summary: "The copy of {{ $labels.prefix }} from site {{ $labels.site }} is out of date"
          description: "Calls may go to instances that no longer exist. For the reason, run: pharos sites list"
          runbook_url: file:///opt/pharos/docs/operate/monitoring.md#pharoslinkstale
      - alert: PharosAgentUnhealthy
        expr: pharos_agent_registry_age_seconds > 30 or max_over_time(pharos_agent_rejections[1m]) > 0
        for: 3m
        labels: {severity: critical}
        annotations:
          summary: "The cluster does not respond to agent {{ $labels.instance }}, or rejects its requests"
          description: >-
            The agent's DNS records or registrations are out of date. On its machine, run:
            pharos doctor --agent 127.0.0.1:23780
          runbook_url: file:///opt/pharos/docs/operate/monitoring.md#pharosagentunhealthy
      - alert: PharosAgentDefinitionProblem
        expr: pharos_agent_definitions_with_problems > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Agent {{ $labels.instance }} cannot register a service as defined"
          description: "On its machine, run: pharos doctor --agent 127.0.0.1:23780"
          runbook_url: file:///opt/pharos/docs/operate/monitoring.md#pharosagentdefinitionproblem
      - alert: PharosProxyBehind
        expr: haproxy_template_healthy == 0
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "Some registry changes have not been applied to HAProxy on {{ $labels.instance }}"
          description: "HAProxy keeps its last working configuration. On its machine, run: haproxy-template status"
          runbook_url: file:///opt/pharos/docs/operate/monitoring.md#pharosproxybehind
