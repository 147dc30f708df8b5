package io.cyxcloud.events.object;

import io.cyxcloud.events.value.Bytes;
import org.jspecify.annotations.Nullable;

/** A row of an object partition's store. A null value deletes it. */
public record MovedRow(Bytes key, @Nullable Bytes value) {
    public static MovedRow of(byte[] key, byte @Nullable [] value) {
        return new MovedRow(Bytes.copyOf(key), value == null ? null : Bytes.copyOf(value));
    }
}
