package io.cyxcloud.placement.api.query;

import io.cyxcloud.events.value.BucketId;

/**
 * The size of the objects that only one snapshot or fork has.
 *
 * @param id the clone
 * @param sizeBytes plaintext size
 */
public record CloneSpace(BucketId id, long sizeBytes) {}
