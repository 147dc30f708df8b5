package io.cyxcloud.placement.runtime;

/**
 * The range for which an object partition can serve as-of reads. Times are log time in Unix ms.
 *
 * @param fromMs the time from which the history is complete: the start of the history window, or
 *     later if rows were purged under a shorter window or the history was trimmed
 */
public record PartitionHistory(long logMs, long fromMs) {}
