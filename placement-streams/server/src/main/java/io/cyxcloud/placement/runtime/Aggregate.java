package io.cyxcloud.placement.runtime;

import io.cyxcloud.events.codec.RecordDecoder;
import java.util.List;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/**
 * One open partition of an aggregate, as {@link FoldProcessor} drives it. An implementation
 * connects the aggregate's pure decider and fold to its tables. Confined to the task's thread.
 *
 * @param <R> the reply type; {@link Void} if the aggregate has no replies
 */
public interface Aggregate<R> {
    /**
     * Decodes and decides the records of one input topic.
     *
     * @param decider may read the tables, but leaves all writes to {@link Change#store}
     */
    record Input<C, R>(RecordDecoder<C> decoder, BiFunction<C, InputRecord, Change<R>> decider) {}

    /** Returns the inputs, in the order of {@link AggregateKind#inputs}. */
    List<Input<?, R>> inputs();

    /**
     * Returns the trackers of the applied offsets, in the order of the inputs. Trailing inputs for
     * which no read waits have none. The first tracker is required, and its lock guards the rows.
     */
    List<OpenPartition<R>> progress();

    /** Returns the reply to a record that cannot be decoded, or null if there are no replies. */
    default @Nullable R undecodableReply() {
        return null;
    }
}
