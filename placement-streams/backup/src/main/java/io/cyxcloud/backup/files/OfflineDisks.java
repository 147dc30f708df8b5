package io.cyxcloud.backup.files;

import io.cyxcloud.backup.format.core.LogId;
import io.cyxcloud.events.chunk.ChunkHealth;
import io.cyxcloud.events.chunk.ChunkLocation;
import io.cyxcloud.events.chunk.ShardLocation;
import io.cyxcloud.events.value.Bytes;
import io.cyxcloud.events.value.ChunkId;
import io.cyxcloud.events.value.DiskEndpoint;
import io.cyxcloud.events.value.DiskHealth;
import io.cyxcloud.events.value.DiskId;
import io.cyxcloud.events.value.DiskInfo;
import io.cyxcloud.events.value.DiskLocation;
import io.cyxcloud.events.value.RedundancyScheme;
import io.cyxcloud.events.value.ShardId;
import io.cyxcloud.events.value.StorageClass;
import io.cyxcloud.events.value.StreamId;
import io.cyxcloud.ingest.api.ChunkDirectory;
import io.cyxcloud.ingest.api.ChunkTarget;
import io.cyxcloud.ingest.error.IngestException;
import io.cyxcloud.ingest.shards.ShardTransport;
import io.cyxcloud.runtime.error.OperatorException;
import io.cyxcloud.runtime.format.DataFormat;
import io.cyxcloud.runtime.process.FileOwners;
import io.cyxcloud.runtime.scratch.Scratch;
import io.cyxcloud.shardstore.engine.ShardEngine;
import io.cyxcloud.shardstore.engine.api.DiskMaintenanceConfig;
import io.cyxcloud.shardstore.engine.api.EngineConfig;
import io.cyxcloud.shardstore.engine.log.StorageDirectoryException;
import io.cyxcloud.shardstore.node.NodeIdentity;
import io.cyxcloud.shardstore.protocol.ShardException;
import io.cyxcloud.shardstore.protocol.ShardFailure;
import io.cyxcloud.shardstore.protocol.ShardPage;
import io.cyxcloud.shardstore.protocol.ShardRange;
import io.cyxcloud.shardstore.protocol.ShardStat;
import io.cyxcloud.shardstore.protocol.ShardUpload;
import io.netty.buffer.ByteBuf;
import java.io.IOException;
import java.nio.file.FileVisitOption;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Opens the stopped disks and exposes them to the data path as a {@link ShardTransport}.
 * Thread-safe.
 */
public final class OfflineDisks implements ShardTransport, AutoCloseable {
    /** Tells which members of the cluster have all of their shards in the given directories. */
    public interface Owners {
        /** Asks the directories, in which disk processes record their ids. */
        Owners RECORDED = NodeIdentity::completeOwners;

        Set<DiskId> of(List<Path> directories);
    }

    private static final int READS_MAX = 16;
    private static final DiskLocation HERE = new DiskLocation("here", "here");
    private static final DiskEndpoint NONE = new DiskEndpoint("none", 1);
    private static final Duration NEVER = Duration.ofDays(365);

    /** Disables compaction, scrubbing and disk probes. */
    private static final EngineConfig NO_MAINTENANCE =
            EngineConfig.of(
                    Long.MAX_VALUE, new DiskMaintenanceConfig(100, 1, NEVER, 1, NEVER, NEVER));

    private final SortedMap<DiskId, ShardEngine> disks = new TreeMap<>();

    /** The keys are not the cluster's ids, because one disk can have several directories. */
    private final Map<DiskId, Path> directories = new HashMap<>();

    private final Scratch scratch = new Scratch();
    private final ExecutorService readers = Executors.newFixedThreadPool(READS_MAX);

    /**
     * Opens every disk under the given directories. Disks that cannot be opened are reported and
     * skipped.
     *
     * @param isReadOnly whether to use {@link ShardEngine#openReadOnly}, and not to undo the
     *     effects of a crash on the disks
     * @throws OperatorException if no disk is found
     */
    public static OfflineDisks open(
            List<Path> directories, boolean isReadOnly, Consumer<String> progress)
            throws IOException {
        return openFound(findDisks(directories, progress), isReadOnly, progress);
    }

    /** Like {@link #open}, for the result of {@link #findDisks}. */
    public static OfflineDisks openFound(
            List<Path> found, boolean isReadOnly, Consumer<String> progress) {
        OfflineDisks disks = new OfflineDisks();
        try {
            found.forEach(disk -> disks.add(disk, isReadOnly, progress));
            if (disks.disks.isEmpty()) {
                throw new OperatorException("no shard directory can be opened: " + found);
            }
            return disks;
        } catch (RuntimeException e) {
            disks.close();
            throw e;
        }
    }

    /**
     * Finds the disk directories at any depth. Reports unreadable directories, and each given one
     * that holds no disk.
     *
     * @throws OperatorException if there is none, or one has an unknown format
     */
    public static List<Path> findDisks(List<Path> directories, Consumer<String> progress)
            throws IOException {
        List<Path> found = new ArrayList<>();
        for (Path directory : directories) {
            List<Path> disks = search(directory, progress);
            if (disks.isEmpty()) {
                progress.accept(
                        "skipped: %s has no shard directory. If it should, check that its disk is mounted"
                                .formatted(directory));
            }
            found.addAll(disks);
        }
        if (found.isEmpty()) {
            throw new OperatorException("no shard directory found in " + directories);
        }
        return found;
    }

    private static List<Path> search(Path directory, Consumer<String> progress) throws IOException {
        if (!Files.isDirectory(directory)) {
            throw new OperatorException(directory + " is not a directory");
        }
        List<Path> disks = new ArrayList<>();
        Files.walkFileTree(
                directory,
                EnumSet.of(FileVisitOption.FOLLOW_LINKS),
                Integer.MAX_VALUE,
                new SimpleFileVisitor<>() {
                    private final Set<Path> seen = new HashSet<>();

                    @Override
                    public FileVisitResult preVisitDirectory(Path path, BasicFileAttributes unused)
                            throws IOException {
                        if (!seen.add(path.toRealPath())) {
                            return FileVisitResult.SKIP_SUBTREE; // reached through a second link
                        }
                        DataFormat.requireReadable(path);
                        if (Files.isDirectory(path.resolve("segments"))) {
                            disks.add(path);
                        }
                        return FileVisitResult.CONTINUE;
                    }

                    @Override
                    public FileVisitResult visitFileFailed(Path path, IOException failure) {
                        progress.accept("not searched for disks: " + failure);
                        return FileVisitResult.CONTINUE;
                    }
                });
        return disks.stream().sorted().toList();
    }

    private void add(Path directory, boolean isReadOnly, Consumer<String> progress) {
        try {
            if (!isReadOnly) {
                FileOwners.requireNoTakeover(directory.resolve("segments"));
            }
            DiskId id = new DiskId("disk-" + disks.size());
            disks.put(
                    id,
                    isReadOnly
                            ? ShardEngine.openReadOnly(
                                    directory, NO_MAINTENANCE, scratch.directory())
                            : ShardEngine.open(directory, NO_MAINTENANCE));
            directories.put(id, directory);
        } catch (StorageDirectoryException | IOException e) {
            progress.accept("skipped: " + e.getMessage());
        }
    }

    public int count() {
        return disks.size();
    }

    /**
     * Returns the stream after the given one across all disks, or the first stream if none is
     * given.
     */
    public Optional<StreamId> nextStream(Optional<StreamId> stream) {
        Optional<ShardId> last =
                stream.flatMap(id -> ShardRange.ofChunks(id, Integer.MAX_VALUE, 1).upTo());
        List<ShardId> found = new ArrayList<>();
        for (ShardEngine disk : disks.values()) {
            disk.forEachAfter(
                    last,
                    (shard, _) -> {
                        found.add(shard);
                        return false;
                    });
        }
        return found.stream().min(ShardRange.ORDER).map(shard -> shard.chunk().stream());
    }

    /** Returns the last chunk with a shard in each generation of a stream, newest first. */
    public List<ChunkId> lastChunks(StreamId stream) {
        SortedMap<Integer, Integer> indexes = new TreeMap<>();
        forEach(
                ShardRange.ofChunks(stream, 0, Integer.MAX_VALUE),
                (shard, _, _) ->
                        indexes.merge(
                                shard.chunk().generation(), shard.chunk().index(), Math::max));
        return indexes.reversed().values().stream()
                .map(index -> new ChunkId(stream, index))
                .toList();
    }

    /**
     * The generation of a stream that is read, and the storage class that it is assumed to have.
     */
    public record Reading(int generation, StorageClass storageClass) {}

    /** Returns a chunk directory that reads each stream as the function says. */
    public ChunkDirectory directory(Function<StreamId, Reading> readings) {
        return new Directory(readings);
    }

    /** Returns the hashes in the directories' {@link AdmissionFile}s. */
    private Set<Integer> admittedHashes(LogId log) {
        Set<Integer> hashes = new HashSet<>();
        directories.values().forEach(one -> hashes.addAll(new AdmissionFile(one, log).read()));
        return hashes;
    }

    /**
     * Returns the directories that were not admitted to a restored log, and that have a file of
     * another log which its recovery did not find.
     *
     * @param found the hashes of the files that it found
     */
    public List<Path> withLaterBackup(LogId log, Set<Integer> found) {
        Predicate<StreamId> isReplaced = FileStreamIds.replacedBy(log);
        Set<DiskId> later = new TreeSet<>();
        forEach(
                FileStreamIds.ofPrefix("logs/"),
                (shard, location, _) -> {
                    StreamId stream = shard.chunk().stream();
                    if (isReplaced.test(stream)
                            && !found.contains(FileStreamIds.nameHash(stream))) {
                        later.add(location.disk());
                    }
                });
        return later.stream()
                .map(directories::get)
                .filter(directory -> !new AdmissionFile(directory, log).exists())
                .toList();
    }

    /** Returns the disks as nodes whose shards can be listed. */
    ShardInventory inventory(Owners owners) {
        return new ShardInventory() {
            @Override
            public List<DiskInfo> disks() {
                return disks.keySet().stream().map(OfflineDisks::asDisk).toList();
            }

            @Override
            public Set<DiskId> memberIds(List<DiskInfo> disks) {
                return owners.of(disks.stream().map(DiskInfo::id).map(directories::get).toList());
            }

            @Override
            public List<Path> withLaterBackup(LogId log) {
                Set<Integer> found = admittedHashes(log);
                return found.isEmpty() ? List.of() : OfflineDisks.this.withLaterBackup(log, found);
            }

            @Override
            public CompletableFuture<ShardPage> list(DiskInfo node, ShardRange range) {
                return CompletableFuture.supplyAsync(() -> page(disk(node), range), readers);
            }

            @Override
            public ShardTransport transport() {
                return OfflineDisks.this;
            }
        };
    }

    private static ShardPage page(ShardEngine disk, ShardRange range) {
        int countMax = ShardInventory.PAGE_SHARDS_MAX;
        List<ShardPage.Entry> found = new ArrayList<>();
        disk.forEachAfter(
                range.after(),
                (shard, stat) ->
                        range.contains(shard)
                                && found.add(new ShardPage.Entry(shard, stat))
                                && found.size() <= countMax);
        return new ShardPage(
                found.subList(0, Math.min(countMax, found.size())), found.size() > countMax);
    }

    private static DiskInfo asDisk(DiskId id) {
        return new DiskInfo(id, HERE, NONE, 0, DiskHealth.HEALTHY);
    }

    private interface Visitor {
        void accept(ShardId shard, ShardLocation location, int sizeBytes);
    }

    private void forEach(ShardRange range, Visitor visitor) {
        disks.forEach((id, disk) ->
                disk.forEachAfter(
                        range.after(),
                        (shard, stat) -> {
                            boolean within = range.contains(shard);
                            if (within) {
                                var at = new ShardLocation(shard.index(), id, true);
                                visitor.accept(shard, at, stat.sizeBytes());
                            }
                            return within;
                        }));
    }

    @Override
    public CompletableFuture<Void> put(DiskInfo node, ShardId id, ByteBuf payload, Bytes blake3) {
        payload.release();
        return CompletableFuture.failedFuture(
                new ShardException(ShardFailure.REJECTED, "the disks are opened read-only"));
    }

    @Override
    public ShardUpload open(DiskInfo node, ShardId id, int lengthBytesMax) {
        throw new ShardException(ShardFailure.REJECTED, "the disks are opened read-only");
    }

    @Override
    public CompletableFuture<ByteBuf> get(DiskInfo node, ShardId id, int offset, int lengthBytes) {
        Supplier<ByteBuf> read =
                () -> disk(node).read(id, offset, lengthBytes).extractRange(offset, lengthBytes);
        return ShardTransport.cancellable(CompletableFuture.supplyAsync(read, readers));
    }

    @Override
    public CompletableFuture<ShardStat> stat(DiskInfo node, ShardId id) {
        return CompletableFuture.supplyAsync(
                () ->
                        disk(node)
                                .stat(id)
                                .orElseThrow(() ->
                                        new ShardException(ShardFailure.NOT_FOUND, id.toString())),
                readers);
    }

    private ShardEngine disk(DiskInfo node) {
        ShardEngine disk = disks.get(node.id());
        if (disk == null) {
            throw new ShardException(ShardFailure.UNAVAILABLE, "unknown disk " + node.id());
        }
        return disk;
    }

    @Override
    public void close() {
        readers.close();
        try (scratch) {
            disks.values().forEach(ShardEngine::close);
        }
    }

    /** Locates chunks from the disks' indexes. */
    private final class Directory implements ChunkDirectory {

        private final Function<StreamId, Reading> readings;

        Directory(Function<StreamId, Reading> readings) {
            this.readings = readings;
        }

        @Override
        public List<ChunkLocation> locate(StreamId stream, int firstChunk, int chunkCount) {
            SortedMap<Integer, List<ShardLocation>> shards = new TreeMap<>();
            SortedMap<Integer, Integer> sizes = new TreeMap<>();
            Reading reading = readings.apply(stream);
            int first = ChunkId.of(stream, reading.generation(), firstChunk).index();
            forEach(
                    ShardRange.ofChunks(stream, first, chunkCount),
                    (shard, location, sizeBytes) -> {
                        int chunk = shard.chunk().index();
                        shards.computeIfAbsent(chunk, _ -> new ArrayList<>()).add(location);
                        sizes.put(chunk, sizeBytes);
                    });
            StorageClass storageClass = reading.storageClass();
            RedundancyScheme scheme = storageClass.scheme();
            return sizes.entrySet().stream()
                    .map(one ->
                            new ChunkLocation(
                                    new ChunkId(stream, one.getKey()),
                                    storageClass.name(),
                                    scheme,
                                    one.getValue() * scheme.dataShards(),
                                    one.getValue(),
                                    shards.getOrDefault(one.getKey(), List.of()),
                                    new ChunkHealth(List.of(), 0)))
                    .toList();
        }

        @Override
        public Optional<DiskInfo> disk(DiskId id) {
            return Optional.of(asDisk(id));
        }

        @Override
        public ChunkTarget choose(ChunkId chunk, StorageClass requestedClass) {
            throw new IngestException(
                    IngestException.Kind.TOO_FEW_DISKS, "the disks are opened read-only");
        }
    }
}
