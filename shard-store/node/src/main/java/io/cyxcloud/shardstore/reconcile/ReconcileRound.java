package io.cyxcloud.shardstore.reconcile;

import io.cyxcloud.events.chunk.HeldShard;
import io.cyxcloud.events.chunk.ShardEvent;
import io.cyxcloud.events.chunk.ShardEvent.ShardCorrupt;
import io.cyxcloud.events.chunk.ShardEvent.ShardMissing;
import io.cyxcloud.events.chunk.ShardEvent.ShardStored;
import io.cyxcloud.events.chunk.ShardState;
import io.cyxcloud.events.value.DiskId;
import io.cyxcloud.events.value.ShardId;
import io.cyxcloud.shardstore.kafka.ShardEventSink;
import io.cyxcloud.shardstore.protocol.ShardException;
import io.cyxcloud.shardstore.protocol.ShardFailure;
import io.cyxcloud.shardstore.protocol.ShardRange;
import io.cyxcloud.shardstore.protocol.ShardStat;
import io.cyxcloud.shardstore.reconcile.core.Difference;
import io.cyxcloud.shardstore.reconcile.core.Difference.Absent;
import io.cyxcloud.shardstore.reconcile.core.Difference.SizeMismatch;
import io.cyxcloud.shardstore.reconcile.core.Difference.Uncounted;
import io.cyxcloud.shardstore.reconcile.core.PairedInventories;
import io.cyxcloud.shardstore.reconcile.core.ShardPair;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Compares a node's inventory with the metadata once. Each difference is rechecked, metadata first
 * and then disk. If it persists, the round publishes ShardMissing for an absent shard or
 * ShardStored for a present one. The folds then decide whether to repair or delete.
 *
 * <p>Shards unknown to the metadata are published last, because a shard that no placement names is
 * eventually deleted. They are published only after a full scan has shown that most shards on the
 * disks are known.
 *
 * <p>Puts and deletes continue during the round. After the log accepts an event, the round
 * therefore checks the disk again and publishes a correction if it has changed. The node's
 * publisher emits any later change after that, so the last event in the log always matches the
 * disk.
 *
 * <p>Not thread-safe. The thread reads the disks and must not be interrupted.
 */
final class ReconcileRound {
    /** The reporter name in events published by a round. */
    private static final String REPORTER = "inventory";

    private static final Logger LOG = LoggerFactory.getLogger(ReconcileRound.class);
    private static final int RECHECK_BATCH_SIZE = 500;
    private static final int THROTTLE_BATCH_SIZE = 1_000;

    /**
     * A recheck takes two round trips. Once this many have found a loss, the batch's other absent
     * shards are published together.
     */
    private static final int CONFIRMED_LOSSES_MAX = 16;

    /** A scan of this many shards takes about as long as a comparison with held events. */
    private static final int SCANNED_BEFORE_HOLD = 1 << 14;

    /** A shard that keeps changing for this many attempts is left for the next round. */
    private static final int PUBLISH_ATTEMPTS_MAX = 5;

    /** Minimum number of unknown shards at which a majority of them indicates a foreign log. */
    static final int UNKNOWN_COUNT_MIN = 20;

    /** The counters of one round. */
    record Outcome(long compared, int differing, int missingPublished, int storedPublished) {}

    private final DiskId self;
    private final LocalShards disks;
    private final MetadataInventory metadata;
    private final ShardEventSink eventSink;
    private final InstantSource clock;
    private final ReconcileLimits limits;
    private final ReconcileSleeper sleeper;
    private long compared;
    private long onDisk;
    private long known;
    private long unknownCount;

    /** Set only after the first full scan. */
    private boolean includeUnknown;

    /** Whether most of the last batch was missing, so that changes in flight are not the cause. */
    private boolean isMassLoss;

    private int differing;
    private int missingPublished;
    private int storedPublished;

    ReconcileRound(
            DiskId self,
            LocalShards disks,
            MetadataInventory metadata,
            ShardEventSink eventSink,
            InstantSource clock,
            ReconcileLimits limits,
            ReconcileSleeper sleeper) {
        this.self = self;
        this.disks = disks;
        this.metadata = metadata;
        this.eventSink = eventSink;
        this.clock = clock;
        this.limits = limits;
        this.sleeper = sleeper;
    }

    /**
     * Runs the round. Call once.
     *
     * @throws ForeignLogException if the metadata knows few of the shards on the disks; no unknown
     *     shard has been published
     */
    Outcome run() {
        scan(
                false,
                pair -> {
                    count(pair);
                    return !isUnknown(pair);
                });
        if (isForeign()) {
            throw new ForeignLogException(unknownCount, onDisk);
        }
        if (unknownCount > 0) {
            includeUnknown = true;
            scan(false, ReconcileRound::isUnknown);
        }
        return new Outcome(compared, differing, missingPublished, storedPublished);
    }

    /**
     * Instead of {@link #run}, reports only what a crash or a recovery can lose: stored shards, and
     * the acknowledgements of placed shards, which can reach the log after their commit. Equal
     * checksums rule out both.
     *
     * @return the number of shards that have disappeared
     */
    int reportLost() {
        if (disks.checksum() != metadata.checksum()) {
            LOG.info("disk {}: the metadata has another checksum; comparing the shards", self);
            scan(true, pair -> pair.isUnacknowledged() || hasDisappeared(pair));
        }
        return missingPublished;
    }

    /**
     * Returns whether the metadata counts exactly the shards that the disks had at one moment.
     * Later events are held back, or a busy disk would always be ahead. A race can only cause a
     * false no.
     */
    boolean checksumsAgree() {
        disks.holdEvents(LocalShards.HOLD);
        try {
            return metadata.reaches(disks.checksum(), sleeper::await);
        } finally {
            disks.holdEvents(Duration.ZERO);
        }
    }

    private boolean hasDisappeared(ShardPair pair) {
        return pair.onDisk() == null
                && pair.known() != null
                && pair.known().isExpected()
                // A shard that was written after the listing needs no time to settle.
                && disks.stat(pair.shard()).isEmpty();
    }

    private static boolean isUnknown(ShardPair pair) {
        return pair.onDisk() != null && pair.known() == null;
    }

    private boolean isForeign() {
        boolean most = unknownCount >= UNKNOWN_COUNT_MIN && unknownCount * 2 > onDisk;
        return most || (known == 0 && onDisk > 0);
    }

    /** Scans both inventories and rechecks the differing pairs that match the filter. */
    private void scan(boolean endsOnAgreement, Predicate<ShardPair> filter) {
        PairedInventories pairs =
                new PairedInventories(
                        new InventoryIterator(disks::list, ShardRange.all()), metadata.all());
        List<ShardPair> candidates = new ArrayList<>();
        for (long scanned = 1; pairs.hasNext(); scanned++) {
            ShardPair pair = pairs.next();
            if (filter.test(pair) && pair.difference().isPresent()) {
                candidates.add(pair);
            }
            if (scanned % THROTTLE_BATCH_SIZE == 0) {
                sleeper.await(
                        Duration.ofMillis(
                                1_000L * THROTTLE_BATCH_SIZE / limits.shardsPerSecondMax()));
            }
            if (candidates.size() >= RECHECK_BATCH_SIZE) {
                recheck(candidates);
                candidates.clear();
            }
            // At doubling intervals, because a lasting difference must not keep delaying events.
            if (endsOnAgreement
                    && scanned >= SCANNED_BEFORE_HOLD
                    && Long.bitCount(scanned) == 1
                    && checksumsAgree()) {
                return;
            }
        }
        recheck(candidates);
    }

    private void count(ShardPair pair) {
        compared++;
        onDisk += pair.onDisk() != null ? 1 : 0;
        known += pair.known() != null ? 1 : 0;
        unknownCount += isUnknown(pair) ? 1 : 0;
    }

    private void recheck(List<ShardPair> candidates) {
        // A repeated acknowledgement is harmless, and a busy disk always has some in flight.
        if (!isMassLoss && !candidates.stream().allMatch(ShardPair::isUnacknowledged)) {
            sleeper.await(limits.settleTime());
        }
        int missingBefore = missingPublished;
        List<ShardId> absent = new ArrayList<>();
        for (ShardPair candidate : candidates) {
            ShardId shard = candidate.shard();
            if ((isMassLoss || missingPublished - missingBefore >= CONFIRMED_LOSSES_MAX)
                    && candidate.onDisk() == null) {
                absent.add(shard);
                continue;
            }
            sleeper.await(Duration.ZERO);
            try {
                recheck(shard);
            } catch (ShardException e) {
                LOG.info("disk {}: skipped reconciling {}: {}", self, shard, e.getMessage());
            }
        }
        publishMissing(absent);
        isMassLoss = missingPublished - missingBefore > RECHECK_BATCH_SIZE / 2;
    }

    /** Like {@link #publishDiskState} for the shards that are still absent, in one round trip. */
    private void publishMissing(List<ShardId> shards) {
        List<ShardId> absent = shards.stream().filter(id -> disks.stat(id).isEmpty()).toList();
        CompletableFuture.allOf(
                        absent.stream()
                                .map(id ->
                                        eventSink.publish(
                                                new ShardMissing(
                                                        id, self, REPORTER, clock.millis())))
                                .toArray(CompletableFuture[]::new))
                .join();
        differing += absent.size();
        missingPublished += absent.size();
        absent.stream().filter(id -> disks.stat(id).isPresent()).forEach(this::publishDiskState);
    }

    private void recheck(ShardId shard) {
        Optional<HeldShard> recorded = metadata.find(shard);
        ShardPair pair =
                new ShardPair(shard, disks.stat(shard).orElse(null), recorded.orElse(null));
        Optional<Difference> difference = pair.difference();
        if (difference.isEmpty() || (isUnknown(pair) && !includeUnknown)) {
            return;
        }
        if (isConfirmedCorrupt(difference.get())) {
            return;
        }
        differing++;
        switch (difference.get()) {
            case Absent _, Uncounted _ -> publishDiskState(shard);
            case SizeMismatch misfit -> {
                if (misfit.counted()) {
                    String detail =
                            misfit.onDisk().sizeBytes() + " bytes, expected " + misfit.sizeBytes();
                    publish(new ShardCorrupt(shard, self, REPORTER, detail, clock.millis()));
                }
            }
        }
    }

    /**
     * Returns whether a shard recorded as gone is corrupt on disk, in which case disk and metadata
     * agree that it is unusable.
     */
    private boolean isConfirmedCorrupt(Difference difference) {
        return difference instanceof Uncounted uncounted
                && uncounted.recordedState() == ShardState.GONE
                && !isIntact(uncounted.shard());
    }

    private boolean isIntact(ShardId shard) {
        try {
            var _ = disks.verify(shard);
            return true;
        } catch (ShardException e) {
            if (e.failure() == ShardFailure.CORRUPT || e.failure() == ShardFailure.NOT_FOUND) {
                return false;
            }
            throw e;
        }
    }

    /**
     * Publishes the shard's state on disk, repeating until the state is unchanged after the log
     * accepts the event.
     */
    private void publishDiskState(ShardId shard) {
        for (int attempt = 0; attempt < PUBLISH_ATTEMPTS_MAX; attempt++) {
            Optional<ShardStat> published = disks.stat(shard);
            if (published.isPresent()) {
                ShardStat stat = published.get();
                publish(
                        new ShardStored(
                                shard, self, stat.sizeBytes(), stat.blake3(), clock.millis()));
                storedPublished++;
            } else {
                publish(new ShardMissing(shard, self, REPORTER, clock.millis()));
                missingPublished++;
            }
            if (disks.stat(shard).isPresent() == published.isPresent()) {
                return;
            }
        }
    }

    private void publish(ShardEvent event) {
        var _ = eventSink.publish(event).join();
    }
}
