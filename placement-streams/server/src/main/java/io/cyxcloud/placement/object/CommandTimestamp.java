package io.cyxcloud.placement.object;

/**
 * The log time and offset of a command in its partition.
 *
 * @param timeMs log time in Unix ms; never less than that of an earlier command
 */
public record CommandTimestamp(long timeMs, long offset) {}
