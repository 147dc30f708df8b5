package io.cyxcloud.backup.purge;

import io.cyxcloud.backup.checkpoint.CheckpointLeader;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The running pass, and at most one successor. While the first waits for lost writes, the successor
 * erases the data of later purges. The first pauses meanwhile, and keeps its progress. Confined to
 * the leader's thread.
 */
final class PassQueue implements AutoCloseable {
    /** Both steps return what they wait for, or empty when done. They can always be repeated. */
    interface Pass {
        /** Removes everything but lost writes. */
        Optional<String> erase(CheckpointLeader leader) throws IOException, InterruptedException;

        /** Removes lost writes, and completes the purges. */
        Optional<String> finish(CheckpointLeader leader) throws IOException, InterruptedException;

        /** Returns whether the pass has this age, and there are purges from after its beginning. */
        boolean missesPurges(Duration ageMin);

        long requestOffset();

        void close();
    }

    /** The first pass runs this long between successors, which is enough to finish normally. */
    static final long TURN_NS = 3 * LostWrites.GRACE_NS;

    private final Duration deadline;
    private final Pass first;
    private @Nullable Pass next;
    private @Nullable Long erasedNs;

    PassQueue(Pass first, Duration deadline) {
        this.first = first;
        this.deadline = deadline;
    }

    /** Returns what is awaited, or empty when the first pass is complete. */
    Optional<String> advance(
            CheckpointLeader leader, long requestOffset, Supplier<Pass> passes, long nowNs)
            throws IOException, InterruptedException {
        Pass last = next == null ? first : next;
        if (erasedNs != null
                && nowNs - erasedNs >= TURN_NS
                && (requestOffset > last.requestOffset()
                        || last.missesPurges(deadline.dividedBy(2)))) {
            last = passes.get();
            next = last; // It covers the purges of an earlier successor, which has nothing open.
            erasedNs = null;
        }
        if (erasedNs == null) {
            Optional<String> waitingFor = last.erase(leader);
            if (waitingFor.isPresent()) {
                return waitingFor;
            }
            erasedNs = nowNs;
        }
        return first.finish(leader);
    }

    long requestOffset() {
        return first.requestOffset();
    }

    /** Returns the queue without its first pass, or null if that leaves none. */
    @Nullable PassQueue rest() {
        return next == null ? null : new PassQueue(next, deadline);
    }

    @Override
    public void close() {
        first.close();
        if (next != null) {
            next.close();
        }
    }
}
