package io.cyxcloud.placement.projection.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.events.object.ObjectAttributes;
import io.cyxcloud.events.object.ObjectBody.Inline;
import io.cyxcloud.events.object.ObjectBody.Packed;
import io.cyxcloud.events.object.ObjectContent;
import io.cyxcloud.events.object.ObjectEvent;
import io.cyxcloud.events.object.ObjectEvent.DataRelocated;
import io.cyxcloud.events.object.ObjectEvent.ObjectCommitted;
import io.cyxcloud.events.object.ObjectIdentity;
import io.cyxcloud.events.object.ObjectVersion;
import io.cyxcloud.events.object.PackShape;
import io.cyxcloud.events.value.BucketId;
import io.cyxcloud.events.value.Bytes;
import io.cyxcloud.events.value.CommandId;
import io.cyxcloud.events.value.RedundancyScheme;
import io.cyxcloud.events.value.RequestOrigin;
import io.cyxcloud.events.value.StreamId;
import io.cyxcloud.events.value.VersionId;
import io.cyxcloud.events.value.WrappedKey;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Tests the row changes of object events, without a database. */
class ObjectRowsTest {
    private static final UUID PACK = new UUID(0, 1);
    private static final BucketId BUCKET = new BucketId(new UUID(0, 2));
    private static final VersionId VERSION = new VersionId(new UUID(0, 3));
    private static final WrappedKey KEY =
            new WrappedKey("kek", Bytes.EMPTY, Bytes.copyOf(new byte[8]));

    @Test
    void aRelocationChangesOnlyTheStreamsOfItsVersion() {
        var expected =
                new HashMap<Column<?>, @Nullable Object>(changes(committed()).getFirst().values());
        expected.put(Tables.STREAMS, List.of(PACK));

        List<RowChange> merged = changes(committed(), relocated(false));
        assertThat(merged).extracting(RowChange::kind).containsExactly(RowChange.Kind.PUT);
        assertThat((Object) merged.getFirst().values()).isEqualTo(expected);
        assertThat(changes(relocated(false)))
                .extracting(RowChange::kind)
                .containsExactly(RowChange.Kind.UPDATE);
    }

    @Test
    void aTransitionChangesTheClass() {
        var moved =
                new ObjectEvent.ObjectTransitioned(
                        BUCKET,
                        ((ObjectCommitted) committed()).key(),
                        VERSION,
                        0,
                        "GLACIER",
                        RequestOrigin.UNKNOWN);
        assertThat(changes(committed(), moved).getFirst().values())
                .containsEntry(Tables.STORAGE_CLASS, "GLACIER");
    }

    @Test
    void relocatingARemovedVersionLeavesItsSuccessorAlone() {
        assertThat(changes(committed(), relocated(true))).isEqualTo(changes(committed()));
    }

    @Test
    void aNegativeShareHasItsOwnRow() {
        assertThat(
                        changes(
                                new ObjectEvent.SharedSizeChanged(BUCKET, 0, 2, 20),
                                new ObjectEvent.SharedSizeChanged(BUCKET, 1, -1, -5)))
                .extracting(change -> change.values().get(Tables.SIZE_BYTES))
                .containsExactlyInAnyOrder(20L, -5L);
    }

    private static ObjectEvent committed() {
        var version =
                new ObjectVersion(
                        new ObjectIdentity(VERSION, 1_000),
                        ObjectContent.withoutParts(
                                "etag", Map.of(), new Inline(KEY, Bytes.EMPTY, 1)),
                        ObjectAttributes.DEFAULT);
        return new ObjectCommitted(
                new CommandId(new UUID(0, 4)),
                BUCKET,
                "key",
                version,
                null,
                0,
                true,
                RequestOrigin.UNKNOWN);
    }

    @Test
    void redactedTagsAreUnknownAndNotEmpty() {
        RowChanges out = new RowChanges();
        var tagged =
                new ObjectEvent.ObjectTagged(
                        BUCKET, "key", VERSION, 0, Map.of(), 1, RequestOrigin.UNKNOWN);

        ObjectRows.write(tagged, new RecordCoordinates(0, 0, 0, true), out);

        List<RowChange> changes = new ArrayList<>();
        out.tables().forEach(table -> table.forEach((_, change) -> changes.add(change)));
        assertThat(changes).hasSize(1).isNotEqualTo(changes(tagged));
    }

    private static ObjectEvent relocated(boolean removed) {
        var shape = new PackShape("STANDARD", List.of(), RedundancyScheme.RS_10_4, 1_000, 1);
        var body = new Packed(new StreamId(PACK), 0, 0, 1, KEY, 1, shape);
        return new DataRelocated(
                BUCKET,
                "key",
                removed ? new VersionId(new UUID(0, 5)) : VERSION,
                0,
                removed,
                body,
                RequestOrigin.UNKNOWN);
    }

    private static List<RowChange> changes(ObjectEvent... events) {
        RowChanges out = new RowChanges();
        for (ObjectEvent event : events) {
            ObjectRows.write(event, new RecordCoordinates(0, 0, 0, false), out);
        }
        List<RowChange> changes = new ArrayList<>();
        out.tables().forEach(table -> table.forEach((_, change) -> changes.add(change)));
        return changes;
    }
}
