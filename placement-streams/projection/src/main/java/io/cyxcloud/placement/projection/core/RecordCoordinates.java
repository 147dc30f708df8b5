package io.cyxcloud.placement.projection.core;

/**
 * The position of a record in its topic.
 *
 * @param timeMs the record's timestamp, Unix ms
 */
public record RecordCoordinates(int partition, long offset, long timeMs) {}
