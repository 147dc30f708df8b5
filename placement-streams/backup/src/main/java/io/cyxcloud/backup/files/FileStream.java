package io.cyxcloud.backup.files;

import io.cyxcloud.events.object.ObjectAttributes;
import io.cyxcloud.events.object.StreamOrigin;
import io.cyxcloud.events.value.StorageClass;
import io.cyxcloud.events.value.StreamId;
import io.cyxcloud.events.value.StreamManifest;
import io.cyxcloud.events.value.SystemBucket;
import io.cyxcloud.ingest.api.BodySource;
import io.cyxcloud.ingest.api.IngestConfig;
import io.cyxcloud.ingest.api.StreamWriter;
import io.cyxcloud.ingest.core.ChunkPlan;
import io.cyxcloud.ingest.core.ChunkSizing;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;

/** The layout of a file's stream: a format byte and the content, as one labelled chunk. */
final class FileStream {
    /** The first byte of every stream. It gives an empty file a chunk, and therefore a label. */
    static final byte FORMAT = 1;

    /** Bounds how long an unfinished write keeps its shards, and how long a writer may pause. */
    static final Duration LEASE = Duration.ofHours(1);

    static final IngestConfig INGEST = ingest(32 << 20);

    /** A read fetches a sixteenth of its budget at a time, so it holds two slices of 4 MiB. */
    static final IngestConfig READ = ingest(64 << 20);

    private FileStream() {}

    /** A file is one chunk, so one label and one set of shards describe it. */
    private static IngestConfig ingest(long budgetBytes) {
        return new IngestConfig(
                new ChunkSizing.Fixed(ChunkPlan.CHUNK_SIZE_BYTES_MAX),
                0,
                budgetBytes,
                IngestConfig.DEFAULT.stripesInFlightMax(),
                1,
                IngestConfig.DEFAULT.admissionTimeoutMs(),
                IngestConfig.DEFAULT.hedgeDelayMinMs(),
                IngestConfig.DEFAULT.hedgeDelayMaxMs(),
                LEASE.toMillis(),
                IngestConfig.STALL_GRACE_MS_DEFAULT);
    }

    /** Stores a file's stream without committing it. Fails like {@link StreamWriter#write}. */
    static StreamManifest write(
            StreamWriter writer,
            String name,
            StorageClass storageClass,
            StreamId stream,
            byte[] content)
            throws IOException {
        ByteBuffer format = ByteBuffer.wrap(new byte[] {FORMAT});
        ByteBuffer rest = ByteBuffer.wrap(content);
        BodySource body =
                into -> {
                    ByteBuffer from = format.hasRemaining() ? format : rest;
                    int count = Math.min(from.remaining(), into.remaining());
                    into.put(from.slice(from.position(), count));
                    from.position(from.position() + count);
                    return count == 0 ? -1 : count;
                };
        var origin = StreamOrigin.of(SystemBucket.NAME, name, ObjectAttributes.DEFAULT);
        StreamManifest manifest =
                writer.withOrigin(origin).write(stream, storageClass, body, content.length + 1L);
        assert manifest.chunkCount() == 1;
        return manifest;
    }
}
