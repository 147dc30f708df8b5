package io.cyxcloud.runtime.json;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.events.chunk.ShardEvent.ShardStored;
import io.cyxcloud.events.log.LogPosition;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.events.value.Bytes;
import io.cyxcloud.events.value.ChunkId;
import io.cyxcloud.events.value.ClusterMap;
import io.cyxcloud.events.value.DiskEndpoint;
import io.cyxcloud.events.value.DiskHealth;
import io.cyxcloud.events.value.DiskId;
import io.cyxcloud.events.value.DiskInfo;
import io.cyxcloud.events.value.DiskLocation;
import io.cyxcloud.events.value.ShardId;
import io.cyxcloud.events.value.StreamId;
import java.util.List;
import org.junit.jupiter.api.Test;

class EventJsonTest {
    private static final String STREAM = "0190d2f8-0000-7000-8000-000000000001";

    @Test
    void idsAndHashesAreReadable() {
        ShardStored stored =
                new ShardStored(
                        new ShardId(new ChunkId(StreamId.parse(STREAM), 3), 12),
                        new DiskId("dc1-n1"),
                        42,
                        Bytes.copyOf(new byte[] {1, (byte) 0xfe}),
                        1000);
        assertThat(EventJson.line(Topics.SHARD_EVENTS, new LogPosition(1, 7), 1000, stored))
                .isEqualTo(
                        "{\"topic\":\"cyx.shard-events\",\"partition\":1,\"offset\":7,"
                                + "\"timestamp\":\"1970-01-01T00:00:01Z\",\"type\":\"ShardStored\","
                                + "\"value\":{\"shard\":{\"chunk\":{\"stream\":\""
                                + STREAM
                                + "\",\"index\":3},\"index\":12},\"disk\":\"dc1-n1\","
                                + "\"sizeBytes\":42,\"blake3\":\"01fe\",\"atMs\":1000}}");
    }

    @Test
    void nestsListsAndAbbreviatesLongBytes() {
        ClusterMap map =
                new ClusterMap(
                        2,
                        List.of(
                                new DiskInfo(
                                        new DiskId("a"),
                                        new DiskLocation("dc", "r"),
                                        new DiskEndpoint("h", 1),
                                        5,
                                        DiskHealth.HEALTHY)));
        assertThat(EventJson.render(map).toString())
                .contains("\"epoch\":2")
                .contains("\"endpoint\":{\"host\":\"h\",\"port\":1}")
                .contains("\"health\":\"HEALTHY\"");
        assertThat(EventJson.render(Bytes.copyOf(new byte[65])).asText()).isEqualTo("(65 bytes)");
    }
}
