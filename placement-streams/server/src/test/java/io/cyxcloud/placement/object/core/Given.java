package io.cyxcloud.placement.object.core;

import io.cyxcloud.events.chunk.ChunkEvent.ChunkDegraded;
import io.cyxcloud.events.chunk.ChunkLayout;
import io.cyxcloud.events.object.ObjectAttributes;
import io.cyxcloud.events.object.ObjectBody.Inline;
import io.cyxcloud.events.object.ObjectBody.Streamed;
import io.cyxcloud.events.object.ObjectCommand.PurgeObject;
import io.cyxcloud.events.object.ObjectContent;
import io.cyxcloud.events.object.ObjectIdentity;
import io.cyxcloud.events.object.ObjectTemplate;
import io.cyxcloud.events.object.ObjectVersion;
import io.cyxcloud.events.object.UploadPart;
import io.cyxcloud.events.value.BucketId;
import io.cyxcloud.events.value.Bytes;
import io.cyxcloud.events.value.ChunkId;
import io.cyxcloud.events.value.CommandId;
import io.cyxcloud.events.value.DeletionId;
import io.cyxcloud.events.value.RedundancyScheme;
import io.cyxcloud.events.value.RequestOrigin;
import io.cyxcloud.events.value.StreamId;
import io.cyxcloud.events.value.StreamManifest;
import io.cyxcloud.events.value.UploadId;
import io.cyxcloud.events.value.VersionId;
import io.cyxcloud.events.value.VersionName;
import io.cyxcloud.events.value.WrappedKey;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** Builds deterministic test values from small numbers. */
public final class Given {
    public static final BucketId BUCKET = new BucketId(id(1));
    public static final ObjectTemplate TEMPLATE =
            new ObjectTemplate(
                    ObjectAttributes.DEFAULT.withMetadata(
                            Map.of("content-type", "text/plain"), Map.of("a", "b")),
                    null,
                    null);

    private Given() {}

    /** Returns the event with an empty layout, for tests that compare only the counts. */
    public static ChunkDegraded degraded(ChunkId chunk, List<Integer> missing, int availableCount) {
        ChunkLayout empty = new ChunkLayout("", RedundancyScheme.RS_4_2, 1, List.of(), List.of());
        return new ChunkDegraded(chunk, missing, availableCount, empty);
    }

    public static ChunkDegraded withoutLayout(ChunkDegraded event) {
        return degraded(event.chunk(), event.missing(), event.availableCount());
    }

    public static UUID id(long number) {
        return new UUID(0x7000, number);
    }

    public static CommandId command(long number) {
        return new CommandId(id(number));
    }

    /** Returns a purge that bypasses no lock and reaches no deleted relative. */
    public static PurgeObject purge(
            CommandId id, BucketId bucket, String key, @Nullable VersionName version) {
        return new PurgeObject(
                id, bucket, key, version, "test", false, RequestOrigin.UNKNOWN, List.of());
    }

    public static UploadId upload(long number) {
        return new UploadId(id(number));
    }

    public static DeletionId deletion(long number) {
        return new DeletionId(id(number));
    }

    public static StreamManifest stream(long number, long lengthBytes) {
        int chunkBytes = 4 << 20;
        int chunks = (int) Math.ceilDiv(lengthBytes, (long) chunkBytes);
        return StreamManifest.uniform(
                new StreamId(id(number)),
                lengthBytes == 0 ? 0 : chunkBytes,
                chunks,
                lengthBytes,
                key(number));
    }

    public static ObjectVersion version(long number, long lengthBytes) {
        return new ObjectVersion(
                new ObjectIdentity(new VersionId(id(number)), 1_000 + number),
                ObjectContent.withoutParts(
                        etag(number), Map.of(), new Streamed(List.of(stream(number, lengthBytes)))),
                ObjectAttributes.DEFAULT);
    }

    /** Returns an inline body with content that is unique to {@code number}. */
    public static Inline inline(long number, long lengthBytes) {
        return new Inline(key(number), Bytes.ofHex(etag(number)), lengthBytes);
    }

    private static WrappedKey key(long number) {
        byte[] wrapped = ByteBuffer.allocate(60).putLong(number).array();
        return new WrappedKey(
                "file-0123456789abcdef",
                Bytes.copyOf(wrapped),
                Bytes.copyOf(ByteBuffer.allocate(8).putLong(number).array()));
    }

    public static UploadPart part(int number, long content, long lengthBytes) {
        return UploadPart.ofOneStream(
                number, etag(content), 5_000, Map.of(), stream(content, lengthBytes));
    }

    /** Returns an ETag of 32 hex digits. */
    public static String etag(long number) {
        return "%032x".formatted(number);
    }
}
