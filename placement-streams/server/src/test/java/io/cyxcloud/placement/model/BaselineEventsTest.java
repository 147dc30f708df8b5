package io.cyxcloud.placement.model;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.events.chunk.ShardEvent.ShardMissing;
import io.cyxcloud.events.chunk.ShardEvent.ShardStored;
import io.cyxcloud.events.codec.AvroCodec;
import io.cyxcloud.events.object.ObjectEvent;
import io.cyxcloud.events.object.ObjectEvent.SharedSizeChanged;
import io.cyxcloud.events.value.Bytes;
import io.cyxcloud.events.value.ChunkId;
import io.cyxcloud.events.value.DiskId;
import io.cyxcloud.events.value.ShardId;
import io.cyxcloud.events.value.StreamId;
import io.cyxcloud.placement.chunk.ChunkChangelog;
import io.cyxcloud.placement.chunk.core.ChunkFold;
import io.cyxcloud.placement.chunk.core.ChunkTransition;
import io.cyxcloud.placement.object.ObjectBaseline;
import io.cyxcloud.placement.object.core.Given;
import io.cyxcloud.placement.row.ChunkRow;
import io.cyxcloud.placement.store.Rows;
import io.cyxcloud.placement.store.StoreKeys;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The events that are reconstructed from rows equal those that the real processors emitted. */
final class BaselineEventsTest {
    private final PackFixture at;

    BaselineEventsTest(@TempDir Path directory) {
        at = new PackFixture(directory, 1);
    }

    @Test
    void onlyExistingVersionsAreRestated() throws IOException {
        for (String key : List.of("k", "deleted", "purged", "k")) {
            at.put(key, at.streamed(), 0);
        }
        ObjectEvent kept = at.events.getLast();
        at.delete("deleted");
        at.purge("purged");

        assertThat(objectEvents(at))
                .containsExactly(new SharedSizeChanged(at.bucket, 0, 0, 0), kept);
    }

    @Test
    void aChunkHasItsStoredShardsAndItsLastHealth() {
        var placed = StreamWrites.placed(new StreamId(Given.id(1)), 5, 9);
        ChunkId chunk = placed.chunk();
        ChunkRow row = ChunkFold.apply(ChunkRow.EMPTY, placed);
        List<ShardStored> stored = new ArrayList<>();
        for (DiskId disk : placed.disks()) {
            stored.add(
                    new ShardStored(
                            new ShardId(chunk, stored.size()),
                            disk,
                            placed.shardSizeBytes(),
                            Bytes.EMPTY,
                            5));
            row = ChunkFold.apply(row, stored.getLast());
        }
        while (!stored.isEmpty()) {
            var emitted = ChunkTransition.of(chunk, row, row, Set.of());
            byte[] value = AvroCodec.strict(ChunkRow.class).encode(emitted.row());
            assertThat(ChunkChangelog.health(chunk, value))
                    .isNotEmpty()
                    .isEqualTo(emitted.events());
            assertThat(ChunkChangelog.shards(chunk, value, () -> 0)).isEqualTo(stored);
            ShardStored lost = stored.removeLast();
            row =
                    ChunkFold.apply(
                            emitted.row(), new ShardMissing(lost.shard(), lost.disk(), "", 6));
        }
    }

    static List<ObjectEvent> objectEvents(PackFixture at) throws IOException {
        List<ObjectEvent> events = new ArrayList<>();
        for (int partition = 0; partition < at.objects.size(); partition++) {
            var baseline = new ObjectBaseline(partition, new Rows(new MapStore("earlier")));
            Rows rows = new Rows(at.objects.get(partition).store);
            for (var row :
                    rows.list(StoreKeys.position(0), StoreKeys.table('~'), 1_000, Map::entry)) {
                events.addAll(baseline.events(row.getKey().get(), row.getValue()));
            }
        }
        return events;
    }
}
