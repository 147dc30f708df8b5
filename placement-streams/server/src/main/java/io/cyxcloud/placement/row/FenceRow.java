package io.cyxcloud.placement.row;

import io.cyxcloud.events.value.DeletionId;

/**
 * Marks a bucket as fenced against writes in this partition. Unless the deletion is cancelled, the
 * fence is permanent, so a writer that knows only the bucket id learns that the bucket is gone.
 */
public record FenceRow(DeletionId deletion) {}
