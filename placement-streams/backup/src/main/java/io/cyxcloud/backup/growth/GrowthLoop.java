package io.cyxcloud.backup.growth;

import io.cyxcloud.runtime.log.BrokerDisk;
import java.util.List;
import io.cyxcloud.placement.api.MetadataRoute;
import java.util.function.Supplier;
import io.cyxcloud.runtime.context.ProcessContext;
import io.cyxcloud.events.log.EventLog;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.events.thread.BackgroundThread;
import org.slf4j.Logger;
import java.util.function.BooleanSupplier;
import io.cyxcloud.runtime.config.CyxConfig;
import org.slf4j.LoggerFactory;
import java.util.OptionalLong;
import java.time.Duration;
import io.cyxcloud.backup.checkpoint.Activity;

/**
 * While this instance leads, spreads the objects over all partitions that the brokers have. It has
 * its own thread, because the checkpoint leader's writes wait for it. Thread-safe.
 */
public final class GrowthLoop implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(GrowthLoop.class);
    private static final Duration CHECK_INTERVAL = Duration.ofSeconds(1);
    private static final Duration STOP_MAX = Duration.ofSeconds(10);

    /** Short, because writes may be paused. */
    private static final Duration BACKOFF_MAX = Duration.ofSeconds(4);

    /** Reads the brokers' free space. The copy waits while it is low. */
    public interface LogDisks {
        List<BrokerDisk> read() throws InterruptedException;
    }

    /** A count that was in use at a Unix time. */
    private record Stable(int count, long sinceMs) {}

    private final EventLog log;
    private final BooleanSupplier isLeader;
    private final Supplier<GrowthSession> sessions;
    private final Stable initial;
    private final BackgroundThread thread = new BackgroundThread("partition-growth");
    private volatile Stable stable;

    /** Starts the thread. A cluster that has never grown opens no route and no other client. */
    public GrowthLoop(ProcessContext process, Supplier<MetadataRoute> routes, LogDisks disks, BooleanSupplier isLeader) {
        this.log = process.foregroundLog();
        this.isLeader = isLeader;
        this.sessions = () -> new GrowthSession(process.kafka(), routes.get(), disks);
        this.initial = new Stable(log.partitionCount(Topics.WITH_INITIAL_COUNT), 0);
        this.stable = initial;
        thread.start(this::run);
    }

    /** Returns a Unix time since which no row has been in two partitions; empty if one may be. */
    public OptionalLong stableSinceMs() {
        Stable known = stable;
        return known.count >= log.partitionCount(Topics.OBJECT_COMMANDS)
                ? OptionalLong.of(known.sinceMs)
                : OptionalLong.empty();
    }

    @Override
    public void close() {
        if (!thread.interrupt(STOP_MAX)) {
            LOG.warn("The growth of the partition count did not stop within {}", STOP_MAX);
        }
    }

    private void run() throws InterruptedException {
        var growing = new Activity("grow the partition count", Duration.ZERO, Duration.ZERO, BACKOFF_MAX);
        do {
            if (!isLeader.getAsBoolean()) {
                stable = initial; // A recovery may return to the middle of a growth.
            } else if (growing.isDue()) {
                var _ = growing.run(this::grow);
            }
        } while (thread.pause(CHECK_INTERVAL));
    }

    private void grow() throws InterruptedException {
        int count = log.partitionCount(Topics.OBJECT_COMMANDS);
        if (count <= stable.count) {
            return;
        }
        GrowthSession session = sessions.get();
        try {
            GrowthDriver driver = session.driver(count);
            while (isLeader.getAsBoolean() && !thread.isStopping()) {
                if (!driver.step()) {
                    stable = new Stable(count, System.currentTimeMillis());
                    LOG.info("All {} partitions are in use", count);
                    return;
                }
            }
        } finally {
            var _ = Thread.interrupted(); // Kafka's clients do not close on an interrupted thread.
            session.close();
        }
    }
}
