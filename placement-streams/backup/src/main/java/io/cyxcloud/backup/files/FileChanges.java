package io.cyxcloud.backup.files;

import io.cyxcloud.events.chunk.PlacementEvent.StreamAbandoned;
import io.cyxcloud.events.object.ObjectAttributes;
import io.cyxcloud.events.object.ObjectBody;
import io.cyxcloud.events.object.ObjectCommand;
import io.cyxcloud.events.object.ObjectCommand.CommitObject;
import io.cyxcloud.events.object.ObjectCommand.PurgeObject;
import io.cyxcloud.events.object.ObjectContent;
import io.cyxcloud.events.object.ObjectIdentity;
import io.cyxcloud.events.object.ObjectVersion;
import io.cyxcloud.events.object.WriteCondition;
import io.cyxcloud.events.value.CommandId;
import io.cyxcloud.events.value.DiskInfo;
import io.cyxcloud.events.value.RequestOrigin;
import io.cyxcloud.events.value.StorageClass;
import io.cyxcloud.events.value.StreamId;
import io.cyxcloud.events.value.StreamManifest;
import io.cyxcloud.events.value.SystemBucket;
import io.cyxcloud.events.value.VersionId;
import io.cyxcloud.events.value.VersionName.ExactVersion;
import io.cyxcloud.ingest.DataPath;
import io.cyxcloud.ingest.api.StreamWriter;
import io.cyxcloud.ingest.error.IngestException;
import io.cyxcloud.ingest.keys.KeyRing;
import io.cyxcloud.ingest.shards.DataPathLog;
import io.cyxcloud.placement.api.Metadata;
import io.cyxcloud.placement.api.query.ObjectReply;
import io.cyxcloud.placement.api.query.ObjectReply.ObjectRejected;
import io.cyxcloud.placement.api.query.Rejection;
import io.cyxcloud.placement.api.row.ObjectRow;
import io.cyxcloud.placement.client.ClusterView;
import io.cyxcloud.runtime.wiring.PlacedChunkDirectory;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Writes and purges the objects of {@link ClusterFiles}. Blocking and thread-safe. */
final class FileChanges {
    private static final String REQUESTER = "backup";
    private static final RequestOrigin ORIGIN = RequestOrigin.system(REQUESTER, SystemBucket.NAME);

    private final Metadata metadata;
    private final ClusterView cluster;
    private final DataPathLog log;
    private final ShardInventory inventory;
    private final int disksMin;
    private final StreamWriter writer;

    FileChanges(
            Metadata metadata,
            ClusterView cluster,
            DataPathLog log,
            ShardInventory inventory,
            int disksMin,
            KeyRing keys) {
        this.metadata = metadata;
        this.cluster = cluster;
        this.log = log;
        this.inventory = inventory;
        this.disksMin = disksMin;
        // No broker disk gate: a checkpoint is what frees a full broker.
        var directory = new PlacedChunkDirectory(cluster, metadata);
        this.writer =
                new DataPath(
                                FileStream.INGEST,
                                directory,
                                inventory.transport(),
                                keys,
                                log,
                                REQUESTER)
                        .writer();
    }

    /** Stores and commits a stream. Returns false if the condition does not hold. */
    boolean write(String name, byte[] content, WriteCondition condition) throws IOException {
        Metadata pinned = metadata.pinned();
        // Listed before the commit: once that succeeds, none of these writes can succeed as well.
        List<StreamShards> earlier = earlierWrites(name);
        StorageClass storageClass = writableClass();
        long random = UUID.randomUUID().getLeastSignificantBits();
        StreamId stream = FileStreamIds.of(name, storageClass, random);
        StreamManifest stored = store(name, storageClass, stream, content);
        ObjectReply reply = pinned.execute(commit(name, storageClass, stored, condition));
        if (reply instanceof ObjectRejected rejected) {
            // A command that was appended twice may have succeeded the first time.
            if (metadata.object(SystemBucket.ID, name)
                    .filter(row -> manifest(row).stream().equals(stream))
                    .isPresent()) {
                return true;
            }
            var _ = abandon(stream);
            if (rejected.reason() != Rejection.PRECONDITION_FAILED
                    && rejected.reason() != Rejection.NO_SUCH_KEY) {
                throw new IOException("cannot write " + name + ": " + rejected.detail());
            }
            return false;
        }
        for (StreamShards other : earlier) {
            // A stream that this log did not place belongs to another log.
            if (!metadata.chunks(other.stream(), 0, 1).isEmpty()) {
                var _ = abandon(other.stream());
            }
        }
        return true;
    }

    private List<StreamShards> earlierWrites(String name) throws IOException {
        List<DiskInfo> responsive =
                inventory.disks().stream().filter(disk -> disk.health().isResponsive()).toList();
        return new RangeListing(inventory, responsive, FileStreamIds.ofName(name), Set.of()).rest();
    }

    private StorageClass writableClass() throws IOException {
        IngestException failure = null;
        for (StorageClass named : FileStreamIds.CLASSES) {
            try {
                StorageClass storageClass = PlacedChunkDirectory.fit(cluster, named, disksMin);
                writer.requireWritable(storageClass);
                return storageClass;
            } catch (IngestException e) {
                failure = failure == null || named.isStandard() ? e : failure;
            }
        }
        throw new IOException(
                "cannot write the log's backup, because no storage class fits the cluster. Start or"
                        + " add disks. "
                        + Objects.requireNonNull(failure).getMessage(),
                failure);
    }

    private StreamManifest store(
            String name, StorageClass storageClass, StreamId stream, byte[] content)
            throws IOException {
        try {
            return FileStream.write(writer, name, storageClass, stream, content);
        } catch (IngestException e) {
            if (e.kind() != IngestException.Kind.KEY) { // That fails before the first shard.
                var _ = abandon(stream);
            }
            throw e;
        }
    }

    private static ObjectCommand.ForKey commit(
            String name,
            StorageClass storageClass,
            StreamManifest stream,
            WriteCondition condition) {
        // The stream id serves as the ETag: it is unique, and a listing returns it.
        var version =
                new ObjectVersion(
                        new ObjectIdentity(
                                new VersionId(UUID.randomUUID()), System.currentTimeMillis()),
                        ObjectContent.withoutParts(
                                stream.stream().toString(),
                                Map.of(),
                                new ObjectBody.Streamed(List.of(stream))),
                        ObjectAttributes.DEFAULT.withStorageClass(storageClass.name()));
        return CommitObject.withoutAnnotations(
                        commandId(), SystemBucket.ID, name, version, condition)
                .withOrigin(ORIGIN);
    }

    /** Has the stream's shards deleted, unless it was committed. If this fails, its lease ends. */
    private CompletableFuture<?> abandon(StreamId stream) {
        return log.append(new StreamAbandoned(stream, System.currentTimeMillis()));
    }

    /** Purges one version, or all of them. Returns false if there was none. */
    boolean purge(String name, @Nullable ExactVersion version) throws IOException {
        ObjectReply reply =
                metadata.execute(
                        new PurgeObject(
                                commandId(),
                                SystemBucket.ID,
                                name,
                                version,
                                REQUESTER,
                                false,
                                ORIGIN,
                                List.of()));
        if (reply instanceof ObjectRejected rejected
                && rejected.reason() != Rejection.NO_SUCH_KEY
                && rejected.reason() != Rejection.NO_SUCH_VERSION) {
            throw new IOException("cannot delete " + name + ": " + rejected.detail());
        }
        return !(reply instanceof ObjectRejected);
    }

    static StreamManifest manifest(ObjectRow row) {
        return ((ObjectBody.Streamed) row.version().body()).streams().getFirst();
    }

    private static CommandId commandId() {
        return new CommandId(UUID.randomUUID());
    }
}
