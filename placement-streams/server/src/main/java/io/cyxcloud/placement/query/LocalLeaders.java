package io.cyxcloud.placement.query;

import java.util.OptionalLong;
import org.apache.kafka.common.TopicPartition;

/** The brokers in this process, whose end offsets need no request (D468). Thread-safe. */
public interface LocalLeaders {
    LocalLeaders NONE = (_, _, _) -> OptionalLong.empty();

    /**
     * Returns the high watermark, if that broker is local and leads the partition in that epoch.
     * Does not block.
     */
    OptionalLong endOffset(int brokerId, TopicPartition partition, int leaderEpoch);
}
