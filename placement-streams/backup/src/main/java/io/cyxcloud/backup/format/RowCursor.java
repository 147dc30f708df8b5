package io.cyxcloud.backup.format;

import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** Yields changes in ascending unsigned key order, one for each key. Not thread-safe. */
public interface RowCursor {
    /** A change to a row. A null value deletes it. */
    @SuppressWarnings("ArrayRecordComponent") // Never compared, and too numerous to copy.
    record Change(byte[] key, byte @Nullable [] value) {
        public int sizeBytes() {
            return key.length + (value == null ? 0 : value.length);
        }
    }

    /** Returns null after the last change. */
    @Nullable Change next() throws IOException;
}
