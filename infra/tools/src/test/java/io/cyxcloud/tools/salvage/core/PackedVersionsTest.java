package io.cyxcloud.tools.salvage.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.events.object.ObjectAttributes;
import io.cyxcloud.events.object.ObjectBody.Packed;
import io.cyxcloud.events.object.PackLabel;
import io.cyxcloud.events.object.PackShape;
import io.cyxcloud.events.object.StreamOrigin;
import io.cyxcloud.events.value.Bytes;
import io.cyxcloud.events.value.RedundancyScheme;
import io.cyxcloud.events.value.StreamId;
import io.cyxcloud.events.value.WrappedKey;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class PackedVersionsTest {
    private static final StreamOrigin ORIGIN =
            StreamOrigin.of("bucket", "key", ObjectAttributes.DEFAULT);
    private static final PackShape SHAPE =
            new PackShape("STANDARD", List.of(), RedundancyScheme.RS_10_4, 1_000, 1);

    private final PackedVersions packed = new PackedVersions();

    @Test
    void aMovedEntryIsOneVersionAndKeepsItsAge() {
        Packed old = add(ORIGIN, 1, 100);
        Packed current = add(ORIGIN, 2, 200);
        Packed moved = add(ORIGIN, 1, 101);

        List<FoundObject> objects = FoundObject.of(List.of(), packed.versions(_ -> false));

        assertThat(objects.getFirst().versions())
                .extracting(FoundVersion::body)
                .containsExactly(moved, current);
        assertThat(packed.copiesOf(moved)).containsExactlyInAnyOrder(old, moved);
    }

    @Test
    void skipsEntriesOfDeletedBucketsAndThoseInTheLog() {
        var _ = add(null, 1, 100);
        Packed logged = add(ORIGIN, 2, 200);

        assertThat(packed.versions(logged.key()::equals)).isEmpty();
    }

    private Packed add(@Nullable StreamOrigin origin, int keyNumber, long atMs) {
        Bytes prefix = Bytes.copyOf(new byte[] {(byte) keyNumber, 0, 0, 0, 0, 0, 0, 0});
        WrappedKey key = new WrappedKey("kek", Bytes.EMPTY, prefix);
        Packed body = new Packed(new StreamId(UUID.randomUUID()), 0, 0, 10, key, 0, SHAPE);
        packed.add(new PackLabel(origin, key, 10, atMs), body);
        return body;
    }
}
