package io.cyxcloud.placement.api;

import java.util.List;

/**
 * The history that is readable for every key. All times are log times.
 *
 * @param fromMs the earliest time that can be queried, in Unix ms
 * @param historyWindowMs how long superseded versions remain readable, in ms
 * @param endsMs the time of each object partition's last command, by partition. Together they
 *     separate earlier changes from later ones, whatever any clock says
 */
public record RetainedHistory(long fromMs, long historyWindowMs, List<Long> endsMs) {}
