package io.cyxcloud.placement.api.row;

import io.cyxcloud.events.value.DeletionId;

/** Whether a bucket is being deleted. The bucket exists in both states. */
public sealed interface BucketState {
    record BucketActive() implements BucketState {}

    /**
     * A deletion has started and has neither finished nor been cancelled. Only the latest attempt
     * is valid.
     */
    record BucketDeleting(DeletionId deletion, long atMs) implements BucketState {}
}
