package io.cyxcloud.tools.audit;

import io.cyxcloud.events.chunk.ChunkLocation;
import io.cyxcloud.events.chunk.HeldShard;
import io.cyxcloud.events.chunk.ShardLocation;
import io.cyxcloud.events.chunk.ShardState;
import io.cyxcloud.events.memory.BoundedMaps;
import io.cyxcloud.events.value.ChunkId;
import io.cyxcloud.events.value.DiskId;
import io.cyxcloud.events.value.ShardId;
import io.cyxcloud.events.value.StreamId;
import io.cyxcloud.placement.api.Metadata;
import io.cyxcloud.runtime.scratch.Scratch;
import io.cyxcloud.runtime.scratch.ScratchCodec;
import io.cyxcloud.runtime.scratch.ScratchTable;
import io.cyxcloud.shardstore.protocol.ShardException;
import io.cyxcloud.shardstore.protocol.ShardFailure;
import io.cyxcloud.shardstore.protocol.ShardRange;
import io.cyxcloud.shardstore.reconcile.core.PairedInventories;
import io.cyxcloud.shardstore.reconcile.core.ShardPair;
import io.cyxcloud.tools.audit.core.ChunkCheck;
import io.cyxcloud.tools.audit.core.Finding;
import io.cyxcloud.tools.audit.core.FindingKind;
import io.cyxcloud.tools.audit.core.StreamUse;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;

/**
 * Audits one stream by comparing its chunk metadata with the shards on the disks. Blocking and
 * thread-safe. Holds a few hundred chunk rows in memory.
 */
final class StreamAudit {
    private static final int CHUNKS_PER_PAGE = 200;
    private static final int PACKS_MAX = 10_000;

    private final Metadata metadata;
    private final DiskShards disks;
    private final AuditCounts counts;
    private final boolean deep;

    /** Keys are in no relation to packs, so a cache that lacks some would rarely hit. */
    private final ScratchTable<Boolean> intactPacks;

    /** Guarded by itself. A pack with findings that was evicted is only checked again. */
    private final Map<StreamId, FutureTask<List<Finding>>> packs = BoundedMaps.lru(PACKS_MAX);

    /**
     * Creates a stream audit.
     *
     * @param deep whether disks read and verify every byte
     */
    StreamAudit(
            Metadata metadata,
            DiskShards disks,
            AuditCounts counts,
            Scratch scratch,
            boolean deep) {
        this.intactPacks = scratch.table(ScratchCodec.FLAG);
        this.metadata = metadata;
        this.disks = disks;
        this.counts = counts;
        this.deep = deep;
    }

    boolean isKnownIntact(StreamId pack) {
        return intactPacks.hasKey(pack.value());
    }

    /** Checks a stream. A pack is checked once, and its findings apply to each of its members. */
    void check(StreamUse use, Findings findings) {
        if (!(use instanceof StreamUse.OfVersion version && version.packed())) {
            checkStream(use, findings);
            return;
        }
        FutureTask<List<Finding>> task;
        synchronized (packs) {
            task = packs.computeIfAbsent(use.stream(), _ -> new FutureTask<>(() -> checkPack(use)));
        }
        task.run(); // Only the first call has an effect.
        try {
            task.get()
                    .forEach(finding ->
                            findings.add(finding.use() == null ? finding : finding.withUse(use)));
        } catch (ExecutionException e) {
            throw e.getCause() instanceof RuntimeException failure
                    ? failure
                    : new IllegalStateException(e.getCause());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("the audit was interrupted", e);
        }
    }

    private List<Finding> checkPack(StreamUse use) {
        Findings ofPack = Findings.perUse();
        if (!isKnownIntact(use.stream())) {
            checkStream(use, ofPack);
        }
        if (ofPack.count() == 0) {
            intactPacks.put(true, use.stream().value());
        }
        return ofPack.all();
    }

    private void checkStream(StreamUse use, Findings findings) {
        int chunkCount = use.chunkCount();
        for (int first = 0;
                first < chunkCount && !findings.shouldStop();
                first += CHUNKS_PER_PAGE) {
            check(use, first, Math.min(CHUNKS_PER_PAGE, chunkCount - first), findings);
        }
        counts.streams.increment();
    }

    private void check(StreamUse use, int first, int count, Findings findings) {
        StreamId stream = use.stream();
        List<ChunkLocation> locations = metadata.chunks(stream, first, count);
        Map<Integer, ChunkLocation> byIndex = new HashMap<>();
        locations.forEach(location -> byIndex.put(location.chunk().position(), location));
        ChunkCheck check = new ChunkCheck(disks.map());
        for (int index = first; index < first + count; index++) {
            check.check(use, new ChunkId(stream, index), byIndex.get(index)).forEach(findings::add);
        }
        counts.chunks.add(count);
        int generation = locations.isEmpty() ? 0 : locations.getFirst().chunk().generation();
        int start = ChunkId.of(stream, generation, first).index();
        byDisk(locations)
                .forEach((disk, held) -> {
                    if (disks.shouldQuery(disk)) {
                        check(use, disk, ShardRange.ofChunks(stream, start, count), held, findings);
                    }
                });
    }

    private static Map<DiskId, List<HeldShard>> byDisk(List<ChunkLocation> locations) {
        Map<DiskId, List<HeldShard>> byDisk = new TreeMap<>();
        for (ChunkLocation location : locations) {
            for (ShardLocation shard : location.shards()) {
                byDisk.computeIfAbsent(shard.disk(), _ -> new ArrayList<>())
                        .add(held(location, shard));
            }
        }
        return byDisk;
    }

    private static HeldShard held(ChunkLocation location, ShardLocation shard) {
        return new HeldShard(
                new ShardId(location.chunk(), shard.index()),
                shard.acknowledged() ? ShardState.STORED : ShardState.NOT_SEEN,
                false,
                location.shardSizeBytes());
    }

    /** Returns the location's entry for a shard on a disk, if there is one. */
    static Optional<HeldShard> held(ChunkLocation location, ShardId shard, DiskId disk) {
        return location.shards().stream()
                .filter(found -> found.index() == shard.index() && found.disk().equals(disk))
                .findFirst()
                .map(found -> held(location, found));
    }

    private void check(
            StreamUse use, DiskId disk, ShardRange range, List<HeldShard> held, Findings findings) {
        try {
            PairedInventories pairs =
                    new PairedInventories(disks.list(disk, range), held.iterator());
            while (pairs.hasNext()) {
                ShardPair pair = pairs.next();
                counts.shards.increment();
                pair.difference()
                        .map(difference -> Differences.finding(use, disk, difference))
                        .ifPresentOrElse(findings::add, () -> read(use, disk, pair, findings));
            }
        } catch (DiskShards.UnresponsiveDiskException e) {
            findings.add(Finding.ofDisk(disk, String.valueOf(e.getMessage())));
        }
    }

    private void read(StreamUse use, DiskId disk, ShardPair pair, Findings findings) {
        if (!deep || pair.onDisk() == null) {
            return;
        }
        try {
            counts.bytesRead.add(disks.verify(disk, pair.shard()).sizeBytes());
        } catch (ShardException e) {
            boolean gone = e.failure() == ShardFailure.NOT_FOUND;
            FindingKind kind = gone ? FindingKind.SHARD_ABSENT : FindingKind.SHARD_CORRUPT;
            findings.add(
                    Finding.ofShard(kind, use, pair.shard(), disk, String.valueOf(e.reason())));
        }
    }
}
