package io.cyxcloud.backup.purge;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.cyxcloud.events.file.DurableFiles;
import io.cyxcloud.events.log.EventLog;
import io.cyxcloud.events.log.EventTail;
import io.cyxcloud.events.log.KafkaAccess;
import io.cyxcloud.events.purge.PurgeEvent;
import io.cyxcloud.events.purge.PurgeEvent.InstanceReported;
import io.cyxcloud.events.purge.PurgeState;
import io.cyxcloud.events.thread.BackgroundThread;
import io.cyxcloud.events.topic.Topics;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The part of a purge that every metadata instance runs. It follows {@code cyx.purges}, reports
 * that this instance has state on a disk, and purges that state on request, also if the request
 * came while the instance was down. Thread-safe.
 */
public final class StorePurgeAgent implements AutoCloseable {
    /** The state stores of an instance. */
    public interface Stores {
        /** Returns when no file holds a row that was deleted or overwritten before the call. */
        void purge() throws IOException, InterruptedException;
    }

    private static final Logger LOG = LoggerFactory.getLogger(StorePurgeAgent.class);

    private static final String ID_FILE = "directory-id";

    /** Well within the topic's retention, so that it never loses an instance. */
    private static final Duration REFRESH_EVERY = Duration.ofHours(12);

    private static final Duration RETRY_AFTER = Duration.ofSeconds(5);
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(5);

    private final KafkaAccess kafka;
    private final EventLog log;
    private final String name;
    private final String directoryId;
    private final long deadlineMs;
    private final Stores stores;
    private final Supplier<Optional<String>> staleCopy;
    private final Semaphore changed = new Semaphore(0);
    private final BackgroundThread follower = new BackgroundThread("purge-events");
    private final BackgroundThread worker = new BackgroundThread("store-purge");
    private volatile @Nullable PurgeState state;

    /**
     * Starts the agent, without waiting for a broker.
     *
     * @param directory the instance's data directory
     * @param deadline this instance's {@code history.purgeDeadline}
     * @param staleCopy describes a disk with metadata that a purge cannot reach, and must wait for
     */
    public StorePurgeAgent(
            KafkaAccess kafka,
            EventLog log,
            String name,
            Path directory,
            Duration deadline,
            Stores stores,
            Supplier<Optional<String>> staleCopy)
            throws IOException {
        this.kafka = kafka;
        this.log = log;
        this.name = name;
        this.directoryId = directoryId(directory.resolve(ID_FILE));
        this.deadlineMs = deadline.toMillis();
        this.stores = stores;
        this.staleCopy = staleCopy;
        follower.start(this::follow);
        worker.start(this::work);
    }

    /**
     * Records that a stopped instance has deleted its stores.
     *
     * @throws io.cyxcloud.events.log.LogUnavailableException if the record may not be in the log
     */
    public static void forget(EventLog log, String name) throws InterruptedException {
        var _ = PurgeContext.append(log, new PurgeEvent.InstanceForgotten(name));
    }

    boolean isListedIn(PurgeState current) {
        return current.instances().stream().anyMatch(one -> one.isSameAs(name, directoryId));
    }

    /** Returns the current state, or null until the topic has been read. */
    @Nullable PurgeState state() {
        return state;
    }

    @Override
    public void close() {
        boolean hasWorkerEnded = worker.interrupt(STOP_TIMEOUT);
        if (!follower.stop(STOP_TIMEOUT) || !hasWorkerEnded) {
            LOG.warn("the store purge agent did not stop within the shutdown timeout");
        }
    }

    private static String directoryId(Path file) throws IOException {
        if (!Files.exists(file) || !Files.readString(file, ISO_8859_1).matches("[0-9a-f-]{36}\n")) {
            DurableFiles.replace(file, UUID.randomUUID() + "\n");
        }
        return Files.readString(file).strip();
    }

    private void follow() throws InterruptedException {
        do {
            try {
                followOnce();
            } catch (RuntimeException e) {
                if (!follower.isStopping()) {
                    LOG.warn("cannot read {}; retrying: {}", Topics.PURGES, e.toString());
                }
            }
        } while (follower.pause(RETRY_AFTER));
    }

    private void followOnce() {
        var opened = EventTail.following(kafka, Topics.PURGES, EventTail.From.BEGINNING);
        PurgeState[] folded = {PurgeState.INITIAL};
        try {
            opened.drain((at, _, event) -> folded[0] = folded[0].apply(at.offset(), event));
        } catch (RuntimeException e) {
            opened.closeIdle();
            throw e;
        }
        follower.wakeWith(opened::close);
        publish(folded[0]);
        opened.run((at, _, event) -> {
            folded[0] = folded[0].apply(at.offset(), event);
            publish(folded[0]);
        });
    }

    private void publish(PurgeState updated) {
        state = updated;
        changed.release();
    }

    private void work() throws InterruptedException {
        long refreshNs = System.nanoTime();
        InstanceReported sent = null;
        while (!worker.isStopping()) {
            long waitNs =
                    sent != null && !sent.obstacle().isEmpty()
                            ? RETRY_AFTER.toNanos()
                            : refreshNs - System.nanoTime();
            var _ = changed.tryAcquire(waitNs, TimeUnit.NANOSECONDS);
            changed.drainPermits();
            boolean isRefreshDue = System.nanoTime() - refreshNs >= 0;
            PurgeState current = state;
            if (current == null) {
                changed.acquire();
                continue;
            }
            try {
                sent = report(current, sent, isRefreshDue);
                refreshNs = isRefreshDue ? System.nanoTime() + REFRESH_EVERY.toNanos() : refreshNs;
            } catch (IOException | RuntimeException e) {
                if (worker.isStopping()) {
                    return;
                }
                LOG.warn("cannot purge the state stores; retrying: {}", e.toString());
                Thread.sleep(RETRY_AFTER);
                changed.release();
            }
        }
    }

    /**
     * Carries out an open request, and returns this instance's latest report.
     *
     * @param sent the previous result; null after a start
     */
    private InstanceReported report(
            PurgeState current, @Nullable InstanceReported sent, boolean isRefreshDue)
            throws IOException, InterruptedException {
        long purgedOffset =
                sent != null
                        ? sent.purgedOffset()
                        : current.instances().stream()
                                .filter(one -> one.directoryId().equals(directoryId))
                                .mapToLong(InstanceReported::purgedOffset)
                                .findFirst()
                                .orElse(-1);
        boolean isRequested = purgedOffset < current.storeRequestOffset();
        String obstacle = isRequested ? staleCopy.get().orElse("") : "";
        var own = new InstanceReported(name, directoryId, purgedOffset, deadlineMs, obstacle);
        if (isRefreshDue) {
            // The reports of instances that are down must outlive the topic's retention too.
            for (InstanceReported other :
                    sent == null ? List.<InstanceReported>of() : current.instances()) {
                if (!other.directoryId().equals(directoryId)) {
                    append(other);
                }
            }
            if (!current.searchedLog().isEmpty()) {
                append(new PurgeEvent.DisksSearched(current.searchedLog()));
            }
            append(own);
        }

        if (isRequested && obstacle.isEmpty()) {
            stores.purge();
            own =
                    new InstanceReported(
                            name, directoryId, current.storeRequestOffset(), deadlineMs, "");
            append(own);
        } else if (!isRefreshDue
                && (!own.equals(sent)
                        || !isListedIn(current)
                        || current.unpurged(purgedOffset).stream()
                                .anyMatch(one -> one.name().equals(name)))) {
            // It has news, was forgotten, or another instance has refreshed an older report.
            append(own);
        }
        return own;
    }

    private void append(PurgeEvent event) throws InterruptedException {
        var _ = PurgeContext.append(log, event);
    }
}
