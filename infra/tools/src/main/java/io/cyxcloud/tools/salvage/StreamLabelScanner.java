package io.cyxcloud.tools.salvage;

import io.cyxcloud.events.chunk.ChunkLocation;
import io.cyxcloud.events.object.ObjectBody;
import io.cyxcloud.events.object.PackIndex;
import io.cyxcloud.events.object.PackLabel;
import io.cyxcloud.events.object.PackShape;
import io.cyxcloud.events.value.StorageClass;
import io.cyxcloud.events.value.StreamId;
import io.cyxcloud.events.value.SystemBucket;
import io.cyxcloud.ingest.DataPath;
import io.cyxcloud.ingest.api.ChunkDirectory;
import io.cyxcloud.ingest.error.IngestException;
import io.cyxcloud.ingest.pack.PackStore;
import io.cyxcloud.ingest.read.LabelReader.LabelledChunk;
import io.cyxcloud.server.clusterfiles.OfflineDisks;
import io.cyxcloud.tools.salvage.core.FoundStream;
import io.cyxcloud.tools.salvage.core.PackedVersions;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Reads the label of every stream and the index of every pack on the disks. Only the label records
 * a stream's erasure code, so the scanner tries every code. Uses about 1 KiB of memory per object
 * found. Not thread-safe.
 */
final class StreamLabelScanner {
    /** A storage class and a data path that decodes its chunks. */
    record Coding(StorageClass storageClass, ChunkDirectory directory, DataPath path) {}

    private final OfflineDisks disks;
    private final List<Coding> codings;
    private final Consumer<String> progress;
    private final List<FoundStream> found = new ArrayList<>();
    private final PackedVersions packed = new PackedVersions();
    private long streamCount;
    private long unlabelledCount;
    private long incompleteCount;
    private boolean keyErrorReported;

    StreamLabelScanner(OfflineDisks disks, List<Coding> codings, Consumer<String> progress) {
        this.disks = disks;
        this.codings = codings;
        this.progress = progress;
    }

    /** Scans all streams and returns the complete, labelled ones. */
    List<FoundStream> run() throws IOException {
        Optional<StreamId> stream = disks.nextStream(Optional.empty());
        while (stream.isPresent()) {
            if (!SystemBucket.owns(stream.get())) {
                streamCount++;
                inspect(stream.get());
            }
            stream = disks.nextStream(stream);
        }
        return List.copyOf(found);
    }

    /** Returns the entries of the packs that {@link #run} found. */
    PackedVersions packed() {
        return packed;
    }

    long streamCount() {
        return streamCount;
    }

    long unlabelledCount() {
        return unlabelledCount;
    }

    long incompleteCount() {
        return incompleteCount;
    }

    private void inspect(StreamId stream) throws IOException {
        int end = disks.lastChunk(stream);
        for (Coding coding : codings) {
            LabelledChunk last = read(coding, stream, end);
            if (last == null) {
                continue;
            }
            if (last.last()) {
                var manifest = last.label().manifest(stream, end, last.plainBytes());
                found.add(new FoundStream(manifest, last.label()));
            } else {
                incompleteCount++;
            }
            return;
        }
        for (Coding coding : codings) {
            if (end == 0 && inspectPack(coding, stream)) {
                return;
            }
        }
        unlabelledCount++;
    }

    /** Reads the stream as a pack with the given code. Returns false if that yields no index. */
    private boolean inspectPack(Coding coding, StreamId stream) throws IOException {
        ChunkLocation location = coding.directory().locate(stream, 0, 1).getFirst();
        PackIndex index;
        try {
            index = coding.path().packs().index(location).orElse(null);
        } catch (IngestException e) {
            report(stream, e);
            return false;
        }
        if (index == null) {
            return false;
        }
        List<PackLabel> labels = index.labels();
        PackShape shape =
                new PackShape(
                        index.storageClass(),
                        List.of(),
                        location.scheme(),
                        location.shardSizeBytes() * location.scheme().dataShards(),
                        labels.size());
        for (ObjectBody.Packed body : PackStore.bodies(stream, labels, shape, 0)) {
            packed.add(index.storageClass(), labels.get(body.index()), body);
        }
        return true;
    }

    /** Reads the chunk's label assuming the given code. Returns null if that yields no label. */
    private @Nullable LabelledChunk read(Coding coding, StreamId stream, int chunk)
            throws IOException {
        ChunkLocation location = coding.directory().locate(stream, chunk, 1).getFirst();
        try {
            return coding.path().labels().read(location).orElse(null);
        } catch (IngestException e) {
            report(stream, e);
            return null;
        }
    }

    private void report(StreamId stream, IngestException e) {
        if (e.kind() != IngestException.Kind.UNREADABLE && !keyErrorReported) {
            keyErrorReported = true;
            progress.accept(
                    "cannot read stream "
                            + stream
                            + " (others may be affected too): "
                            + e.getMessage());
        }
    }
}
