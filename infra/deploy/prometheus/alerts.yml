# Alerts of a CyxCloud cluster. `severity: page` wants somebody now, `severity: ticket` in working hours.
# What to do is in `runbook`; commands are run where the operator's certificate is.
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
            More nodes are away than the storage class survives. `./cyxcloud node list` says which. Bring them back
            with their disks: their shards count again at once. Do not remove nodes and do not empty disks. What
            stays unreadable is named by `./cyxcloud verify`.
      - alert: CyxCloudDataAtRisk
        expr: sum by (class) (cyxcloud_cluster_chunks{state="critical"}) > 0
        for: 5m
        labels: {severity: page}
        annotations:
          summary: "{{ $value }} chunks of class {{ $labels.class }} do not survive another loss"
          runbook: >-
            Repair puts these before everything else. `./cyxcloud status` shows whether it gets on. If nothing is
            under repair, there is no node to take the shards: bring failed nodes back or add nodes.
      - alert: CyxCloudRedundancyReduced
        expr: sum by (class) (cyxcloud_cluster_chunks{state=~"degraded|critical"}) > 0
        for: 1h
        labels: {severity: ticket}
        annotations:
          summary: "{{ $value }} chunks of class {{ $labels.class }} have missed shards for an hour"
          runbook: >-
            A failed node may return within repair.grace, then its shards are rebuilt on others. After an hour
            there is either much to do (CyxCloudRepairFails is silent, the number falls) or no free node: a cluster needs
            a node more than the widest class has shards.
      - alert: CyxCloudUnavailable
        expr: max(cyxcloud_cluster_state) == 2
        for: 2m
        labels: {severity: page}
        annotations:
          summary: "Data cannot be read or written, or it is not known whether it can"
          runbook: >-
            `./cyxcloud status` gives the reasons, the worst first. If it cannot ask, look at the brokers, then at
            placement: /readyz on the metrics port of each process says what it lacks.
      - alert: CyxCloudNeedsOperator
        expr: max by (kind) (cyxcloud_cluster_alerts) > 0
        for: 1m
        labels: {severity: page}
        annotations:
          summary: "The cluster has an active alert of kind {{ $labels.kind }}"
          runbook: >-
            `./cyxcloud status` describes the condition and names the command that resolves it.
      - alert: CyxCloudNotWatched
        expr: absent(cyxcloud_cluster_state)
        for: 5m
        labels: {severity: page}
        annotations:
          summary: "Nobody looks at the whole cluster: the alerts on its data are blind"
          runbook: >-
            These figures come from the process that runs the console. Start it, or see why Prometheus does not
            reach it.
  - name: cyxcloud-processes
    rules:
      - alert: CyxCloudProcessDown
        expr: up{job="cyxcloud"} == 0
        for: 2m
        labels: {severity: ticket}
        annotations:
          summary: "{{ $labels.role }} at {{ $labels.instance }} does not answer"
          runbook: >-
            Look at the process and its log. One node, gateway or metadata instance that is away loses nothing;
            if the data suffers, another alert says so.
      - alert: CyxCloudMetadataBehind
        expr: max by (instance, table) (cyxcloud_metadata_behind_records) > 10000
        for: 2m
        labels: {severity: page}
        annotations:
          summary: "{{ $labels.instance }} has {{ $value }} records of {{ $labels.table }} still to fold"
          runbook: >-
            Reads wait until metadata has caught up. After a restart with lost state stores this ends by itself.
            Otherwise look at the CPU and disk of the instance, and in its log for a record that fails again and again.
      - alert: CyxCloudLogRefusesRecords
        expr: cyxcloud_kafka_producer_errors_rate > 0
        for: 2m
        labels: {severity: page}
        annotations:
          summary: "{{ $labels.role }} at {{ $labels.instance }} cannot append to the log"
          runbook: >-
            Writes are answered 503 meanwhile. Look at the brokers: are two of three replicas in sync, are their
            disks full?
      - alert: CyxCloudStreamThreadsFail
        expr: delta(cyxcloud_kafka_streams_threads_failed[10m]) > 2
        labels: {severity: ticket}
        annotations:
          summary: "Folds at {{ $labels.instance }} fail and start again"
          runbook: >-
            The log of the process has the fault. Without brokers this is normal; with them it is a full disk under the state stores,
            or a defect: keep the log.
      - alert: CyxCloudGarbageCollection
        expr: sum by (instance) (rate(jvm_gc_pause_seconds_sum[5m])) > 0.2
        for: 10m
        labels: {severity: ticket}
        annotations:
          summary: "{{ $labels.instance }} spends {{ $value | humanizePercentage }} of its time on garbage collection"
          runbook: >-
            The heap is too small for the load: raise -Xmx by CYXCLOUD_JAVA_OPTS, or lower ingest.bytesInFlightMax.
  - name: cyxcloud-nodes
    rules:
      - alert: CyxCloudDiskNotSound
        expr: cyxcloud_node_disk_state > 0
        for: 1m
        labels: {severity: ticket}
        annotations:
          summary: "Node {{ $labels.node }} has a disk that is full or broken"
          runbook: >-
            `./cyxcloud node show {{ $labels.node }}` has the reason. Full: add room, or nodes. Broken: replace the disk by an empty
            one and restart the node; what was on it is rebuilt by itself.
      - alert: CyxCloudNodeFull
        expr: cyxcloud_node_used_bytes / cyxcloud_node_capacity_bytes > 0.9
        for: 30m
        labels: {severity: ticket}
        annotations:
          summary: "Node {{ $labels.node }} is {{ $value | humanizePercentage }} full"
          runbook: >-
            `./cyxcloud rebalance status` shows whether the others are as full. If they are, add nodes; if not, balancing is under
            way or paused.
      - alert: CyxCloudCorruptShards
        expr: increase(cyxcloud_node_corrupt_shards_total[1d]) > 10
        labels: {severity: ticket}
        annotations:
          summary: "Scrubbing found {{ $value }} corrupt shards on node {{ $labels.node }} in a day"
          runbook: >-
            Each is rebuilt by itself. So many speak of a dying disk or bad memory: drain the node and test it.
      - alert: CyxCloudRepairFails
        expr: sum by (task) (rate(cyxcloud_repair_shards_total{outcome="failed"}[15m])) > 0
        for: 30m
        labels: {severity: ticket}
        annotations:
          summary: "Shards cannot be rebuilt or moved ({{ $labels.task }})"
          runbook: >-
            `./cyxcloud events --topic repair-events` has the reasons (RepairFailed): nodes that are full, busy or not reachable from
            the repair process.
  - name: cyxcloud-s3
    rules:
      - alert: CyxCloudS3Errors
        expr: >-
          sum(rate(cyxcloud_s3_requests_seconds_count{outcome=~"server_error|cut_off"}[5m]))
          / sum(rate(cyxcloud_s3_requests_seconds_count[5m])) > 0.01
        for: 5m
        labels: {severity: page}
        annotations:
          summary: "{{ $value | humanizePercentage }} of S3 requests fail"
          runbook: >-
            cyxcloud_s3_errors_total says with which code. ServiceUnavailable: too few nodes, or metadata does not answer.
            SlowDown: more load than fits. InternalError: the gateway's log has the fault beside the request id.
      - alert: CyxCloudS3SlowDown
        expr: sum by (instance) (rate(cyxcloud_s3_errors_total{code="SlowDown"}[5m])) > 1
        for: 10m
        labels: {severity: ticket}
        annotations:
          summary: "Gateway {{ $labels.instance }} turns requests away"
          runbook: >-
            It has more at once than it takes. Clients retry, so this is slowness, not loss. Add gateways, or raise
            ingest.bytesInFlightMax where there is memory.
      - alert: CyxCloudS3Slow
        expr: >-
          histogram_quantile(0.99,
          sum by (le) (rate(cyxcloud_s3_requests_seconds_bucket{operation="head_object"}[10m]))) > 0.5
        for: 10m
        labels: {severity: ticket}
        annotations:
          summary: "One of a hundred HeadObject takes longer than {{ $value | humanizeDuration }}"
          runbook: >-
            A HeadObject is one question to metadata. The dashboard shows where the time goes: metadata's questions, the
            brokers' acknowledgements, or a gateway without CPU.
