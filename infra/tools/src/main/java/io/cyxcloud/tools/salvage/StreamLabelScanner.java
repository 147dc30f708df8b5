package io.cyxcloud.tools.salvage;

import io.cyxcloud.backup.files.OfflineDisks;
import io.cyxcloud.backup.files.OfflineDisks.Reading;
import io.cyxcloud.events.chunk.ChunkLocation;
import io.cyxcloud.events.object.ObjectBody;
import io.cyxcloud.events.object.PackIndex;
import io.cyxcloud.events.object.PackLabel;
import io.cyxcloud.events.object.PackShape;
import io.cyxcloud.events.thread.ParallelKeys;
import io.cyxcloud.events.value.ChunkId;
import io.cyxcloud.events.value.RedundancyScheme;
import io.cyxcloud.events.value.StorageClass;
import io.cyxcloud.events.value.StreamId;
import io.cyxcloud.events.value.SystemBucket;
import io.cyxcloud.ingest.DataPath;
import io.cyxcloud.ingest.api.ChunkDirectory;
import io.cyxcloud.ingest.api.IngestConfig;
import io.cyxcloud.ingest.error.IngestException;
import io.cyxcloud.ingest.keys.KeyRing;
import io.cyxcloud.ingest.pack.PackStore;
import io.cyxcloud.ingest.read.LabelReader.LabelledChunk;
import io.cyxcloud.ingest.shards.DataPathLog;
import io.cyxcloud.placement.selection.core.StandardClass;
import io.cyxcloud.runtime.process.ProgressLines;
import io.cyxcloud.runtime.scratch.Scratch;
import io.cyxcloud.runtime.scratch.ScratchCodec;
import io.cyxcloud.runtime.scratch.ScratchTable;
import io.cyxcloud.tools.salvage.core.FoundStream;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Reads the label of every stream and the index of every pack on the disks. No shard records its
 * erasure code, so the scanner tries every code. Thread-safe.
 */
final class StreamLabelScanner {
    /**
     * One class per code, widest first. A Reed-Solomon shard depends only on k and its index, so
     * the scheme with the most parity reads all schemes with the same k.
     */
    private static final List<StorageClass> CODINGS =
            Stream.concat(
                            IntStream.iterate(
                                            StandardClass.DATA_SHARDS_MAX, k -> k >= 1, k -> k - 1)
                                    .mapToObj(k ->
                                            RedundancyScheme.reedSolomon(
                                                    k, StandardClass.PARITY_SHARDS_MAX))
                                    .map(StorageClass.STANDARD::withScheme),
                            Stream.of(StorageClass.LOCAL))
                    .toList();

    private static final ScratchCodec<Reading> READING =
            new ScratchCodec<>(
                    (out, one) -> {
                        out.writeInt(one.generation());
                        out.writeByte(CODINGS.indexOf(one.storageClass()));
                    },
                    in -> new Reading(in.readInt(), CODINGS.get(in.readByte())));

    /** Each thread may hold the index of a pack, of up to 16 MiB. */
    private static final int PARALLELISM = 2;

    /** Reads share 64 MiB, and wait for it however slow the disks are. */
    private static final IngestConfig READS =
            new IngestConfig(
                    IngestConfig.DEFAULT.chunks(),
                    0,
                    64 << 20,
                    IngestConfig.DEFAULT.stripesInFlightMax(),
                    IngestConfig.DEFAULT.coresMax(),
                    Integer.MAX_VALUE,
                    IngestConfig.DEFAULT.hedgeDelayMinMs(),
                    IngestConfig.DEFAULT.hedgeDelayMaxMs());

    private final OfflineDisks disks;
    private final ChunkDirectory directory;
    private final DataPath path;
    private final ScratchTable<Reading> readings;
    private final Consumer<String> progress;
    private final Candidates found;
    private final ProgressLines scanned;
    private final LongAdder unlabelledCount = new LongAdder();
    private final LongAdder incompleteCount = new LongAdder();
    private final AtomicBoolean keyErrorReported = new AtomicBoolean();

    StreamLabelScanner(
            OfflineDisks disks,
            KeyRing keys,
            Scratch scratch,
            Candidates found,
            Consumer<String> progress) {
        this.disks = disks;
        this.found = found;
        this.readings = scratch.table(READING);
        this.scanned = new ProgressLines(progress, "streams scanned");
        this.directory =
                disks.directory(stream ->
                        readings.find(stream.value())
                                .orElse(new Reading(0, StorageClass.STANDARD)));
        this.path = new DataPath(READS, directory, disks, keys, DataPathLog.none(), "salvage");
        this.progress = progress;
    }

    /** Scans all streams, and adds the complete, labelled ones and the entries of packs. */
    void run() throws IOException {
        Iterable<Optional<StreamId>> streams =
                () ->
                        Stream.iterate(
                                        disks.nextStream(Optional.empty()),
                                        Optional::isPresent,
                                        disks::nextStream)
                                .iterator();
        ParallelKeys.drain(
                streams,
                PARALLELISM,
                stream -> {
                    if (!SystemBucket.owns(stream.orElseThrow())) {
                        scanned.increment();
                        inspect(stream.orElseThrow());
                    }
                });
    }

    /** Returns a data path that reads what {@link #run} found. */
    DataPath path() {
        return path;
    }

    /** Locates a pack that {@link #run} found, unless all its shards have proved corrupt since. */
    Optional<ChunkLocation> locate(StreamId pack) {
        return directory.locate(pack, 0, 1).stream().findFirst();
    }

    long streamCount() {
        return scanned.count();
    }

    long unlabelledCount() {
        return unlabelledCount.sum();
    }

    long incompleteCount() {
        return incompleteCount.sum();
    }

    /** Uses the newest complete generation. Re-encoding writes the last chunk last. */
    private void inspect(StreamId stream) throws IOException {
        boolean isLabelled = false;
        for (ChunkId chunk : disks.lastChunks(stream)) {
            int end = chunk.position();
            for (StorageClass coding : CODINGS) {
                var reading = new Reading(chunk.generation(), coding);
                ChunkLocation location =
                        disks.directory(_ -> reading).locate(stream, end, 1).getFirst();
                LabelledChunk last = read(location);
                if (last != null && last.last()) {
                    var manifest = last.label().manifest(stream, end, last.plainBytes());
                    found.addStream(new FoundStream(manifest, last.label()));
                } else if (last != null) {
                    isLabelled = true;
                    break;
                } else if (end > 0 || !inspectPack(location)) {
                    continue;
                }
                readings.put(reading, stream.value());
                return;
            }
        }
        if (isLabelled) {
            incompleteCount.increment();
        } else {
            unlabelledCount.increment();
        }
    }

    /** Reads the stream as a pack with the given code. Returns false if that yields no index. */
    private boolean inspectPack(ChunkLocation location) throws IOException {
        StreamId stream = location.chunk().stream();
        PackIndex index;
        try {
            index = path.packs().index(location).orElse(null);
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
            found.addEntry(labels.get(body.index()), body);
        }
        return true;
    }

    /** Reads the chunk's label assuming the given code. Returns null if that yields no label. */
    private @Nullable LabelledChunk read(ChunkLocation location) throws IOException {
        try {
            return path.labels().read(location).orElse(null);
        } catch (IngestException e) {
            report(location.chunk().stream(), e);
            return null;
        }
    }

    private void report(StreamId stream, IngestException e) {
        if (e.kind() != IngestException.Kind.UNREADABLE && !keyErrorReported.getAndSet(true)) {
            progress.accept(
                    "cannot read stream "
                            + stream
                            + " (others may be affected too): "
                            + e.getMessage());
        }
    }
}
