package io.cyxcloud.placement.query;

import java.util.OptionalLong;
import org.apache.kafka.common.TopicPartition;

/** The brokers in this process, whose state can be read without a request. Thread-safe. */
public interface LocalBrokers {
    LocalBrokers NONE = new LocalBrokers() {};

    /**
     * Returns the high watermark, if that broker is local and leads the partition in that epoch.
     * Does not block.
     */
    default OptionalLong endOffset(int brokerId, TopicPartition partition, int leaderEpoch) {
        return OptionalLong.empty();
    }

    /**
     * Returns whether that broker is local, has a replica, and knows no later leader epoch. Does
     * not block.
     */
    default boolean confirms(int brokerId, TopicPartition partition, int leaderEpoch) {
        return false;
    }
}
