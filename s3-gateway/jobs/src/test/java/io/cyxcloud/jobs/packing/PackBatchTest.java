package io.cyxcloud.jobs.packing;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.events.object.ObjectAttributes;
import io.cyxcloud.events.object.ObjectBody;
import io.cyxcloud.events.object.ObjectContent;
import io.cyxcloud.events.object.ObjectIdentity;
import io.cyxcloud.events.object.ObjectVersion;
import io.cyxcloud.events.object.PackShape;
import io.cyxcloud.events.value.BucketId;
import io.cyxcloud.events.value.Bytes;
import io.cyxcloud.events.value.CommandId;
import io.cyxcloud.events.value.StorageClass;
import io.cyxcloud.events.value.StreamId;
import io.cyxcloud.events.value.VersionId;
import io.cyxcloud.events.value.WrappedKey;
import io.cyxcloud.ingest.error.IngestException;
import io.cyxcloud.ingest.pack.PackEntry;
import io.cyxcloud.ingest.pack.PackStore;
import io.cyxcloud.placement.api.query.StoredVersion;
import io.cyxcloud.placement.api.row.ObjectRow;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/** Tests what a failed pack write means for the versions that follow. */
class PackBatchTest {
    static final WrappedKey KEY = new WrappedKey("kek", Bytes.EMPTY, Bytes.copyOf(new byte[8]));

    private static final UUID ID = new UUID(0, 1);
    private static final Bytes CIPHERTEXT = Bytes.copyOf(new byte[17]);

    private final PackerCounts counts = new PackerCounts();

    @Test
    void aPackThatCannotBeWrittenDoesNotBlockTheNext() throws IOException {
        assertThat(relocatedAfter(new IllegalArgumentException("injected")))
                .containsExactly("b", "c");
        assertThat(counts.failures().sum()).isEqualTo(1);
        assertThat(counts.takeFailure()).contains("injected");
        assertThat(counts.takeFailure()).isEmpty();
    }

    @Test
    void aStorageClassThatCannotBeWrittenIsNotTriedAgain() throws IOException {
        assertThat(
                        relocatedAfter(
                                new IngestException(
                                        IngestException.Kind.TOO_FEW_DISKS, "injected")))
                .isEmpty();
        assertThat(counts.failures().sum()).isEqualTo(1);
    }

    /** Writes one pack per version, of which the first fails, and returns the relocated keys. */
    private List<String> relocatedAfter(RuntimeException failure) throws IOException {
        AtomicInteger writes = new AtomicInteger();
        PackBatch.Writer writer =
                (rules, entries) -> {
                    if (writes.getAndIncrement() == 0) {
                        throw failure;
                    }
                    var shape = new PackShape(rules.name(), List.of(), rules.scheme(), 1_000, 1);
                    return PackStore.bodies(
                            new StreamId(ID), List.of(entries.getFirst().label()), shape, 1);
                };
        List<String> keys = new ArrayList<>();
        PackBatch batch =
                new PackBatch(
                        StorageClass.STANDARD,
                        1,
                        writer,
                        commands -> {
                            commands.forEach(command -> keys.add(command.key()));
                            return List.of();
                        },
                        counts);
        for (String key : List.of("a", "b", "c")) {
            StoredVersion version = version(key, 0);
            batch.add(
                    version,
                    new PackEntry(
                            PackingPass.label(version, "bucket", KEY),
                            Unpooled.wrappedBuffer(CIPHERTEXT.toArray())));
        }
        batch.flush();
        return keys;
    }

    static StoredVersion version(String key, long removedMs) {
        var body = new ObjectBody.Inline(KEY, CIPHERTEXT, 1);
        var version =
                new ObjectVersion(
                        new ObjectIdentity(new VersionId(ID), 1_000),
                        ObjectContent.withoutParts("etag", Map.of(), body),
                        ObjectAttributes.DEFAULT);
        var row = new ObjectRow(version, new CommandId(ID), null, 0, true, 2_000, null, null);
        return new StoredVersion(new BucketId(ID), key, row, removedMs);
    }
}
