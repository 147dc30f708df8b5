package io.cyxcloud.placement.row;

import io.cyxcloud.events.value.BucketId;

/**
 * Where a snapshot or fork reads the objects that it has no rows for.
 *
 * @param source the bucket that it was made from
 * @param sequence the cut of that bucket
 * @param sinceMs history time of its creation, in ms
 * @param depth number of ancestors
 */
public record CloneBaseRow(BucketId source, long sequence, long sinceMs, int depth) {}
