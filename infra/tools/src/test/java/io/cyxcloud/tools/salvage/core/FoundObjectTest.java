package io.cyxcloud.tools.salvage.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.events.object.ObjectAttributes;
import io.cyxcloud.events.object.ObjectBody.Streamed;
import io.cyxcloud.events.object.StreamLabel;
import io.cyxcloud.events.object.StreamOrigin;
import io.cyxcloud.events.value.Bytes;
import io.cyxcloud.events.value.StreamId;
import io.cyxcloud.events.value.UploadId;
import io.cyxcloud.events.value.WrappedKey;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class FoundObjectTest {
    private static final WrappedKey KEY =
            new WrappedKey("kek", Bytes.EMPTY, Bytes.copyOf(new byte[8]));
    private static final UploadId UPLOAD = new UploadId(new UUID(0, 7));

    private static FoundStream stream(
            int name, String key, @Nullable UploadId upload, int part, long atMs) {
        StreamOrigin origin =
                new StreamOrigin("bucket", key, upload, part, ObjectAttributes.DEFAULT);
        StreamLabel label = new StreamLabel(origin, "STANDARD", KEY, 100, 100, atMs, 0);
        return new FoundStream(label.manifest(new StreamId(new UUID(0, name)), 0, 100), label);
    }

    private static List<Long> names(FoundVersion version) {
        return ((Streamed) version.body())
                .streams().stream()
                        .map(stream -> stream.stream().value().getLeastSignificantBits())
                        .toList();
    }

    @Test
    void ordersVersionsByWriteTime() {
        List<FoundObject> objects =
                FoundObject.of(
                        List.of(
                                stream(1, "b", null, 0, 30),
                                stream(2, "a", null, 0, 10),
                                stream(3, "b", null, 0, 20)),
                        List.of());
        assertThat(objects).extracting(FoundObject::key).containsExactly("a", "b");
        assertThat(objects.getLast().versions())
                .extracting(FoundObjectTest::names)
                .containsExactly(List.of(3L), List.of(1L));
        assertThat(names(objects.getLast().newest().versions().getFirst())).containsExactly(1L);
    }

    private static FoundStream copied(int name, int part) {
        StreamLabel of = stream(name, "a", new UploadId(new UUID(0, 8)), part, 50).label();
        StreamLabel label = new StreamLabel(of.origin(), "LOCAL", KEY, 100, 100, of.atMs(), 2);
        return new FoundStream(label.manifest(new StreamId(new UUID(0, name)), 0, 100), label);
    }

    @Test
    void aTransitionsCopyReplacesItsOriginalOnlyIfItIsComplete() {
        FoundStream first = stream(1, "a", UPLOAD, 1, 30);
        FoundStream last = stream(2, "a", UPLOAD, 7, 40);
        assertThat(
                        FoundObject.of(List.of(first, last, copied(3, 1)), List.of())
                                .getFirst()
                                .versions())
                .extracting(FoundObjectTest::names)
                .containsExactly(List.of(1L, 2L));
        assertThat(
                        FoundObject.of(List.of(first, last, copied(3, 1), copied(4, 2)), List.of())
                                .getFirst()
                                .versions())
                .extracting(FoundObjectTest::names)
                .containsExactly(List.of(3L, 4L));
    }

    @Test
    void joinsLatestPartsIntoOneVersion() {
        List<FoundObject> objects =
                FoundObject.of(
                        List.of(
                                stream(1, "a", UPLOAD, 2, 40),
                                stream(2, "a", UPLOAD, 1, 30),
                                stream(3, "a", UPLOAD, 2, 20),
                                stream(4, "a", null, 0, 35)),
                        List.of());
        assertThat(objects).hasSize(1);
        assertThat(objects.getFirst().versions())
                .extracting(FoundObjectTest::names)
                .containsExactly(List.of(4L), List.of(2L, 1L));
        assertThat(objects.getFirst().newest().versions().getFirst().sizeBytes()).isEqualTo(200);
    }
}
