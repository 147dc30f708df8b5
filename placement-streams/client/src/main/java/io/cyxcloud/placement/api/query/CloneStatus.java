package io.cyxcloud.placement.api.query;

import io.cyxcloud.events.value.Clone;

/**
 * A snapshot or fork in one partition.
 *
 * @param of the clone
 * @param size its current objects
 * @param needsSweep whether a sweep step has work to do
 */
public record CloneStatus(Clone of, StoredSize size, boolean needsSweep) {}
