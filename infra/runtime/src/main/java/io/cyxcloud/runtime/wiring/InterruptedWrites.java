package io.cyxcloud.runtime.wiring;

import io.cyxcloud.events.chunk.ChunkLocation;
import io.cyxcloud.events.chunk.PlacementEvent;
import io.cyxcloud.events.chunk.PlacementEvent.ChunkPlaced;
import io.cyxcloud.events.chunk.ShardEvent;
import io.cyxcloud.events.chunk.ShardEvent.ShardMissing;
import io.cyxcloud.events.chunk.ShardLocation;
import io.cyxcloud.events.codec.AvroCodec;
import io.cyxcloud.events.codec.UnreadableRecordException;
import io.cyxcloud.events.log.EventLog;
import io.cyxcloud.events.log.KafkaAccess;
import io.cyxcloud.events.log.LogReader;
import io.cyxcloud.events.topic.RecordKeys;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.events.value.ChunkId;
import io.cyxcloud.events.value.DiskId;
import io.cyxcloud.events.value.DiskInfo;
import io.cyxcloud.events.value.ShardId;
import io.cyxcloud.ingest.api.ChunkDirectory;
import io.cyxcloud.ingest.shards.ShardTransport;
import io.cyxcloud.shardstore.protocol.ShardException;
import io.cyxcloud.shardstore.protocol.ShardFailure;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.function.Consumer;
import org.apache.kafka.common.TopicPartition;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds shards whose write a crash interrupted, so that repair rebuilds them right after a restart.
 *
 * <p>A write is acknowledged at its quorum while its remaining shards are still in flight. The
 * chunk fold declares those missing only after ten minutes. This check runs once when repair
 * starts: it takes the newest placements in the log, queries the disks for each unacknowledged
 * shard, and reports the absent ones. A shard that arrives after all is acknowledged as usual,
 * which cancels its repair. Not thread-safe.
 */
public final class InterruptedWrites {
    private static final Logger LOG = LoggerFactory.getLogger(InterruptedWrites.class);
    private static final String REPORTER = "restart";

    /** Per partition. Older placements are left to the chunk fold. */
    private static final int PLACEMENTS_MAX = 500;

    /** A younger chunk may belong to a write that is in flight now. */
    static final Duration AGE_MIN = Duration.ofSeconds(10);

    /** After this time the chunk fold has found the same shards. */
    private static final Duration RETRIES_MAX = Duration.ofMinutes(15);

    private static final Duration RETRY_INTERVAL = Duration.ofSeconds(1);

    private final ChunkDirectory directory;
    private final ShardTransport disks;
    private final Consumer<ShardEvent> report;
    private final InstantSource clock;

    InterruptedWrites(
            ChunkDirectory directory,
            ShardTransport disks,
            Consumer<ShardEvent> report,
            InstantSource clock) {
        this.directory = directory;
        this.disks = disks;
        this.report = report;
        this.clock = clock;
    }

    /** Runs the check in the background. Closing the result abandons it. */
    public static AutoCloseable start(
            KafkaAccess kafka, EventLog log, ChunkDirectory directory, ShardTransport disks) {
        Consumer<ShardEvent> report =
                event -> {
                    byte[] key = RecordKeys.ofStream(event.shard().chunk().stream());
                    var _ = log.append(Topics.SHARD_EVENTS, key, event);
                };
        var check = new InterruptedWrites(directory, disks, report, InstantSource.system());
        Thread thread =
                Thread.ofPlatform()
                        .daemon()
                        .name("interrupted-writes")
                        .start(() -> check.run(kafka));
        return thread::interrupt;
    }

    private void run(KafkaAccess kafka) {
        try {
            List<ChunkPlaced> pending = newestPlacements(kafka);
            long startNs = System.nanoTime();
            Duration pause = RETRY_INTERVAL;
            while (!pending.isEmpty() && System.nanoTime() - startNs < RETRIES_MAX.toNanos()) {
                Thread.sleep(pause);
                pending = check(pending);
                pause = pause.plus(RETRY_INTERVAL);
            }
        } catch (InterruptedException e) {
            LOG.debug("the check for interrupted writes was abandoned");
        } catch (RuntimeException e) {
            LOG.info(
                    "the check for interrupted writes failed; the chunk fold will find missing"
                            + " shards later: {}",
                    e.toString());
        }
    }

    /** Reports the absent shards of these chunks, and returns the chunks to check again later. */
    List<ChunkPlaced> check(List<ChunkPlaced> chunks) throws InterruptedException {
        List<ChunkPlaced> retryLater = new ArrayList<>();
        Set<DiskId> unreachable = new HashSet<>();
        for (ChunkPlaced placed : chunks) {
            ChunkId chunk = placed.chunk();
            if (Thread.interrupted()) {
                throw new InterruptedException();
            }
            try {
                for (ChunkLocation location : directory.locate(chunk.stream(), chunk.index(), 1)) {
                    boolean inFlight = clock.millis() - placed.placedMs() < AGE_MIN.toMillis();
                    if (inFlight || !check(location, unreachable)) {
                        retryLater.add(placed);
                    }
                }
            } catch (RuntimeException e) {
                LOG.debug("{} cannot be located yet", chunk, e);
                retryLater.add(placed);
            }
        }
        return retryLater;
    }

    /** Returns false, and reports nothing, when a disk cannot be reached. */
    private boolean check(ChunkLocation location, Set<DiskId> unreachable)
            throws InterruptedException {
        Set<Integer> stored = new HashSet<>();
        location.shards().stream()
                .filter(ShardLocation::acknowledged)
                .forEach(shard -> stored.add(shard.index()));
        List<ShardMissing> absent = new ArrayList<>();
        for (ShardLocation shard : location.shards()) {
            if (stored.contains(shard.index())
                    || location.health().missing().contains(shard.index())) {
                continue;
            }
            ShardId id = new ShardId(location.chunk(), shard.index());
            Optional<DiskInfo> disk = directory.disk(shard.disk());
            if (disk.isEmpty() || unreachable.contains(shard.disk())) {
                return false;
            }
            try {
                var _ = disks.stat(disk.get(), id).get();
                stored.add(shard.index()); // the disk will acknowledge it
            } catch (ExecutionException e) {
                if (!(e.getCause() instanceof ShardException failed)
                        || failed.failure() != ShardFailure.NOT_FOUND) {
                    unreachable.add(shard.disk());
                    return false;
                }
                absent.add(new ShardMissing(id, shard.disk(), REPORTER, clock.millis()));
            }
        }
        // Below its quorum, only the chunk fold knows whether a chunk was committed.
        if (!absent.isEmpty() && stored.size() >= location.scheme().writeQuorum()) {
            LOG.info(
                    "an interrupted write left {} without {} shards",
                    location.chunk(),
                    absent.size());
            absent.forEach(report);
        }
        return true;
    }

    private static List<ChunkPlaced> newestPlacements(KafkaAccess kafka) {
        AvroCodec<PlacementEvent> codec = AvroCodec.forEvents(PlacementEvent.class);
        List<ChunkPlaced> newest = new ArrayList<>();
        try (LogReader reader = new LogReader(kafka, Map.of("auto.offset.reset", "earliest"))) {
            reader.assign(reader.partitions(Topics.PLACEMENTS.name()));
            Map<TopicPartition, Long> ends = reader.endOffsets(reader.assignment());
            Map<TopicPartition, Long> starts = new HashMap<>(ends);
            starts.replaceAll((_, end) -> Math.max(0, end - PLACEMENTS_MAX));
            reader.seek(starts);
            reader.readTo(
                    ends,
                    record -> {
                        try {
                            if (record.value() != null
                                    && codec.decode(record.value()) instanceof ChunkPlaced placed) {
                                newest.add(placed);
                            }
                        } catch (UnreadableRecordException e) {
                            LOG.debug("skipped a placement that the chunk fold will report", e);
                        }
                    });
        }
        return newest.reversed();
    }
}
