package io.cyxcloud.server.machine;

import io.cyxcloud.machine.log.LogReplicas;
import io.cyxcloud.placement.query.LocalBrokers;
import java.util.OptionalLong;
import org.apache.kafka.common.TopicPartition;

/** Gives reads direct access to this machine's log replicas. Thread-safe. */
record MachineBrokers(LogReplicas replicas) implements LocalBrokers {
    @Override
    public OptionalLong endOffset(int brokerId, TopicPartition partition, int leaderEpoch) {
        return replicas.server(brokerId)
                .map(server -> server.endOffset(partition, leaderEpoch))
                .orElse(OptionalLong.empty());
    }

    @Override
    public boolean confirms(int brokerId, TopicPartition partition, int leaderEpoch) {
        return replicas.server(brokerId)
                .filter(server -> server.confirms(partition, leaderEpoch))
                .isPresent();
    }
}
