package io.cyxcloud.placement.api;

/**
 * The history that is readable for every key. All times are log times.
 *
 * @param fromMs the earliest time that can be queried, in Unix ms
 * @param horizonMs how long superseded versions remain readable, in ms
 */
public record RetainedHistory(long fromMs, long horizonMs) {}
