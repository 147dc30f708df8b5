package io.cyxcloud.s3.dispatch;

import io.cyxcloud.s3.protocol.core.Operation;
import io.cyxcloud.s3.protocol.core.S3Error;
import io.cyxcloud.s3.request.S3Call;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.function.Function;

/** Delays the writes of objects while background work cannot keep up with them. Thread-safe. */
public final class WriteLimiter {
    public static final WriteLimiter NONE = new WriteLimiter(_ -> Duration.ZERO, 0);

    private final Function<String, Duration> delays;
    private final Semaphore waiting;

    /**
     * Creates a limiter.
     *
     * @param delays returns the delay of a write, given the bucket's name
     * @param waitingMax further writes get SlowDown, which bounds the rate and leaves room for
     *     reads
     */
    public WriteLimiter(Function<String, Duration> delays, int waitingMax) {
        this.delays = delays;
        this.waiting = new Semaphore(waitingMax);
    }

    /** Blocks an authorized request for its delay, or throws SlowDown. */
    void admit(S3Call call, Operation operation) throws InterruptedIOException {
        boolean isRead = call.head().method().equals("GET") || call.head().method().equals("HEAD");
        if (isRead || (call.resource().key() == null && operation != Operation.DELETE_OBJECTS)) {
            return;
        }
        Duration delay = delays.apply(call.bucketName());
        if (delay.isZero()) {
            return;
        }
        if (!waiting.tryAcquire()) {
            throw S3Error.SLOW_DOWN.failure();
        }
        try {
            Thread.sleep(delay);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException();
        } finally {
            waiting.release();
        }
    }
}
