package io.cyxcloud.admin.api;

import io.cyxcloud.runtime.error.OperatorException;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * Lets a command that polls outlast a restart or a failover. It reports each outage, and throws
 * {@link ExpiredException} if one lasts too long. Not thread-safe.
 */
public final class OutageWait {
    static final Duration OUTAGE_MAX = Duration.ofMinutes(5);
    private static final Duration RETRY_AFTER = Duration.ofSeconds(1);

    /** A request that is safe to repeat, and has its own timeout. */
    public interface Query<R> {
        R send() throws IOException, InterruptedException;
    }

    /** The cluster has been unreachable for too long. */
    public static final class ExpiredException extends OperatorException {
        private static final long serialVersionUID = 1L;

        private ExpiredException(AdminException last) {
            super(
                    ("the cluster has been unreachable for %d minutes (%s). Start its servers, and check"
                                    + " 'cyxcloud status'. Work that it has accepted then continues")
                            .formatted(OUTAGE_MAX.toMinutes(), last.getMessage()),
                    last);
        }
    }

    private final Consumer<String> notices;
    private final LongSupplier clockNs;
    private boolean isDown;
    private long downSinceNs;

    /** Creates a wait that reports the start and the end of an outage in one line each. */
    public OutageWait(Consumer<String> notices) {
        this(notices, System::nanoTime);
    }

    OutageWait(Consumer<String> notices, LongSupplier clockNs) {
        this.notices = notices;
        this.clockNs = clockNs;
    }

    /** Repeats a query until the cluster responds. */
    public <R> R retry(Query<R> query) throws IOException, InterruptedException {
        while (true) {
            Optional<R> response = attempt(query);
            if (response.isPresent()) {
                return response.get();
            }
            Thread.sleep(RETRY_AFTER);
        }
    }

    /** Ends an outage. */
    public void onResponse() {
        if (isDown) {
            isDown = false;
            notices.accept("the cluster responds again");
        }
    }

    /** Sends a query once, and returns empty during an outage. */
    public <R> Optional<R> attempt(Query<R> query) throws IOException, InterruptedException {
        try {
            R response = query.send();
            onResponse();
            return Optional.of(response);
        } catch (RuntimeException e) {
            AdminException outage =
                    AdminException.of(e).filter(one -> one.status() == 503).orElseThrow(() -> e);
            if (Thread.interrupted()) {
                throw new InterruptedException(); // Kafka reports it like an outage.
            }
            if (!isDown) {
                isDown = true;
                downSinceNs = clockNs.getAsLong();
                notices.accept(
                        "waiting up to %d minutes for the cluster to respond: %s"
                                .formatted(OUTAGE_MAX.toMinutes(), outage.getMessage()));
            } else if (clockNs.getAsLong() - downSinceNs >= OUTAGE_MAX.toNanos()) {
                throw new ExpiredException(outage);
            }
            return Optional.empty();
        }
    }
}
