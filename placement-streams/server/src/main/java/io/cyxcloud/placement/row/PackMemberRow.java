package io.cyxcloud.placement.row;

import io.cyxcloud.events.value.BucketId;

/**
 * The stored state of a version whose bytes are in a pack. Its id and removal time are in the key.
 *
 * @param lengthBytes plaintext length
 * @param source the command that last changed this row
 */
public record PackMemberRow(
        BucketId bucket, String key, long sequence, long lengthBytes, SourcePosition source) {}
