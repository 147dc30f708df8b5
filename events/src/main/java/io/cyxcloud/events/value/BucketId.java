package io.cyxcloud.events.value;

import java.util.UUID;

/** Identifies a bucket for its lifetime. A bucket re-created under the same name gets a new id. */
public record BucketId(UUID value) {

    @Override
    public String toString() {
        return value.toString();
    }
}
