package io.cyxcloud.placement.projection.core;

/**
 * The position of a record in its topic.
 *
 * @param timeMs the record's timestamp, Unix ms
 * @param redacted whether the record is from the archive, and lacks headers, metadata and tags
 */
public record RecordCoordinates(int partition, long offset, long timeMs, boolean redacted) {}
