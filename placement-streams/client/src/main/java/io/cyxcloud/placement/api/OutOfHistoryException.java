package io.cyxcloud.placement.api;

import java.time.Instant;

/** Signals that a requested time is before the history window. */
public final class OutOfHistoryException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    /** Creates the exception for a history window that starts at {@code fromMs}, in Unix ms. */
    public OutOfHistoryException(long fromMs) {
        super("history is only retained from " + Instant.ofEpochMilli(fromMs));
    }
}
