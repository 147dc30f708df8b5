package io.cyxcloud.ingest;

import io.cyxcloud.ingest.api.ChunkDirectory;
import io.cyxcloud.ingest.api.IngestConfig;
import io.cyxcloud.ingest.api.ShardRebuilder;
import io.cyxcloud.ingest.api.StreamCopier;
import io.cyxcloud.ingest.api.StreamReader;
import io.cyxcloud.ingest.api.StreamWriter;
import io.cyxcloud.ingest.keys.KeyRing;
import io.cyxcloud.ingest.keys.LabelCipher;
import io.cyxcloud.ingest.pack.PackStore;
import io.cyxcloud.ingest.pack.PackedBodies;
import io.cyxcloud.ingest.read.ChunkReader;
import io.cyxcloud.ingest.read.LabelReader;
import io.cyxcloud.ingest.read.PrefetchingReader;
import io.cyxcloud.ingest.rebuild.CiphertextCopier;
import io.cyxcloud.ingest.rebuild.FetchingRebuilder;
import io.cyxcloud.ingest.shards.DataPathLog;
import io.cyxcloud.ingest.shards.ShardFailureReporter;
import io.cyxcloud.ingest.shards.ShardTransport;
import io.cyxcloud.ingest.shards.Workspace;
import io.cyxcloud.ingest.write.ChunkWriter;
import io.cyxcloud.ingest.write.PipelinedWriter;

/**
 * The data path of one process: a writer, a reader and packs that share one memory budget. Does not
 * own the transport, the log or the keys. Thread-safe.
 */
public final class DataPath {
    private final Workspace workspace;
    private final PipelinedWriter writer;
    private final PrefetchingReader reader;
    private final InlineBodies inlineBodies;
    private final PackStore packs;
    private final StreamCopier copier;
    private final PackedBodies packedBodies;

    /**
     * Creates a data path.
     *
     * @param reporter the reporter name in events about missing or corrupt shards
     */
    public DataPath(
            IngestConfig config,
            ChunkDirectory directory,
            ShardTransport transport,
            KeyRing keys,
            DataPathLog log,
            String reporter) {
        this.workspace = new Workspace(config.bytesInFlightMax(), config.admissionTimeoutMs());
        this.writer = new PipelinedWriter(config, directory, transport, keys, log, workspace);
        this.reader =
                new PrefetchingReader(
                        config,
                        directory,
                        transport,
                        keys,
                        new ShardFailureReporter(log, reporter),
                        workspace);
        this.inlineBodies = new InlineBodies(keys);
        this.packs = new PackStore(writer.chunks(), reader.chunks(), new LabelCipher(keys));
        this.copier =
                new CiphertextCopier(
                        reader.dependencies(), writer.chunks(), new LabelCipher(keys), log);
        this.packedBodies =
                new PackedBodies(
                        packs,
                        reader.chunks(),
                        directory,
                        keys,
                        workspace,
                        config.bytesInFlightMax());
    }

    /** Creates a rebuilder for a process that only repairs shards and so needs no keys. */
    public static ShardRebuilder rebuilder(
            IngestConfig config,
            ChunkDirectory directory,
            ShardTransport transport,
            DataPathLog log,
            String reporter) {
        return new FetchingRebuilder(
                config,
                directory,
                transport,
                new ShardFailureReporter(log, reporter),
                new Workspace(config.bytesInFlightMax(), config.admissionTimeoutMs()));
    }

    public StreamWriter writer() {
        return writer;
    }

    public StreamReader reader() {
        return reader;
    }

    /** Returns the writer of chunks whose bytes are already encrypted. */
    public ChunkWriter chunkWriter() {
        return writer.chunks();
    }

    /** Returns the reader of chunks stored by {@link #chunkWriter}. */
    public ChunkReader chunkReader() {
        return reader.chunks();
    }

    /** Returns the reader of the stream labels stored in chunks, used to recover lost metadata. */
    public LabelReader labels() {
        return reader.labels();
    }

    public PackedBodies packedBodies() {
        return packedBodies;
    }

    /** Returns the store of whole packs, used to move and to recover their entries. */
    public PackStore packs() {
        return packs;
    }

    public StreamCopier copier() {
        return copier;
    }

    public InlineBodies inlineBodies() {
        return inlineBodies;
    }

    /** Returns the unreserved bytes of the memory budget. Equals the entire budget when idle. */
    public long freeBytes() {
        return workspace.budget().freeBytes();
    }

    /** Returns the bytes of buffers in use by this process's data paths, or 0 when idle. */
    public long usedBytes() {
        return workspace.usedBytes();
    }
}
