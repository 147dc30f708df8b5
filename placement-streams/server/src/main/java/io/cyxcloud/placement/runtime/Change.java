package io.cyxcloud.placement.runtime;

import io.cyxcloud.events.value.CommandId;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The effects of one input record or background step, which {@link FoldProcessor} applies.
 *
 * @param command the id of the command; null if the input is not a command
 * @param reply null if no sender waits for one
 * @param store writes the rows; readers see all of its writes or none
 * @param outputs called after {@code store}, unless the records are already in the log
 * @param then for a decision that needs the rows that {@code store} writes: returns the rest of the
 *     change, with its reply and all outputs
 */
public record Change<R>(
        @Nullable CommandId command,
        @Nullable R reply,
        Runnable store,
        Supplier<List<Output>> outputs,
        @Nullable Supplier<Change<R>> then) {
    /** Creates a change that has one stage. */
    public Change(
            @Nullable CommandId command,
            @Nullable R reply,
            Runnable store,
            Supplier<List<Output>> outputs) {
        this(command, reply, store, outputs, null);
    }

    /** Creates a change that has no reply. */
    public Change(Runnable store, Supplier<List<Output>> outputs) {
        this(null, null, store, outputs);
    }

    /** Returns a change that writes and emits nothing. */
    public static <R> Change<R> none(@Nullable R reply) {
        return new Change<>(null, reply, () -> {}, List::of);
    }

    /** Writes the rows of all stages, and returns the last stage. */
    Change<R> storeAll() {
        store.run();
        return then == null ? this : then.get().storeAll();
    }
}
