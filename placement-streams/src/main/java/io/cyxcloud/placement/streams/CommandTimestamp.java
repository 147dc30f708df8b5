package io.cyxcloud.placement.streams;

/**
 * The log time and offset of a command in its partition.
 * @param timeMs log time in Unix ms; never less than that of an earlier command
 */
record CommandTimestamp(long timeMs, long offset) {}
