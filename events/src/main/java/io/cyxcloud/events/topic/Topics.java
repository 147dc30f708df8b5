package io.cyxcloud.events.topic;

import io.cyxcloud.events.access.AccessRecord;
import io.cyxcloud.events.audit.AuditEvent;
import io.cyxcloud.events.bucket.BucketCommand;
import io.cyxcloud.events.bucket.BucketEvent;
import io.cyxcloud.events.checkpoint.CheckpointEvent;
import io.cyxcloud.events.chunk.ChunkEvent;
import io.cyxcloud.events.chunk.PlacementEvent;
import io.cyxcloud.events.chunk.ShardEvent;
import io.cyxcloud.events.chunk.StreamEvent;
import io.cyxcloud.events.disk.DiskCommand;
import io.cyxcloud.events.disk.DiskEvent;
import io.cyxcloud.events.disk.Heartbeat;
import io.cyxcloud.events.disk.MembershipCommand;
import io.cyxcloud.events.disk.RoleReport;
import io.cyxcloud.events.identity.IdentityCommand;
import io.cyxcloud.events.identity.IdentityEvent;
import io.cyxcloud.events.integrity.BindingEvent;
import io.cyxcloud.events.integrity.IntegrityEvent;
import io.cyxcloud.events.notification.ObjectNotification;
import io.cyxcloud.events.object.ObjectCommand;
import io.cyxcloud.events.object.ObjectEvent;
import io.cyxcloud.events.purge.PurgeEvent;
import io.cyxcloud.events.quarantine.QuarantineEvent;
import io.cyxcloud.events.repair.RepairCommand;
import io.cyxcloud.events.repair.RepairEvent;
import io.cyxcloud.events.settlement.SettlementEvent;
import io.cyxcloud.events.topic.Topic.Partitioning;
import io.cyxcloud.events.topic.Topic.TopicRetention;
import io.cyxcloud.events.usage.UsageEvent;
import io.cyxcloud.events.value.ClusterMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The catalogue of all topics. Topics that are read together (placements, shard events and stream
 * events) are co-partitioned.
 */
public final class Topics {
    /**
     * Maximum record size, also for Kafka Streams' internal topics. An object with 10,000 parts
     * takes up to 2.1 MB as an event or a row (with SHA-512 checksums), and Kafka's default is 1
     * MiB.
     */
    public static final int RECORD_BYTES_MAX = 2_560 << 10;

    /**
     * The Kafka settings of a compacted changelog. Kafka never compacts the active segment, so it
     * has the smallest size that holds any record.
     */
    public static final Map<String, String> COMPACTED_SETTINGS =
            Map.of("cleanup.policy", "compact", "segment.bytes", String.valueOf(RECORD_BYTES_MAX));

    public static final Topic<BucketCommand> BUCKET_COMMANDS =
            new Topic<>(
                    "cyx.bucket-commands",
                    "create and delete buckets",
                    BucketCommand.class,
                    Partitioning.ONE,
                    TopicRetention.FOREVER);
    public static final Topic<BucketEvent> BUCKET_EVENTS =
            new Topic<>(
                    "cyx.bucket-events",
                    "buckets created and deleted",
                    BucketEvent.class,
                    Partitioning.ONE,
                    TopicRetention.FOREVER);
    public static final Topic<ObjectCommand> OBJECT_COMMANDS =
            new Topic<>(
                    "cyx.object-commands",
                    "commit, delete, multipart and fence commands",
                    ObjectCommand.class,
                    Partitioning.OBJECTS,
                    TopicRetention.FOREVER);
    public static final Topic<ObjectEvent> OBJECT_EVENTS =
            new Topic<>(
                    "cyx.object-events",
                    "changes to objects and uploads",
                    ObjectEvent.class,
                    Partitioning.OBJECTS,
                    TopicRetention.FOREVER);
    public static final Topic<PlacementEvent> PLACEMENTS =
            new Topic<>(
                    "cyx.placements",
                    "shard assignments and moves",
                    PlacementEvent.class,
                    Partitioning.CHUNKS,
                    TopicRetention.FOREVER);
    public static final Topic<ShardEvent> SHARD_EVENTS =
            new Topic<>(
                    "cyx.shard-events",
                    "shards stored, missing, corrupt, deleted, retired",
                    ShardEvent.class,
                    Partitioning.CHUNKS,
                    TopicRetention.FOREVER);
    public static final Topic<ChunkEvent> CHUNK_EVENTS =
            new Topic<>(
                    "cyx.chunk-events",
                    "chunks with quorum, complete, degraded, lost, released",
                    ChunkEvent.class,
                    Partitioning.CHUNKS,
                    TopicRetention.FOREVER);
    public static final Topic<StreamEvent> STREAM_EVENTS =
            new Topic<>(
                    "cyx.stream-events",
                    "stream references, releases and watermarks",
                    StreamEvent.class,
                    Partitioning.CHUNKS,
                    TopicRetention.FOREVER);
    public static final Topic<DiskCommand> DISK_COMMANDS =
            new Topic<>(
                    "cyx.disk-commands",
                    "shards to delete",
                    DiskCommand.class,
                    Partitioning.DISKS,
                    TopicRetention.DAYS);
    public static final Topic<Heartbeat> HEARTBEATS =
            new Topic<>(
                    "cyx.heartbeats",
                    "one heartbeat per disk per second",
                    Heartbeat.class,
                    Partitioning.ONE,
                    TopicRetention.DAYS);
    public static final Topic<RoleReport> ROLE_REPORTS =
            new Topic<>(
                    "cyx.role-reports",
                    "the readiness of gateways, workers and repair, every two seconds",
                    RoleReport.class,
                    Partitioning.ONE,
                    TopicRetention.DAYS);
    public static final Topic<MembershipCommand> MEMBERSHIP_COMMANDS =
            new Topic<>(
                    "cyx.membership-commands",
                    "drain, maintenance and removal commands; reports of gateways and drains",
                    MembershipCommand.class,
                    Partitioning.ONE,
                    TopicRetention.DAYS);
    public static final Topic<DiskEvent> DISK_EVENTS =
            new Topic<>(
                    "cyx.disk-events",
                    "disks joined, suspected, failed, returned, draining, offline; command"
                            + " outcomes",
                    DiskEvent.class,
                    Partitioning.ONE,
                    TopicRetention.FOREVER);
    public static final Topic<ClusterMap> CLUSTER_MAP =
            new Topic<>(
                    "cyx.cluster-map",
                    "the cluster map, one record per epoch",
                    ClusterMap.class,
                    Partitioning.ONE,
                    TopicRetention.FOREVER);
    public static final Topic<RepairCommand> REPAIR_COMMANDS =
            new Topic<>(
                    "cyx.repair-commands",
                    "shards to rebuild",
                    RepairCommand.class,
                    Partitioning.CHUNKS,
                    TopicRetention.FOREVER);
    public static final Topic<RepairEvent> REPAIR_EVENTS =
            new Topic<>(
                    "cyx.repair-events",
                    "repair outcomes",
                    RepairEvent.class,
                    Partitioning.CHUNKS,
                    TopicRetention.FOREVER);

    public static final Topic<IdentityCommand> IDENTITY_COMMANDS =
            new Topic<>(
                    "cyx.identity-commands",
                    "create, change and delete users, access keys, groups, roles and policies",
                    IdentityCommand.class,
                    Partitioning.ONE,
                    TopicRetention.FOREVER);
    public static final Topic<IdentityEvent> IDENTITY_EVENTS =
            new Topic<>(
                    "cyx.identity-events",
                    "users, groups, roles, policies, and access keys with encrypted secrets",
                    IdentityEvent.class,
                    Partitioning.ONE,
                    TopicRetention.FOREVER);

    public static final Topic<ObjectNotification> NOTIFICATIONS =
            new Topic<>(
                    "cyx.notifications",
                    "S3 event notifications",
                    ObjectNotification.class,
                    Partitioning.OBJECTS,
                    TopicRetention.FOREVER);

    public static final Topic<AccessRecord> ACCESS_LOG =
            new Topic<>(
                    "cyx.access-log",
                    "gateway access log, one record per request",
                    AccessRecord.class,
                    Partitioning.OBJECTS,
                    TopicRetention.DAYS);

    public static final Topic<UsageEvent> USAGE_EVENTS =
            new Topic<>(
                    "cyx.usage-events",
                    "daily usage statements for tenants and disks",
                    UsageEvent.class,
                    Partitioning.ONE,
                    TopicRetention.FOREVER);

    public static final Topic<SettlementEvent> SETTLEMENT_EVENTS =
            new Topic<>(
                    "cyx.settlement-events",
                    "payouts to disk operators and their payments",
                    SettlementEvent.class,
                    Partitioning.ONE,
                    TopicRetention.FOREVER);

    public static final Topic<CheckpointEvent> CHECKPOINTS =
            new Topic<>(
                    "cyx.checkpoints",
                    "requests for checkpoints, and the status of the log's backup",
                    CheckpointEvent.class,
                    Partitioning.ONE,
                    TopicRetention.DAYS);

    public static final Topic<SchemaAdded> SCHEMAS =
            new Topic<>(
                    "cyx.schemas",
                    "record schemas, for software that does not bundle them",
                    SchemaAdded.class,
                    Partitioning.ONE,
                    TopicRetention.FOREVER);

    public static final Topic<QuarantineEvent> QUARANTINE =
            new Topic<>(
                    "cyx.quarantine",
                    "foreign records that were skipped, and their acknowledgements",
                    QuarantineEvent.class,
                    Partitioning.ONE,
                    TopicRetention.FOREVER);

    public static final Topic<IntegrityEvent> LOG_INTEGRITY =
            new Topic<>(
                    "cyx.log-integrity",
                    "detected losses of records, and their reconciliation",
                    IntegrityEvent.class,
                    Partitioning.ONE,
                    TopicRetention.FOREVER);

    public static final Topic<BindingEvent> LOG_BINDINGS =
            new Topic<>(
                    "cyx.log-bindings",
                    "whether the log was restored, or began a new cluster of separate roles",
                    BindingEvent.class,
                    Partitioning.ONE,
                    TopicRetention.FOREVER);

    public static final Topic<PurgeEvent> PURGES =
            new Topic<>(
                    "cyx.purges",
                    "requests and progress of purges",
                    PurgeEvent.class,
                    Partitioning.ONE,
                    TopicRetention.DAYS);

    public static final Topic<AuditEvent> AUDIT =
            new Topic<>(
                    "cyx.audit",
                    "administrative changes, their callers and outcomes",
                    AuditEvent.class,
                    Partitioning.ONE,
                    TopicRetention.FOREVER);

    public static final List<Topic<?>> ALL =
            List.of(
                    BUCKET_COMMANDS,
                    BUCKET_EVENTS,
                    OBJECT_COMMANDS,
                    OBJECT_EVENTS,
                    PLACEMENTS,
                    SHARD_EVENTS,
                    CHUNK_EVENTS,
                    STREAM_EVENTS,
                    DISK_COMMANDS,
                    HEARTBEATS,
                    ROLE_REPORTS,
                    MEMBERSHIP_COMMANDS,
                    DISK_EVENTS,
                    CLUSTER_MAP,
                    REPAIR_COMMANDS,
                    REPAIR_EVENTS,
                    IDENTITY_COMMANDS,
                    IDENTITY_EVENTS,
                    NOTIFICATIONS,
                    ACCESS_LOG,
                    USAGE_EVENTS,
                    SETTLEMENT_EVENTS,
                    CHECKPOINTS,
                    SCHEMAS,
                    QUARANTINE,
                    LOG_INTEGRITY,
                    LOG_BINDINGS,
                    PURGES,
                    AUDIT);

    /** High-volume topics, which tools show only on request. */
    public static final Set<Topic<?>> HIGH_VOLUME =
            Set.of(HEARTBEATS, ROLE_REPORTS, ACCESS_LOG, CHECKPOINTS);

    /**
     * Returns whether the brokers stamp the topic's records. Leases, the history window, usage and
     * time-based retention go by these timestamps, so no client's clock may set them.
     */
    public static boolean isStampedByBroker(Topic<?> topic) {
        return topic.equals(OBJECT_COMMANDS)
                || topic.equals(SHARD_EVENTS)
                || topic.retention() == TopicRetention.DAYS;
    }

    private static final Set<String> OWNING_STATE =
            Stream.of(PLACEMENTS, SHARD_EVENTS, STREAM_EVENTS, CHUNK_EVENTS, REPAIR_EVENTS)
                    .map(Topic::baseName)
                    .collect(Collectors.toUnmodifiableSet());

    /**
     * Returns whether each partition of the topic is folded into state of its own, so that a record
     * must be on the partition of its {@link RecordKeys#ofSubject subject}. Object keys change
     * their partition when the cluster grows, so only their fold can tell, and it rejects such a
     * command.
     */
    public static boolean ownsState(Topic<?> topic) {
        return OWNING_STATE.contains(topic.baseName());
    }

    private static final Set<String> WITH_REFERENCED_OFFSETS =
            Stream.of(BUCKET_COMMANDS, OBJECT_COMMANDS, IDENTITY_COMMANDS, PLACEMENTS)
                    .map(Topic::baseName)
                    .collect(Collectors.toUnmodifiableSet());

    /**
     * Returns whether offsets of the named topic are referenced elsewhere: in derived rows and
     * events, or by reads as of a position. Such a topic is not transactional, so every offset has
     * a record.
     */
    public static boolean hasReferencedOffsets(String topic) {
        return WITH_REFERENCED_OFFSETS.contains(TopicPrefix.strip(topic));
    }

    /**
     * Returns whether a server acknowledges the named topic's records before it syncs them. A crash
     * can then lose records that were already read.
     */
    public static boolean isUnsynced(String topic) {
        return HEARTBEATS.name().equals(topic) || ROLE_REPORTS.name().equals(topic);
    }

    /**
     * A topic that always has the partition count with which the cluster was created. Unlike the
     * object events, it also exists during a reconciliation.
     */
    public static final Topic<?> WITH_INITIAL_COUNT = NOTIFICATIONS;

    /**
     * Returns whether the topic gains partitions when the cluster grows. Object events and
     * notifications do not, so those of one key stay in order.
     */
    public static boolean grows(Topic<?> topic) {
        return topic.equals(OBJECT_COMMANDS) || topic.partitioning() == Partitioning.CHUNKS;
    }

    /** Returns whether growth can have moved keys from one object partition to another. */
    public static boolean isAncestor(int from, int to, int initialCount) {
        int count = initialCount;
        while (count <= from) {
            count *= 2;
        }
        return to > from && to % count == from;
    }

    private Topics() {}
}
