package io.cyxcloud.events.log;

/**
 * Thrown when the log does not accept a record or respond in time. The record may or may not have
 * been written.
 */
public final class LogUnavailableException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public LogUnavailableException(String message, Throwable cause) {
        super(message, cause);
    }
}
