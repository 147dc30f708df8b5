package io.cyxcloud.shardstore.protocol;

import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;

/** Signals a failed shard request, with a {@link ShardFailure} that the caller can act on. */
public final class ShardException extends RuntimeException {
    private static final long serialVersionUID = 1;
    private final ShardFailure failure;
    private final int retryAfterMs;
    private final String reason;

    public ShardException(ShardFailure failure, String message) {
        this(failure, message, 0, null);
    }

    public ShardException(ShardFailure failure, String message, @Nullable Throwable cause) {
        this(failure, message, 0, cause);
    }

    /**
     * Creates an exception with a retry hint.
     *
     * @param retryAfterMs suggested retry delay in milliseconds, or 0 if unknown
     */
    public ShardException(
            ShardFailure failure, String message, int retryAfterMs, @Nullable Throwable cause) {
        super(failure + ": " + message, cause);
        this.failure = failure;
        this.reason = message;
        this.retryAfterMs = Math.max(0, retryAfterMs);
    }

    /** Unwraps the failure of a future. Other exception types are mapped to UNAVAILABLE. */
    public static ShardException of(Throwable failure) {
        Throwable cause = failure;
        while (cause instanceof CompletionException && cause.getCause() != null) {
            cause = cause.getCause();
        }
        return cause instanceof ShardException known
                ? known
                : new ShardException(ShardFailure.UNAVAILABLE, "unexpected: " + cause, cause);
    }

    public ShardFailure failure() {
        return failure;
    }

    /** Returns the message without the failure name. */
    public String reason() {
        return reason;
    }

    /** Returns the suggested retry delay in milliseconds, or 0 if unknown. */
    public int retryAfterMs() {
        return retryAfterMs;
    }
}
