package io.cyxcloud.placement.server;

import io.cyxcloud.placement.api.QueryEndpoint;
import io.cyxcloud.placement.api.query.MetadataTable;
import io.cyxcloud.placement.api.query.OwnedPartition;
import io.cyxcloud.placement.query.PartitionOwners;
import io.cyxcloud.placement.topology.ServedPartitions;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.streams.StreamsMetadata;

/**
 * Reports partition owners. This instance claims the partitions that it actually serves, not those
 * assigned to it. Its claims are marked as not current after {@link #SILENCE_MAX} without a broker
 * response, and while their stream thread is stalled. Other owners come from the Kafka Streams
 * group metadata. Thread-safe.
 */
final class StreamsOwners implements PartitionOwners {
    /**
     * At most one session timeout, after which other instances may own this instance's partitions.
     */
    static final Duration SILENCE_MAX = GroupConfig.SESSION_TIMEOUT_MIN;

    private final Supplier<Collection<StreamsMetadata>> group;
    private final ServedPartitions served;
    private final QueryEndpoint self;
    private final Supplier<Duration> silence;
    private final Predicate<TopicPartition> isStalled;

    /**
     * Creates an instance.
     *
     * @param group supplies the latest known group assignment
     * @param silence supplies the time since the last broker response
     * @param isStalled tests whether the thread of an input has missed its poll interval
     */
    StreamsOwners(
            Supplier<Collection<StreamsMetadata>> group,
            ServedPartitions served,
            QueryEndpoint self,
            Supplier<Duration> silence,
            Predicate<TopicPartition> isStalled) {
        this.group = group;
        this.served = served;
        this.self = self;
        this.silence = silence;
        this.isStalled = isStalled;
    }

    @Override
    public List<OwnedPartition> owners(MetadataTable table) {
        Map<Integer, OwnedPartition> owners = new TreeMap<>();
        String topic = table.input().name();
        for (StreamsMetadata instance : group.get()) {
            if (instance.port() > 0 && !isSelf(instance)) {
                for (TopicPartition partition : instance.topicPartitions()) {
                    if (partition.topic().equals(topic)) {
                        owners.put(
                                partition.partition(),
                                new OwnedPartition(
                                        partition.partition(), instance.host(), instance.port()));
                    }
                }
            }
        }
        boolean current = silence.get().compareTo(SILENCE_MAX) < 0;
        served.applied(table)
                .forEach((partition, applied) ->
                        owners.put(
                                partition,
                                new OwnedPartition(
                                        partition,
                                        self.host(),
                                        self.port(),
                                        current && !isDisplaced(table, partition),
                                        applied)));
        return List.copyOf(owners.values());
    }

    /**
     * Returns whether a served partition's thread has stalled, so that another instance takes over.
     */
    boolean isDisplaced(MetadataTable table, int partition) {
        return isStalled.test(new TopicPartition(table.input().name(), partition))
                && group.get().size() > 1;
    }

    private boolean isSelf(StreamsMetadata instance) {
        return instance.host().equals(self.host()) && instance.port() == self.port();
    }
}
