package io.cyxcloud.runtime.access;

import io.cyxcloud.events.topic.TopicPrefix;
import java.util.List;
import java.util.Set;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.Resource;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;

/**
 * Permission for some operations on a set of Kafka resources. Immutable.
 *
 * @param baseName a name without the {@link TopicPrefix}; empty if the scope needs none
 */
public record Grant(ResourceType type, Scope scope, String baseName, Set<AclOperation> operations) {
    /** How a grant selects resources. */
    public enum Scope {
        /** The base name itself. */
        EXACT,
        /** Every name that starts with the base name. */
        PREFIX,
        /** The base name followed by the peer's own name, and optionally by a dot and more. */
        OWN,
        /** Topics that belong neither to an event log nor to Kafka: notification targets. */
        EXTERNAL,
        /** Every resource of the type. */
        ANY
    }

    public Grant {
        operations = Set.copyOf(operations);
    }

    /** Returns whether the operation is granted, directly or as Kafka's ACLs imply it. */
    public boolean includes(AclOperation operation) {
        if (operations.contains(operation) || operations.contains(AclOperation.ALL)) {
            return true;
        }
        return operation == AclOperation.DESCRIBE
                && (operations.contains(AclOperation.READ)
                        || operations.contains(AclOperation.WRITE));
    }

    /** Returns whether the grant covers a resource, given its name on the brokers. */
    boolean covers(String name, String peerName) {
        return switch (scope) {
            case EXACT -> name.equals(TopicPrefix.add(baseName));
            case PREFIX -> name.startsWith(TopicPrefix.add(baseName));
            case OWN -> (name + ".").startsWith(TopicPrefix.add(baseName) + peerName + ".");
            // Also excludes the logs of clusters with another prefix.
            case EXTERNAL ->
                    !name.startsWith("_") && !name.contains("cyx.") && !name.contains("cyx-");
            case ANY -> true;
        };
    }

    /**
     * Returns the nearest ACL patterns for a shared Kafka cluster. They never reach beyond this
     * cluster's names, so there are none for notification targets.
     */
    List<ResourcePattern> patterns() {
        if (type == ResourceType.CLUSTER) {
            return List.of(new ResourcePattern(type, Resource.CLUSTER_NAME, PatternType.LITERAL));
        }
        return switch (scope) {
            case EXACT -> List.of(pattern(baseName, PatternType.LITERAL));
            case PREFIX, OWN -> List.of(pattern(baseName, PatternType.PREFIXED));
            case EXTERNAL -> List.of();
            case ANY ->
                    type == ResourceType.TOPIC
                            ? List.of(
                                    pattern("cyx.", PatternType.PREFIXED),
                                    pattern("cyx-", PatternType.PREFIXED))
                            : List.of(pattern("cyx-", PatternType.PREFIXED));
        };
    }

    private ResourcePattern pattern(String name, PatternType match) {
        return new ResourcePattern(type, TopicPrefix.add(name), match);
    }
}
