package io.cyxcloud.server.backup;

import io.cyxcloud.events.integrity.IntegrityState;
import io.cyxcloud.events.log.IntegrityView;
import io.cyxcloud.events.log.KafkaAccess;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.server.broker.AdminFutures;
import io.cyxcloud.server.error.OperatorException;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.TopicPartition;

/**
 * Identifies the log that an export continues. A reconciliation replaces the derived topics, so
 * each generation is a different log. Blocking and not thread-safe.
 */
final class LogIdentity {
    private final TopicPartition integrity = new TopicPartition(Topics.LOG_INTEGRITY.name(), 0);

    private final KafkaAccess kafka;
    private final Admin admin;
    private final String clusterId;
    private IntegrityState state = IntegrityState.INITIAL;
    private long readUpTo;

    LogIdentity(KafkaAccess kafka, Admin admin) throws InterruptedException {
        this.kafka = kafka;
        this.admin = admin;
        this.clusterId = AdminFutures.get(admin.describeCluster().clusterId());
    }

    /**
     * Returns the Kafka cluster id, followed by the generation unless that is 0.
     *
     * @throws OperatorException if the log has lost records and is not yet reconciled; the export
     *     may have the only copy of them, and must not be mixed with their replacements
     */
    String current() throws InterruptedException {
        long end =
                AdminFutures.get(
                                admin.listOffsets(Map.of(integrity, OffsetSpec.latest()))
                                        .partitionResult(integrity))
                        .offset();
        if (end != readUpTo) {
            state = IntegrityView.read(kafka);
            readUpTo = end;
        }
        if (!state.isIntact()) {
            throw new OperatorException(
                    "the log has lost records, and cannot be exported before 'cyxcloud log"
                            + " reconcile' has run");
        }
        return state.generation() == 0 ? clusterId : clusterId + "." + state.generation();
    }
}
