package io.cyxcloud.backup.purge;

import io.cyxcloud.backup.checkpoint.CheckpointLeader;
import io.cyxcloud.backup.purge.core.RemnantReport;
import io.cyxcloud.events.topic.RecordKeys;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.events.value.Bytes;
import io.cyxcloud.events.value.ClusterMap;
import io.cyxcloud.events.value.StreamId;
import io.cyxcloud.ingest.pack.PackStore;
import io.cyxcloud.placement.api.query.MetadataQuery.FindRemnants;
import io.cyxcloud.placement.api.query.MetadataResponse.PurgesResponse;
import io.cyxcloud.placement.api.query.MetadataResponse.RemnantsResponse;
import io.cyxcloud.placement.api.query.Remnant;
import io.cyxcloud.placement.api.query.RemnantKind;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Waits until the shards of all unreadable data are deleted. It scans each chunk partition once,
 * and then polls only the streams that it found, so it also ends on a busy cluster. Confined to the
 * leader's thread.
 */
final class RemnantWait {
    /** Bounds memory. The scan continues when some of them are gone. */
    private static final int REMNANTS_MAX = 20_000;

    /** Bounds the time for which one call keeps the leader from writing steps. */
    private static final int PAGES_PER_POLL_MAX = 200;

    private final PurgeContext context;
    private final long purgeMs;
    private final long leaseMs;
    private final @Nullable LostWrites lost;
    private final List<Long> barrier;
    private final int partitionCount;
    private final Map<StreamId, Remnant> remnants = new HashMap<>();
    private int partition;
    private Bytes cursor = Bytes.EMPTY;
    private int retainedPolls;
    private int nextBackupPoll;

    /**
     * Begins the wait. It covers everything that the object partitions have released so far.
     *
     * @param purgeMs log time at which the purge began, Unix ms
     * @param leaseMs the longest lease of the uncommitted writes to wait for
     * @param lost null to skip unplaced streams
     */
    RemnantWait(PurgeContext context, long purgeMs, long leaseMs, @Nullable LostWrites lost)
            throws InterruptedException {
        this.leaseMs = leaseMs;
        this.lost = lost;
        this.context = context;
        this.purgeMs = purgeMs;
        this.barrier = context.advance();
        this.partitionCount = context.log().partitionCount(Topics.PLACEMENTS);
    }

    /**
     * Returns what is still awaited, or empty when the wait is over.
     *
     * @param needsConsent whether unplaced streams may be acknowledged writes that a recovery lost
     */
    Optional<String> poll(CheckpointLeader leader, boolean needsConsent)
            throws IOException, InterruptedException {
        ClusterMap map = context.map().get();
        recheck(map);
        scan(map);
        if (remnants.values().stream().anyMatch(one -> one.kind() == RemnantKind.RETAINED)
                && retainedPolls++ >= nextBackupPoll) {
            // Each backup restarts a scan in the chunk partitions, which must get time to finish.
            nextBackupPoll = retainedPolls + retainedPolls / 4;
            backUp(leader);
        }
        List<StreamId> unplaced =
                remnants.values().stream()
                        .filter(one -> one.kind() == RemnantKind.UNPLACED)
                        .map(Remnant::stream)
                        .toList();
        if (lost != null && !unplaced.isEmpty() && (!needsConsent || lost.isForgotten())) {
            lost.abandon(unplaced);
            return Optional.of(
                    "interrupted writes (%d) to continue or be deleted".formatted(unplaced.size()));
        }
        if (!remnants.isEmpty()) {
            return Optional.of(RemnantReport.describe(remnants.values(), map));
        }
        return partition < partitionCount
                ? Optional.of("the search for shards in chunk partition " + partition)
                : Optional.empty();
    }

    /** Lets emptied packs go without their grace period, once no recovery can need them. */
    private void backUp(CheckpointLeader leader) throws IOException, InterruptedException {
        List<PurgesResponse> before = context.pending(false);
        leader.step();
        var _ = context.advance(p -> before.get(p).logMs(), _ -> -1);
    }

    private void recheck(ClusterMap map) {
        Map<Integer, List<StreamId>> byPartition =
                remnants.keySet().stream()
                        .collect(
                                Collectors.groupingBy(stream ->
                                        RecordKeys.partition(
                                                RecordKeys.ofStream(stream), partitionCount)));
        byPartition.forEach((number, streams) -> {
            for (int from = 0; from < streams.size(); from += FindRemnants.STREAMS_MAX) {
                List<StreamId> batch =
                        streams.subList(
                                from, Math.min(streams.size(), from + FindRemnants.STREAMS_MAX));
                RemnantsResponse response = query(number, batch, Bytes.EMPTY);
                batch.forEach(remnants::remove);
                add(response, map);
            }
        });
    }

    private void scan(ClusterMap map) {
        for (int pages = 0;
                pages < PAGES_PER_POLL_MAX
                        && partition < partitionCount
                        && remnants.size() < REMNANTS_MAX;
                pages++) {
            RemnantsResponse page = query(partition, List.of(), cursor);
            if (!hasFolded(page.trimOffsets(), barrier)) {
                return;
            }
            add(page, map);
            cursor = page.next();
            if (cursor.size() == 0) {
                partition++;
            }
        }
    }

    static boolean hasFolded(List<Long> offsets, List<Long> barrier) {
        return offsets.size() >= barrier.size()
                && IntStream.range(0, barrier.size())
                        .allMatch(p -> offsets.get(p) >= barrier.get(p));
    }

    private void add(RemnantsResponse response, ClusterMap map) {
        for (Remnant remnant : response.remnants()) {
            if (RemnantReport.isAwaited(remnant, map)
                    && (lost != null || remnant.kind() != RemnantKind.UNPLACED)) {
                remnants.put(remnant.stream(), remnant);
            }
        }
    }

    private RemnantsResponse query(int number, List<StreamId> streams, Bytes after) {
        long leaseEndMs = purgeMs + PackStore.HOLD_MAX.toMillis() + leaseMs;
        return context.metadata()
                .remnants(new FindRemnants(number, purgeMs, leaseEndMs, streams, after));
    }
}
