package io.cyxcloud.events.value;

import java.util.UUID;

/** Identifies one version of an object. */
public record VersionId(UUID value) {

    @Override
    public String toString() {
        return value.toString();
    }
}
