package io.cyxcloud.events.integrity;

import io.cyxcloud.events.value.NodeId;

/**
 * Events of {@code cyx.log-bindings}, which show whether this log describes the nodes' data. A log
 * id is the Kafka topic id of {@code cyx.log-integrity}. Immutable.
 */
public sealed interface BindingEvent {
    /** The directories of a separately run node belong to this log, or to another. */
    record NodeBound(NodeId node, String logId) implements BindingEvent {}

    /** An operator has restored this log from the backup of another. */
    record LogRestored(String sourceLogId) implements BindingEvent {}
}
