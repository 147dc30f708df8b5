package io.cyxcloud.jobs.packing;

import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.atomic.LongAdder;

/**
 * The totals of a background packer, or of its lifecycle transitions, since its start. Thread-safe.
 *
 * @param versions versions moved into a new pack, or to another class
 * @param bytes bytes written, without parity
 * @param failures packs and versions that could not be read or written, and passes that failed
 * @param latestFailure the latest of them that no pass has reported yet; otherwise empty
 */
public record PackerCounts(
        LongAdder versions,
        LongAdder bytes,
        LongAdder failures,
        AtomicReference<String> latestFailure) {
    public PackerCounts() {
        this(new LongAdder(), new LongAdder(), new LongAdder(), new AtomicReference<>(""));
    }

    /** Returns the counts of one of several concurrent jobs, which also add to these. */
    PackerCounts share() {
        return new PackerCounts(
                partOf(versions), partOf(bytes), partOf(failures), new AtomicReference<>(""));
    }

    private static LongAdder partOf(LongAdder total) {
        return new LongAdder() {
            private static final long serialVersionUID = 1L;

            @Override
            public void add(long amount) {
                super.add(amount);
                total.add(amount);
            }
        };
    }

    void addFailure(Exception cause) {
        failures.increment();
        latestFailure.set(cause.toString());
    }

    /** Returns the latest failure since the last call, or an empty text. */
    String takeFailure() {
        return Objects.requireNonNull(latestFailure.getAndSet(""));
    }
}
