package io.cyxcloud.infra.broker;

import io.cyxcloud.events.topic.Topics;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.common.config.ConfigResource;

/**
 * Raises the record size limit of topics that earlier versions created to {@link Topics#RECORD_BYTES_MAX}.
 */
final class RecordSizes {
    /**
 * Matches the catalogue's topics and the Kafka Streams changelogs.
 */
    private static final Pattern OURS = Pattern.compile("cyx\\..*|cyx-.*-changelog");

    private RecordSizes() {}

    static void raise(Admin admin) throws InterruptedException {
        List<ConfigResource> topics =
                AdminAnswers.get(admin.listTopics().names()).stream()
                        .filter(name -> OURS.matcher(name).matches())
                        .map(name -> new ConfigResource(ConfigResource.Type.TOPIC, name))
                        .toList();
        ConfigEntry enough =
                new ConfigEntry(
                        TopicDefinition.RECORD_SIZE, String.valueOf(Topics.RECORD_BYTES_MAX));
        Map<ConfigResource, Collection<AlterConfigOp>> changes = new HashMap<>();
        AdminAnswers.get(admin.describeConfigs(topics).all())
                .forEach((topic, settings) -> {
                    if (isLess(settings)) {
                        changes.put(
                                topic,
                                List.of(new AlterConfigOp(enough, AlterConfigOp.OpType.SET)));
                    }
                });
        if (!changes.isEmpty()) {
            AdminAnswers.get(admin.incrementalAlterConfigs(changes).all());
        }
    }

    private static boolean isLess(Config settings) {
        ConfigEntry size = settings.get(TopicDefinition.RECORD_SIZE);
        return size != null && Long.parseLong(size.value()) < Topics.RECORD_BYTES_MAX;
    }
}
