package io.cyxcloud.jobs.packing;

import java.util.concurrent.atomic.LongAdder;

/**
 * The totals of a background packer, or of its lifecycle transitions, since its start. Thread-safe.
 *
 * @param versions versions moved into a new pack, or to another class
 * @param bytes bytes written, without parity
 * @param failures packs and versions that could not be read or written, and passes that failed
 */
public record PackerCounts(LongAdder versions, LongAdder bytes, LongAdder failures) {
    public PackerCounts() {
        this(new LongAdder(), new LongAdder(), new LongAdder());
    }
}
