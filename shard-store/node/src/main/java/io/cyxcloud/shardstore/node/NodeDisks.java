package io.cyxcloud.shardstore.node;

import io.cyxcloud.events.value.Bytes;
import io.cyxcloud.events.value.DiskId;
import io.cyxcloud.events.value.ShardId;
import io.cyxcloud.shardstore.engine.ShardEngine;
import io.cyxcloud.shardstore.engine.api.EngineConfig;
import io.cyxcloud.shardstore.engine.api.EngineHealth;
import io.cyxcloud.shardstore.engine.api.EngineReport;
import io.cyxcloud.shardstore.engine.api.RequestPriority;
import io.cyxcloud.shardstore.engine.log.LogPoint;
import io.cyxcloud.shardstore.engine.log.StorageDirectoryException;
import io.cyxcloud.shardstore.kafka.ShardEventSink;
import io.cyxcloud.shardstore.kafka.ShardPublisher;
import io.cyxcloud.shardstore.protocol.ShardException;
import io.cyxcloud.shardstore.protocol.ShardFailure;
import io.cyxcloud.shardstore.protocol.ShardPage;
import io.cyxcloud.shardstore.protocol.ShardRange;
import io.cyxcloud.shardstore.protocol.ShardReceiver;
import io.cyxcloud.shardstore.protocol.ShardSlice;
import io.cyxcloud.shardstore.protocol.ShardStat;
import io.cyxcloud.shardstore.reconcile.LocalShards;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Presents the disks of one node as a single store. Each shard is stored entirely on one disk: the
 * disk that already has it, or a random disk weighted by free capacity. Every disk has its own log,
 * index and threads, so a disk failure loses only that disk's shards. Thread-safe.
 */
public final class NodeDisks implements LocalShards, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(NodeDisks.class);

    private final List<NodeDisk> disks;
    private final List<LostDisk> lost;
    private final DiskId node;
    private final PutTargets<NodeDisk> putsInFlight = new PutTargets<>();

    private NodeDisks(DiskId node, List<NodeDisk> disks, List<LostDisk> lost) {
        this.node = node;
        this.disks = List.copyOf(disks);
        this.lost = List.copyOf(lost);
    }

    /**
     * Opens all data directories of the node. Skips unreadable directories as long as one can be
     * opened.
     *
     * @throws StorageDirectoryException if a directory belongs to another node or is in use, or if
     *     none is readable
     */
    static NodeDisks open(StorageNodeConfig config, ShardEventSink facts, InstantSource clock) {
        NodeIdentity.claim(config.dataDirs(), config.id());
        RequestPriority priority = new RequestPriority();
        List<NodeDisk> disks = new ArrayList<>();
        List<LostDisk> lost = new ArrayList<>();
        @Nullable StorageDirectoryException last = null;
        for (Path directory : config.dataDirs()) {
            try {
                disks.add(open(directory, config, facts, clock, priority));
            } catch (StorageDirectoryException e) {
                last = e;
                if (e.isRejection()) {
                    break;
                }
                LOG.error(
                        "disk {} could not open a drive and continues without it", config.id(), e);
                lost.add(new LostDisk(directory, String.valueOf(e.getMessage())));
            }
        }
        if (last != null && (last.isRejection() || disks.isEmpty())) {
            disks.forEach(disk -> disk.engine().close());
            throw last;
        }
        return new NodeDisks(config.id(), disks, lost);
    }

    private static NodeDisk open(
            Path directory,
            StorageNodeConfig config,
            ShardEventSink facts,
            InstantSource clock,
            RequestPriority priority) {
        ShardPublisher publisher =
                new ShardPublisher(
                        config.id(), facts, clock, config.limits().unpublishedCountMax());
        ShardEngine engine =
                ShardEngine.open(
                        directory, engineConfigFor(directory, config), publisher, clock, priority);
        return new NodeDisk(directory, engine, publisher);
    }

    /**
     * Returns the disk's engine configuration. With several disks, capacity is capped at the file
     * system size.
     */
    private static EngineConfig engineConfigFor(Path directory, StorageNodeConfig config) {
        if (config.dataDirs().size() == 1) {
            return config.engine();
        }
        try {
            return config.engine()
                    .withCapacityAtMost(Files.getFileStore(directory).getTotalSpace());
        } catch (IOException e) {
            throw new StorageDirectoryException(
                    "directory " + directory + " cannot be read: " + e.getMessage(), e);
        }
    }

    /** Returns the number of disks that were opened. */
    int count() {
        return disks.size();
    }

    /** Returns the priority that all disks share. */
    RequestPriority priority() {
        return disks.getFirst().engine().priority();
    }

    /**
     * Returns the disks that have not been lost since startup, or all disks if every one is lost.
     */
    private List<NodeDisk> activeDisks() {
        List<NodeDisk> active = disks.stream().filter(disk -> !disk.engine().isLost()).toList();
        return active.isEmpty() ? disks : active;
    }

    /** Starts publishing shard events for all disks. */
    void start() {
        disks.forEach(disk -> disk.publisher().start(disk.engine()));
        for (LostDisk disk : lost) {
            Thread.ofPlatform()
                    .daemon()
                    .name("lost-disk-" + node)
                    .start(() -> disk.report(publisher()));
        }
    }

    /** Stores a shard on one of the disks. See {@link ShardEngine#put}. */
    public CompletableFuture<Void> put(ShardId id, ShardSlice shard, Bytes blake3) {
        if (disks.size() == 1) {
            return disks.getFirst().engine().put(id, shard, blake3);
        }
        PutTargets.Claim<NodeDisk> claim;
        try {
            claim = target(id);
        } catch (ShardException e) {
            shard.blocks().release();
            return CompletableFuture.failedFuture(e);
        }
        CompletableFuture<Void> done = claim.disk().engine().put(id, shard, blake3);
        return done.whenComplete((_, _) -> claim.release().run());
    }

    /**
     * Starts storing a shard on one of the disks. See {@link ShardEngine#upload}.
     *
     * @param lookups runs the search for the shard's disk, which may block
     */
    ShardReceiver upload(ShardId id, int lengthBytesMax, Executor lookups) {
        if (disks.size() == 1) {
            return disks.getFirst().engine().upload(id, lengthBytesMax);
        }
        CompletableFuture<PutTargets.Claim<NodeDisk>> claim =
                CompletableFuture.supplyAsync(() -> target(id), lookups);
        return new DeferredUpload(
                claim.thenApply(chosen -> chosen.disk().engine().upload(id, lengthBytesMax)),
                () -> {
                    var _ = claim.thenAccept(chosen -> chosen.release().run());
                });
    }

    private PutTargets.Claim<NodeDisk> target(ShardId id) {
        return putsInFlight.claim(id, () -> lookup(id).holder().orElseGet(this::chooseDisk));
    }

    /** Deletes a shard from its disk. See {@link ShardEngine#delete}. */
    public CompletableFuture<Void> delete(ShardId id) {
        // Read before the lookup, so that a put that ends in between is found by one of them.
        Optional<NodeDisk> putTarget = putsInFlight.find(id);
        Optional<NodeDisk> disk;
        try {
            disk = lookup(id).holderOrThrow().or(() -> putTarget).or(() -> wiping(id));
        } catch (ShardException e) {
            return CompletableFuture.failedFuture(e);
        }
        return disk.orElse(activeDisks().getFirst()).engine().delete(id);
    }

    /** Returns the disk on which an earlier deletion of the shard has not finished. */
    private Optional<NodeDisk> wiping(ShardId id) {
        return activeDisks().stream().filter(disk -> disk.engine().isWipePending(id)).findFirst();
    }

    /** Reads a range of a shard from its disk. See {@link ShardEngine#read}. */
    public ShardSlice read(ShardId id, int offset, int lengthBytes) {
        return source(id).read(id, offset, lengthBytes);
    }

    /** Returns a shard's position in the log of its disk, or the start if it is absent. */
    LogPoint position(ShardId id) {
        return source(id).position(id).orElse(LogPoint.START);
    }

    /** Returns the engine that holds a shard, or else one that reports NOT_FOUND. */
    private ShardEngine source(ShardId id) {
        if (disks.size() == 1) {
            return disks.getFirst().engine();
        }
        return lookup(id).holderOrThrow().orElseGet(() -> activeDisks().getFirst()).engine();
    }

    /** Looks up a shard on all disks. See {@link ShardEngine#stat}. */
    @Override
    public Optional<ShardStat> stat(ShardId id) {
        return lookup(id).holderOrThrow().flatMap(disk -> disk.engine().stat(id));
    }

    /** Verifies a shard on its disk. See {@link ShardEngine#verify}. */
    @Override
    public ShardStat verify(ShardId id) {
        return source(id).verify(id);
    }

    @Override
    public long checksum() {
        return activeDisks().stream().mapToLong(disk -> disk.engine().checksum()).sum();
    }

    @Override
    public void holdEvents(Duration time) {
        disks.forEach(disk -> disk.publisher().hold(time));
    }

    @Override
    public ShardPage list(ShardRange range, int countMax) {
        List<ShardPage.Entry> shards = new ArrayList<>();
        AtomicBoolean more = new AtomicBoolean();
        forEachAfter(
                range.after(),
                (id, stat) -> {
                    boolean inside = range.contains(id);
                    boolean capacity = shards.size() < countMax;
                    if (inside && capacity) {
                        shards.add(new ShardPage.Entry(id, stat));
                    }
                    more.set(inside && !capacity);
                    return inside && capacity;
                });
        return new ShardPage(shards, more.get());
    }

    /**
     * The result of looking up a shard on all disks.
     *
     * @param failure the error from a disk that could not be queried and may hold the shard
     */
    private record ShardLookup(Optional<NodeDisk> holder, @Nullable ShardException failure) {
        /**
         * Returns the disk that holds the shard, or empty if none does. Throws UNAVAILABLE if that
         * is unknown.
         */
        Optional<NodeDisk> holderOrThrow() {
            if (holder.isEmpty() && failure != null) {
                throw failure;
            }
            return holder;
        }
    }

    private ShardLookup lookup(ShardId id) {
        if (disks.size() == 1) {
            return new ShardLookup(Optional.of(disks.getFirst()), null);
        }
        @Nullable ShardException failure = null;
        for (NodeDisk disk : activeDisks()) {
            try {
                if (disk.engine().stat(id).isPresent()) {
                    return new ShardLookup(Optional.of(disk), null);
                }
            } catch (ShardException e) {
                failure = e;
            }
        }
        return new ShardLookup(Optional.empty(), failure);
    }

    /** Picks a random writable disk, weighted by free capacity. */
    private NodeDisk chooseDisk() {
        List<NodeDisk> open = new ArrayList<>();
        long[] capacity = new long[disks.size()];
        long total = 0;
        for (NodeDisk disk : disks) {
            if (!(disk.engine().health() instanceof EngineHealth.Failed)) {
                capacity[open.size()] = disk.engine().availableBytes();
                total += capacity[open.size()];
                open.add(disk);
            }
        }
        if (open.isEmpty()) {
            throw new ShardException(ShardFailure.UNAVAILABLE, "every disk has failed");
        }
        long at = total == 0 ? 0 : ThreadLocalRandom.current().nextLong(total);
        int index = 0;
        while (index < open.size() - 1 && at >= capacity[index]) {
            at -= capacity[index++];
        }
        return open.get(index);
    }

    private record Entry(ShardId id, ShardStat stat, NodeDisk disk) {}

    /** Visits the shards of all disks in id order. See {@link ShardEngine#forEachAfter}. */
    public void forEachAfter(Optional<ShardId> after, BiPredicate<ShardId, ShardStat> visitor) {
        if (disks.size() == 1) {
            disks.getFirst().engine().forEachAfter(after, visitor);
            return;
        }
        PriorityQueue<Entry> heads =
                new PriorityQueue<>(Comparator.comparing(Entry::id, ShardOrder.BY_ID));
        for (NodeDisk disk : activeDisks()) {
            next(disk, after).ifPresent(heads::add);
        }
        while (true) {
            Entry head = heads.poll();
            if (head == null || !visitor.test(head.id, head.stat)) {
                return;
            }
            next(head.disk, Optional.of(head.id)).ifPresent(heads::add);
        }
    }

    private static Optional<Entry> next(NodeDisk disk, Optional<ShardId> after) {
        List<Entry> found = new ArrayList<>(1);
        disk.engine()
                .forEachAfter(
                        after,
                        (id, stat) -> {
                            found.add(new Entry(id, stat, disk));
                            return false;
                        });
        return found.stream().findFirst();
    }

    /** Returns whether the backlog of unpublished events is so large that puts must be rejected. */
    boolean isSaturated() {
        for (NodeDisk disk : disks) {
            if (disk.publisher().isSaturated() && !disk.engine().isLost()) {
                return true;
            }
        }
        return false;
    }

    /** Returns the publisher for reports that do not belong to a specific disk. */
    ShardPublisher publisher() {
        return activeDisks().getFirst().publisher();
    }

    /** Returns the directories of the disks that were opened. */
    List<Path> directories() {
        return disks.stream().map(NodeDisk::directory).toList();
    }

    /** Returns the engines of the disks that were opened. */
    public List<ShardEngine> engines() {
        return disks.stream().map(NodeDisk::engine).toList();
    }

    /**
     * Returns the combined health: failed if no disk is writable, degraded if any disk has a
     * problem.
     */
    public EngineHealth health() {
        List<String> reasons = new ArrayList<>(lost.stream().map(LostDisk::reason).toList());
        int failed = 0;
        // New shards go to the disks that have space, so one full disk does not degrade the node.
        boolean hasSpace = availableBytes() > 0;
        for (NodeDisk disk : disks) {
            switch (disk.engine().health()) {
                case EngineHealth.Healthy() -> {}
                case EngineHealth.Degraded(String reason) -> {
                    if (!hasSpace || !reason.startsWith(EngineHealth.FULL)) {
                        reasons.add(describe(disk, reason));
                    }
                }
                case EngineHealth.Failed(String reason) -> {
                    failed++;
                    reasons.add(describe(disk, reason));
                }
            }
        }
        if (reasons.isEmpty()) {
            return new EngineHealth.Healthy();
        }
        String all = String.join("; ", reasons);
        return failed == disks.size()
                ? new EngineHealth.Failed(all)
                : new EngineHealth.Degraded(all);
    }

    private long availableBytes() {
        return activeDisks().stream().mapToLong(disk -> disk.engine().availableBytes()).sum();
    }

    private String describe(NodeDisk disk, String reason) {
        return disks.size() + lost.size() == 1 ? reason : disk.directory() + ": " + reason;
    }

    /** Returns totals over all disks, with the highest latencies and the lowest scrub progress. */
    public EngineReport report() {
        return activeDisks().stream()
                .map(disk -> disk.engine().report())
                .reduce(EngineReport::plus)
                .orElseThrow();
    }

    public long capacityBytes() {
        return activeDisks().stream().mapToLong(disk -> disk.engine().capacityBytes()).sum();
    }

    /** Returns the size of all segments, including deleted shards that are not yet compacted. */
    public long usedBytes() {
        return activeDisks().stream().mapToLong(disk -> disk.engine().usedBytes()).sum();
    }

    @Override
    public void close() {
        disks.forEach(disk -> disk.publisher().close());
        for (NodeDisk disk : disks) {
            try {
                disk.engine().close();
            } catch (RuntimeException e) {
                LOG.error("failed to close disk {}", disk.directory(), e);
            }
        }
    }
}
