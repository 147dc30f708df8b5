package io.cyxcloud.placement.api.query;

/**
 * The last record of a topic partition that a fold has applied.
 *
 * @param offset offset of the record; -1 if none was applied
 */
public record AppliedPosition(String topic, int partition, long offset) {}
