package io.cyxcloud.ingest.rebuild;

import io.cyxcloud.events.chunk.ChunkLocation;
import io.cyxcloud.events.chunk.ShardLocation;
import io.cyxcloud.events.value.Bytes;
import io.cyxcloud.events.value.DiskInfo;
import io.cyxcloud.events.value.ShardId;
import io.cyxcloud.ingest.api.ChunkDirectory;
import io.cyxcloud.ingest.api.IngestConfig;
import io.cyxcloud.ingest.api.ShardRebuilder;
import io.cyxcloud.ingest.core.ShardRange;
import io.cyxcloud.ingest.error.IngestException;
import io.cyxcloud.ingest.read.ChunkFetch;
import io.cyxcloud.ingest.read.FetchedRanges;
import io.cyxcloud.ingest.read.ReadLatency;
import io.cyxcloud.ingest.read.ReaderDependencies;
import io.cyxcloud.ingest.read.ShardSources;
import io.cyxcloud.ingest.shards.ByteBudget;
import io.cyxcloud.ingest.shards.ShardFailureReporter;
import io.cyxcloud.ingest.shards.ShardScan;
import io.cyxcloud.ingest.shards.ShardTransport;
import io.cyxcloud.ingest.shards.Workspace;
import io.cyxcloud.shardstore.protocol.ShardException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Rebuilds shards using the read path. A fetch that excludes the lost shards reads the sources
 * once: k shards, or one local group. If another disk, such as a draining one, still has the shard,
 * it is copied from there and verified against its hash. Shards are read and written in windows, so
 * memory does not depend on their size.
 */
public final class FetchingRebuilder implements ShardRebuilder {
    private static final Logger LOG = LoggerFactory.getLogger(FetchingRebuilder.class);

    private final ReaderDependencies parts;

    /**
     * The state of a shard on the target disk.
     *
     * @param recordedHash the hash that the shard was stored with, or null if the disk has no
     *     record of it
     */
    private record TargetState(boolean intact, @Nullable Bytes recordedHash) {
        static final TargetState ABSENT = new TargetState(false, null);
    }

    public FetchingRebuilder(
            IngestConfig config,
            ChunkDirectory directory,
            ShardTransport transport,
            ShardFailureReporter reports,
            Workspace workspace) {
        this.parts =
                new ReaderDependencies(
                        directory,
                        transport,
                        reports,
                        workspace,
                        new ReadLatency(config.hedgeDelayMinMs(), config.hedgeDelayMaxMs()));
    }

    @Override
    public Map<Integer, Outcome> rebuild(ChunkLocation location, Map<Integer, DiskInfo> targets)
            throws IOException {
        int sizeBytes = location.shardSizeBytes();
        long windowBytes = Math.min(sizeBytes, ShardScan.WINDOW_BYTES);
        Map<Integer, Outcome> outcomes = new TreeMap<>();
        Map<Integer, TargetState> lost = new TreeMap<>();
        try (ByteBudget.Lease _ =
                parts.workspace().budget().acquire(windowBytes * location.scheme().totalShards())) {
            targets.forEach((index, target) -> {
                ShardId shard = new ShardId(location.chunk(), index);
                try {
                    TargetState found = inspectTarget(shard, target, sizeBytes);
                    if (found.intact() && found.recordedHash() != null) {
                        outcomes.put(index, new Outcome.Intact(sizeBytes, found.recordedHash()));
                    } else {
                        lost.put(index, found);
                    }
                } catch (ShardException e) {
                    outcomes.put(index, TargetWrite.failed(e));
                }
            });
            lost.entrySet()
                    .removeIf(entry -> {
                        int index = entry.getKey();
                        return copy(
                                location, index, targets.get(index), entry.getValue(), outcomes);
                    });
            if (!lost.isEmpty()) {
                rebuildTogetherOrSeparately(location, targets, lost, outcomes);
            }
        }
        return outcomes;
    }

    /**
     * Rebuilds all lost shards together. If that fails for a code with local groups, rebuilds each
     * shard separately, because they may need different sources.
     */
    private void rebuildTogetherOrSeparately(
            ChunkLocation location,
            Map<Integer, DiskInfo> targets,
            Map<Integer, TargetState> lost,
            Map<Integer, Outcome> outcomes)
            throws IOException {
        try {
            rebuild(location, targets, lost, outcomes);
        } catch (IngestException e) {
            if (location.scheme().localGroups() == 0 || lost.size() == 1) {
                throw e;
            }
            for (Map.Entry<Integer, TargetState> one : lost.entrySet()) {
                try {
                    rebuild(location, targets, Map.of(one.getKey(), one.getValue()), outcomes);
                } catch (IngestException singleFailure) {
                    outcomes.put(
                            one.getKey(),
                            new Outcome.Failed(String.valueOf(singleFailure.getMessage())));
                }
            }
        }
    }

    private void rebuild(
            ChunkLocation location,
            Map<Integer, DiskInfo> targets,
            Map<Integer, TargetState> lost,
            Map<Integer, Outcome> outcomes)
            throws IOException {
        ShardSources sources = new ShardSources(location, parts.directory());
        for (ShardLocation other : location.shards()) {
            if (targets.containsKey(other.index())
                    && !(outcomes.get(other.index()) instanceof Outcome.Intact)) {
                sources.exclude(new ShardSources.Copy(other.index(), other.disk()));
            }
        }
        int sizeBytes = location.shardSizeBytes();
        Map<Integer, TargetWrite> writes = new TreeMap<>();
        targets.forEach((index, target) -> {
            if (lost.containsKey(index)) {
                ShardId shard = new ShardId(location.chunk(), index);
                writes.put(index, new TargetWrite(parts.transport(), target, shard, sizeBytes));
            }
        });
        try {
            List<Integer> read = reconstruct(sources, sizeBytes, writes);
            writes.forEach((index, write) -> {
                Bytes recordedHash = lost.getOrDefault(index, TargetState.ABSENT).recordedHash();
                outcomes.put(index, write.finish(recordedHash, read));
            });
        } finally {
            writes.values().forEach(TargetWrite::close);
        }
    }

    /** Passes every window of the lost shards to their writes, and returns the shards read. */
    private List<Integer> reconstruct(
            ShardSources sources, int sizeBytes, Map<Integer, TargetWrite> writes)
            throws IOException {
        BitSet read = new BitSet();
        for (int offset = 0; offset < sizeBytes; offset += ShardScan.WINDOW_BYTES) {
            int length = Math.min(ShardScan.WINDOW_BYTES, sizeBytes - offset);
            List<ShardRange> ranges = new ArrayList<>();
            for (int index : writes.keySet()) {
                ranges.add(new ShardRange(index, offset, length));
            }
            try (FetchedRanges window = ChunkFetch.start(sources, ranges, parts).await()) {
                read.or(window.sources());
                writes.forEach((index, write) -> write.add(window.bytes(index)));
            }
            if (writes.values().stream().allMatch(TargetWrite::hasFailed)) {
                break;
            }
        }
        return read.stream().boxed().toList();
    }

    /**
     * Copies the shard from another disk that stores it.
     *
     * @return true if an outcome was recorded, false if the shard must be reconstructed
     */
    private boolean copy(
            ChunkLocation location,
            int index,
            @Nullable DiskInfo target,
            TargetState found,
            Map<Integer, Outcome> outcomes) {
        if (target == null) {
            return false;
        }
        ShardId shard = new ShardId(location.chunk(), index);
        for (ShardLocation other : location.shards()) {
            if (other.index() != index
                    || !other.acknowledged()
                    || other.disk().equals(target.id())) {
                continue;
            }
            DiskInfo source = parts.directory().disk(other.disk()).orElse(null);
            if (source == null || !source.health().isResponsive()) {
                continue;
            }
            int sizeBytes = location.shardSizeBytes();
            try (var write = new TargetWrite(parts.transport(), target, shard, sizeBytes)) {
                Bytes sourceHash = parts.transport().stat(source, shard).join().blake3();
                ShardScan.forEachWindow(parts.transport(), source, shard, sizeBytes, write::add);
                if (write.hash().equals(sourceHash)) {
                    Outcome outcome = write.finish(found.recordedHash(), List.of());
                    if (!(outcome instanceof Outcome.HashMismatch)) {
                        outcomes.put(index, outcome);
                        return true;
                    }
                }
            } catch (CompletionException e) {
                LOG.debug("cannot copy {} from {}", shard, source.id(), e);
            }
        }
        return false;
    }

    /**
     * Checks the shard's state on the target disk. No sources are read for a target that does not
     * respond.
     *
     * @throws ShardException if the disk does not respond
     */
    private TargetState inspectTarget(ShardId shard, DiskInfo target, int sizeBytes) {
        Bytes recordedHash = null;
        try {
            recordedHash = parts.transport().stat(target, shard).join().blake3();
            Bytes hash = ShardScan.hash(parts.transport(), target, shard, sizeBytes);
            return new TargetState(hash.equals(recordedHash), recordedHash);
        } catch (CompletionException e) {
            ShardException cause = ShardException.of(e);
            return switch (cause.failure()) {
                case NOT_FOUND, REJECTED -> TargetState.ABSENT;
                case CORRUPT -> new TargetState(false, recordedHash);
                case BUSY, DISK_FULL, UNAVAILABLE, TIMEOUT, PROTOCOL -> throw cause;
            };
        }
    }
}
