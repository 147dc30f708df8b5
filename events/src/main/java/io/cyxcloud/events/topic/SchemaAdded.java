package io.cyxcloud.events.topic;

/**
 * Publishes a schema on {@code cyx.schemas} for software that lacks it. The schema of this event
 * never changes.
 *
 * @param schema complete Avro schema as JSON; the schema id is derived from it
 */
public record SchemaAdded(String schema) {}
