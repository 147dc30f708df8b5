package io.cyxcloud.jobs.packing;

import io.cyxcloud.events.object.ObjectBody;
import io.cyxcloud.events.object.ObjectVersion;
import io.cyxcloud.events.object.PackLabel;
import io.cyxcloud.events.object.PackShape;
import io.cyxcloud.events.object.StreamOrigin;
import io.cyxcloud.events.value.BucketId;
import io.cyxcloud.events.value.Bytes;
import io.cyxcloud.events.value.StorageClass;
import io.cyxcloud.events.value.StreamId;
import io.cyxcloud.events.value.WrappedKey;
import io.cyxcloud.ingest.pack.PackEntry;
import io.cyxcloud.ingest.pack.PackStore;
import io.cyxcloud.placement.api.Metadata;
import io.cyxcloud.placement.api.query.CompactionReason;
import io.cyxcloud.placement.api.query.MetadataResponse.PacksResponse;
import io.cyxcloud.placement.api.query.MetadataResponse.StoredVersionsResponse;
import io.cyxcloud.placement.api.query.PackCandidate;
import io.cyxcloud.placement.api.query.StoredSize;
import io.cyxcloud.placement.api.query.StoredVersion;
import io.cyxcloud.placement.api.row.BucketRow;
import io.cyxcloud.placement.client.InlineLimit;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One search for work by the background packer. It rewrites packs that hold purged or expired bytes
 * or much garbage, moves inline objects into packs, and merges small packs. It copies ciphertext
 * and never needs an object's key. It holds two unfinished packs per storage class and region, and
 * pauses for as long as it has worked. Concurrent passes only waste effort, because a relocation is
 * rejected if the version has changed. Not thread-safe.
 */
final class PackingPass {
    private static final Logger LOG = LoggerFactory.getLogger(PackingPass.class);
    private static final int VERSIONS_PER_PAGE = 1000;
    private static final int PACKS_PER_PAGE = 100;
    private static final int MERGED_PACKS_MAX = 1000;

    /** Bounds the members that are fetched at once, unless one pack has more. */
    private static final int MEMBERS_PER_QUERY = PackShape.ENTRIES_MAX;

    /** One byte with its tag, and the wrapped key and nonce prefix in its label. */
    private static final int ENTRY_BYTES_MIN = 85;

    /** Lets the relocations of the previous pass reach the chunk partitions. */
    private static final long SETTLE_MS = 3_000;

    /** Bounds the memory of a pass. The next pass continues with the remaining packs. */
    private static final int REWRITTEN_MAX = 100_000;

    /**
     * An object may be purged while it waits for its pack, and a purge pass looks for that pack
     * only so long.
     */
    private static final long HOLD_NANOS_MAX = PackStore.HOLD_MAX.toNanos() / 2;

    private static final long PAUSE_NANOS_MAX = TimeUnit.SECONDS.toNanos(1);

    /** From a quarter of the backlog at which gateways divert writes, a pass does not pause. */
    private static final int BEHIND_DIVISOR = 4;

    private final PackerConfig config;
    private final Metadata metadata;
    private final PackStore store;
    private final Map<BucketId, BucketRow> buckets;
    private final Map<Long, Optional<BucketRow>> byFamily = new HashMap<>();
    private final Set<StreamId> unreadable;
    private final PackerCounts counts;
    private final Map<StorageClass, PackBatch> batches = new HashMap<>();

    /**
     * Versions that only the history needs get their own packs, so that their expiry does not
     * rewrite live data again.
     */
    private final Map<StorageClass, PackBatch> historyBatches = new HashMap<>();

    private final Map<StorageClass, List<PackCandidate>> smallPacks = new HashMap<>();

    /** The packs that had to be rewritten, since a pack can be listed for several reasons. */
    private final Set<StreamId> rewritten = new HashSet<>();

    private final Supplier<Set<Integer>> assignment;
    private Set<Integer> partitions = Set.of();
    private long resumedNanos = System.nanoTime();
    private long flushedNanos = System.nanoTime();

    /**
     * Creates a pass.
     *
     * @param buckets the existing buckets; objects of a bucket that is missing are left for later
     * @param unreadable packs that could not be read and are not worth merging; the pass adds to it
     * @param assignment returns the partitions to serve; a long pass calls it repeatedly
     */
    PackingPass(
            PackerConfig config,
            Metadata metadata,
            PackStore store,
            Map<BucketId, BucketRow> buckets,
            Set<StreamId> unreadable,
            PackerCounts counts,
            Supplier<Set<Integer>> assignment) {
        this.assignment = assignment;
        this.config = config;
        this.metadata = metadata;
        this.store = store;
        this.buckets = buckets;
        this.unreadable = unreadable;
        this.counts = counts;
    }

    /**
     * Runs the pass.
     *
     * @param nowMs the time that object modification times are compared with, Unix ms
     * @param logMs the estimated log time, Unix ms
     */
    void run(long nowMs, long logMs) throws IOException, InterruptedException {
        partitions = assignment.get();
        scanPacks(CompactionReason.PURGE, logMs);
        flush(); // a purge must not wait for a backlog of other work
        scanPacks(CompactionReason.EXPIRED, logMs);
        scanPacks(CompactionReason.GARBAGE, logMs);
        for (int partition = 0; partition < metadata.objectPartitions(); partition++) {
            packInline(partition, nowMs - config.after().toMillis());
        }
        scanPacks(CompactionReason.SMALL, logMs);
        for (Map.Entry<StorageClass, List<PackCandidate>> rest : smallPacks.entrySet()) {
            compact(worthMerging(rest.getValue(), batch(rest.getKey()).sizeBytes()));
        }
        flush();
    }

    /** Returns whether {@link #run} may find work, judged by the first page of each index. */
    static boolean hasWork(PackerConfig config, Metadata metadata, long nowMs, long logMs) {
        for (int partition = 0; partition < metadata.objectPartitions(); partition++) {
            if (hasInline(metadata, partition, nowMs - config.after().toMillis())) {
                return true;
            }
        }
        List<PackCandidate> small = new ArrayList<>();
        for (CompactionReason reason : CompactionReason.values()) {
            long beforeMs = beforeMs(config, reason, logMs);
            for (int partition = 0; partition < metadata.chunkPartitions(); partition++) {
                PacksResponse page =
                        metadata.packsToCompact(
                                partition, reason, beforeMs, Bytes.EMPTY, PACKS_PER_PAGE);
                if (page.next().size() > 0
                        || (reason != CompactionReason.SMALL && !page.packs().isEmpty())) {
                    return true;
                }
                small.addAll(page.packs());
            }
        }
        return small.stream()
                .collect(Collectors.groupingBy(pack -> pack.location().placementRules()))
                .values()
                .stream()
                .anyMatch(packs -> !worthMerging(packs, 0).isEmpty());
    }

    /** Returns whether a partition has enough work to fill packs by itself. */
    static boolean isBusy(PackerConfig config, Metadata metadata, int partition) {
        if (partition < metadata.objectPartitions()) {
            StoredSize inline = metadata.unpacked(partition);
            long beforeMs = System.currentTimeMillis() - config.after().toMillis();
            if ((inline.objectCount() >= PackShape.ENTRIES_MAX
                            || inline.sizeBytes() >= config.packBytesMax())
                    && hasInline(metadata, partition, beforeMs)) {
                return true;
            }
        }
        return partition < metadata.chunkPartitions()
                && Stream.of(CompactionReason.values())
                        .map(reason ->
                                metadata.packsToCompact(
                                        partition,
                                        reason,
                                        beforeMs(config, reason, metadata.logMs()),
                                        Bytes.EMPTY,
                                        PACKS_PER_PAGE))
                        .anyMatch(page -> page.packs().size() > PACKS_PER_PAGE / 2);
    }

    private static boolean hasInline(Metadata metadata, int partition, long beforeMs) {
        return metadata.oldestInline(partition, beforeMs).size() > 0;
    }

    /** Returns the time before which a reason must have applied to a pack, Unix ms. */
    private static long beforeMs(PackerConfig config, CompactionReason reason, long logMs) {
        return switch (reason) {
            case PURGE -> logMs - SETTLE_MS;
            case EXPIRED -> logMs - config.expiredAfter().toMillis();
            case GARBAGE -> logMs;
            case SMALL -> logMs - config.after().toMillis();
        };
    }

    private void packInline(int partition, long beforeMs) throws IOException, InterruptedException {
        Bytes cursor = Bytes.EMPTY;
        do {
            if (!partitions.contains(partition)) {
                break;
            }
            StoredVersionsResponse page =
                    metadata.inlineVersions(partition, beforeMs, cursor, VERSIONS_PER_PAGE);
            for (StoredVersion version : page.versions()) {
                addInline(version);
            }
            cursor = page.next();
            if (cursor.size() > 0
                    && InlineLimit.exceeds(metadata.unpacked(partition), BEHIND_DIVISOR)) {
                resumedNanos = System.nanoTime();
            }
            if (!page.versions().isEmpty()) {
                throttle();
            }
        } while (cursor.size() > 0);
    }

    /**
     * Returns the bucket, or for objects that a deleted bucket retains, a fork: it has the same
     * region.
     */
    private @Nullable BucketRow relative(BucketId id) {
        BucketRow own = buckets.get(id.visible());
        return own != null || !id.isRetained()
                ? own
                : byFamily.computeIfAbsent(
                                id.family(),
                                _ ->
                                        buckets.values().stream()
                                                .filter(one -> one.bucket().family() == id.family())
                                                .findAny())
                        .orElse(null);
    }

    private void addInline(StoredVersion stored) throws IOException {
        ObjectVersion version = stored.row().version();
        BucketRow bucket = relative(stored.bucket());
        if (bucket == null
                || !config.regions().has(config.regions().regionOf(bucket.location()))
                || !(version.body() instanceof ObjectBody.Inline inline)) {
            return;
        }
        PackBatch batch =
                batch(config.placement(version.attributes().storageClass(), bucket.location()));
        add(batch, stored, inline.key(), inline.ciphertext().toArray());
    }

    private void scanPacks(CompactionReason reason, long logMs)
            throws IOException, InterruptedException {
        long beforeMs = beforeMs(config, reason, logMs);
        for (int partition = 0; partition < metadata.chunkPartitions(); partition++) {
            Bytes cursor = Bytes.EMPTY;
            do {
                if (!partitions.contains(partition)) {
                    break;
                }
                PacksResponse page =
                        metadata.packsToCompact(
                                partition, reason, beforeMs, cursor, PACKS_PER_PAGE);
                List<PackCandidate> packs = new ArrayList<>(page.packs());
                packs.removeIf(pack -> rewritten.contains(pack.pack()));
                if (reason == CompactionReason.SMALL) {
                    packs.removeIf(pack -> unreadable.contains(pack.pack()));
                    collectSmall(packs);
                } else {
                    packs.forEach(pack -> rewritten.add(pack.pack()));
                    compact(packs);
                }
                cursor = page.next();
            } while (cursor.size() > 0 && rewritten.size() < REWRITTEN_MAX);
        }
    }

    /** Merges small packs whenever there are enough of them to fill a new one. */
    private void collectSmall(List<PackCandidate> packs) throws IOException, InterruptedException {
        for (PackCandidate pack : packs) {
            List<PackCandidate> waiting =
                    smallPacks.computeIfAbsent(
                            pack.location().placementRules(), _ -> new ArrayList<>());
            waiting.add(pack);
            long sizeBytes = 0;
            for (PackCandidate other : waiting) {
                sizeBytes += other.location().lengthBytes();
            }
            if (sizeBytes >= config.packBytesMax() || waiting.size() == MERGED_PACKS_MAX) {
                compact(waiting);
                waiting.clear();
            }
        }
    }

    /**
     * Selects the small packs that join a new pack. A pack joins only if the others add at least
     * half of its size. A lone pack is therefore left alone, and a trickle of new objects moves
     * each byte a logarithmic number of times.
     *
     * @param otherBytes what the new pack holds already
     */
    static List<PackCandidate> worthMerging(List<PackCandidate> packs, long otherBytes) {
        List<PackCandidate> sorted = new ArrayList<>(packs);
        sorted.sort(Comparator.comparingInt(pack -> pack.location().lengthBytes()));
        long beforeBytes = otherBytes;
        int count = 0;
        for (int i = 0; i < sorted.size(); i++) {
            int sizeBytes = sorted.get(i).location().lengthBytes();
            if (sizeBytes <= 2 * beforeBytes) {
                count = i + 1;
            }
            beforeBytes += sizeBytes;
        }
        return sorted.subList(0, count);
    }

    /** Adds all versions in these packs to new ones. */
    private void compact(List<PackCandidate> packs) throws IOException, InterruptedException {
        for (List<PackCandidate> group : groups(packs)) {
            group.removeIf(pack -> batch(pack.location().placementRules()).hasFailed());
            if (!group.isEmpty()) {
                compactGroup(group);
            }
        }
    }

    /**
     * Splits packs into the groups whose members are fetched together. A pack's length bounds its
     * entries; its owner count does not, because it omits the versions in the history.
     */
    static List<List<PackCandidate>> groups(List<PackCandidate> packs) {
        List<List<PackCandidate>> groups = new ArrayList<>();
        long memberCount = 0;
        for (PackCandidate pack : packs) {
            int entriesMax = Math.ceilDiv(pack.location().lengthBytes(), ENTRY_BYTES_MIN);
            int added = Math.max(entriesMax, pack.ownerCount()); // Restored versions share entries.
            if (groups.isEmpty() || memberCount + added > MEMBERS_PER_QUERY) {
                groups.add(new ArrayList<>());
                memberCount = 0;
            }
            groups.getLast().add(pack);
            memberCount += added;
        }
        return groups;
    }

    private void compactGroup(List<PackCandidate> packs) throws IOException, InterruptedException {
        Map<StreamId, List<StoredVersion>> members = new HashMap<>();
        for (StoredVersion member :
                metadata.packMembers(packs.stream().map(PackCandidate::pack).toList())) {
            members.computeIfAbsent(packed(member).pack(), _ -> new ArrayList<>()).add(member);
        }
        for (PackCandidate pack : packs) {
            List<StoredVersion> versions = members.get(pack.pack());
            if (versions != null) {
                addMembers(pack, versions);
            }
            throttle(); // Each read may wait for requests, so a group can outlast the hold time.
        }
    }

    private void addMembers(PackCandidate pack, List<StoredVersion> versions) throws IOException {
        List<ObjectBody.Packed> bodies = versions.stream().map(PackingPass::packed).toList();
        List<byte[]> ciphertexts;
        try {
            ciphertexts = store.ciphertexts(pack.location(), bodies);
        } catch (RuntimeException e) {
            if (unreadable.size() < REWRITTEN_MAX) {
                unreadable.add(pack.pack());
            }
            counts.addFailure(e);
            LOG.warn("cannot compact pack {}; retrying later: {}", pack.pack(), e.toString());
            return;
        }
        StorageClass rules = pack.location().placementRules();
        for (int i = 0; i < versions.size(); i++) {
            StoredVersion version = versions.get(i);
            PackBatch batch = batch(version.removedMs() == 0 ? batches : historyBatches, rules);
            add(batch, version, bodies.get(i).key(), ciphertexts.get(i));
        }
    }

    private void add(PackBatch batch, StoredVersion stored, WrappedKey key, byte[] ciphertext)
            throws IOException {
        BucketRow bucket = relative(stored.bucket());
        if (bucket == null && stored.removedMs() == 0) {
            return;
        }
        PackLabel label = label(stored, bucket == null ? null : bucket.name(), key);
        batch.add(stored, new PackEntry(label, Unpooled.wrappedBuffer(ciphertext)));
    }

    /**
     * Returns the label of a moved version. One in the history is named too, because a restore can
     * bring it back without moving it. The label has the time of the write, not of the move, so
     * that salvage does not prefer it to a newer version. An annotation has no origin, or salvage
     * would take it for the object.
     *
     * @param bucket the bucket's name; null if it was deleted
     */
    static PackLabel label(StoredVersion stored, @Nullable String bucket, WrappedKey key) {
        ObjectVersion version = stored.row().version();
        StreamOrigin origin =
                bucket == null || stored.row().isAnnotation()
                        ? null
                        : StreamOrigin.of(bucket, stored.key(), version.attributes());
        return new PackLabel(
                origin, key, Math.toIntExact(version.sizeBytes()), version.modifiedMs());
    }

    private static ObjectBody.Packed packed(StoredVersion member) {
        return (ObjectBody.Packed) member.row().version().body();
    }

    private PackBatch batch(StorageClass rules) {
        return batch(batches, rules);
    }

    private PackBatch batch(Map<StorageClass, PackBatch> among, StorageClass rules) {
        return among.computeIfAbsent(
                rules,
                _ ->
                        new PackBatch(
                                rules,
                                config.packBytesMax(),
                                store::write,
                                metadata::relocate,
                                counts));
    }

    private void flush() throws IOException {
        for (PackBatch batch : batches.values()) {
            batch.flush();
        }
        for (PackBatch batch : historyBatches.values()) {
            batch.flush();
        }
        flushedNanos = System.nanoTime();
    }

    /** Leaves about half of the time to client requests. */
    private void throttle() throws IOException, InterruptedException {
        if (System.nanoTime() - flushedNanos > HOLD_NANOS_MAX) {
            flush();
            partitions = assignment.get();
        }
        TimeUnit.NANOSECONDS.sleep(Math.min(System.nanoTime() - resumedNanos, PAUSE_NANOS_MAX));
        resumedNanos = System.nanoTime();
    }
}
