package io.cyxcloud.backup.checkpoint;

import io.cyxcloud.events.codec.Decoded;
import io.cyxcloud.events.codec.RecordDecoder;
import io.cyxcloud.events.identity.IdentityEvent;
import io.cyxcloud.events.identity.IdentityEvent.IdentitiesRestated;
import io.cyxcloud.events.log.KafkaAccess;
import io.cyxcloud.events.log.RecordCursor;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.placement.runtime.EventIds;
import java.time.Duration;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.TopicPartition;

/**
 * Finds the first identity event that readers need: the first page of the last complete snapshot. A
 * snapshot after the checkpoint's anchor does not count, because a reconciliation drops it. Not
 * thread-safe.
 */
final class IdentityStart {
    private final RecordDecoder<IdentityEvent> decoder =
            RecordDecoder.strict(Topics.IDENTITY_EVENTS);
    private final long applied;
    private String next = "";
    private long firstPage;
    private long offset;

    /** Takes the offset of the last identity command that the checkpoint's store has applied. */
    IdentityStart(long applied) {
        this.applied = applied;
    }

    /** Reads the topic to before an offset, and returns the {@link #offset}. Blocking. */
    long find(KafkaAccess kafka, TopicPartition events, long end) {
        try (RecordCursor cursor = RecordCursor.committed(kafka, Duration.ofSeconds(30))) {
            var _ = cursor.open(events);
            for (var record = cursor.from(cursor.beginning());
                    record != null && record.offset() < end;
                    record = cursor.from(record.offset() + 1)) {
                accept(record);
            }
        }
        return offset;
    }

    void accept(ConsumerRecord<byte[], byte[]> record) {
        long command = EventIds.sourceOffset(record.headers());
        if (command >= 0
                && command <= applied
                && decoder.classify(record) instanceof Decoded.Valid<IdentityEvent> valid
                && valid.value() instanceof IdentitiesRestated page) {
            if (page.from().isEmpty()) {
                firstPage = record.offset();
            } else if (!page.from().equals(next)) {
                firstPage = offset; // A page is missing.
            }
            next = page.next();
            if (next.isEmpty()) {
                offset = firstPage;
            }
        }
    }

    /** Returns 0 if there is no such snapshot. */
    long offset() {
        return offset;
    }
}
