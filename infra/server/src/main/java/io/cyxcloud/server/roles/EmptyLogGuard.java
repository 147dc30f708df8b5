package io.cyxcloud.server.roles;

import io.cyxcloud.events.log.KafkaAccess;
import io.cyxcloud.server.backup.LogBackup;
import io.cyxcloud.server.backup.LogIdentity;
import io.cyxcloud.server.backup.core.LogId;
import io.cyxcloud.server.checkpoint.CheckpointClient;
import io.cyxcloud.server.clusterfiles.NodeFiles;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.apache.kafka.clients.admin.Admin;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stops a metadata instance whose log was created empty over nodes that hold the backup of another
 * log. That log would treat their shards as garbage, days later. The nodes become known only
 * through their heartbeats, so the check runs in the background, until it finds either log. A new
 * log serves no bucket before the nodes have responded. Thread-safe.
 */
final class EmptyLogGuard implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(EmptyLogGuard.class);
    private static final long RETRY_MS_MIN = 2_000;
    private static final long RETRY_MS_MAX = 600_000;
    private static final Duration STOP_MAX = Duration.ofSeconds(5);

    private static final long HELD_RETRY_MS = 500;

    private final KafkaAccess kafka;
    private volatile @Nullable Thread thread;
    private volatile boolean isHeld;

    /**
     * Creates the guard.
     *
     * @param mayBeReplaced false if the caller has already matched the log with the disks
     */
    EmptyLogGuard(KafkaAccess kafka, boolean mayBeReplaced) {
        this.kafka = kafka;
        this.isHeld = mayBeReplaced;
    }

    /**
     * Starts the check.
     *
     * @param nodes the backup, as read without metadata
     * @param refuse receives the reason why the instance must stop, on the guard's thread
     */
    void start(NodeFiles nodes, Consumer<String> refuse) {
        thread =
                Thread.ofPlatform()
                        .daemon()
                        .name("empty-log-guard")
                        .start(() -> run(nodes, refuse));
    }

    /** Returns why the instance must neither serve buckets nor write a backup; empty if it may. */
    Optional<String> hold() {
        return isHeld
                ? Optional.of(
                        "the log is new, and waits for the storage nodes to show that they hold no other log")
                : Optional.empty();
    }

    /** Returns why a log must not run on nodes that hold these logs; empty if it may. */
    static Optional<String> refusal(LogId own, List<LogId> found) {
        // A restored or reconciled log has a higher generation, and an operator has chosen it.
        return found.stream()
                .filter(other -> own.generation() == 0 && !other.cluster().equals(own.cluster()))
                .findFirst()
                .map(other ->
                        ("the brokers have a new log, but the nodes hold the backup of log %s. Correct"
                                        + " kafka.bootstrapServers, or restore it into empty brokers"
                                        + " with 'cyxcloud log recover --log %s'")
                                .formatted(other, other));
    }

    @Override
    public void close() {
        Thread started = thread;
        if (started == null) {
            return;
        }
        started.interrupt();
        try {
            started.join(STOP_MAX.toMillis());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void run(NodeFiles nodes, Consumer<String> refuse) {
        for (long waitMs = isHeld ? 0 : RETRY_MS_MIN;
                ;
                waitMs =
                        isHeld
                                ? HELD_RETRY_MS
                                : Math.clamp(2 * waitMs, RETRY_MS_MIN, RETRY_MS_MAX)) {
            try {
                Thread.sleep(waitMs);
                isHeld =
                        isHeld && !hasHadLeader() && ownLog().generation() == 0 && !nodes.isEmpty();
                List<LogId> found = LogBackup.logs(nodes);
                if (!found.isEmpty()) {
                    Optional<String> refusal = refusal(ownLog(), found);
                    isHeld = refusal.isPresent();
                    refusal.ifPresent(refuse);
                    return;
                }
            } catch (InterruptedException e) {
                return;
            } catch (IOException | RuntimeException e) {
                LOG.debug("cannot list the nodes' backup yet", e);
            }
        }
    }

    /** The first checkpoint leader reports at once, and starts only after a guard has passed. */
    private boolean hasHadLeader() {
        try (CheckpointClient client = new CheckpointClient(kafka)) {
            return client.status().atMs() > 0;
        }
    }

    private LogId ownLog() throws InterruptedException {
        Admin admin = Admin.create(kafka.with(Map.of("client.id", "cyxcloud-log-guard")));
        try {
            return new LogIdentity(kafka, admin).read();
        } finally {
            admin.close(Duration.ZERO);
        }
    }
}
