package io.cyxcloud.server.broker;

import io.cyxcloud.events.topic.Topics;

import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.common.config.ConfigResource;

import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * Raises the record size limit of topics that earlier versions created to {@link
 * Topics#RECORD_BYTES_MAX}.
 */
final class RecordSizeUpgrade {
    /** Matches the catalogue's topics and the Kafka Streams changelogs. */
    private static final Pattern OWN_TOPICS = Pattern.compile("cyx\\..*|cyx-.*-changelog");

    private RecordSizeUpgrade() {}

    static void raise(Admin admin) throws InterruptedException {
        List<ConfigResource> topics =
                AdminFutures.get(admin.listTopics().names()).stream()
                        .filter(name -> OWN_TOPICS.matcher(name).matches())
                        .map(name -> new ConfigResource(ConfigResource.Type.TOPIC, name))
                        .toList();
        ConfigEntry limit =
                new ConfigEntry(
                        TopicDefinition.RECORD_SIZE, String.valueOf(Topics.RECORD_BYTES_MAX));
        Map<ConfigResource, Collection<AlterConfigOp>> changes = new HashMap<>();
        AdminFutures.get(admin.describeConfigs(topics).all())
                .forEach((topic, settings) -> {
                    if (isTooSmall(settings)) {
                        changes.put(
                                topic, List.of(new AlterConfigOp(limit, AlterConfigOp.OpType.SET)));
                    }
                });
        if (!changes.isEmpty()) {
            AdminFutures.get(admin.incrementalAlterConfigs(changes).all());
        }
    }

    private static boolean isTooSmall(Config settings) {
        ConfigEntry size = settings.get(TopicDefinition.RECORD_SIZE);
        return size != null && Long.parseLong(size.value()) < Topics.RECORD_BYTES_MAX;
    }
}
