package io.cyxcloud.shardstore.reconcile;

import io.cyxcloud.events.thread.BackgroundThread;
import io.cyxcloud.events.value.DiskId;
import io.cyxcloud.shardstore.engine.api.DiskThreads;
import io.cyxcloud.shardstore.kafka.ShardEventSink;
import java.io.IOException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.concurrent.ThreadLocalRandom;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Periodically reconciles a node's inventory with the metadata on a dedicated thread, starting some
 * time after node startup. A failed round is not retried before the next scheduled one. Between the
 * rounds, the thread runs the {@link DamageCheck}.
 */
public final class Reconciliation implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Reconciliation.class);

    /**
     * A round that still waits for the metadata must not delay the node. It finds the disks closed.
     */
    private static final Duration CLOSE_MAX = Duration.ofMillis(500);

    private static final Duration DAMAGE_POLL = Duration.ofSeconds(1);
    private static final Duration START_POLL = Duration.ofMillis(100);

    private final DiskId self;
    private final DamageCheck damage;
    private final LocalShards disks;
    private final MetadataInventory known;
    private final ShardEventSink eventSink;
    private final ReconcileLimits limits;
    private final BackgroundThread thread;

    /**
     * Starts the reconciliation thread.
     *
     * @param eventSink the same sink that receives the node's other events
     */
    public Reconciliation(
            DiskId self,
            LocalShards disks,
            MetadataInventory known,
            ShardEventSink eventSink,
            ReconcileLimits limits,
            DamageCheck damage) {
        this.damage = damage;
        this.self = self;
        this.disks = disks;
        this.known = known;
        this.eventSink = eventSink;
        this.limits = limits;
        this.thread = new BackgroundThread("reconciliation-" + self);
        thread.startVirtual(this::run);
    }

    private void run() {
        try {
            watchFor(jittered(limits.initialDelay().multipliedBy(3).dividedBy(4), 3));
            DiskThreads.run(() -> round(true));
            // Any time within an interval, so that restarts neither add nor prevent full rounds.
            watchFor(jittered(limits.interval().dividedBy(2), 1));
            while (true) {
                DiskThreads.run(() -> round(false));
                watchFor(jittered(limits.interval(), 4));
            }
        } catch (ReconcileSleeper.StoppedException | InterruptedException e) {
            LOG.debug("disk {}: reconciliation stopped", self);
        }
    }

    private void watchFor(Duration pause) throws InterruptedException {
        long endNs = System.nanoTime() + pause.toNanos();
        do {
            await(damage.isInventoryChecked() ? DAMAGE_POLL : START_POLL);
            DiskThreads.run(this::checkDamage);
        } while (System.nanoTime() - endNs < 0);
    }

    private void checkDamage() {
        try {
            damage.step(() -> newRound().reportLost(), this::await);
        } catch (ReconcileSleeper.StoppedException e) {
            throw e;
        } catch (IOException | RuntimeException e) {
            LOG.info("disk {}: cannot check for damage yet: {}", self, e.toString());
            await(limits.settleTime());
        }
    }

    private ReconcileRound newRound() {
        return new ReconcileRound(
                self, disks, known, eventSink, InstantSource.system(), limits, this::await);
    }

    private void round(boolean trustsChecksums) {
        try {
            if (trustsChecksums && newRound().checksumsAgree()) {
                return;
            }
            ReconcileRound.Outcome done = newRound().run();
            if (done.differing() > 0) {
                LOG.warn(
                        "disk {}: reconciliation found differences between shards and metadata: {}",
                        self,
                        done);
            } else {
                LOG.info("disk {}: shards and metadata agree: {}", self, done);
            }
        } catch (ReconcileSleeper.StoppedException e) {
            throw e;
        } catch (ForeignLogException e) {
            LOG.error(
                    "disk {}: {}; not publishing them. Check that the disk is using its own"
                            + " cluster's event log",
                    self,
                    e.getMessage());
        } catch (RuntimeException e) {
            LOG.warn("disk {}: reconciliation failed: {}", self, e.toString());
        }
    }

    /** Adds random jitter of up to plus or minus {@code mean / parts}. */
    private static Duration jittered(Duration mean, int parts) {
        double factor = 1 + ThreadLocalRandom.current().nextDouble(-1, 1) / parts;
        return Duration.ofMillis((long) (mean.toMillis() * factor));
    }

    private void await(Duration pause) {
        try {
            if (!thread.pause(pause)) {
                throw new ReconcileSleeper.StoppedException();
            }
        } catch (InterruptedException e) {
            throw new ReconcileSleeper.StoppedException();
        }
    }

    /**
     * Stops after the current shard. Does not interrupt the thread, which would close file channels
     * shared with other readers.
     */
    @Override
    public void close() {
        thread.stop(CLOSE_MAX);
    }
}
