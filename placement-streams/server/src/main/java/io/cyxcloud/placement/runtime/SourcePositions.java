package io.cyxcloud.placement.runtime;

import io.cyxcloud.placement.store.Rows;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/**
 * Ensures that a task continues the same log that its store was built from. Confined to the task's
 * thread.
 *
 * <p>The store keeps an anchor for each input: the offset and checksum of the last record applied.
 * A task starts reading at that record, whatever offset its group committed. So a changelog that
 * lost its tail only repeats work, and an input that lost its tail fails to deliver the anchor.
 * Truncation never passes a committed anchor, nor the beginning of an input that has none.
 */
final class SourcePositions {
    private static final class Source {
        final TopicPartition partition;
        @Nullable RecordAnchor anchor;

        /** Whether the consumer is at or before the anchor, which it must therefore deliver. */
        boolean awaitsAnchor;

        Source(TopicPartition partition) {
            this.partition = partition;
        }
    }

    private final Rows rows;
    private final LogEvidence evidence;
    private final List<Source> sources = new ArrayList<>();
    private final SourceSeek consumer;
    private boolean hasLostAnchor;

    /** Loads the anchors and moves the consumer to them. */
    SourcePositions(List<String> topics, FoldContext context, SourceSeek consumer) {
        this.rows = context.rows();
        this.evidence = context.evidence();
        this.consumer = consumer;
        for (int index = 0; index < topics.size(); index++) {
            Source source = new Source(new TopicPartition(topics.get(index), context.partition()));
            long offset = rows.position(index);
            source.awaitsAnchor = consumer.seek(source.partition, offset);
            if (offset >= 0) {
                source.anchor = new RecordAnchor(offset, rows.positionChecksum(index));
                evidence.addConsumed(source.partition, source.anchor);
            }
            sources.add(source);
        }
    }

    /**
     * Returns whether the record follows the anchor, and reports an anchor that is gone.
     *
     * @throws IllegalStateException if records were truncated before this task read them, which
     *     means that it was paused and another instance has taken over
     */
    boolean isNew(int index, RecordAnchor read) {
        Source source = sources.get(index);
        RecordAnchor anchor = source.anchor;
        if (anchor == null) {
            source.awaitsAnchor = false;
            if (!hasLostAnchor && read.offset() > 0 && consumer.beginning(source.partition) > 0) {
                evidence.report(source.partition + " is truncated, but its store is empty");
                hasLostAnchor = true;
            }
            return true;
        }
        // Only a fold with one input replies to commands, and its offsets rarely have gaps.
        if (sources.size() == 1
                && !source.awaitsAnchor
                && !hasLostAnchor
                && read.offset() > anchor.offset() + 1
                && consumer.beginning(source.partition) > anchor.offset() + 1) {
            throw new IllegalStateException(
                    "%s was truncated beyond offset %d, which this task applied last"
                            .formatted(source.partition, anchor.offset()));
        }
        boolean due = read.offset() == anchor.offset() || source.awaitsAnchor;
        source.awaitsAnchor = read.offset() < anchor.offset();
        if (due && !source.awaitsAnchor && !read.equals(anchor)) {
            evidence.report(LogEvidence.replaced(source.partition, anchor));
            hasLostAnchor = true;
        }
        return read.offset() > anchor.offset();
    }

    /** Returns whether an input no longer has a record that this store has applied. */
    boolean hasLostAnchor() {
        return hasLostAnchor;
    }

    /** Stores a record as the new anchor. Call it together with the record's other writes. */
    void advance(int index, RecordAnchor applied) {
        Source source = sources.get(index);
        source.anchor = applied;
        rows.putPosition(index, applied.offset(), applied.checksum());
        evidence.addConsumed(source.partition, applied);
    }
}
