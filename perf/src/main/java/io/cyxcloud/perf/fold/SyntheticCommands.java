package io.cyxcloud.perf.fold;

import io.cyxcloud.events.codec.AvroCodec;
import io.cyxcloud.events.object.ObjectAttributes;
import io.cyxcloud.events.object.ObjectBody;
import io.cyxcloud.events.object.ObjectBody.Inline;
import io.cyxcloud.events.object.ObjectBody.Streamed;
import io.cyxcloud.events.object.ObjectCommand;
import io.cyxcloud.events.object.ObjectCommand.CommitObject;
import io.cyxcloud.events.object.ObjectCommand.DeleteObject;
import io.cyxcloud.events.object.ObjectContent;
import io.cyxcloud.events.object.ObjectIdentity;
import io.cyxcloud.events.object.ObjectVersion;
import io.cyxcloud.events.object.WriteCondition.Always;
import io.cyxcloud.events.value.BucketId;
import io.cyxcloud.events.value.Bytes;
import io.cyxcloud.events.value.CommandId;
import io.cyxcloud.events.value.StreamId;
import io.cyxcloud.events.value.StreamManifest;
import io.cyxcloud.events.value.VersionId;
import io.cyxcloud.events.value.WrappedKey;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.UUID;

/**
 * Generates encoded object commands: 90% commits and 10% deletes, over as many keys as there are
 * commands.
 */
final class SyntheticCommands {
    private static final AvroCodec<ObjectCommand> COMMAND =
            AvroCodec.forEvents(ObjectCommand.class);
    private static final BucketId BUCKET = new BucketId(new UUID(1, 1));
    private static final int DIRECTORIES = 50;
    private static final int DELETE_INTERVAL = 10;
    private static final int CHUNK_BYTES = 4 << 20;
    private static final int TAG_BYTES = 16;

    private final Random random = new Random(1);
    private final int count;
    private final int inlineBytes;

    /**
     * Creates a generator.
     *
     * @param inlineBytes the size of inline objects, or 0 for streams of two chunks
     */
    SyntheticCommands(int count, int inlineBytes) {
        this.count = count;
        this.inlineBytes = inlineBytes;
    }

    List<byte[]> encoded() {
        List<byte[]> log = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            String key =
                    "folder-" + random.nextInt(DIRECTORIES) + "/object-" + random.nextInt(count);
            log.add(
                    COMMAND.encode(
                            i % DELETE_INTERVAL == 0
                                    ? new DeleteObject(
                                            new CommandId(id()),
                                            BUCKET,
                                            key,
                                            new Always(),
                                            i,
                                            null,
                                            false)
                                    : CommitObject.withoutAnnotations(
                                            new CommandId(id()),
                                            BUCKET,
                                            key,
                                            version(i),
                                            new Always())));
        }
        return log;
    }

    private ObjectVersion version(long atMs) {
        ObjectBody body = inlineBytes > 0 ? inline() : new Streamed(List.of(stream()));
        return new ObjectVersion(
                new ObjectIdentity(new VersionId(id()), atMs),
                ObjectContent.withoutParts(
                        "9e107d9d372bb6826bd81d3542a419d6",
                        Map.of("CRC64NVME", "AAAAAAAAAAA="),
                        body),
                ObjectAttributes.DEFAULT.withMetadata(
                        Map.of("content-type", "application/octet-stream"), Map.of()));
    }

    private Inline inline() {
        byte[] ciphertext = new byte[inlineBytes + TAG_BYTES];
        random.nextBytes(ciphertext);
        return new Inline(key(), Bytes.copyOf(ciphertext), inlineBytes);
    }

    private StreamManifest stream() {
        return StreamManifest.uniform(new StreamId(id()), CHUNK_BYTES, 2, 2L * CHUNK_BYTES, key());
    }

    private static WrappedKey key() {
        return new WrappedKey("kek", Bytes.copyOf(new byte[60]), Bytes.copyOf(new byte[8]));
    }

    private UUID id() {
        return new UUID(random.nextLong(), random.nextLong());
    }
}
