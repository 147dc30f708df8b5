package io.cyxcloud.events.value;

import java.util.UUID;

/** Identifies one attempt to delete a bucket. It fences earlier attempts. */
public record DeletionId(UUID value) {
    public static DeletionId parse(String text) {
        return new DeletionId(UUID.fromString(text));
    }

    @Override
    public String toString() {
        return value.toString();
    }
}
