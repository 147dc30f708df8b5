package io.cyxcloud.backup.format;

import io.cyxcloud.backup.format.core.LogId;
import io.cyxcloud.events.integrity.IntegrityState;
import io.cyxcloud.events.log.IntegrityView;
import io.cyxcloud.events.log.KafkaAccess;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.runtime.error.OperatorException;
import io.cyxcloud.runtime.log.AdminFutures;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.TopicPartition;

/** Determines the {@link LogId} of the log on the brokers. Blocking and not thread-safe. */
public final class LogIdentity {
    private final KafkaAccess kafka;
    private final Admin admin;
    private IntegrityState state = IntegrityState.INITIAL;
    private String topicId = "";
    private long readUpTo;

    /** Does not take ownership of the admin client. */
    public LogIdentity(KafkaAccess kafka, Admin admin) {
        this.kafka = kafka;
        this.admin = admin;
    }

    /** Returns {@link LogId#cluster}, which every role may read. */
    public static String topicId(Admin admin) throws InterruptedException {
        String topic = Topics.LOG_INTEGRITY.name();
        var described = AdminFutures.get(admin.describeTopics(List.of(topic)).allTopicNames());
        return Objects.requireNonNull(described.get(topic)).topicId().toString();
    }

    /** Returns the log's id, whether or not the log is intact. */
    public LogId read() throws InterruptedException {
        TopicPartition partition = new TopicPartition(Topics.LOG_INTEGRITY.name(), 0);
        var end = admin.listOffsets(Map.of(partition, OffsetSpec.latest()));
        String id = topicId(admin);
        long endOffset = AdminFutures.get(end.partitionResult(partition)).offset();
        if (endOffset != readUpTo || !id.equals(topicId)) {
            state = endOffset == 0 ? IntegrityState.INITIAL : IntegrityView.read(kafka);
            readUpTo = endOffset;
            topicId = id;
        }
        return new LogId(state.generation(), id);
    }

    /**
     * Returns the id of an intact log.
     *
     * @throws OperatorException if the log has lost records and is not yet reconciled; a backup may
     *     have the only copy of them, and must not be mixed with their replacements
     */
    public LogId current() throws InterruptedException {
        LogId id = read();
        if (!state.isIntact()) {
            throw new OperatorException(
                    "the log has lost records, and cannot be exported before 'cyxcloud recover' has run");
        }
        return id;
    }

    /** Returns {@link IntegrityState#recoveredMs} as of the last read. */
    public long recoveredMs() {
        return state.recoveredMs();
    }
}
