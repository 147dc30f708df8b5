package io.cyxcloud.shardstore.inventory;

import io.cyxcloud.events.chunk.ShardEvent;
import io.cyxcloud.events.chunk.ShardEvent.ShardCorrupt;
import io.cyxcloud.events.chunk.ShardEvent.ShardMissing;
import io.cyxcloud.events.chunk.ShardEvent.ShardStored;
import io.cyxcloud.events.query.HeldShard;
import io.cyxcloud.events.state.ShardState;
import io.cyxcloud.events.value.NodeId;
import io.cyxcloud.events.value.ShardId;
import io.cyxcloud.shardstore.inventory.core.Difference;
import io.cyxcloud.shardstore.inventory.core.Difference.Absent;
import io.cyxcloud.shardstore.inventory.core.Difference.Misfit;
import io.cyxcloud.shardstore.inventory.core.Difference.Uncounted;
import io.cyxcloud.shardstore.inventory.core.PairedInventories;
import io.cyxcloud.shardstore.inventory.core.ShardPair;
import io.cyxcloud.shardstore.kafka.ShardFacts;
import io.cyxcloud.shardstore.protocol.ShardException;
import io.cyxcloud.shardstore.protocol.ShardFailure;
import io.cyxcloud.shardstore.protocol.ShardRange;
import io.cyxcloud.shardstore.protocol.ShardStat;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Compares a node's inventory with the metadata once. Each difference is rechecked, metadata first and then disk. If it persists, the round publishes ShardMissing for an absent shard or ShardStored for a present one. The folds then decide whether to repair or delete.
 * 
 * <p>Shards unknown to the metadata are published last, because a shard that no placement names is eventually deleted. They are published only after a full scan has shown that most shards on the disks are known.
 * 
 * <p>Puts and deletes continue during the round. After the log accepts an event, the round therefore checks the disk again and publishes a correction if it has changed. The node's publisher emits any later change after that, so the last event in the log always matches the disk.
 * 
 * <p>Not thread-safe. The thread reads the disks and must not be interrupted.
 */
final class ReconcileRound {
    /**
 * The reporter name in events published by a round.
 */
    private static final String REPORTER = "inventory";

    private static final Logger LOG = LoggerFactory.getLogger(ReconcileRound.class);
    private static final int LOOKED_AT_AGAIN_TOGETHER = 500;
    private static final int PACE_SHARDS = 1_000;

    /**
 * A shard that keeps changing for this many attempts is left for the next round.
 */
    private static final int TELLINGS_MAX = 5;

    /**
 * Minimum number of unknown shards at which a majority of them indicates a foreign log.
 */
    static final int STRANGERS_MIN = 20;

    /**
 * The counters of one round.
 */
    record Outcome(long compared, int differing, int missingTold, int storedTold) {}

    private final NodeId self;
    private final LocalShards disks;
    private final KnownShards metadata;
    private final ShardFacts facts;
    private final InstantSource clock;
    private final ReconcileLimits limits;
    private final Pauses pauses;
    private long compared;
    private long onDisk;
    private long known;
    private long strangers;

    /**
 * Set only after the first full scan.
 */
    private boolean strangersToo;

    private int differing;
    private int missingTold;
    private int storedTold;

    ReconcileRound(
            NodeId self,
            LocalShards disks,
            KnownShards metadata,
            ShardFacts facts,
            InstantSource clock,
            ReconcileLimits limits,
            Pauses pauses) {
        this.self = self;
        this.disks = disks;
        this.metadata = metadata;
        this.facts = facts;
        this.clock = clock;
        this.limits = limits;
        this.pauses = pauses;
    }

    /**
 * Runs the round. Call once.
 * @throws ForeignLogException if the metadata knows few of the shards on the disks; no unknown shard has been published
 */
    Outcome run() {
        lookAt(pair -> {
            count(pair);
            return !isStranger(pair);
        });
        if (isForeign()) {
            throw new ForeignLogException(strangers, onDisk);
        }
        if (strangers > 0) {
            strangersToo = true;
            lookAt(ReconcileRound::isStranger);
        }
        return new Outcome(compared, differing, missingTold, storedTold);
    }

    private static boolean isStranger(ShardPair pair) {
        return pair.onDisk() != null && pair.known() == null;
    }

    private boolean isForeign() {
        boolean most = strangers >= STRANGERS_MIN && strangers * 2 > onDisk;
        return most || (known == 0 && onDisk > 0);
    }

    /**
 * Scans both inventories and rechecks the differing pairs that match the filter.
 */
    private void lookAt(Predicate<ShardPair> wanted) {
        PairedInventories pairs =
                new PairedInventories(
                        new ListedShards(disks::list, ShardRange.all()), metadata.all());
        List<ShardId> doubtful = new ArrayList<>();
        for (long walked = 1; pairs.hasNext(); walked++) {
            ShardPair pair = pairs.next();
            if (wanted.test(pair) && pair.difference().isPresent()) {
                doubtful.add(pair.shard());
            }
            if (walked % PACE_SHARDS == 0) {
                pauses.await(Duration.ofMillis(1_000L * PACE_SHARDS / limits.shardsPerSecondMax()));
            }
            if (doubtful.size() >= LOOKED_AT_AGAIN_TOGETHER) {
                lookAgain(doubtful);
                doubtful.clear();
            }
        }
        lookAgain(doubtful);
    }

    private void count(ShardPair pair) {
        compared++;
        onDisk += pair.onDisk() != null ? 1 : 0;
        known += pair.known() != null ? 1 : 0;
        strangers += isStranger(pair) ? 1 : 0;
    }

    private void lookAgain(List<ShardId> doubtful) {
        if (doubtful.isEmpty()) {
            return;
        }
        pauses.await(limits.settle());
        for (ShardId shard : doubtful) {
            pauses.await(Duration.ZERO);
            try {
                lookAgain(shard);
            } catch (ShardException e) {
                LOG.info("node {}: skipped reconciling {}: {}", self, shard, e.getMessage());
            }
        }
    }

    private void lookAgain(ShardId shard) {
        Optional<HeldShard> word = metadata.find(shard);
        ShardPair pair = new ShardPair(shard, disks.stat(shard).orElse(null), word.orElse(null));
        Optional<Difference> difference = pair.difference();
        if (difference.isEmpty() || (isStranger(pair) && !strangersToo)) {
            return;
        }
        if (isCalledCorruptAndIs(difference.get())) {
            return;
        }
        differing++;
        switch (difference.get()) {
            case Absent _, Uncounted _ -> tell(shard);
            case Misfit misfit -> {
                if (misfit.counts()) {
                    String detail =
                            misfit.onDisk().sizeBytes() + " bytes, expected " + misfit.sizeBytes();
                    publish(new ShardCorrupt(shard, self, REPORTER, detail, clock.millis()));
                }
            }
        }
    }

    /**
 * Returns whether a shard recorded as gone is corrupt on disk, in which case disk and metadata agree that it is unusable.
 */
    private boolean isCalledCorruptAndIs(Difference difference) {
        return difference instanceof Uncounted uncounted
                && uncounted.lastWord() == ShardState.GONE
                && !isSound(uncounted.shard());
    }

    private boolean isSound(ShardId shard) {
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
 * Publishes the shard's state on disk, repeating until the state is unchanged after the log accepts the event.
 */
    private void tell(ShardId shard) {
        for (int tellings = 0; tellings < TELLINGS_MAX; tellings++) {
            Optional<ShardStat> said = disks.stat(shard);
            if (said.isPresent()) {
                ShardStat stat = said.get();
                publish(
                        new ShardStored(
                                shard, self, stat.sizeBytes(), stat.blake3(), clock.millis()));
                storedTold++;
            } else {
                publish(new ShardMissing(shard, self, REPORTER, clock.millis()));
                missingTold++;
            }
            if (disks.stat(shard).isPresent() == said.isPresent()) {
                return;
            }
        }
    }

    private void publish(ShardEvent event) {
        var _ = facts.publish(event).join();
    }
}
