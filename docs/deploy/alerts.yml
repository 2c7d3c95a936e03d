# Rules for Prometheus; see docs/how-to/monitor.md. Each cluster is one job, whose name begins with "glasslog".
groups:
  - name: glasslog
    rules:
      - record: partition:high_watermark
        expr: max by (job, topic, partition) (kafka_topic_partition_current_offset)
      - record: partition:last_stable_offset
        expr: max by (job, topic, partition) (kafka_topic_partition_current_offset - kafka_cluster_partition_laststableoffsetlag)
      - record: group:offset
        expr: max by (job, consumergroup, topic, partition) (kafka_consumergroup_current_offset or glasslog_share_group_start_offset)
      # The two offsets come from different nodes, so their difference can be negative.
      - record: kafka_consumergroup_lag
        expr: clamp_min(partition:high_watermark - on (job, topic, partition) group_right group:offset, 0)

      - alert: NodeDown
        expr: up{job=~"glasslog.*"} == 0 or glasslog_ready == 0
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} is down or not ready."
          runbook_url: "{{ $externalLabels.glasslog_docs }}/how-to/runbooks.html#nodedown"

      - alert: NoController
        expr: sum by (job) (kafka_controller_kafkacontroller_activecontrollercount) != 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "The cluster has {{ $value }} active controllers instead of one."
          runbook_url: "{{ $externalLabels.glasslog_docs }}/how-to/runbooks.html#nocontroller"

      - alert: OfflinePartitions
        expr: max by (job) (kafka_controller_kafkacontroller_offlinepartitionscount) > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $value }} partitions have no leader."
          runbook_url: "{{ $externalLabels.glasslog_docs }}/how-to/runbooks.html#offlinepartitions"

      - alert: UnderMinIsr
        expr: sum by (job) (kafka_server_replicamanager_underminisrpartitioncount) > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $value }} partitions refuse writes with acks=all."
          runbook_url: "{{ $externalLabels.glasslog_docs }}/how-to/runbooks.html#underminisr"

      - alert: UnderReplicated
        expr: sum by (job) (kafka_server_replicamanager_underreplicatedpartitions) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} partitions have replicas that are out of sync."
          runbook_url: "{{ $externalLabels.glasslog_docs }}/how-to/runbooks.html#underreplicated"

      - alert: UncleanElection
        expr: increase(kafka_controller_controllerstats_uncleanleaderelections_total[30m]) > 0
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} has become a leader although it may lack records."
          runbook_url: "{{ $externalLabels.glasslog_docs }}/how-to/runbooks.html#uncleanelection"

      - alert: DiskFull
        expr: glasslog_log_directory_free_bytes < 0.1 * glasslog_log_directory_size_bytes or glasslog_log_directory_full == 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.directory }} on {{ $labels.instance }} is full or nearly full."
          runbook_url: "{{ $externalLabels.glasslog_docs }}/how-to/runbooks.html#diskfull"

      - alert: DiskStalled
        expr: glasslog_log_directory_stalled == 1 or increase(glasslog_log_directory_stalls_total[10m]) > 0
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.directory }} on {{ $labels.instance }} has stopped responding."
          runbook_url: "{{ $externalLabels.glasslog_docs }}/how-to/runbooks.html#diskstalled"

      - alert: StorageOffline
        expr: kafka_log_logmanager_offlinelogdirectorycount > 0 or kafka_server_replicamanager_offlinereplicacount > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "A log directory or a replica on {{ $labels.instance }} has failed."
          runbook_url: "{{ $externalLabels.glasslog_docs }}/how-to/runbooks.html#storageoffline"

      - alert: DamageFound
        expr: glasslog_storage_damaged_replicas > 0 or increase(glasslog_storage_damage_found_total[60m]) > 0
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has found a damaged file."
          runbook_url: "{{ $externalLabels.glasslog_docs }}/how-to/runbooks.html#damagefound"

      - alert: CompactionFailed
        expr: kafka_log_logcleanermanager_uncleanable_partitions_count > 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} cannot compact {{ $value }} replicas."
          runbook_url: "{{ $externalLabels.glasslog_docs }}/how-to/runbooks.html#compactionfailed"

      - alert: StoreErrors
        expr: >-
          increase(kafka_server_brokertopicmetrics_remotecopyerrors_total[3m])
          + increase(kafka_server_brokertopicmetrics_remotefetcherrors_total[3m]) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Tiered storage keeps failing on {{ $labels.instance }}."
          runbook_url: "{{ $externalLabels.glasslog_docs }}/how-to/runbooks.html#storeerrors"

      - alert: TieredMetadataLost
        expr: increase(glasslog_unlisted_segments_total[3m]) > 0
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} finds segments in the store that have no metadata."
          runbook_url: "{{ $externalLabels.glasslog_docs }}/how-to/runbooks.html#tieredmetadatalost"

      - alert: LongTransaction
        expr: partition:last_stable_offset < partition:high_watermark and changes(partition:last_stable_offset[3m]) == 0
        for: 3m
        labels: {severity: warning}
        annotations:
          summary: "An open transaction holds up the consumers of {{ $labels.topic }}-{{ $labels.partition }}."
          runbook_url: "{{ $externalLabels.glasslog_docs }}/how-to/runbooks.html#longtransaction"

      - alert: GroupStalled
        expr: >-
          sum by (job, consumergroup, topic) (kafka_consumergroup_lag
          and delta(kafka_consumergroup_lag[10m]) > 0 and changes(group:offset[5m]) == 0)
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The group {{ $labels.consumergroup }} has stopped reading {{ $labels.topic }}."
          runbook_url: "{{ $externalLabels.glasslog_docs }}/how-to/runbooks.html#groupstalled"

      - alert: LimitNear
        expr: glasslog_limit_used / glasslog_limit_max > 0.8
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} uses {{ $value | humanizePercentage }} of the limit {{ $labels.limit }}."
          runbook_url: "{{ $externalLabels.glasslog_docs }}/how-to/runbooks.html#limitnear"

      - alert: FailedLogins
        expr: sum by (job) (increase(kafka_server_socket_server_metrics_failed_authentication_total[3m])) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Logins keep failing."
          runbook_url: "{{ $externalLabels.glasslog_docs }}/how-to/runbooks.html#failedlogins"

      - alert: DeniedRequests
        expr: sum by (job, error) (increase(kafka_network_requestmetrics_errors_total{error=~".*_AUTHORIZATION_FAILED"}[3m])) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Requests keep failing with {{ $labels.error }}."
          runbook_url: "{{ $externalLabels.glasslog_docs }}/how-to/runbooks.html#deniedrequests"

      - alert: CertificateExpiring
        expr: glasslog_certificate_expiry_timestamp_seconds - time() < 14 * 86400
        labels: {severity: warning}
        annotations:
          summary: "The certificate of {{ $labels.listener }} on {{ $labels.instance }} has less than 14 days left."
          runbook_url: "{{ $externalLabels.glasslog_docs }}/how-to/runbooks.html#certificateexpiring"
