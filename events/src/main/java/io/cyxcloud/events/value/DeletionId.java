package io.cyxcloud.events.value;

import java.util.UUID;

/** Identifies one attempt to delete a bucket. It fences earlier attempts. */
public record DeletionId(UUID value) {

    @Override
    public String toString() {
        return value.toString();
    }
}
