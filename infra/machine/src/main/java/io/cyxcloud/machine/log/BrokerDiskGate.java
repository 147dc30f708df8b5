package io.cyxcloud.machine.log;

import io.cyxcloud.events.integrity.Alert;
import io.cyxcloud.events.log.LogUnavailableException;
import io.cyxcloud.ingest.error.IngestException;
import io.cyxcloud.runtime.config.CyxConfig;
import io.cyxcloud.runtime.log.BrokerDisk;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import org.apache.kafka.common.KafkaException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Admission control for a gateway: rejects new data while a broker's disk is full, so that the
 * remaining space serves reads and deletes. One thread polls the brokers. While they do not respond
 * the last known state holds; brokers that never report their disks never block writes.
 * Thread-safe.
 */
public final class BrokerDiskGate implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(BrokerDiskGate.class);
    private static final Duration POLL = Duration.ofSeconds(1);

    /** Small objects are stored in the log, and can fill it at tens of MiB a second. */
    private static final Duration POLL_WHEN_LOW = Duration.ofMillis(200);

    private static final Duration POLL_AFTER_FAILURE = Duration.ofSeconds(5);

    /** Applies after as long without a write, and ends with the next write. */
    private static final Duration POLL_WHEN_IDLE = Duration.ofSeconds(15);

    private final BrokerDisks disks;
    private final Thread thread;
    private volatile @Nullable BrokerDisk full;
    private volatile boolean used;
    private volatile boolean idle;
    private boolean failing; // confined to the polling thread

    /** Polls once, so that a restarted gateway does not accept writes on a full disk. */
    public BrokerDiskGate(CyxConfig.Kafka config) {
        this.disks = new BrokerDisks(config);
        try {
            var _ = poll();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        this.thread = Thread.ofPlatform().daemon().name("broker-disks").start(this::run);
    }

    public boolean isFull() {
        return full != null;
    }

    /** Returns an alert while new data is rejected. */
    public Optional<Alert> alert() {
        return Optional.ofNullable(full).flatMap(BrokerDisk::alert);
    }

    /**
     * Admits new data.
     *
     * @throws IngestException {@code STORAGE_FULL} while a broker's disk is full
     */
    public void admit() {
        if (!used) {
            used = true;
            if (idle) {
                LockSupport.unpark(thread);
            }
        }
        BrokerDisk disk = full;
        if (disk != null) {
            // The directory's path is for operators, not for S3 clients.
            throw new IngestException(
                    IngestException.Kind.STORAGE_FULL,
                    "The disk of the metadata log (%s) is full.".formatted(disk.name())
                            + " Reads and deletes still work. Writes resume when an operator frees"
                            + " space on that disk; 'cyxcloud status' has the details.");
        }
    }

    private void run() {
        try {
            Duration pause = POLL_WHEN_LOW;
            long usedNs = System.nanoTime();
            while (true) {
                Thread.sleep(pause);
                if (used || !pause.equals(POLL)) {
                    used = false;
                    usedNs = System.nanoTime();
                } else if (System.nanoTime() - usedNs > POLL_WHEN_IDLE.toNanos()) {
                    awaitWrite();
                }
                pause = poll();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt(); // closed
        }
    }

    private void awaitWrite() throws InterruptedException {
        idle = true;
        if (!used) {
            LockSupport.parkNanos(this, POLL_WHEN_IDLE.toNanos());
        }
        idle = false;
        if (Thread.interrupted()) {
            throw new InterruptedException();
        }
    }

    /** Returns the pause before the next poll. */
    private Duration poll() throws InterruptedException {
        List<BrokerDisk> all;
        try {
            all = disks.read();
        } catch (LogUnavailableException | KafkaException e) {
            if (!failing) {
                LOG.warn("could not read the brokers' free disk space: {}", e.getMessage());
            }
            failing = true;
            return POLL_AFTER_FAILURE;
        }
        failing = false;
        BrokerDisk now = all.stream().filter(BrokerDisk::isFull).findFirst().orElse(null);
        if (now != null && full == null) {
            LOG.error("{}: {}", now.finding(), BrokerDisk.remedy());
        } else if (now == null && full != null) {
            LOG.info("the brokers have disk space again: accepting new objects");
        }
        full = now;
        return all.stream().anyMatch(BrokerDisk::isLow) ? POLL_WHEN_LOW : POLL;
    }

    @Override
    public void close() {
        thread.interrupt();
        disks.close();
    }
}
