package io.cyxcloud.placement.api.query;

import io.cyxcloud.placement.api.row.BucketRow;

/** The decider's reply to a bucket command. */
public sealed interface BucketReply {
    /**
     * The bucket command succeeded.
     *
     * @param row the bucket after the command; for a deletion, its last state
     */
    record BucketDone(BucketRow row) implements BucketReply {}

    record BucketRejected(Rejection reason, String detail) implements BucketReply {}
}
