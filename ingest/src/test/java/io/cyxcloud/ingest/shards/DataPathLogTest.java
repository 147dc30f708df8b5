package io.cyxcloud.ingest.shards;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.events.chunk.PlacementEvent.ChunkPlaced;
import io.cyxcloud.events.value.ChunkId;
import io.cyxcloud.events.value.DiskId;
import io.cyxcloud.events.value.RedundancyScheme;
import io.cyxcloud.events.value.StreamId;
import java.util.List;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class DataPathLogTest {
    @Test
    @SuppressWarnings("NullAway") // the log must not be reached
    void aStreamThatNamesNoPartitionCannotBePlaced() {
        var chunk = new ChunkId(new StreamId(UUID.randomUUID()), 0);
        var disks = IntStream.range(0, 6).mapToObj(i -> new DiskId("d" + i)).toList();
        var placed =
                new ChunkPlaced(
                        chunk,
                        "STANDARD",
                        RedundancyScheme.RS_4_2,
                        1,
                        400,
                        100,
                        disks,
                        1,
                        1,
                        List.of());

        assertThat(DataPathLog.of(null).append(placed).exceptionNow())
                .hasMessageContaining("names no partition");
    }
}
