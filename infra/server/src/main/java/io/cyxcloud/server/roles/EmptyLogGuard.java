package io.cyxcloud.server.roles;

import io.cyxcloud.events.log.KafkaAccess;
import io.cyxcloud.server.backup.BackupStore;
import io.cyxcloud.server.backup.LogBackup;
import io.cyxcloud.server.backup.LogIdentity;
import io.cyxcloud.server.backup.core.LogId;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.apache.kafka.clients.admin.Admin;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stops a metadata instance whose log was created empty over nodes that hold the backup of another
 * log. That log would treat their shards as garbage, days later. The nodes become known only
 * through their heartbeats, so the check runs in the background, until it finds either log.
 * Thread-safe.
 */
final class EmptyLogGuard implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(EmptyLogGuard.class);
    private static final long RETRY_MS_MIN = 2_000;
    private static final long RETRY_MS_MAX = 600_000;
    private static final Duration STOP_MAX = Duration.ofSeconds(5);

    private final Thread thread;

    /**
     * Starts the check.
     *
     * @param nodes the backup, as read without metadata
     * @param refuse receives the reason why the instance must stop, on the guard's thread
     */
    EmptyLogGuard(KafkaAccess kafka, BackupStore nodes, Consumer<String> refuse) {
        this.thread =
                Thread.ofPlatform()
                        .daemon()
                        .name("empty-log-guard")
                        .start(() -> run(kafka, nodes, refuse));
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
        thread.interrupt();
        try {
            thread.join(STOP_MAX.toMillis());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private static void run(KafkaAccess kafka, BackupStore nodes, Consumer<String> refuse) {
        for (long waitMs = RETRY_MS_MIN; ; waitMs = Math.min(2 * waitMs, RETRY_MS_MAX)) {
            try {
                Thread.sleep(waitMs);
                List<LogId> found = LogBackup.logs(nodes);
                if (!found.isEmpty()) {
                    refusal(ownLog(kafka), found).ifPresent(refuse);
                    return;
                }
            } catch (InterruptedException e) {
                return;
            } catch (IOException | RuntimeException e) {
                LOG.debug("cannot list the nodes' backup yet", e);
            }
        }
    }

    private static LogId ownLog(KafkaAccess kafka) throws InterruptedException {
        Admin admin = Admin.create(kafka.with(Map.of("client.id", "cyxcloud-log-guard")));
        try {
            return new LogIdentity(kafka, admin).read();
        } finally {
            admin.close(Duration.ZERO);
        }
    }
}
