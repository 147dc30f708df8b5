package io.cyxcloud.backup.files;

import io.cyxcloud.backup.format.BackupStore;
import io.cyxcloud.backup.format.core.LogId;
import io.cyxcloud.events.memory.BoundedMaps;
import io.cyxcloud.events.object.StreamLabel;
import io.cyxcloud.events.value.ClusterMap;
import io.cyxcloud.events.value.DiskId;
import io.cyxcloud.events.value.RedundancyScheme;
import io.cyxcloud.events.value.StorageClass;
import io.cyxcloud.events.value.StreamId;
import io.cyxcloud.events.value.StreamManifest;
import io.cyxcloud.ingest.keys.KeyRing;
import io.cyxcloud.ingest.read.LabelReader.LabelledChunk;
import io.cyxcloud.ingest.shards.DataPathLog;
import io.cyxcloud.shardstore.client.ShardClient;
import io.cyxcloud.shardstore.protocol.ShardRange;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.ToIntFunction;

/**
 * Reads the files of {@link ClusterFiles} from running or stopped disks, without metadata.
 * Read-only, blocking and thread-safe.
 *
 * <p>A file exists here if enough shards of a complete write are intact. That includes a write that
 * was not committed, and a deleted file until its shards are gone. Of several writes of one name,
 * the newest is used.
 *
 * <p>A result that depends on unreachable disks is an {@link IOException}, and so is a wrong key
 * file. The exception is {@link #list} while a minority of the disks is unreachable: it omits a
 * file whose disks are all down, unless the view is {@link #exhaustive}. The view {@link
 * #readableOnly} also omits a file that has too few shards on the others.
 */
public final class DiskFiles implements BackupStore {
    private static final int LABEL_READS_MAX = 16;

    /** About 20 MB. Labels never change. */
    private static final int CACHED_LABELS_MAX = 32_768;

    /** A complete write of a file. */
    record Write(String name, long startedMs, StreamManifest manifest, StreamShards shards) {}

    /** The readable and the unreadable streams of a listing. */
    record Writes(List<Write> complete, List<StreamShards> unreadable) {}

    /** Which files a listing may omit because disks are unreachable. */
    private enum Omits {
        NONE,
        UNSEEN,
        UNREADABLE
    }

    private final ShardInventory inventory;
    private final KeyRing keys;

    private final Omits omits;
    private final Map<StreamId, LabelledChunk> labels =
            Collections.synchronizedMap(BoundedMaps.lru(CACHED_LABELS_MAX));

    DiskFiles(ShardInventory inventory, KeyRing keys) {
        this(inventory, keys, Omits.UNSEEN);
    }

    private DiskFiles(ShardInventory inventory, KeyRing keys, Omits omits) {
        this.omits = omits;
        this.inventory = inventory;
        this.keys = keys;
    }

    /** Reads from the disks of a cluster map. The caller keeps ownership of the client. */
    public static DiskFiles ofRunning(ShardClient client, Supplier<ClusterMap> map, KeyRing keys) {
        return new DiskFiles(ShardInventory.of(client, map), keys);
    }

    /** Reads from the stopped disks. The caller keeps ownership of them. */
    public static DiskFiles ofDisks(OfflineDisks disks, KeyRing keys) {
        return new DiskFiles(disks.inventory(OfflineDisks.Owners.RECORDED), keys);
    }

    /**
     * Returns a view whose listings fail if the unreachable disks could hold a whole file. A
     * recovery needs that, because it takes the last listed step for the end of the log.
     */
    public DiskFiles exhaustive() {
        return new DiskFiles(inventory, keys, Omits.NONE);
    }

    /**
     * Returns a view whose listings omit the files that cannot be read now. A machine that fails
     * during a write leaves one, which must not hide all others until that machine returns.
     */
    DiskFiles readableOnly() {
        return new DiskFiles(inventory, keys, Omits.UNREADABLE);
    }

    @Override
    public Optional<byte[]> find(String name) throws IOException {
        return read(name, 1).stream().findFirst();
    }

    /**
     * Returns the content of every intact write of a name, newest first. There are several only if
     * a writer died after it lost the race for the name, or during a rewrite.
     */
    public List<byte[]> findAll(String name) throws IOException {
        return read(name, Integer.MAX_VALUE);
    }

    @Override
    public List<String> list(String prefix) throws IOException {
        return list(prefix, Set.of());
    }

    /** Lists the files as if some streams did not exist. */
    List<String> list(String prefix, Set<StreamId> omitted) throws IOException {
        Set<String> names = new TreeSet<>();
        forEachName(prefix, omitted, names::add);
        return List.copyOf(names);
    }

    @Override
    public void forEachName(String prefix, Consumer<String> sink) throws IOException {
        forEachName(prefix, Set.of(), sink);
    }

    private void forEachName(String prefix, Set<StreamId> omitted, Consumer<String> sink)
            throws IOException {
        RangeListing listing = listing(FileStreamIds.ofPrefix(prefix), omitted);
        List<StreamShards> batch;
        do {
            batch = listing.nextBatch();
            if (omits == Omits.NONE) {
                listing.requireCoverage();
            } else {
                listing.requireLikelyCoverage();
            }
            Writes writes = writes(batch);
            if (omits != Omits.UNREADABLE) {
                // A stream that cannot have reached its write quorum is an unfinished write.
                requireNoneHidden(listing, writes.unreadable(), RedundancyScheme::writeQuorum);
            }
            writes.complete().stream()
                    .map(Write::name)
                    .filter(name -> name.startsWith(prefix))
                    .forEach(sink);
        } while (!batch.isEmpty());
    }

    /**
     * Returns the number of streams below the first two directory levels of a prefix that have too
     * few intact shards to reveal their names. They are unfinished writes, partly deleted files, or
     * files whose other shards are on missing disks.
     */
    public int unreadableCount(String prefix) throws IOException {
        RangeListing listing = listing(FileStreamIds.ofPrefix(prefix));
        int count = 0;
        for (var batch = listing.nextBatch(); !batch.isEmpty(); batch = listing.nextBatch()) {
            count += writes(batch).unreadable().size();
        }
        return count;
    }

    /**
     * Returns the 18-bit hashes of the names of those files that a log replaces, and of which any
     * shard is found. Needs no key.
     */
    public SortedSet<Integer> hashesReplacedBy(LogId log) throws IOException {
        RangeListing listing = listing(FileStreamIds.ofPrefix("logs/"));
        SortedSet<Integer> hashes = new TreeSet<>();
        for (var batch = listing.nextBatch(); !batch.isEmpty(); batch = listing.nextBatch()) {
            batch.stream()
                    .map(StreamShards::stream)
                    .filter(FileStreamIds.replacedBy(log))
                    .forEach(stream -> hashes.add(FileStreamIds.nameHash(stream)));
        }
        return hashes;
    }

    List<Path> withLaterBackup(LogId log) {
        return inventory.withLaterBackup(log);
    }

    /** Returns the members of the cluster that are present and respond. Needs no key. */
    public Set<DiskId> readableDisks() throws IOException {
        RangeListing listing = listing(FileStreamIds.ofPrefix(""));
        return inventory.memberIds(
                inventory.disks().stream().filter(listing::hasResponded).toList());
    }

    /** Returns whether any shard of a file is found, even if there are too few to read it. */
    public boolean holdsShardsOf(String name) throws IOException {
        return !listing(FileStreamIds.ofName(name)).nextBatch().isEmpty();
    }

    /** Returns whether any disk that responds holds a shard of a file. Needs no key. */
    public boolean holdsFiles() throws IOException {
        return !listing(FileStreamIds.ofPrefix("")).nextBatch().isEmpty();
    }

    @Override
    public boolean create(String name, byte[] content) {
        throw new UnsupportedOperationException("files on the disks are read-only");
    }

    @Override
    public void delete(String name) {
        throw new UnsupportedOperationException("files on the disks are read-only");
    }

    @Override
    public String toString() {
        return "the disks' backup";
    }

    RangeListing listing(ShardRange range) throws IOException {
        return listing(range, Set.of());
    }

    RangeListing listing(ShardRange range, Set<StreamId> omitted) throws IOException {
        return new RangeListing(inventory, inventory.disks(), range, omitted);
    }

    /**
     * Reads a known stream from the disks that list its shards.
     *
     * @return empty if it is damaged or gone
     */
    Optional<byte[]> content(StreamManifest manifest) throws IOException {
        RangeListing listing = listing(ShardRange.ofChunks(manifest.stream(), 0, 1));
        List<StreamShards> listed = listing.rest();
        for (StreamShards shards : listed) {
            Optional<byte[]> content = read(shards).content(manifest);
            if (content.isPresent()) {
                return content;
            }
        }
        listing.requireCoverage();
        // The stream is known to exist, even if no disk has listed a shard of it.
        StorageClass storageClass = FileStreamIds.storageClass(manifest.stream()).orElseThrow();
        List<StreamShards> streams =
                listed.isEmpty()
                        ? List.of(new StreamShards(manifest.stream(), storageClass, List.of()))
                        : listed;
        requireNoneHidden(listing, streams, RedundancyScheme::readQuorum);
        return Optional.empty();
    }

    /** Reads the labels of a listing's streams. */
    Writes writes(List<StreamShards> streams) throws IOException {
        List<Write> complete = new ArrayList<>();
        List<StreamShards> unreadable = new ArrayList<>();
        ExecutorService readers =
                Executors.newFixedThreadPool(LABEL_READS_MAX, Thread.ofVirtual().factory());
        try {
            List<Future<Optional<Write>>> reads =
                    streams.stream().map(one -> readers.submit(() -> write(one))).toList();
            for (int i = 0; i < reads.size(); i++) {
                Optional<Write> write = reads.get(i).get();
                if (write.isPresent()) {
                    complete.add(write.get());
                } else {
                    unreadable.add(streams.get(i));
                }
            }
        } catch (ExecutionException e) {
            throw e.getCause() instanceof IOException cause
                    ? cause
                    : new IOException("cannot read the log's backup: " + e.getCause(), e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted while reading labels");
        } finally {
            readers.shutdownNow();
        }
        complete.sort(
                Comparator.comparingLong(Write::startedMs)
                        .thenComparing(write -> write.manifest().stream().value())
                        .reversed());
        return new Writes(complete, unreadable);
    }

    private List<byte[]> read(String name, int countMax) throws IOException {
        RangeListing listing = listing(FileStreamIds.ofName(name));
        Writes writes = writes(listing.rest());
        List<StreamShards> unreadable = new ArrayList<>(writes.unreadable());
        List<byte[]> found = new ArrayList<>();
        for (Write write : writes.complete()) {
            if (write.name().equals(name) && found.size() < countMax) {
                read(write.shards())
                        .content(write.manifest())
                        .ifPresentOrElse(found::add, () -> unreadable.add(write.shards()));
            }
        }
        if (!found.isEmpty()) {
            return List.copyOf(found);
        }
        listing.requireCoverage();
        requireNoneHidden(listing, unreadable, RedundancyScheme::readQuorum);
        if (unreadable.stream().anyMatch(StreamShards::isDecodable)) {
            // Shards also disappear during a read when the file is being deleted.
            if (listing(FileStreamIds.ofName(name)).rest().stream()
                    .anyMatch(StreamShards::isDecodable)) {
                throw FileRead.damaged(name);
            }
        }
        return List.of();
    }

    /** Throws if the unreachable disks could bring one of the streams up to the given quorum. */
    private static void requireNoneHidden(
            RangeListing listing,
            List<StreamShards> unreadable,
            ToIntFunction<RedundancyScheme> quorum)
            throws IOException {
        int hiddenMax = listing.unreachableCount();
        for (StreamShards stream : unreadable) {
            RedundancyScheme scheme = stream.storageClass().scheme();
            int count = stream.distinctCount();
            if (hiddenMax > 0
                    && count < scheme.totalShards()
                    && count + hiddenMax >= quorum.applyAsInt(scheme)) {
                throw listing.outage();
            }
        }
    }

    private Optional<Write> write(StreamShards shards) throws IOException {
        if (!shards.isDecodable()) {
            return Optional.empty();
        }
        StreamId stream = shards.stream();
        LabelledChunk chunk = labels.get(stream);
        if (chunk == null) {
            chunk = read(shards).label().orElse(null);
            if (chunk == null) {
                return Optional.empty();
            }
            labels.put(stream, chunk);
        }
        StreamLabel label = chunk.label();
        StreamManifest manifest = label.manifest(stream, 0, chunk.plainBytes());
        return Optional.of(new Write(label.origin().key(), label.atMs(), manifest, shards));
    }

    private FileRead read(StreamShards shards) {
        return new FileRead(
                shards.location(), shards.disks(), inventory.transport(), keys, DataPathLog.none());
    }
}
