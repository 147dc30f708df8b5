# CyxCloud alerts. `severity: page` needs immediate action; `severity: ticket` can wait for working hours.
# `runbook` describes the action. Run its commands on a machine that has the operator certificate.
groups:
  - name: cyxcloud-data
    rules:
      - alert: CyxCloudDataUnreadable
        expr: sum by (class) (cyxcloud_cluster_chunks{state="lost"}) > 0
        for: 1m
        labels: {severity: page}
        annotations:
          summary: "{{ $value }} chunks of class {{ $labels.class }} cannot be read"
          runbook: >-
            More disks are unavailable than the storage class tolerates. Find them with `./cyxcloud machine --disks` and bring
            them back; their shards become available immediately. Do not remove or wipe disks.
            `./cyxcloud verify` lists the data that remains unreadable.
      - alert: CyxCloudDataAtRisk
        expr: sum by (class) (cyxcloud_cluster_chunks{state="critical"}) > 0
        for: 5m
        labels: {severity: page}
        annotations:
          summary: "{{ $value }} chunks of class {{ $labels.class }} cannot tolerate another shard loss"
          runbook: >-
            These chunks have the highest repair priority. Check progress with `./cyxcloud status`. If no repair is
            running, no disk can accept the shards. Restore failed disks or add disks.
      - alert: CyxCloudRedundancyReduced
        expr: sum by (class) (cyxcloud_cluster_chunks{state=~"degraded|critical"}) > 0
        for: 1h
        labels: {severity: ticket}
        annotations:
          summary: "{{ $value }} chunks of class {{ $labels.class }} have been missing shards for an hour"
          runbook: >-
            If a failed disk does not return within repair.grace, its shards are rebuilt on other disks. After an hour,
            either the backlog is large (the count is falling and CyxCloudRepairFails is not firing) or there is no spare
            disk. A cluster needs one more disk than its widest storage class has shards. The class BACKUP counts
            unreadable files of the log's backup or archive, which `./cyxcloud verify` lists.
      - alert: CyxCloudRedundancyUnknown
        expr: count(cyxcloud_cluster_chunks{state="unknown"}) > 0
        for: 30m
        labels: {severity: page}
        annotations:
          summary: "The chunk counts have been incomplete for 30 minutes, and may omit unreadable data"
          runbook: >-
            `./cyxcloud verify` lists the data that is unreadable. The counts wait for the scan of a disk that failed or
            returned, or for garbage collection after the metadata was rebuilt.
      - alert: CyxCloudUnavailable
        expr: max(cyxcloud_cluster_state) == 2
        for: 2m
        labels: {severity: page}
        annotations:
          summary: "Data cannot be read or written, or availability is unknown"
          runbook: >-
            `./cyxcloud status` lists the causes, most severe first. If the command fails, check the brokers and then
            metadata. /readyz on each process's metrics port reports why the process is not ready.
      - alert: CyxCloudNeedsOperator
        expr: max by (kind) (cyxcloud_cluster_alerts{kind!~"replication_failing|replication_exceptions"}) > 0
        for: 1m
        labels: {severity: page}
        annotations:
          summary: "The cluster has an active alert of kind {{ $labels.kind }}"
          runbook: >-
            `./cyxcloud status` describes the condition and names the command that resolves it.
      - alert: CyxCloudReplicationNeedsOperator
        expr: max by (kind) (cyxcloud_cluster_alerts{kind=~"replication_failing|replication_exceptions"}) > 0
        for: 15m
        labels: {severity: ticket}
        annotations:
          summary: "The cluster has an active alert of kind {{ $labels.kind }}"
          runbook: >-
            `./cyxcloud job replication` shows the failure and lists the exceptions.
      - alert: CyxCloudLogBackupBehind
        expr: max(cyxcloud_log_recovery_point_age_seconds) > 600 or max(cyxcloud_log_backup_failing) > 0
        for: 10m
        labels: {severity: ticket}
        annotations:
          summary: "The event log is not being backed up or checkpointed"
          runbook: >-
            `./cyxcloud log` shows the failure. Until it ends, the log grows, and losing all brokers loses the
            changes since the recovery point. The usual causes are too few disks and a missing key file.
      - alert: CyxCloudLogTooLarge
        expr: max(cyxcloud_log_bytes / cyxcloud_log_bytes_max) > 1.5
        for: 30m
        labels: {severity: ticket}
        annotations:
          summary: "The event log is at {{ $value | humanizePercentage }} of log.retentionSize"
          runbook: >-
            Check that a repair process runs, because its unread events are not truncated. Then run
            `./cyxcloud log checkpoint --truncate`.
      - alert: CyxCloudNotWatched
        expr: absent(cyxcloud_cluster_state)
        for: 5m
        labels: {severity: page}
        annotations:
          summary: "Cluster-wide metrics are missing, so data alerts cannot fire"
          runbook: >-
            The console process exports these metrics. Start it, or find out why Prometheus cannot scrape it.
  - name: cyxcloud-processes
    rules:
      - alert: CyxCloudProcessDown
        expr: up{job="cyxcloud"} == 0
        for: 2m
        labels: {severity: ticket}
        annotations:
          summary: "{{ $labels.role }} at {{ $labels.instance }} is not responding"
          runbook: >-
            Check the process and its log. One unavailable disk, gateway or metadata instance causes no data loss.
            A separate alert fires if data is affected.
      - alert: CyxCloudMetadataBehind
        expr: max by (instance, table) (cyxcloud_metadata_lag_records) > 10000
        for: 2m
        labels: {severity: page}
        annotations:
          summary: "{{ $labels.instance }} is {{ $value }} records behind on {{ $labels.table }}"
          runbook: >-
            Reads wait until metadata has caught up. After a restart with lost state stores, this resolves on its own.
            Otherwise check the instance's CPU and disk, and search its log for a record that fails repeatedly.
      - alert: CyxCloudLogRefusesRecords
        expr: cyxcloud_kafka_producer_errors_rate > 0
        for: 2m
        labels: {severity: page}
        annotations:
          summary: "{{ $labels.role }} at {{ $labels.instance }} cannot append to the event log"
          runbook: >-
            Writes fail with 503 until this is resolved. Check that two of three replicas are in sync and that the
            brokers' disks are not full.
      - alert: CyxCloudConsumerSkippedRecords
        expr: increase(cyxcloud_kafka_consumer_skipped_offsets_total[1h]) > 0
        labels: {severity: ticket}
        annotations:
          summary: "{{ $labels.role }} at {{ $labels.instance }} missed records that were deleted before it read them"
          runbook: >-
            Search the process log for "skips offsets" to find the consumer and the range. Stored objects are not
            affected, but notifications or access log lines may be missing. Raise log.archiveRetention if the
            consumer was down for longer than that.
      - alert: CyxCloudStreamThreadsFail
        expr: delta(cyxcloud_kafka_streams_threads_failed[10m]) > 2
        labels: {severity: ticket}
        annotations:
          summary: "Stream threads at {{ $labels.instance }} keep failing and restarting"
          runbook: >-
            Find the error in the process log. This is expected while the brokers are unavailable. Otherwise the state
            store disk is full or there is a bug; keep the log.
      - alert: CyxCloudGarbageCollection
        expr: sum by (instance) (rate(jvm_gc_pause_seconds_sum[5m])) > 0.2
        for: 10m
        labels: {severity: ticket}
        annotations:
          summary: "{{ $labels.instance }} spends {{ $value | humanizePercentage }} of its time on garbage collection"
          runbook: >-
            The heap is too small for the load: raise -Xmx through CYXCLOUD_JAVA_OPTS, or lower ingest.bytesInFlightMax.
  - name: cyxcloud-disks
    rules:
      - alert: CyxCloudDiskNotSound
        expr: cyxcloud_disk_state > 0
        for: 1m
        labels: {severity: ticket}
        annotations:
          summary: "Disk {{ $labels.disk }} is full or broken"
          runbook: >-
            `./cyxcloud machine {{ $labels.disk }}` shows the cause. If the disk is full, add capacity. If it
            is broken, replace it with an empty disk (restart a separate role). Its shards are rebuilt automatically.
      - alert: CyxCloudDiskFull
        expr: cyxcloud_disk_used_bytes / cyxcloud_disk_capacity_bytes > 0.9
        for: 30m
        labels: {severity: ticket}
        annotations:
          summary: "Disk {{ $labels.disk }} is {{ $value | humanizePercentage }} full"
          runbook: >-
            `./cyxcloud rebalance` shows whether the other disks are equally full. If so, add disks. Otherwise
            rebalancing is in progress or paused.
      - alert: CyxCloudCorruptShards
        expr: increase(cyxcloud_disk_corrupt_shards_total[1d]) > 10
        labels: {severity: ticket}
        annotations:
          summary: "Scrubbing found {{ $value }} corrupt shards on disk {{ $labels.disk }} in a day"
          runbook: >-
            The shards are rebuilt automatically. This many suggests a failing disk or bad memory. Drain and test the disk.
      - alert: CyxCloudRepairFails
        expr: sum by (task) (rate(cyxcloud_repair_shards_total{outcome="failed"}[15m])) > 0
        for: 30m
        labels: {severity: ticket}
        annotations:
          summary: "Shards cannot be rebuilt or moved ({{ $labels.task }})"
          runbook: >-
            `./cyxcloud events --topic repair-events` shows the causes (RepairFailed): disks that are full, busy or
            unreachable from the repair process.
  - name: cyxcloud-s3
    rules:
      - alert: CyxCloudAccessLogsLost
        expr: sum(increase(cyxcloud_s3_log_objects_lost_total[2h])) > 0
        labels: {severity: ticket}
        annotations:
          summary: "A target bucket rejects server access logs"
          runbook: >-
            The gateway's log names the bucket and the cause. If it is full, raise its quota or delete old logs.
      - alert: CyxCloudS3Errors
        expr: >-
          sum(rate(cyxcloud_s3_requests_seconds_count{outcome=~"server_error|incomplete"}[5m]))
          / sum(rate(cyxcloud_s3_requests_seconds_count[5m])) > 0.01
        for: 5m
        labels: {severity: page}
        annotations:
          summary: "{{ $value | humanizePercentage }} of S3 requests fail"
          runbook: >-
            cyxcloud_s3_errors_total shows the error codes. ServiceUnavailable means too few disks or unresponsive metadata.
            SlowDown means overload. For InternalError, search the gateway's log for the request id.
      - alert: CyxCloudS3SlowDown
        expr: sum by (instance) (rate(cyxcloud_s3_errors_total{code="SlowDown"}[5m])) > 1
        for: 10m
        labels: {severity: ticket}
        annotations:
          summary: "Gateway {{ $labels.instance }} is throttling requests"
          runbook: >-
            The gateway is at its in-flight limit. Clients retry, so latency rises but no data is lost. Add gateways, or
            raise ingest.bytesInFlightMax if memory allows.
      - alert: CyxCloudS3Slow
        expr: >-
          histogram_quantile(0.99,
          sum by (le) (rate(cyxcloud_s3_requests_seconds_bucket{operation="head_object"}[10m]))) > 0.5
        for: 10m
        labels: {severity: ticket}
        annotations:
          summary: "HeadObject p99 latency is {{ $value | humanizeDuration }}"
          runbook: >-
            HeadObject makes a single metadata query. Use the dashboard to find the bottleneck: metadata queries,
            broker acknowledgements or gateway CPU.
      - alert: CyxCloudTransitionsFailing
        expr: increase(cyxcloud_transition_failures_total[2h]) > 0
        for: 4h
        labels: {severity: ticket}
        annotations:
          summary: "Lifecycle transitions on {{ $labels.instance }} keep failing"
          runbook: >-
            Objects stay in their old class, and in a versioned bucket they do not expire before they have moved. The
            worker's log gives the cause. Run `cyxcloud classes` to check that the target class fits the cluster.
      - alert: CyxCloudNoWorker
        expr: absent(cyxcloud_packer_versions_total)
        for: 15m
        labels: {severity: ticket}
        annotations:
          summary: "No worker is running"
          runbook: >-
            No job runs, so small objects exist only in the log and purges cannot finish. Start a worker, or find out
            why Prometheus cannot scrape it.
      - alert: CyxCloudPackerFailing
        expr: increase(cyxcloud_packer_failures_total[1h]) > 0
        for: 2h
        labels: {severity: ticket}
        annotations:
          summary: "The background packer on {{ $labels.instance }} keeps failing"
          runbook: >-
            Until it succeeds, small objects exist only in the log, and purged objects remain in their packs. The
            worker's log gives the cause. Run `cyxcloud status` to check that enough disks accept shards.
      - alert: CyxCloudReplicationBehind
        expr: time() - max by (bucket) (cyxcloud_replication_recovery_point_seconds) > 900
        for: 1h
        labels: {severity: ticket}
        annotations:
          summary: "The replica of {{ $labels.bucket }} is more than 15 minutes behind"
          runbook: >-
            A failover would lose the writes since the recovery point. Run `cyxcloud job` for the
            backlog and the latest failure. This is expected during the first copy of a large bucket.
      - alert: CyxCloudSnapshotScheduleFailing
        expr: cyxcloud_snapshot_schedules_failing > 0
        for: 30m
        labels: {severity: ticket}
        annotations:
          summary: "Scheduled snapshots are not being taken"
          runbook: >-
            `cyxcloud job` names the bucket and the cause. A bucket can have 500 snapshots and forks, and gets no
            snapshots while it reads through to the source of a migration.
