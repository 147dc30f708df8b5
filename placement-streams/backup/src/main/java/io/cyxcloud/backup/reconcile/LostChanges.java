package io.cyxcloud.backup.reconcile;

import io.cyxcloud.events.codec.RecordDecoder;
import io.cyxcloud.events.log.KafkaAccess;
import io.cyxcloud.events.log.LogPosition;
import io.cyxcloud.events.topic.Topic;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.placement.integrity.DerivedTopics;
import io.cyxcloud.placement.integrity.EventAudit;
import io.cyxcloud.runtime.config.CyxConfig;
import io.cyxcloud.runtime.json.EventJson;
import io.cyxcloud.runtime.log.BrokerLink;
import java.util.Map;
import java.util.function.Consumer;
import org.apache.kafka.common.TopicPartition;

/** Finds the bucket, identity and object events whose commands the log has lost. Blocking. */
public final class LostChanges {
    private LostChanges() {}

    /**
     * Reads the event topics that Kafka still has. A change whose events were lost together with
     * its command cannot be found.
     *
     * @param lines receives each event as a JSON line, in the format of {@code cyxcloud events
     *     --json}
     * @param progress receives a line for each topic
     * @return the number of events
     */
    public static long find(
            CyxConfig.Kafka config, Consumer<String> lines, Consumer<String> progress)
            throws InterruptedException {
        Map<Topic<?>, Integer> partitionCounts;
        try (BrokerLink broker = new BrokerLink(config)) {
            partitionCounts = broker.partitionCounts();
        }
        KafkaAccess kafka = BrokerLink.access(config);
        long[] count = {0};
        try (EventAudit audit = new EventAudit(kafka)) {
            for (Topic<?> topic : Topics.ALL) {
                Topic<?> commands = DerivedTopics.COMMANDS_BY_EVENTS.get(topic.baseName());
                if (commands == null || partitionCounts.getOrDefault(topic, 0) == 0) {
                    continue;
                }
                progress.accept("comparing " + topic + " with its commands");
                RecordDecoder<?> decoder = RecordDecoder.strict(topic);
                for (int p = 0; p < partitionCounts.getOrDefault(commands, 0); p++) {
                    audit.findOrphans(
                            new TopicPartition(topic.name(), p),
                            record ->
                                    decoder.read(record)
                                            .ifPresent(event -> {
                                                var at =
                                                        new LogPosition(
                                                                record.partition(),
                                                                record.offset());
                                                lines.accept(
                                                        EventJson.line(
                                                                topic,
                                                                at,
                                                                record.timestamp(),
                                                                event));
                                                count[0]++;
                                            }));
                }
            }
        }
        return count[0];
    }
}
