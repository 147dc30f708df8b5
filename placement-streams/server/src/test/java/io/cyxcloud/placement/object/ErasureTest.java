package io.cyxcloud.placement.object;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.events.log.KeyRange;
import io.cyxcloud.events.log.KeyRanges;
import io.cyxcloud.events.value.BucketId;
import io.cyxcloud.events.value.SystemBucket;
import io.cyxcloud.events.value.VersionId;
import io.cyxcloud.placement.checkpoint.core.Erasure;
import io.cyxcloud.placement.runtime.AggregateKind;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.apache.kafka.common.utils.Bytes;
import org.junit.jupiter.api.Test;

/** Checks {@link Erasure} against the real keys. */
class ErasureTest {
    private static final BucketId BUCKET = new BucketId(new UUID(7, 0));

    @Test
    void aVersionThatLeavesErasesTheEarlierCurrentRowsOfItsKeyOnly() {
        for (String key : List.of("a", "a\0b\0", "ü".repeat(500))) {
            for (Bytes row :
                    List.of(
                            ObjectKeys.purged(BUCKET, key),
                            ObjectKeys.history(BUCKET, key, 1, 2),
                            ObjectKeys.version(BUCKET, key, 1),
                            ObjectKeys.removed(BUCKET, key, new VersionId(new UUID(0, 1))),
                            ObjectKeys.retained(BUCKET, key, 1))) {
                byte[] current = ObjectKeys.object(BUCKET, key).get();
                List<KeyRange> due = due(row, false);
                assertThat(due).containsExactly(KeyRange.of(row.get()), KeyRange.of(current));
                assertThat(Bytes.wrap(current))
                        .isBetween(
                                Bytes.wrap(due.getLast().floor()),
                                Bytes.wrap(due.getLast().ceiling()));
            }
        }
    }

    @Test
    void everyDeletionOfObjectDataAndOfAnUnknownTableIsErased() {
        for (char table : "abceghijkopuv~".toCharArray()) {
            Bytes row = ObjectKeys.ofKey(table, BUCKET, "a");
            assertThat(new KeyRanges(due(row, true)).overlaps(KeyRange.of(row.get())))
                    .as("%s", table)
                    .isTrue();
        }
    }

    @Test
    void newObjectsAndBackupFilesCauseNoErasure() {
        for (char table : "oilxS".toCharArray()) {
            assertThat(due(ObjectKeys.ofKey(table, BUCKET, "a"), false)).isEmpty();
        }
        assertThat(due(ObjectKeys.purged(SystemBucket.ID, "a"), false)).isEmpty();
    }

    private static List<KeyRange> due(Bytes key, boolean isDeletion) {
        List<KeyRange> due = new ArrayList<>();
        Erasure.onWrite(AggregateKind.OBJECTS.store(), key.get(), isDeletion, due::add);
        return due;
    }
}
