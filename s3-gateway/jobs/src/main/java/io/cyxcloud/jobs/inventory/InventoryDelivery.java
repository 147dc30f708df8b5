package io.cyxcloud.jobs.inventory;

import io.cyxcloud.events.bucket.BucketEvent;
import io.cyxcloud.jobs.engine.GatewayElection;
import io.cyxcloud.jobs.engine.PollLoop;
import io.cyxcloud.placement.api.OutOfHistoryException;
import io.cyxcloud.s3.inventory.InventoryWriter;
import io.cyxcloud.s3.inventory.core.InventorySchedule;
import io.cyxcloud.s3.inventory.core.InventorySchedule.DueReport;
import io.cyxcloud.s3.protocol.core.S3Exception;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Generates inventory reports when they are due, one at a time. Thread-safe. */
public final class InventoryDelivery implements GatewayElection.Task {
    private static final Logger LOG = LoggerFactory.getLogger(InventoryDelivery.class);
    private static final Duration POLL = Duration.ofSeconds(1);
    private static final int BACKOFF_FACTOR_MAX = 64;

    private final InventoryWriter writer;
    private final InventorySchedule schedule = new InventorySchedule();
    private int backoffFactor = 1;

    public InventoryDelivery(InventoryWriter writer) {
        this.writer = writer;
    }

    @Override
    public synchronized void apply(BucketEvent event) {
        schedule.apply(event);
    }

    @Override
    public List<PollLoop> start() {
        return List.of(new PollLoop("inventory delivery", this::deliverNext));
    }

    private Duration deliverNext() {
        DueReport due = next(writer.logMs());
        if (due == null) {
            return POLL;
        }
        try {
            writer.write(due);
        } catch (S3Exception | OutOfHistoryException e) {
            LOG.warn(
                    "skipping inventory report {} of {} as of {}: {}",
                    due.configuration().id(),
                    due.bucket(),
                    Instant.ofEpochMilli(due.atMs()),
                    e.getMessage());
        } catch (IOException | RuntimeException e) {
            LOG.warn("an inventory report of {} failed; retrying: {}", due.bucket(), e.toString());
            backoffFactor = Math.min(2 * backoffFactor, BACKOFF_FACTOR_MAX);
            return POLL.multipliedBy(backoffFactor);
        }
        markFinished(due);
        backoffFactor = 1;
        return Duration.ZERO;
    }

    private synchronized @Nullable DueReport next(long nowMs) {
        return schedule.next(nowMs);
    }

    private synchronized void markFinished(DueReport due) {
        schedule.markFinished(due);
    }
}
