package io.cyxcloud.placement.api.query;

import io.cyxcloud.events.value.BucketId;
import org.jspecify.annotations.Nullable;

/**
 * The number of objects that a bucket has in one partition. Counts current versions, excluding
 * delete markers.
 *
 * @param bucket bucket id; null for the sum over all buckets that did not fit in the response
 * @param sizeBytes total plaintext size of the objects
 */
public record ObjectCount(@Nullable BucketId bucket, long objectCount, long sizeBytes) {}
