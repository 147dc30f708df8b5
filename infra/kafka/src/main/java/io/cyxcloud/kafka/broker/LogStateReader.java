package io.cyxcloud.kafka.broker;

import io.cyxcloud.kafka.broker.core.LogState;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.IntPredicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.config.TopicConfig;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.TopicImage;
import org.apache.kafka.metadata.BrokerRegistration;
import org.apache.kafka.metadata.PartitionRegistration;

/**
 * Derives the {@link LogState} from the metadata that a local replica already has, and remembers
 * since when each broker has been down. Not thread-safe.
 */
public final class LogStateReader {
    /** A broker that registers again is making progress, so its time starts anew. */
    private record Registration(int id, long epoch) {}

    private Map<Registration, Long> downSinceMs = Map.of();

    /** Returns the state at a time of a monotonic clock. */
    public LogState read(LogMetadata metadata, IntPredicate isVoter, long nowMs) {
        MetadataImage image = metadata.image();
        Map<Integer, LogState.Broker> brokers = new HashMap<>();
        Map<Registration, Long> down = new HashMap<>();
        for (BrokerRegistration broker : image.cluster().brokers().values()) {
            boolean live = !broker.fenced() && !broker.inControlledShutdown();
            Registration registration = new Registration(broker.id(), broker.epoch());
            long sinceMs = live ? nowMs : downSinceMs.getOrDefault(registration, nowMs);
            if (!live) {
                down.put(registration, sinceMs);
            }
            brokers.put(broker.id(), new LogState.Broker(live, nowMs - sinceMs));
        }
        downSinceMs = down;
        Set<Integer> voters =
                Stream.concat(
                                brokers.keySet().stream(),
                                image.cluster().controllers().keySet().stream())
                        .filter(isVoter::test)
                        .collect(Collectors.toSet());
        List<LogState.Topic> topics =
                image.topics().topicsById().values().stream()
                        .map(topic -> topic(topic, image))
                        .toList();
        return new LogState(brokers, voters, topics);
    }

    private static LogState.Topic topic(TopicImage topic, MetadataImage image) {
        String minInSync =
                image.configs()
                        .configMapForResource(
                                new ConfigResource(ConfigResource.Type.TOPIC, topic.name()))
                        .getOrDefault(TopicConfig.MIN_IN_SYNC_REPLICAS_CONFIG, "1");
        return new LogState.Topic(
                topic.name(),
                Integer.parseInt(minInSync.strip()),
                new TreeMap<>(topic.partitions())
                        .entrySet().stream()
                                .map(entry -> partition(entry.getKey(), entry.getValue()))
                                .toList());
    }

    private static LogState.Partition partition(int index, PartitionRegistration partition) {
        return new LogState.Partition(
                index,
                partition.hasLeader(),
                ids(partition.replicas),
                ids(partition.isr),
                ids(partition.addingReplicas),
                ids(partition.removingReplicas));
    }

    private static Set<Integer> ids(int[] ids) {
        return Arrays.stream(ids).boxed().collect(Collectors.toUnmodifiableSet());
    }
}
