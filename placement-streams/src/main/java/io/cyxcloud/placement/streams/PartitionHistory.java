package io.cyxcloud.placement.streams;

/**
 * How much of the past a partition of objects can tell. Times are the log's, Unix ms.
 *
 * @param fromMs since when history is whole: a horizon ago, or later when a shorter horizon was in
 *     force and rows were forgotten under it, or history was trimmed
 */
public record PartitionHistory(long logMs, long fromMs) {}
