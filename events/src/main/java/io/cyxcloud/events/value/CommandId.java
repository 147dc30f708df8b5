package io.cyxcloud.events.value;

import java.util.UUID;

/** Identifies a command. A retry carries the same id and has no further effect. */
public record CommandId(UUID value) {

    @Override
    public String toString() {
        return value.toString();
    }
}
