package io.cyxcloud.runtime.access;

import static org.apache.kafka.common.acl.AclOperation.ALL;
import static org.apache.kafka.common.acl.AclOperation.ALTER;
import static org.apache.kafka.common.acl.AclOperation.ALTER_CONFIGS;
import static org.apache.kafka.common.acl.AclOperation.CREATE;
import static org.apache.kafka.common.acl.AclOperation.DESCRIBE;
import static org.apache.kafka.common.acl.AclOperation.DESCRIBE_CONFIGS;
import static org.apache.kafka.common.acl.AclOperation.IDEMPOTENT_WRITE;
import static org.apache.kafka.common.acl.AclOperation.READ;
import static org.apache.kafka.common.acl.AclOperation.WRITE;
import static org.apache.kafka.common.resource.ResourceType.CLUSTER;
import static org.apache.kafka.common.resource.ResourceType.GROUP;
import static org.apache.kafka.common.resource.ResourceType.TOPIC;
import static org.apache.kafka.common.resource.ResourceType.TRANSACTIONAL_ID;

import io.cyxcloud.events.topic.Topic;
import io.cyxcloud.events.topic.TopicPrefix;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.placement.projection.core.ProjectedTopics;
import io.cyxcloud.runtime.access.Grant.Scope;
import io.cyxcloud.shardstore.protocol.PeerIdentity;
import io.cyxcloud.shardstore.protocol.PeerRole;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;

/**
 * The operations that each role may perform on the brokers. Everything else is denied. Our brokers
 * evaluate this table on every request, and it yields the ACLs for an external Kafka. Thread-safe.
 */
public final class LogPermissions {
    /** The roles that connect to the brokers as clients. */
    public static final List<PeerRole> CLIENT_ROLES =
            List.of(
                    PeerRole.DISK,
                    PeerRole.GATEWAY,
                    PeerRole.WORKER,
                    PeerRole.REPAIR,
                    PeerRole.PROJECTION,
                    PeerRole.ANALYST,
                    PeerRole.CONSOLE,
                    PeerRole.METADATA,
                    PeerRole.OPERATOR);

    /** Followed by an analyst's name, this is the base name of that analyst's consumer group. */
    public static final String ANALYST_GROUP = "cyx-analyst-";

    private static final Map<PeerRole, List<Grant>> GRANTS = new EnumMap<>(PeerRole.class);

    static {
        for (PeerRole role : PeerRole.values()) {
            GRANTS.put(role, List.copyOf(define(role).grants));
        }
    }

    private LogPermissions() {}

    private static Grants define(PeerRole role) {
        return switch (role) {
            // A disk reads heartbeats to detect another process that uses its id.
            case DISK ->
                    client().read(Topics.DISK_COMMANDS, Topics.HEARTBEATS, Topics.LOG_BINDINGS)
                            .write(Topics.HEARTBEATS, Topics.SHARD_EVENTS)
                            .add(GROUP, Scope.OWN, "cyx-disk-", READ)
                            .any(CLUSTER, IDEMPOTENT_WRITE);
            case GATEWAY ->
                    client().read(Topics.CLUSTER_MAP, Topics.LOG_INTEGRITY, Topics.ACCESS_LOG)
                            .read(Topics.IDENTITY_EVENTS, Topics.CHECKPOINTS)
                            // After a recovery, it waits for the identity fold.
                            .add(GROUP, Scope.EXACT, "cyx-placement", DESCRIBE)
                            // Clients listen to these.
                            .read(Topics.OBJECT_EVENTS, Topics.BUCKET_EVENTS)
                            // A read as of a log position looks up that command's timestamp.
                            .read(Topics.OBJECT_COMMANDS)
                            .write(Topics.BUCKET_COMMANDS, Topics.OBJECT_COMMANDS)
                            .write(Topics.IDENTITY_COMMANDS, Topics.MEMBERSHIP_COMMANDS)
                            .write(Topics.PLACEMENTS, Topics.SHARD_EVENTS, Topics.ACCESS_LOG)
                            .write(Topics.AUDIT, Topics.ROLE_REPORTS)
                            .add(GROUP, Scope.EXACT, "cyx-bucket-logs", READ)
                            // DESCRIBE reads the brokers' free disk space.
                            .any(CLUSTER, IDEMPOTENT_WRITE, DESCRIBE);
            // A rewrap changes secrets, and writes backup files again. Packing checks free space.
            case WORKER ->
                    client().read(Topics.NOTIFICATIONS)
                            .add(TOPIC, Scope.EXTERNAL, "", CREATE, WRITE)
                            .add(GROUP, Scope.PREFIX, "cyx-notifications.", READ)
                            .read(Topics.CLUSTER_MAP, Topics.LOG_INTEGRITY, Topics.IDENTITY_EVENTS)
                            .read(Topics.HEARTBEATS, Topics.ROLE_REPORTS)
                            .write(Topics.BUCKET_COMMANDS, Topics.OBJECT_COMMANDS)
                            .write(Topics.IDENTITY_COMMANDS, Topics.PLACEMENTS, Topics.SHARD_EVENTS)
                            .write(Topics.ROLE_REPORTS)
                            .add(GROUP, Scope.EXACT, "cyx-placement", DESCRIBE)
                            .any(CLUSTER, IDEMPOTENT_WRITE, DESCRIBE);
            case REPAIR ->
                    client().read(Topics.CLUSTER_MAP, Topics.HEARTBEATS, Topics.ROLE_REPORTS)
                            .read(Topics.PLACEMENTS, Topics.CHUNK_EVENTS, Topics.LOG_INTEGRITY)
                            .read(Topics.REPAIR_COMMANDS, Topics.REPAIR_EVENTS)
                            .write(Topics.REPAIR_COMMANDS, Topics.REPAIR_EVENTS)
                            .write(Topics.PLACEMENTS, Topics.SHARD_EVENTS)
                            .write(Topics.MEMBERSHIP_COMMANDS, Topics.ROLE_REPORTS)
                            .add(TOPIC, Scope.PREFIX, "cyx-repair-", ALL)
                            .add(GROUP, Scope.PREFIX, "cyx-repair", READ)
                            .add(GROUP, Scope.EXACT, "cyx-rebalance", READ)
                            .add(TRANSACTIONAL_ID, Scope.PREFIX, "cyx-repair-", WRITE)
                            .any(CLUSTER, IDEMPOTENT_WRITE);
            case PROJECTION -> {
                Grants grants = client().read(Topics.LOG_INTEGRITY);
                ProjectedTopics.ALL.forEach(projected -> grants.read(projected.topic()));
                yield grants.add(GROUP, Scope.EXACT, "cyx-readers", READ);
            }
            // Object commands and changelogs hold inline data, and identity topics hold secrets.
            case ANALYST ->
                    client().read(Topics.BUCKET_EVENTS, Topics.OBJECT_EVENTS)
                            .read(Topics.PLACEMENTS, Topics.SHARD_EVENTS)
                            .read(Topics.CHUNK_EVENTS, Topics.STREAM_EVENTS)
                            .read(Topics.HEARTBEATS, Topics.DISK_EVENTS, Topics.CLUSTER_MAP)
                            .read(Topics.REPAIR_COMMANDS, Topics.REPAIR_EVENTS)
                            .read(Topics.NOTIFICATIONS, Topics.ACCESS_LOG, Topics.AUDIT)
                            .read(Topics.USAGE_EVENTS, Topics.SETTLEMENT_EVENTS)
                            .add(TOPIC, Scope.EXTERNAL, "", READ)
                            .add(GROUP, Scope.OWN, ANALYST_GROUP, READ);
            case METADATA -> owner().any(CLUSTER, IDEMPOTENT_WRITE, DESCRIBE, DESCRIBE_CONFIGS);
            // Not CLUSTER_ACTION, with which a client could act as a broker or a controller.
            // The console serves the admin API, which does all that an operator does.
            case OPERATOR, CONSOLE ->
                    owner().any(CLUSTER, IDEMPOTENT_WRITE, DESCRIBE, DESCRIBE_CONFIGS)
                            .any(CLUSTER, ALTER, ALTER_CONFIGS);
            case BROKER -> owner().any(CLUSTER, ALL);
            case RELAY -> new Grants();
        };
    }

    /** Every process waits for the topics at startup, and looks up schemas that it lacks. */
    private static Grants client() {
        return new Grants().add(TOPIC, Scope.PREFIX, "cyx.", DESCRIBE).read(Topics.SCHEMAS);
    }

    private static Grants owner() {
        return new Grants().any(TOPIC, ALL).any(GROUP, ALL).any(TRANSACTIONAL_ID, ALL);
    }

    /** Returns a role's grants. */
    public static List<Grant> grants(PeerRole role) {
        return GRANTS.getOrDefault(role, List.of());
    }

    /**
     * Returns whether a peer may perform an operation.
     *
     * @param name the resource's name on the brokers, including the topic prefix
     */
    public static boolean allows(
            PeerIdentity peer, AclOperation operation, ResourceType type, String name) {
        for (Grant grant : grants(peer.role())) {
            if (grant.type() == type
                    && grant.includes(operation)
                    && grant.covers(name, peer.name())) {
                return true;
            }
        }
        return false;
    }

    /** Returns whether a role may read a topic, given its name without the prefix. */
    public static boolean mayRead(PeerRole role, String baseName) {
        return allows(new PeerIdentity(role, role.text()), READ, TOPIC, TopicPrefix.add(baseName));
    }

    /**
     * Returns the ACLs that give a role its permissions on an external Kafka, with this process's
     * topic prefix. They omit the topics of notification targets and the right to alter the Kafka
     * cluster, which no command of ours needs.
     *
     * @param principal the Kafka principal of the role's processes, such as {@code User:gateway}
     */
    public static List<AclBinding> acls(PeerRole role, String principal) {
        List<AclBinding> acls = new ArrayList<>();
        for (Grant grant : grants(role)) {
            Set<AclOperation> operations = new TreeSet<>(grant.operations());
            if (grant.type() == CLUSTER) {
                operations.removeAll(Set.of(ALTER, ALTER_CONFIGS));
            }
            for (ResourcePattern pattern : grant.patterns()) {
                for (AclOperation operation : operations) {
                    var entry =
                            new AccessControlEntry(
                                    principal, "*", operation, AclPermissionType.ALLOW);
                    acls.add(new AclBinding(pattern, entry));
                }
            }
        }
        return List.copyOf(acls);
    }

    /** Collects the grants of one role. */
    private static final class Grants {
        private final List<Grant> grants = new ArrayList<>();

        Grants add(ResourceType type, Scope scope, String baseName, AclOperation... operations) {
            grants.add(new Grant(type, scope, baseName, Set.of(operations)));
            return this;
        }

        Grants any(ResourceType type, AclOperation... operations) {
            return add(type, Scope.ANY, "", operations);
        }

        Grants read(Topic<?>... topics) {
            return each(topics, READ);
        }

        Grants write(Topic<?>... topics) {
            return each(topics, WRITE);
        }

        private Grants each(Topic<?>[] topics, AclOperation operation) {
            for (Topic<?> topic : topics) {
                add(TOPIC, Scope.EXACT, topic.baseName(), operation);
            }
            return this;
        }
    }
}
