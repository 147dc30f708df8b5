package io.cyxcloud.events.codec;

import org.jspecify.annotations.Nullable;

/**
 * Thrown when bytes are not a record of the expected type, for example because of a wrong magic
 * byte, an unknown schema or truncation.
 */
public class UnreadableRecordException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public UnreadableRecordException(String message) {
        super(message);
    }

    public UnreadableRecordException(String message, @Nullable Throwable cause) {
        super(message, cause);
    }
}
