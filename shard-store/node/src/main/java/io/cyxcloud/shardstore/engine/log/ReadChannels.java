package io.cyxcloud.shardstore.engine.log;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the most recently used read channels of one disk open. Each read borrows a channel for
 * itself, so neither an eviction nor another reader's interrupt can close it. Thread-safe, and does
 * no I/O under its lock.
 */
final class ReadChannels implements AutoCloseable {
    /** Twelve disks and their indexes then need under 4,000 descriptors, whatever they store. */
    static final int IDLE_COUNT_MAX = 64;

    private static final Logger LOG = LoggerFactory.getLogger(ReadChannels.class);

    interface Opener {
        FileChannel open(long segment, boolean uncached) throws IOException;
    }

    /** A channel, with the number of discards that preceded its loan. */
    record Loan(long segment, boolean uncached, FileChannel channel, long discardCount) {}

    private final Opener opener;
    private final List<Loan> idle = new ArrayList<>(); // oldest first; guarded by this
    private long discardCount; // guarded by this
    private boolean isClosed; // guarded by this

    ReadChannels(Opener opener) {
        this.opener = opener;
    }

    /** Returns a channel, which the caller must {@link #release}. */
    Loan borrow(long segment, boolean uncached) throws IOException {
        long discards;
        synchronized (this) {
            discards = discardCount;
            for (int i = idle.size() - 1; i >= 0; i--) {
                if (idle.get(i).segment() == segment && idle.get(i).uncached() == uncached) {
                    return new Loan(segment, uncached, idle.remove(i).channel(), discards);
                }
            }
        }
        return new Loan(segment, uncached, opener.open(segment, uncached), discards);
    }

    void release(Loan loan) {
        Loan surplus = keep(loan);
        if (surplus != null) {
            closeChannel(surplus);
        }
    }

    /** Returns the loan to close. One that overlapped a discard may hold a deleted file's space. */
    private synchronized @Nullable Loan keep(Loan loan) {
        if (isClosed || loan.discardCount() != discardCount || !loan.channel().isOpen()) {
            return loan;
        }
        idle.add(loan);
        return idle.size() > IDLE_COUNT_MAX ? idle.removeFirst() : null;
    }

    /** Closes the channels of some segments. Borrowed ones are closed at their release. */
    void discard(LongPredicate segments) {
        List<Loan> discarded;
        synchronized (this) {
            discardCount++;
            discarded = idle.stream().filter(one -> segments.test(one.segment())).toList();
            idle.removeAll(discarded);
        }
        discarded.forEach(ReadChannels::closeChannel);
    }

    @Override
    public void close() {
        synchronized (this) {
            isClosed = true;
        }
        discard(_ -> true);
    }

    /** A failure releases the descriptor too, and must not fail the read of another segment. */
    private static void closeChannel(Loan loan) {
        try {
            loan.channel().close();
        } catch (IOException e) {
            LOG.debug("could not close segment {}", loan.segment(), e);
        }
    }
}
