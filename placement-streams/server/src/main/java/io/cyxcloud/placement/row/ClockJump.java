package io.cyxcloud.placement.row;

/**
 * A confirmed forward jump of log time. Commands between the jump and its confirmation have log
 * times that are {@code lengthMs} behind their timestamps.
 *
 * @param fromMs log time before the jump, Unix ms
 * @param untilMs the brokers' time at the confirmation, Unix ms
 */
public record ClockJump(long fromMs, long untilMs, long lengthMs) {}
