package io.cyxcloud.placement.object;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.events.chunk.StreamEvent;
import io.cyxcloud.events.chunk.StreamEvent.StreamReleased;
import io.cyxcloud.events.value.OwnerId;
import io.cyxcloud.events.value.StreamId;
import io.cyxcloud.placement.chunk.core.ReferenceChecksum;
import io.cyxcloud.placement.store.Rows;
import java.util.List;
import java.util.UUID;
import org.apache.kafka.streams.state.Stores;
import org.junit.jupiter.api.Test;

class SentReferencesTest {
    @Test
    void theReceiverAgreesWhenACommandImpliesAnEventTwice() {
        List<StreamEvent.ForStream> events =
                List.of(release(1), release(2), release(1), release(3));
        var sent = new SentReferences(new Rows(Stores.inMemoryKeyValueStore("test").get()), 1);
        sent.add(List.copyOf(events));

        ReferenceChecksum received = ReferenceChecksum.EMPTY;
        for (int delivery = 0; delivery < 2; delivery++) {
            for (StreamEvent.ForStream event : events) {
                received = received.add(event);
            }
            assertThat(received.sum()).isEqualTo(sent.checksum(0));
        }
    }

    private static StreamReleased release(int stream) {
        return new StreamReleased(
                new StreamId(new UUID(0, stream)),
                new OwnerId(new UUID(0, 1)),
                0,
                7,
                1,
                false,
                0,
                null);
    }
}
