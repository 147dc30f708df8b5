package io.cyxcloud.backup.files;

import static io.cyxcloud.backup.files.FileChanges.manifest;

import io.cyxcloud.backup.archive.FileArchive;
import io.cyxcloud.backup.format.BackupStore;
import io.cyxcloud.events.chunk.ChunkLocation;
import io.cyxcloud.events.log.LogUnavailableException;
import io.cyxcloud.events.object.WriteCondition;
import io.cyxcloud.events.value.ClusterMap;
import io.cyxcloud.events.value.StorageClass;
import io.cyxcloud.events.value.StreamId;
import io.cyxcloud.events.value.StreamManifest;
import io.cyxcloud.events.value.SystemBucket;
import io.cyxcloud.events.value.VersionName.ExactVersion;
import io.cyxcloud.events.value.WrappedKey;
import io.cyxcloud.ingest.error.IngestException;
import io.cyxcloud.ingest.keys.KeyRing;
import io.cyxcloud.ingest.shards.DataPathLog;
import io.cyxcloud.placement.api.Metadata;
import io.cyxcloud.placement.api.MetadataUnavailableException;
import io.cyxcloud.placement.api.query.ListQuery;
import io.cyxcloud.placement.api.query.ListedObject;
import io.cyxcloud.placement.api.query.ObjectPage;
import io.cyxcloud.placement.api.row.ObjectRow;
import io.cyxcloud.placement.client.ClusterView;
import io.cyxcloud.placement.selection.core.FaultTolerance;
import io.cyxcloud.placement.selection.core.StandardClass;
import io.cyxcloud.runtime.config.CyxConfig;
import io.cyxcloud.runtime.context.ProcessContext;
import io.cyxcloud.runtime.error.OperatorException;
import io.cyxcloud.shardstore.client.ShardClient;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * The cluster's own {@link BackupStore}. A file is an encrypted, erasure-coded object of the {@link
 * SystemBucket}, so repair, drain and scrubbing cover it. It is always one labelled chunk with an
 * id from {@link FileStreamIds}, so that {@link DiskFiles} can find it without metadata.
 *
 * <p>Calls block and are linearizable, also between processes. After an {@link IOException}, a
 * write or deletion may or may not have taken effect. Thread-safe.
 */
public final class ClusterFiles implements BackupStore, AutoCloseable {
    private static final int NAME_BYTES_MAX = 1_024;

    private final Metadata metadata;
    private final ClusterView cluster;
    private final DataPathLog log;
    private final ShardClient client;
    private final KeyRing keys;
    private final ShardInventory inventory;
    private final DiskFiles diskFiles;
    private final OrphanStreams orphans;
    private final FileChanges changes;

    private interface Call<T> {
        T run() throws IOException;
    }

    private ClusterFiles(
            Metadata metadata,
            ClusterView cluster,
            DataPathLog log,
            ShardClient client,
            KeyRing keys,
            int disksMin) {
        this.metadata = metadata;
        this.cluster = cluster;
        this.log = log;
        this.client = client;
        this.keys = keys;
        this.inventory = ShardInventory.of(client, cluster::map);
        this.diskFiles = new DiskFiles(inventory, keys);
        this.orphans = new OrphanStreams(diskFiles, metadata, client, log, InstantSource.system());
        this.changes = new FileChanges(metadata, cluster, log, inventory, disksMin, keys);
    }

    /**
     * Opens the store. It waits for no disk, and reads the key file on first use.
     *
     * @param metadata not closed with the store
     * @throws IOException if the TLS files are unusable
     */
    public static ClusterFiles open(CyxConfig config, ProcessContext context, Metadata metadata)
            throws IOException {
        return new ClusterFiles(
                metadata,
                context.cluster(),
                DataPathLog.of(context.foregroundLog()),
                context.shardClient(config),
                context.keys(config),
                config.cluster().disksMin());
    }

    /** Returns the same files as a recovery would see them. */
    public DiskFiles diskFiles() {
        return diskFiles;
    }

    @Override
    public Optional<byte[]> find(String name) throws IOException {
        return call("read " + name, () -> read(name).map(Content::bytes));
    }

    @Override
    public boolean create(String name, byte[] content) throws IOException {
        int nameBytes = name.getBytes(StandardCharsets.UTF_8).length;
        if (nameBytes < 1 || nameBytes > NAME_BYTES_MAX || content.length > FILE_BYTES_MAX) {
            throw new IllegalArgumentException(
                    "'%s' with %d bytes: expected a name of 1 to %d bytes and at most %d bytes"
                            .formatted(name, content.length, NAME_BYTES_MAX, FILE_BYTES_MAX));
        }
        return call(
                "write " + name,
                () ->
                        row(name).isEmpty()
                                && changes.write(name, content, new WriteCondition.IfAbsent()));
    }

    @Override
    public List<String> list(String prefix) throws IOException {
        return call("list " + prefix, () -> List.copyOf(objects(prefix, ListedObject::key)));
    }

    @Override
    public void delete(String name) throws IOException {
        var _ = call("delete " + name, () -> changes.purge(name, null));
        orphans.onDeleted(name);
    }

    /**
     * Stores a file again under the current master key and in the class that fits now, and deletes
     * its old shards. The file stays readable throughout.
     *
     * @return false if the file does not exist, or was deleted or rewritten concurrently
     */
    public boolean rewrite(String name) throws IOException {
        return call(
                "rewrite " + name,
                () -> {
                    Content old = read(name).orElse(null);
                    return old != null && replace(name, old.row(), old.bytes());
                });
    }

    /**
     * Returns whether a file is known to be lost for good. It is read only if the metadata shows
     * too few shards.
     */
    public boolean isLost(String name) {
        try {
            var _ =
                    call(
                            "check " + name,
                            () ->
                                    row(name).filter(this::hasShards).isPresent()
                                            || read(name).isPresent());
            return false;
        } catch (IOException | OperatorException e) {
            return e instanceof OperatorException;
        }
    }

    private boolean hasShards(ObjectRow row) {
        return metadata.chunks(manifest(row).stream(), 0, 1).stream()
                .anyMatch(chunk -> {
                    BitSet shards = new BitSet();
                    shards.set(0, chunk.scheme().totalShards());
                    chunk.health().missing().forEach(shards::clear);
                    return chunk.scheme().isDecodable(shards);
                });
    }

    /** Returns the names of the complete writes on the disks that belong to no file. */
    public List<String> uncommitted() throws IOException {
        return call("list uncommitted files", () -> diskFiles.exhaustive().list("", streams("")));
    }

    /**
     * Stores a file again if its stream is gone and the disks have another write of its name. That
     * is the state after a recovery has lost a {@link #rewrite}.
     *
     * @return whether it was stored
     */
    public boolean restore(String name) throws IOException {
        return call(
                "restore " + name,
                () -> {
                    ObjectRow row = row(name).orElse(null);
                    if (row == null || diskFiles.content(manifest(row)).isPresent()) {
                        return false;
                    }
                    RangeListing listing = diskFiles.listing(FileStreamIds.ofName(name));
                    for (DiskFiles.Write other : diskFiles.writes(listing.rest()).complete()) {
                        Optional<byte[]> content = diskFiles.content(other.manifest());
                        if (other.name().equals(name)
                                && content.isPresent()
                                && replace(name, row, content.get())) {
                            orphans.delete(List.of(other.shards()));
                            return true;
                        }
                    }
                    return false;
                });
    }

    private boolean replace(String name, ObjectRow row, byte[] content) throws IOException {
        if (!changes.write(name, content, new WriteCondition.IfEtag(row.version().etag()))) {
            return false;
        }
        // After a crash here, the old version expires with the history window.
        var _ = changes.purge(name, new ExactVersion(row.sequence(), row.id()));
        return true;
    }

    /**
     * Returns the files that are stored in a scheme that STANDARD no longer uses, or in a class
     * that no longer fits. {@link #rewrite} re-encodes them.
     */
    public List<String> outdated() throws IOException {
        ClusterMap map = cluster.map();
        var members = new ClusterMap(map.epoch(), StandardClass.members(map));
        Map<StorageClass, Boolean> fitting = new HashMap<>();
        List<String> names = new ArrayList<>();
        for (ListedObject file : call("list files", () -> objects("", object -> object))) {
            FileStreamIds.storageClass(StreamId.parse(file.etag()))
                    .filter(stored -> !fitting.computeIfAbsent(stored, _ -> fits(members, stored)))
                    .ifPresent(_ -> names.add(file.key()));
        }
        return names;
    }

    private static boolean fits(ClusterMap members, StorageClass stored) {
        return stored.equals(StandardClass.fit(members, stored))
                && FaultTolerance.of(members, stored).rejectionReason().isEmpty();
    }

    /** Returns a file's wrapped data key, which names the master key version that it needs. */
    public Optional<WrappedKey> key(String name) throws IOException {
        return call("read " + name, () -> row(name).map(row -> manifest(row).key()));
    }

    /**
     * Deletes streams that are on the disks but belong to no file: unfinished writes, and files of
     * a log that was lost. Garbage collection never deletes a system stream that this log did not
     * place, because it may be the only backup of another log. Call this regularly, and only while
     * the log is intact. A complete stream stays while a file has its name: it may be a {@link
     * #rewrite} in progress, or the only copy after a recovery that did not include the rewrite.
     *
     * @param prefix a top-level directory with its slash, or empty for all files
     * @param obsolete accepts the names that the caller would delete if they existed; it must
     *     reject names that are being written and those of other clusters
     * @return the names whose streams were deleted
     */
    public List<String> removeOrphans(String prefix, Predicate<String> obsolete)
            throws IOException {
        Predicate<String> unused = obsolete.and(name -> row(name).isEmpty());
        return call("remove orphans", () -> orphans.remove(prefix, unused, () -> streams(prefix)));
    }

    @Override
    public void close() {
        client.close();
    }

    @Override
    public String toString() {
        return "the cluster's backup";
    }

    @SuppressWarnings("ArrayRecordComponent") // Never compared, and too large to copy.
    private record Content(ObjectRow row, byte[] bytes) {}

    private Optional<Content> read(String name) throws IOException {
        Optional<ObjectRow> row = row(name);
        while (row.isPresent()) {
            StreamManifest manifest = manifest(row.get());
            for (ChunkLocation location : metadata.chunks(manifest.stream(), 0, 1)) {
                Optional<byte[]> bytes =
                        new FileRead(
                                        location,
                                        cluster.map().disks(),
                                        inventory.transport(),
                                        keys,
                                        log)
                                .content(manifest);
                if (bytes.isPresent()) {
                    return Optional.of(new Content(row.get(), bytes.get()));
                }
            }
            // The metadata may not know where the shards are, for example after a recovery.
            Optional<byte[]> listed = diskFiles.content(manifest);
            if (listed.isPresent()) {
                return Optional.of(new Content(row.get(), listed.get()));
            }
            Optional<ObjectRow> again = row(name);
            if (again.isPresent() && again.get().id().equals(row.get().id())) {
                // A lost log may have rewritten the file. The archive's names include a digest, so
                // any write will do.
                Optional<byte[]> other =
                        name.startsWith(FileArchive.DIRECTORY)
                                ? diskFiles.find(name)
                                : Optional.empty();
                return Optional.of(
                        new Content(row.get(), other.orElseThrow(() -> FileRead.damaged(name))));
            }
            row = again;
        }
        return Optional.empty();
    }

    private <T> List<T> objects(String prefix, Function<ListedObject, T> field) {
        List<T> objects = new ArrayList<>();
        ListQuery query = new ListQuery(SystemBucket.ID, prefix, "", "", ListQuery.KEYS_MAX);
        while (true) {
            ObjectPage page = metadata.list(query);
            page.entries().forEach(object -> objects.add(field.apply(object)));
            if (!page.truncated()) {
                return objects;
            }
            query = query.page(page.nextStartAfter(), ListQuery.KEYS_MAX);
        }
    }

    private Set<StreamId> streams(String prefix) {
        return new HashSet<>(objects(prefix, object -> StreamId.parse(object.etag())));
    }

    private Optional<ObjectRow> row(String name) {
        return metadata.object(SystemBucket.ID, name);
    }

    /** Reports the operating errors of the metadata, the log and the data path as IOException. */
    private static <T> T call(String action, Call<T> call) throws IOException {
        try {
            return call.run();
        } catch (MetadataUnavailableException | LogUnavailableException | IngestException e) {
            throw new IOException(
                    "cannot %s in the cluster's backup: %s".formatted(action, e.getMessage()), e);
        }
    }
}
