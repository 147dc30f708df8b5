package io.cyxcloud.placement.client;

import io.cyxcloud.events.value.DeletionId;
import org.jspecify.annotations.Nullable;

/**
 * The result of a read in a bucket.
 *
 * @param fencedBy the deletion that has fenced the bucket in a partition; null if none has
 */
record FencedRead<T>(T value, @Nullable DeletionId fencedBy) {}
