package io.cyxcloud.events.integrity;

/**
 * Events of {@code cyx.log-bindings}, which say where this log comes from. A log without one may be
 * the empty replacement of a lost log. A log id is the Kafka topic id of {@code cyx.log-integrity}.
 * Immutable.
 */
public sealed interface BindingEvent {
    /** An operator has declared that this log begins a new cluster. */
    record LogCreated(long atMs) implements BindingEvent {}

    /** An operator has restored this log from the backup of another. */
    record LogRestored(String sourceLogId) implements BindingEvent {}
}
