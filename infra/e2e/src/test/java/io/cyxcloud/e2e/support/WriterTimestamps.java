package io.cyxcloud.e2e.support;

import io.cyxcloud.events.log.KafkaAccess;
import io.cyxcloud.events.topic.Topic;
import io.cyxcloud.runtime.log.TopicDefinition;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.common.config.ConfigResource;
import org.awaitility.Awaitility;

/** Makes a broker-stamped topic keep its writers' timestamps until this is closed. */
public final class WriterTimestamps implements AutoCloseable {
    private final Admin admin;
    private final Topic<?> topic;

    public WriterTimestamps(KafkaAccess kafka, Topic<?> topic) {
        this.admin = Admin.create(kafka.with(Map.of()));
        this.topic = topic;
        set(TopicDefinition.CREATE_TIME);
    }

    @Override
    public void close() {
        try (admin) {
            set(TopicDefinition.timestampType(topic));
        }
    }

    /**
     * A broker applies metadata changes in order, and reports a change just before applying it. The
     * first change is therefore in effect once a second one is reported.
     */
    private void set(String type) {
        alter(TopicDefinition.TIMESTAMP_TYPE, type);
        alter("file.delete.delay.ms", type.equals(TopicDefinition.CREATE_TIME) ? "60001" : "60000");
    }

    private void alter(String name, String value) {
        ConfigResource resource = new ConfigResource(ConfigResource.Type.TOPIC, topic.name());
        AlterConfigOp change =
                new AlterConfigOp(new ConfigEntry(name, value), AlterConfigOp.OpType.SET);
        var _ =
                admin.incrementalAlterConfigs(Map.of(resource, List.of(change)))
                        .all()
                        .toCompletionStage()
                        .toCompletableFuture()
                        .join();
        Awaitility.await()
                .atMost(Duration.ofSeconds(30))
                .until(() ->
                        admin.describeConfigs(List.of(resource)).all().get().values().stream()
                                .allMatch(config -> config.get(name).value().equals(value)));
    }
}
