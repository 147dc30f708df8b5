package io.cyxcloud.backup.restore;

import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.placement.integrity.DerivedTopics;
import io.cyxcloud.placement.runtime.AggregateKind;
import io.cyxcloud.placement.server.PlacementService;
import io.cyxcloud.repair.RepairService;
import io.cyxcloud.runtime.log.AdminFutures;
import io.cyxcloud.runtime.log.PartitionLeaders;
import io.cyxcloud.runtime.log.TopicDefinition;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;

/** Creates the changelog topics that Kafka Streams would otherwise create empty. Blocking. */
final class Changelogs {
    private Changelogs() {}

    /** Returns the name of a store's changelog on the brokers. */
    static String name(String store) {
        return DerivedTopics.changelog(
                kind(store).isPresent()
                        ? PlacementService.applicationId()
                        : RepairService.applicationId(),
                store);
    }

    /** Creates a topic for each store, with the partitions that its input has now. */
    static void create(Admin admin, Set<String> stores, int replicas) throws InterruptedException {
        List<NewTopic> topics = new ArrayList<>();
        for (String store : stores) {
            String input =
                    kind(store)
                            .map(kind -> kind.inputs().getFirst())
                            .orElse(Topics.CHUNK_EVENTS.name());
            // The heartbeats are not restored.
            int count =
                    input.equals(Topics.HEARTBEATS.name())
                            ? 1
                            : PartitionLeaders.awaitEndOffsets(admin, List.of(input)).size();
            topics.add(
                    new NewTopic(name(store), count, (short) replicas)
                            .configs(settings(store, replicas)));
        }
        AdminFutures.get(admin.createTopics(topics).all());
        var _ =
                PartitionLeaders.awaitEndOffsets(
                        admin, topics.stream().map(NewTopic::name).toList());
    }

    private static Map<String, String> settings(String store, int replicas) {
        Map<String, String> settings = new HashMap<>(TopicDefinition.commonSettings(replicas));
        settings.put(TopicDefinition.TIMESTAMP_TYPE, TopicDefinition.CREATE_TIME);
        settings.putAll(
                kind(store)
                        .map(AggregateKind::changelogSettings)
                        .orElse(Topics.COMPACTED_SETTINGS));
        return settings;
    }

    private static Optional<AggregateKind> kind(String store) {
        return Stream.of(AggregateKind.values())
                .filter(kind -> kind.store().equals(store))
                .findFirst();
    }
}
