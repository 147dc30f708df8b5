package io.cyxcloud.placement.client;

import io.cyxcloud.placement.api.Metadata;
import io.cyxcloud.placement.api.query.StoredSize;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntSupplier;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Supplies the size up to which a writer stores a body inline. It is 0 while packing is far behind
 * in some partition, so that small bodies go to the disks instead of filling the state stores. The
 * writes themselves pace the checks, and never wait for one. Thread-safe.
 */
public final class InlineLimit implements IntSupplier {
    /** Per partition. Bodies normally wait for half a minute, so this allows 15,000 a second. */
    static final StoredSize UNPACKED_MAX = new StoredSize(500_000, 512L << 20);

    static final int WRITES_PER_CHECK = 2_000;

    private static final Logger LOG = LoggerFactory.getLogger(InlineLimit.class);

    private final int sizeBytesMax;
    private final Supplier<Stream<StoredSize>> unpacked;
    private final Executor executor;
    private final AtomicLong writeCount = new AtomicLong();
    private volatile boolean isFull;

    InlineLimit(int sizeBytesMax, Supplier<Stream<StoredSize>> unpacked, Executor executor) {
        this.sizeBytesMax = sizeBytesMax;
        this.unpacked = unpacked;
        this.executor = executor;
    }

    public static InlineLimit of(int sizeBytesMax, Metadata metadata) {
        return new InlineLimit(
                sizeBytesMax,
                () -> IntStream.range(0, metadata.objectPartitions()).mapToObj(metadata::unpacked),
                Thread::startVirtualThread);
    }

    /** Returns whether a partition's backlog is above the bound that is divided by a number. */
    public static boolean exceeds(StoredSize unpacked, int divisor) {
        return unpacked.objectCount() > UNPACKED_MAX.objectCount() / divisor
                || unpacked.sizeBytes() > UNPACKED_MAX.sizeBytes() / divisor;
    }

    @Override
    public int getAsInt() {
        if (writeCount.incrementAndGet() == WRITES_PER_CHECK) {
            executor.execute(this::check);
        }
        return isFull ? 0 : sizeBytesMax;
    }

    private void check() {
        try {
            boolean wasFull = isFull;
            int divisor = wasFull ? 2 : 1;
            isFull = unpacked.get().anyMatch(size -> exceeds(size, divisor));
            if (isFull && !wasFull) {
                LOG.warn("packing is behind, so small writes are slower; see 'cyxcloud job'");
            }
        } catch (RuntimeException e) {
            LOG.debug("cannot read the backlog of packing; the last result holds", e);
        } finally {
            writeCount.set(0);
        }
    }
}
