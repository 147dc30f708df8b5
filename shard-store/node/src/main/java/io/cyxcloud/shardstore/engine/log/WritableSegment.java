package io.cyxcloud.shardstore.engine.log;

import io.cyxcloud.shardstore.protocol.ShardException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The newest segment, or an older one that still has reservations. Not thread-safe. */
final class WritableSegment {
    private static final Logger LOG = LoggerFactory.getLogger(WritableSegment.class);

    final long number;
    final SegmentFile file;

    /** In log order. */
    final List<Reservation> reservations = new ArrayList<>();

    /** The end of the last durable record. Reservations may lie before and after it. */
    long durableTo;

    /** The end of the last record or reservation. */
    long allocatedTo;

    long preallocatedTo;
    long zeroedTo;

    WritableSegment(LogPoint end, SegmentFile file) {
        this.number = end.segment();
        this.file = file;
        this.durableTo = end.offset();
        this.allocatedTo = end.offset();
        this.preallocatedTo = end.offset();
    }

    /** Frees everything after the last record or reservation. */
    void trim() throws IOException {
        long writtenTo = durableTo;
        allocatedTo = durableTo;
        if (!reservations.isEmpty()) {
            Reservation last = reservations.getLast();
            writtenTo = Math.max(durableTo, last.position().offset() + last.writtenBytes);
            allocatedTo = Math.max(durableTo, last.endOffset());
        }
        preallocatedTo = allocatedTo;
        zeroedTo = 0;
        file.truncate(writtenTo);
    }

    /** Fails and drops all reservations, because their unsynced pages may be lost. */
    void failReservations(ShardException cause) {
        for (Reservation reservation : reservations) {
            reservation.fail(cause);
        }
        reservations.clear();
    }

    /**
     * Trims the segment if possible. If not, failed records may remain past its end. They reappear
     * only if the index is rebuilt from all segments, as shards that were never acknowledged.
     */
    void trimQuietly() {
        try {
            trim();
        } catch (IOException e) {
            LOG.warn("failed to truncate segment {} at {}", number, durableTo, e);
        }
    }

    void closeQuietly() {
        try {
            file.close();
        } catch (IOException e) {
            LOG.warn("failed to close segment {}", number, e);
        }
    }
}
