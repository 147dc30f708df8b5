package io.cyxcloud.backup.checkpoint;

import io.cyxcloud.events.log.KafkaAccess;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.placement.query.EndOffsetSource;
import io.cyxcloud.placement.server.PlacementService;
import io.cyxcloud.runtime.context.ProcessContext;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * Returns the identity events' high watermark, from a leader that another replica confirms. It
 * connects on first use and after a failure, because a reconciliation resets the leader's epoch.
 * Blocking and thread-safe.
 */
public final class IdentityEnd implements Callable<Long>, AutoCloseable {
    private static final int TIMEOUT_SECONDS = 30;

    private final KafkaAccess kafka;
    private @Nullable EndOffsetSource ends;

    private IdentityEnd(KafkaAccess kafka) {
        this.kafka = kafka;
    }

    /** Returns the instance of a process, which closes it. */
    public static IdentityEnd of(ProcessContext process) {
        return process.shared(IdentityEnd.class, () -> new IdentityEnd(process.kafka()));
    }

    @Override
    public Long call() throws InterruptedException, ExecutionException, TimeoutException {
        try {
            return open().endOffset(Topics.IDENTITY_EVENTS, 0)
                    .get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
        } catch (ExecutionException | TimeoutException e) {
            close();
            throw e;
        }
    }

    private synchronized EndOffsetSource open() {
        if (ends == null) {
            ends = PlacementService.openEndOffsets(kafka);
        }
        return ends;
    }

    @Override
    public synchronized void close() {
        if (ends != null) {
            ends.close();
            ends = null;
        }
    }
}
