package io.cyxcloud.shardstore.node;

import io.cyxcloud.events.disk.Heartbeat;
import io.cyxcloud.events.value.DiskId;
import io.cyxcloud.shardstore.engine.log.StorageDirectoryException;
import io.cyxcloud.shardstore.kafka.HeartbeatSource;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Detects another process that runs under the same node id, with either a copied data directory or
 * its own. Before this node sends its first heartbeat, any live duplicate prevents startup. After
 * that, the process that started later stops. Both processes read the same log and reach the same
 * decision.
 */
final class DuplicateNodeMonitor implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(DuplicateNodeMonitor.class);

    private final DiskId node;
    private final Incarnation self;
    private final DuplicateNodeDetector detector;
    private final HeartbeatSource.Subscription subscription;
    private final CompletableFuture<Incarnation> anyDuplicate = new CompletableFuture<>();
    private final CompletableFuture<Incarnation> olderDuplicate = new CompletableFuture<>();

    /**
     * Starts following the node's heartbeats.
     *
     * @param self this process, once for each endpoint that it may advertise
     */
    DuplicateNodeMonitor(
            DiskId node, List<Incarnation> self, NodeStart start, HeartbeatSource log) {
        this.node = node;
        this.self = self.getFirst();
        this.detector =
                new DuplicateNodeDetector(
                        Set.copyOf(self), start.isRelocated() ? 0 : start.previousMs());
        this.subscription = log.subscribe(node, this::onHeartbeat);
    }

    private void onHeartbeat(Heartbeat heartbeat) {
        Optional<Incarnation> seen;
        synchronized (detector) {
            seen = detector.observe(heartbeat);
        }
        seen.ifPresent(duplicate -> {
            boolean first = anyDuplicate.complete(duplicate);
            if (duplicate.isOlderThan(self)) {
                olderDuplicate.complete(duplicate);
            } else if (first) {
                LOG.error(
                        "{} The other process started later and must stop.",
                        message(node, duplicate));
            }
        });
    }

    /**
     * Waits for the given time and returns if no other process sends heartbeats with this node id.
     *
     * @throws StorageDirectoryException a rejection, if a duplicate is detected
     */
    void awaitSilence(Duration timeout) {
        try {
            Incarnation duplicate = anyDuplicate.get(timeout.toMillis(), TimeUnit.MILLISECONDS);
            throw StorageDirectoryException.rejection(message(node, duplicate));
        } catch (TimeoutException e) {
            // No duplicate was detected.
        } catch (ExecutionException e) {
            throw new IllegalStateException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw StorageDirectoryException.rejection("interrupted");
        }
    }

    /**
     * Returns a future that completes with an error message, on the log reader's thread, when an
     * older duplicate is detected.
     */
    CompletableFuture<String> rejection() {
        return olderDuplicate.thenApply(duplicate -> message(node, duplicate));
    }

    private static String message(DiskId node, Incarnation duplicate) {
        return ("disk %s is already running at %s: one process has a copied data directory or a"
                        + " wrong id. Stop one of them; a copied directory cannot be used alongside the"
                        + " original.")
                .formatted(node, duplicate.endpoint());
    }

    @Override
    public void close() {
        subscription.close();
    }
}
