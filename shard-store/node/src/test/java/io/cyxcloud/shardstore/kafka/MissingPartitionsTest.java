package io.cyxcloud.shardstore.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class MissingPartitionsTest {
    @Test
    void oneLookupSkipsOnlyTheEventsBeforeIt() {
        var counts = List.of(2, 4, 2).iterator();
        var partitions = new MissingPartitions(counts::next, () -> Instant.ofEpochMilli(100));

        assertThat(LongStream.range(0, 100)).allMatch(atMs -> partitions.isMissing(3, atMs));
        assertThat(partitions.isMissing(3, 100)).as("after a growth").isFalse();
        assertThat(partitions.isMissing(3, 0)).as("after another restore").isTrue();
    }
}
