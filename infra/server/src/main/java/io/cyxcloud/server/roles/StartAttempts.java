package io.cyxcloud.server.roles;

import static java.util.Objects.requireNonNull;

import io.cyxcloud.events.log.LogUnavailableException;
import io.cyxcloud.runtime.process.StartupWatch;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.common.errors.TimeoutException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Starts a role, and retries when a request to the brokers times out. The clients' request timeouts
 * are a few seconds, and must not become startup deadlines on a slow machine. For one thread.
 */
final class StartAttempts {
    private static final Logger LOG = LoggerFactory.getLogger(StartAttempts.class);

    private final String name;
    private final Callable<AutoCloseable> start;
    private @Nullable AutoCloseable role;
    private @Nullable Exception failure;

    /**
     * Prepares the attempts.
     *
     * @param start must release everything that it opened when it fails
     */
    StartAttempts(String name, Callable<AutoCloseable> start) {
        this.name = name;
        this.start = start;
    }

    /** Returns the started role, or throws the first failure that is not a timeout. */
    AutoCloseable run(StartupWatch startup) throws Exception {
        // The first attempt may include a long recovery, which must not count as a stall.
        if (attempt().isPresent()) {
            startup.await(this::attempt);
        }
        if (failure != null) {
            throw failure;
        }
        return requireNonNull(role);
    }

    private Optional<String> attempt() throws InterruptedException {
        try {
            role = start.call();
        } catch (InterruptedException e) {
            throw e;
        } catch (Exception e) {
            if (isTimeout(e)) {
                LOG.info("retrying startup of {}: {}", name, e.getMessage());
                return Optional.of(name + " cannot start: requests to the brokers time out");
            }
            failure = e;
        }
        return Optional.empty();
    }

    /** An admin client's failure is wrapped twice. */
    private static boolean isTimeout(@Nullable Throwable error) {
        if (error instanceof LogUnavailableException || error instanceof ExecutionException) {
            return isTimeout(error.getCause());
        }
        return error instanceof TimeoutException
                || error instanceof java.util.concurrent.TimeoutException;
    }
}
