package io.cyxcloud.backup.growth;

import io.cyxcloud.backup.growth.core.CountMismatch;
import io.cyxcloud.events.topic.Topic;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.placement.integrity.DerivedTopics;
import io.cyxcloud.placement.runtime.AggregateKind;
import io.cyxcloud.placement.server.PlacementService;
import io.cyxcloud.repair.RepairService;
import io.cyxcloud.repair.streams.RepairTopology;
import io.cyxcloud.runtime.log.AdminFutures;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.CreatePartitionsOptions;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.TopicDescription;

/** The topics and changelogs that gain partitions. Blocking. */
public final class GrowingTopics {
    private GrowingTopics() {}

    /**
     * Adds the missing partitions, which starts a growth. Kafka Streams cannot run on unequal
     * counts, so this sends one request, and only if the brokers would accept all of it.
     */
    public static void growTo(Admin admin, int count) throws InterruptedException {
        Map<String, NewPartitions> added = new HashMap<>();
        unequalTo(admin, count).forEach(name -> added.put(name, NewPartitions.increaseTo(count)));
        if (!added.isEmpty()) {
            var dryRun = new CreatePartitionsOptions().validateOnly(true);
            AdminFutures.get(admin.createPartitions(added, dryRun).all());
            AdminFutures.get(admin.createPartitions(added).all());
        }
    }

    /** Returns the names of those that exist with another partition count. */
    static List<String> unequalTo(Admin admin, int count) throws InterruptedException {
        return counts(admin).entrySet().stream()
                .filter(topic -> topic.getValue() != count)
                .map(Map.Entry::getKey)
                .toList();
    }

    /** Checks for counts that were set directly in Kafka. */
    public static Optional<CountMismatch> mismatch(Admin admin) throws InterruptedException {
        var fixed = admin.describeTopics(List.of(Topics.WITH_INITIAL_COUNT.name())).allTopicNames();
        int initialCount = AdminFutures.get(fixed).values().iterator().next().partitions().size();
        return CountMismatch.find(initialCount, counts(admin).values());
    }

    private static Map<String, Integer> counts(Admin admin) throws InterruptedException {
        List<String> names = new ArrayList<>();
        Topics.ALL.stream().filter(Topics::grows).map(Topic::name).forEach(names::add);
        for (AggregateKind kind : List.of(AggregateKind.OBJECTS, AggregateKind.CHUNKS)) {
            names.add(DerivedTopics.changelog(PlacementService.applicationId(), kind.store()));
        }
        names.add(
                DerivedTopics.changelog(
                        RepairService.applicationId(), RepairTopology.REPAIR_STORE));
        names.retainAll(AdminFutures.get(admin.listTopics().names()));
        return AdminFutures.get(admin.describeTopics(names).allTopicNames()).values().stream()
                .collect(
                        Collectors.toMap(
                                TopicDescription::name, topic -> topic.partitions().size()));
    }
}
