package io.cyxcloud.placement.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.placement.api.QueryEndpoint;
import io.cyxcloud.placement.api.query.MetadataTable;
import io.cyxcloud.placement.api.query.OwnedPartition;
import io.cyxcloud.placement.model.SimulatedPlacement;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.streams.StreamsMetadata;
import org.apache.kafka.streams.state.HostInfo;
import org.junit.jupiter.api.Test;

/** Tests which partition owners an instance reports. */
class StreamsOwnersTest {
    private static final QueryEndpoint SELF = new QueryEndpoint("self", 1);

    private int stalled = -1;

    private record Member(HostInfo hostInfo, Set<TopicPartition> topicPartitions)
            implements StreamsMetadata {
        static Member of(String host, int... partitions) {
            return new Member(
                    new HostInfo(host, 1),
                    java.util.Arrays.stream(partitions)
                            .mapToObj(p -> new TopicPartition(Topics.OBJECT_COMMANDS.name(), p))
                            .collect(java.util.stream.Collectors.toSet()));
        }

        @Override
        public Set<String> stateStoreNames() {
            return Set.of();
        }

        @Override
        public Set<TopicPartition> standbyTopicPartitions() {
            return Set.of();
        }

        @Override
        public Set<String> standbyStateStoreNames() {
            return Set.of();
        }

        @Override
        public String host() {
            return hostInfo.host();
        }

        @Override
        public int port() {
            return hostInfo.port();
        }
    }

    /**
     * The instance serves partitions 0 and 1. The group has assigned it 0 and 2, but 2 is not
     * restored yet.
     */
    private List<OwnedPartition> owners(Duration silence) {
        return new StreamsOwners(
                        () -> List.of(Member.of("self", 0, 2), Member.of("other", 1, 3)),
                        new SimulatedPlacement(2).served(),
                        SELF,
                        () -> silence,
                        input -> input.partition() == stalled)
                .owners(MetadataTable.OBJECTS);
    }

    @Test
    void claimsServedPartitions() {
        assertThat(owners(Duration.ZERO))
                .containsExactly(
                        new OwnedPartition(0, "self", 1, true, -1),
                        new OwnedPartition(1, "self", 1, true, -1),
                        new OwnedPartition(3, "other", 1));
    }

    @Test
    void claimsAreNotCurrentAfterBrokerSilence() {
        assertThat(owners(StreamsOwners.SILENCE_MAX))
                .containsExactly(
                        new OwnedPartition(0, "self", 1, false, -1),
                        new OwnedPartition(1, "self", 1, false, -1),
                        new OwnedPartition(3, "other", 1));
    }

    @Test
    void theClaimOfAStalledThreadIsNotCurrent() {
        stalled = 1;
        assertThat(owners(Duration.ZERO))
                .startsWith(
                        new OwnedPartition(0, "self", 1, true, -1),
                        new OwnedPartition(1, "self", 1, false, -1));
    }
}
