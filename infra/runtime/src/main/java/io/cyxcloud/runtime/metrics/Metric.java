package io.cyxcloud.runtime.metrics;

import io.micrometer.core.instrument.Tags;
import java.util.List;
import java.util.Locale;

/**
 * The catalogue of CyxCloud's Prometheus metrics. The metrics reference is generated from it. Label
 * values must come from bounded sets, such as disks or partitions, and never from bucket or key
 * names.
 */
public enum Metric {
    S3_REQUESTS(
            Type.HISTOGRAM,
            "operation outcome",
            "S3 request latency, from the request headers to the last response byte"),
    S3_ERRORS(Type.COUNTER, "code", "S3 error responses, by error code"),
    S3_RECEIVED_BYTES(Type.COUNTER, "", "Bytes received in S3 requests"),
    S3_SENT_BYTES(Type.COUNTER, "", "Bytes sent in S3 responses"),
    S3_ACCESS_RECORDS_LOST(
            Type.COUNTER, "", "Access log records that could not be written to cyx.access-log"),
    S3_LOG_OBJECTS_LOST(
            Type.COUNTER, "", "Server access log objects that their target bucket rejected"),
    S3_IN_FLIGHT(Type.GAUGE, "", "S3 requests in flight"),
    S3_IN_FLIGHT_MAX(Type.GAUGE, "", "Limit on S3 requests in flight; further requests are queued"),
    S3_QUEUED(Type.GAUGE, "", "S3 requests that wait for admission; they get SlowDown after 5 s"),
    S3_CONNECTIONS(Type.GAUGE, "", "Open S3 client connections"),
    S3_MEMORY_FREE_BYTES(
            Type.GAUGE,
            "",
            "Unused part of ingest.bytesInFlightMax; at 0, requests are rejected with SlowDown"),
    PACKER_VERSIONS(
            Type.COUNTER, "", "Object versions that the background packer moved into new packs"),
    PACKER_WRITTEN_BYTES(
            Type.COUNTER,
            "",
            "Bytes of the packs that the background packer wrote, without parity"),
    PACKER_FAILURES(
            Type.COUNTER, "", "Reads, writes and passes of the background packer that failed"),
    TRANSITION_VERSIONS(
            Type.COUNTER,
            "",
            "Object versions that lifecycle rules moved to another storage class"),
    TRANSITION_WRITTEN_BYTES(
            Type.COUNTER, "", "Bytes that lifecycle transitions copied, without parity"),
    TRANSITION_FAILURES(
            Type.COUNTER, "", "Reads, writes and passes of lifecycle transitions that failed"),
    CLUSTER_STATE(
            Type.GAUGE,
            "",
            "Cluster state as in 'cyxcloud status'. 0: healthy, 1: degraded, 2: unavailable"),
    CLUSTER_CHUNKS(
            Type.GAUGE,
            "class available state",
            "Chunks by storage class, available shards and state; unknown replaces healthy during a recount"),
    CLUSTER_REENCODE_PENDING_BYTES(
            Type.GAUGE,
            "",
            "Data that is still to be re-encoded with the current scheme, without parity"),
    MIGRATION_VERSIONS(Type.COUNTER, "", "Versions and delete markers that migrations have copied"),
    MIGRATION_BYTES(Type.COUNTER, "", "Size of the versions that migrations have copied"),
    MIGRATION_PROBLEMS(Type.COUNTER, "", "Keys and settings that migrations could not copy"),
    REPLICATION_RECOVERY_POINT_SECONDS(
            Type.GAUGE,
            "bucket",
            "Unix time before which every selected write is at the target or is an exception; 0 if there is none yet"),
    REPLICATION_PENDING_VERSIONS(
            Type.GAUGE, "bucket", "Versions and delete markers that await replication"),
    REPLICATION_PENDING_BYTES(Type.GAUGE, "bucket", "Size of the versions that await replication"),
    REPLICATION_FAILED_VERSIONS(Type.GAUGE, "bucket", "Versions whose last replication failed"),
    SNAPSHOTS(Type.GAUGE, "", "Snapshots of all buckets"),
    FORKS(Type.GAUGE, "", "Forks of all buckets"),
    SNAPSHOT_SCHEDULES_FAILING(Type.GAUGE, "", "Snapshot schedules whose last run failed"),
    CLUSTER_DISKS(Type.GAUGE, "health", "Disks by health"),
    CLUSTER_DISK_USED_BYTES(Type.GAUGE, "disk", "Bytes stored on each disk"),
    CLUSTER_DISK_CAPACITY_BYTES(Type.GAUGE, "disk", "Storage capacity of each disk"),
    CLUSTER_ALERTS(
            Type.GAUGE, "kind", "Active alerts by kind; 'cyxcloud status' shows their messages"),
    CLUSTER_REPAIRS(Type.GAUGE, "", "Chunks being repaired or moved, according to the log"),
    CLUSTER_PURGES_PENDING(Type.GAUGE, "", "Purges whose data may still be on a disk"),
    CLUSTER_PURGE_AGE_SECONDS(
            Type.GAUGE, "", "Age of the oldest pending purge; 0 if there is none"),
    CLUSTER_OBJECTS(Type.GAUGE, "", "Number of current object versions"),
    CLUSTER_STORED_BYTES(Type.GAUGE, "", "Logical size of all objects"),
    LOG_BYTES(Type.GAUGE, "", "Size of the truncated topics and changelogs, per replica"),
    LOG_BYTES_MAX(Type.GAUGE, "", "Value of log.retentionSize"),
    LOG_CHECKPOINT_BYTES(
            Type.GAUGE, "", "Size of the newest checkpoint, without second copies and parity"),
    LOG_CHECKPOINT_WRITTEN_BYTES(
            Type.COUNTER,
            "",
            "Bytes written to the files of checkpoints, with second copies, without parity"),
    LOG_CHECKPOINT_AGE_SECONDS(
            Type.GAUGE, "", "Age of the newest verified checkpoint; it grows on an idle cluster"),
    LOG_RECOVERY_POINT_AGE_SECONDS(
            Type.GAUGE, "", "Age of the oldest change that the loss of all brokers could lose"),
    LOG_BACKUP_FAILING(
            Type.GAUGE, "", "1 if the last attempt to back up, checkpoint or truncate failed"),
    METADATA_QUERIES(
            Type.HISTOGRAM,
            "query outcome",
            "Metadata query latency, including the wait for the fold to catch up with the log"),
    METADATA_APPLIED_OFFSET(
            Type.GAUGE,
            "table partition",
            "Last applied offset of each partition that this instance serves"),
    METADATA_LAG_RECORDS(
            Type.GAUGE,
            "table partition",
            "Records in the log that the partition has not yet applied"),
    DISK_OPERATIONS(
            Type.HISTOGRAM,
            "disk operation outcome",
            "Shard operation latency, excluding network time"),
    DISK_WRITTEN_BYTES(Type.COUNTER, "disk", "Shard bytes written"),
    DISK_READ_BYTES(Type.COUNTER, "disk", "Shard bytes read"),
    DISK_CAPACITY_BYTES(Type.GAUGE, "disk", "Storage capacity of the disk"),
    DISK_USED_BYTES(Type.GAUGE, "disk", "Size of the disk's segment files, including garbage"),
    DISK_IN_FLIGHT(Type.GAUGE, "disk", "Shard requests in flight"),
    DISK_STATE(
            Type.GAUGE,
            "disk",
            "Disk health. 0: all disks are healthy, 1: a disk is degraded, 2: no disk is writable"),
    DISK_CORRUPT_SHARDS(Type.COUNTER, "disk", "Corrupt shards found by scrubbing"),
    DISK_REJECTED(
            Type.COUNTER,
            "disk reason",
            "Requests and connections rejected before any disk access, by reason"),
    REPAIR_IN_FLIGHT(Type.GAUGE, "", "Chunks that this agent is currently repairing or moving"),
    REPAIR_CHUNKS(Type.HISTOGRAM, "", "Duration of chunk repairs and moves, regardless of outcome"),
    REPAIR_SHARDS(Type.COUNTER, "task outcome", "Shard rebuilds and moves, by outcome"),
    REPAIR_WRITTEN_BYTES(Type.COUNTER, "task", "Shard bytes written by rebuilds and moves"),
    PROJECTION_LAG_RECORDS(
            Type.GAUGE,
            "",
            "Records in the log that are not yet applied to the PostgreSQL tables; NaN if unknown"),
    RELAY_DISKS(Type.GAUGE, "", "Disks reachable through this relay"),
    RELAY_CONNECTIONS(Type.GAUGE, "", "Open relayed connections to disks"),
    RELAY_FORWARDED_BYTES(Type.COUNTER, "direction", "Bytes forwarded, by direction"),
    RELAY_REJECTED(Type.COUNTER, "reason", "Connections that the relay rejected, by reason"),
    MEMORY_BUDGET_BYTES(
            Type.GAUGE,
            "",
            "Memory that the process plans to use at most: heap, buffers, caches and the JVM"),
    KAFKA_PRODUCER_RECORDS_RATE(Type.GAUGE, "", "Records sent per second by all producers"),
    KAFKA_PRODUCER_ERRORS_RATE(Type.GAUGE, "", "Record sends that failed, per second"),
    KAFKA_PRODUCER_LATENCY_SECONDS(
            Type.GAUGE, "", "Mean broker acknowledgement latency of the slowest producer"),
    KAFKA_PRODUCER_QUEUE_SECONDS(
            Type.GAUGE,
            "",
            "Mean time that records wait in the send buffer of the slowest producer"),
    KAFKA_CONSUMER_RECORDS_RATE(Type.GAUGE, "", "Records consumed per second by all consumers"),
    KAFKA_CONSUMER_LAG_RECORDS(Type.GAUGE, "", "Largest consumer lag on any partition, in records"),
    KAFKA_CONSUMER_SKIPPED_OFFSETS(
            Type.COUNTER, "", "Offsets that were deleted before a consumer read them"),
    KAFKA_STREAMS_PROCESS_SECONDS(
            Type.GAUGE, "", "Mean record processing time of the slowest stream thread"),
    KAFKA_STREAMS_COMMIT_SECONDS(Type.GAUGE, "", "Mean commit time of the slowest stream thread"),
    KAFKA_STREAMS_THREADS_FAILED(Type.GAUGE, "", "Stream threads that have failed since startup");

    /** The Prometheus metric type. Histograms measure seconds. */
    public enum Type {
        COUNTER,
        GAUGE,
        HISTOGRAM
    }

    private final Type type;
    private final String labels;
    private final String description;

    Metric(Type type, String labels, String description) {
        this.type = type;
        this.labels = labels;
        this.description = description;
    }

    public Type type() {
        return type;
    }

    public List<String> labels() {
        return labels.isEmpty() ? List.of() : List.of(labels.split(" "));
    }

    public String description() {
        return description;
    }

    /**
     * Returns the name that a scrape shows. A histogram appends {@code _bucket}, {@code _count} or
     * {@code _sum} to it.
     */
    public String prometheusName() {
        return meterName(type).replace('.', '_')
                + switch (type) {
                    case COUNTER -> "_total";
                    case GAUGE -> "";
                    case HISTOGRAM -> "_seconds";
                };
    }

    /**
     * Returns the Micrometer name, after checking that the meter being built has the declared type.
     */
    String meterName(Type registeredAs) {
        if (registeredAs != type) {
            throw new IllegalArgumentException(this + " is a " + type + ", not a " + registeredAs);
        }
        return "cyxcloud." + name().toLowerCase(Locale.ROOT).replace('_', '.');
    }

    /**
     * Pairs the values with {@link #labels()}, in order. An enum constant becomes its name in lower
     * case.
     */
    public Tags tags(Object... values) {
        List<String> names = labels();
        if (values.length != names.size()) {
            throw new IllegalArgumentException(this + " needs a value for each of " + names);
        }
        Tags tags = Tags.empty();
        for (int i = 0; i < values.length; i++) {
            String value =
                    values[i] instanceof Enum<?> constant
                            ? constant.name().toLowerCase(Locale.ROOT)
                            : values[i].toString();
            tags = tags.and(names.get(i), value);
        }
        return tags;
    }
}
