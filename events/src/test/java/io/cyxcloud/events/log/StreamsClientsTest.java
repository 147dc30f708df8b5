package io.cyxcloud.events.log;

import static org.assertj.core.api.Assertions.assertThatCode;

import java.util.Map;
import org.junit.jupiter.api.Test;

class StreamsClientsTest {
    @Test
    void evictionFindsTheCoordinatorInThisVersionOfKafka() {
        Map<String, Object> config =
                Map.of("bootstrap.servers", "127.0.0.1:1", "group.id", "group");
        try (var consumer = new StreamsClients().getConsumer(config)) {
            assertThatCode(() -> StreamsClients.evict(consumer)).doesNotThrowAnyException();
        }
    }
}
