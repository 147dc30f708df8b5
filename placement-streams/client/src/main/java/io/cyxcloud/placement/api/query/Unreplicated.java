package io.cyxcloud.placement.api.query;

/**
 * A version or delete marker that awaits replication.
 *
 * @param oldestSequence the lowest sequence of the key that is waiting
 * @param sinceMs log time of its oldest change that the target lacks, Unix ms; 0 if unknown
 * @param failed whether the last attempt failed
 */
public record Unreplicated(String key, long oldestSequence, long sinceMs, boolean failed) {}
