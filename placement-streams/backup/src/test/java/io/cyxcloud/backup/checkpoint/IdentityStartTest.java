package io.cyxcloud.backup.checkpoint;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.events.codec.AvroCodec;
import io.cyxcloud.events.codec.RecordMarker;
import io.cyxcloud.events.identity.IdentityEvent;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.placement.runtime.EventIds;
import java.util.List;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.junit.jupiter.api.Test;

class IdentityStartTest {
    @Test
    void onlyACompleteSnapshotUpToTheAnchorCounts() {
        assertThat(start(9, "a-", "-a")).isZero();
        assertThat(start(9, "-", "-a", "a-", "-a")).isEqualTo(2);
        assertThat(start(2, "-", "-a", "a-")).isEqualTo(1);
        assertThat(start(9, "-", "-a", "b-c", "c-")).isEqualTo(1);
    }

    /** Takes the ranges of pages, whose offsets and commands count from 1. */
    private static long start(long applied, String... ranges) {
        IdentityStart start = new IdentityStart(applied);
        String topic = Topics.IDENTITY_EVENTS.name();
        for (int offset = 1; offset <= ranges.length; offset++) {
            String[] range = ranges[offset - 1].split("-", -1);
            byte[] page =
                    AvroCodec.strict(IdentityEvent.class)
                            .encode(
                                    new IdentityEvent.IdentitiesRestated(
                                            range[0], range[1], List.of()));
            var record = new ConsumerRecord<>(topic, 0, offset, new byte[1], page);
            EventIds.of("commands", 0, offset, 0).forEach(record.headers()::add);
            RecordMarker.add(record.headers(), topic, page);
            start.accept(record);
        }
        return start.offset();
    }
}
