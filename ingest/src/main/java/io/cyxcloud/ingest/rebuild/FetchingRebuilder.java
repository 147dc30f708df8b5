package io.cyxcloud.ingest.rebuild;

import io.cyxcloud.events.chunk.ChunkLocation;
import io.cyxcloud.events.chunk.ShardLocation;
import io.cyxcloud.events.value.Bytes;
import io.cyxcloud.events.value.NodeInfo;
import io.cyxcloud.events.value.ShardId;
import io.cyxcloud.ingest.api.ChunkDirectory;
import io.cyxcloud.ingest.api.IngestConfig;
import io.cyxcloud.ingest.api.ShardRebuilder;
import io.cyxcloud.ingest.core.ShardRange;
import io.cyxcloud.ingest.error.IngestException;
import io.cyxcloud.ingest.read.ChunkFetch;
import io.cyxcloud.ingest.read.ChunkPieces;
import io.cyxcloud.ingest.read.ReadLatency;
import io.cyxcloud.ingest.read.ReaderDependencies;
import io.cyxcloud.ingest.read.ShardSources;
import io.cyxcloud.ingest.shards.ByteBudget;
import io.cyxcloud.ingest.shards.ShardFailureReporter;
import io.cyxcloud.ingest.shards.ShardTransport;
import io.cyxcloud.ingest.shards.Workspace;
import io.cyxcloud.shardstore.hash.Blake3;
import io.cyxcloud.shardstore.protocol.ShardException;
import io.cyxcloud.shardstore.protocol.ShardFailure;
import io.netty.buffer.ByteBuf;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletionException;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Rebuilds shards using the read path. A fetch that excludes the lost shards reads the sources
 * once: k shards, or one local group. If another node, such as a draining one, still has the shard,
 * it is copied from there and verified against its hash.
 */
public final class FetchingRebuilder implements ShardRebuilder {
    private static final Logger LOG = LoggerFactory.getLogger(FetchingRebuilder.class);

    private final ReaderDependencies parts;

    /**
     * The state of a shard on the target node.
     *
     * @param recordedHash the hash that the shard was stored with, or null if the node has no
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
    public Map<Integer, Outcome> rebuild(ChunkLocation location, Map<Integer, NodeInfo> targets)
            throws IOException {
        int sizeBytes = location.shardSizeBytes();
        List<ShardRange> all = wholeShards(targets.keySet(), sizeBytes);
        Map<Integer, Outcome> outcomes = new TreeMap<>();
        Map<Integer, TargetState> lost = new TreeMap<>();
        try (ByteBudget.Lease _ =
                parts.workspace().budget().acquire(ChunkFetch.bytesMax(location, all))) {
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
                    outcomes.put(index, failed(e));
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
            Map<Integer, NodeInfo> targets,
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
            Map<Integer, NodeInfo> targets,
            Map<Integer, TargetState> lost,
            Map<Integer, Outcome> outcomes)
            throws IOException {
        List<ShardRange> needs = wholeShards(lost.keySet(), location.shardSizeBytes());
        Set<ShardSources.Excluded> excluded =
                location.shards().stream()
                        .filter(other -> targets.containsKey(other.index()))
                        .filter(other -> !(outcomes.get(other.index()) instanceof Outcome.Intact))
                        .map(other -> new ShardSources.Excluded(other.index(), other.node()))
                        .collect(Collectors.toSet());
        ChunkFetch fetch = new ChunkFetch(location, needs, excluded, parts).start();
        try (ChunkPieces pieces = fetch.await()) {
            for (int i = 0; i < needs.size(); i++) {
                int index = needs.get(i).index();
                NodeInfo target = targets.get(index);
                TargetState found = lost.get(index);
                if (target != null && found != null) {
                    ShardId shard = new ShardId(location.chunk(), index);
                    outcomes.put(
                            index,
                            store(
                                    shard,
                                    target,
                                    pieces.piece(i),
                                    found.recordedHash(),
                                    pieces.sources()));
                }
            }
        } finally {
            fetch.cancel();
        }
    }

    /**
     * Copies the shard from another node that stores it.
     *
     * @return true if an outcome was recorded, false if the shard must be reconstructed
     */
    private boolean copy(
            ChunkLocation location,
            int index,
            @Nullable NodeInfo target,
            TargetState found,
            Map<Integer, Outcome> outcomes) {
        if (target == null) {
            return false;
        }
        ShardId shard = new ShardId(location.chunk(), index);
        for (ShardLocation other : location.shards()) {
            if (other.index() != index
                    || !other.acknowledged()
                    || other.node().equals(target.id())) {
                continue;
            }
            ByteBuf bytes =
                    parts.directory()
                            .node(other.node())
                            .filter(node -> node.health().isResponsive())
                            .map(node -> readVerified(shard, node, location.shardSizeBytes()))
                            .orElse(null);
            if (bytes == null) {
                continue;
            }
            try {
                Outcome outcome = store(shard, target, bytes, found.recordedHash(), List.of());
                if (!(outcome instanceof Outcome.HashMismatch)) {
                    outcomes.put(index, outcome);
                    return true;
                }
            } finally {
                bytes.release();
            }
        }
        return false;
    }

    /**
     * Reads a complete shard, which the caller must release. Returns null if the read fails or the
     * hash does not match.
     */
    private @Nullable ByteBuf readVerified(ShardId shard, NodeInfo node, int sizeBytes) {
        try {
            Bytes recordedHash = parts.transport().stat(node, shard).join().blake3();
            ByteBuf bytes = parts.transport().get(node, shard, 0, sizeBytes).join();
            if (Blake3.hash(bytes.nioBuffer()).equals(recordedHash)) {
                return bytes;
            }
            bytes.release();
        } catch (CompletionException e) {
            LOG.debug("cannot copy {} from {}", shard, node.id(), e);
        }
        return null;
    }

    /** Pushes the shard, unless its hash differs from the one that the node recorded earlier. */
    private Outcome store(
            ShardId shard,
            NodeInfo target,
            ByteBuf rebuilt,
            @Nullable Bytes recordedHash,
            List<Integer> sources) {
        Bytes hash = Blake3.hash(rebuilt.nioBuffer());
        if (recordedHash != null && !recordedHash.equals(hash)) {
            return new Outcome.HashMismatch("the rebuilt shard does not match the recorded hash");
        }
        int sizeBytes = rebuilt.readableBytes();
        try {
            parts.transport().put(target, shard, rebuilt.retain(), hash).join();
            return new Outcome.Rebuilt(sizeBytes, hash, sources);
        } catch (CompletionException e) {
            return failed(shardException(e));
        }
    }

    /**
     * Checks the shard's state on the target node. No sources are read for a target that does not
     * respond.
     *
     * @throws ShardException if the node does not respond
     */
    private TargetState inspectTarget(ShardId shard, NodeInfo target, int sizeBytes) {
        Bytes recordedHash = null;
        try {
            recordedHash = parts.transport().stat(target, shard).join().blake3();
            ByteBuf bytes = parts.transport().get(target, shard, 0, sizeBytes).join();
            try {
                return new TargetState(
                        Blake3.hash(bytes.nioBuffer()).equals(recordedHash), recordedHash);
            } finally {
                bytes.release();
            }
        } catch (CompletionException e) {
            ShardException cause = shardException(e);
            return switch (cause.failure()) {
                case NOT_FOUND, REJECTED -> TargetState.ABSENT;
                case CORRUPT -> new TargetState(false, recordedHash);
                case BUSY, DISK_FULL, UNAVAILABLE, TIMEOUT, PROTOCOL -> throw cause;
            };
        }
    }

    private static List<ShardRange> wholeShards(Set<Integer> indexes, int sizeBytes) {
        return indexes.stream().sorted().map(i -> new ShardRange(i, 0, sizeBytes)).toList();
    }

    private static Outcome.Failed failed(ShardException e) {
        return new Outcome.Failed(e.failure() + ": " + e.getMessage());
    }

    private static ShardException shardException(CompletionException e) {
        return e.getCause() instanceof ShardException cause
                ? cause
                : new ShardException(ShardFailure.UNAVAILABLE, "no response", e);
    }
}
