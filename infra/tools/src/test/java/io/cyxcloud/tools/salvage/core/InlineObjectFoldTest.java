package io.cyxcloud.tools.salvage.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.events.bucket.BucketEvent.BucketCreated;
import io.cyxcloud.events.object.ObjectBody;
import io.cyxcloud.events.object.ObjectBody.Inline;
import io.cyxcloud.events.object.ObjectBody.Streamed;
import io.cyxcloud.events.object.ObjectEvent.DeleteMarkerCreated;
import io.cyxcloud.events.object.ObjectEvent.ObjectCommitted;
import io.cyxcloud.events.object.ObjectEvent.ObjectDeleted;
import io.cyxcloud.events.object.ObjectEvent.ObjectTagged;
import io.cyxcloud.events.object.ObjectVersion;
import io.cyxcloud.events.value.BucketId;
import io.cyxcloud.events.value.Bytes;
import io.cyxcloud.events.value.CommandId;
import io.cyxcloud.events.value.VersionId;
import io.cyxcloud.events.value.WrappedKey;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class InlineObjectFoldTest {
    private static final BucketId BUCKET = new BucketId(new UUID(0, 1));
    private static final CommandId COMMAND = new CommandId(new UUID(0, 2));
    private static final WrappedKey KEY =
            new WrappedKey("kek", Bytes.EMPTY, Bytes.copyOf(new byte[8]));

    private final InlineObjectFold objects = new InlineObjectFold();

    private void commit(String key, int id, ObjectBody body, long atMs, long sequence) {
        ObjectVersion version =
                new ObjectVersion(
                        version(id),
                        body.lengthBytes(),
                        "etag",
                        atMs,
                        "STANDARD",
                        Map.of("content-type", "text/plain"),
                        Map.of(),
                        Map.of(),
                        body);
        objects.apply(
                new ObjectCommitted(COMMAND, BUCKET, key, version, null, sequence, sequence == 0));
    }

    private static VersionId version(int id) {
        return new VersionId(new UUID(0, id));
    }

    private static Inline small(int size) {
        return new Inline(KEY, Bytes.EMPTY, size);
    }

    private List<String> found() {
        objects.apply(new BucketCreated(COMMAND, "b", BUCKET, "owner", "", 0, false));
        return objects.versions().stream()
                .map(one -> one + " " + one.sizeBytes() + " @" + one.timestampMs())
                .sorted()
                .toList();
    }

    @Test
    void omitsDeletedAndReplacedVersions() {
        commit("stays", 1, small(10), 5, 0);
        commit("replaced", 2, small(20), 5, 0);
        commit("replaced", 3, small(30), 6, 0);
        commit("deleted", 4, small(40), 5, 0);
        objects.apply(new ObjectDeleted(BUCKET, "deleted", version(4), 7));
        commit("grown", 5, small(50), 5, 0);
        commit("grown", 6, new Streamed(List.of()), 6, 0);
        assertThat(found()).containsExactly("b/replaced 30 @6", "b/stays 10 @5");
    }

    @Test
    void keepsLogOrderDespiteClockSkew() {
        commit("a", 1, small(10), 9, 1);
        commit("a", 2, small(20), 5, 2);
        objects.apply(new DeleteMarkerCreated(COMMAND, BUCKET, "a", version(3), 3, false, 8));
        assertThat(found()).containsExactly("b/a 10 @9", "b/a 20 @9");
        assertThat(objects.versions())
                .extracting(FoundVersion::sizeBytes)
                .containsExactly(10L, 20L);
    }

    @Test
    void keepsHeadersAndLatestTags() {
        commit("a", 1, small(10), 5, 0);
        objects.apply(new ObjectTagged(BUCKET, "a", version(1), 0, Map.of("k", "v"), 6));
        assertThat(found()).hasSize(1);
        FoundVersion version = objects.versions().getFirst();
        assertThat(version.origin().tags()).containsExactly(Map.entry("k", "v"));
        assertThat(version.origin().headers()).containsEntry("content-type", "text/plain");
    }
}
