package io.cyxcloud.events.log;

import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.streams.processor.internals.DefaultKafkaClientSupplier;

/** The clients of Kafka Streams, but for an admin client that forgets lost leaders. Thread-safe. */
public final class StreamsClients extends DefaultKafkaClientSupplier {

    @Override
    public Admin getAdmin(Map<String, Object> config) {
        return new ForgetfulAdmin(config);
    }
}
