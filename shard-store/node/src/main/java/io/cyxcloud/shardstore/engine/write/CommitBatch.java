package io.cyxcloud.shardstore.engine.write;

import io.cyxcloud.events.value.ShardId;
import io.cyxcloud.shardstore.engine.index.IndexFold;
import io.cyxcloud.shardstore.engine.log.IndexEntry;
import io.cyxcloud.shardstore.engine.log.LogPoint;
import io.cyxcloud.shardstore.engine.log.PendingRecord;
import io.cyxcloud.shardstore.engine.log.RecordReader;
import io.cyxcloud.shardstore.engine.log.Reservation;
import io.cyxcloud.shardstore.engine.log.SegmentFiles;
import io.cyxcloud.shardstore.protocol.ShardException;
import io.cyxcloud.shardstore.protocol.ShardFailure;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The records covered by one sync, plus the no-op records that only wait for it. Not thread-safe.
 */
final class CommitBatch {
    final List<PendingRecord> written = new ArrayList<>();
    final List<PendingRecord> noOps = new ArrayList<>();
    final IndexFold fold;
    long bytes;

    private final SegmentFiles files;
    private final Set<ShardId> verified = new HashSet<>();

    CommitBatch(SegmentFiles files, IndexFold fold) {
        this.files = files;
        this.fold = fold;
    }

    /**
     * Returns whether the record changes the stored state. If not, it fails here or completes with
     * the batch.
     */
    boolean needsWrite(PendingRecord record) {
        ShardId shard = record.header().shard();
        IndexEntry current = fold.find(shard).orElse(null);
        try {
            boolean needed =
                    switch (record.purpose()) {
                        case PUT -> needsPut(record, current);
                        case DELETE -> current != null;
                        case MOVE -> isLive(record, current);
                    };
            if (!needed) {
                noOps.add(record);
            }
            return needed;
        } catch (ShardException e) {
            record.fail(e);
            return false;
        }
    }

    void add(PendingRecord record, LogPoint at) {
        fold.add(record.header(), at);
        written.add(record);
        bytes += record.recordBytes();
    }

    /** Returns the shards of all deletions, including repeated ones. */
    List<ShardId> deletedShards() {
        return Stream.concat(written.stream(), noOps.stream())
                .filter(record -> record.purpose() == PendingRecord.Purpose.DELETE)
                .map(record -> record.header().shard())
                .distinct()
                .toList();
    }

    void fail(ShardException failure) {
        written.forEach(record -> record.fail(failure));
        noOps.forEach(record -> record.fail(failure));
    }

    private boolean needsPut(PendingRecord record, @Nullable IndexEntry current) {
        ShardId shard = record.header().shard();
        if (current != null) {
            if (current.sizeBytes() != record.header().sizeBytes()
                    || !current.blake3().equals(record.header().blake3())) {
                throw new ShardException(
                        ShardFailure.REJECTED, shard + " is already stored with different content");
            }
            if (fold.hasChanged(shard) || isIntact(shard, current)) {
                return false;
            }
        }
        Reservation reservation = record.reservation();
        if (reservation != null) {
            // A rebuilt index takes the shard's last record in the log, which would not be this
            // one. Such a tombstone is still indexed, because it cannot count as published yet.
            LogPoint latest =
                    current != null ? current.position() : fold.tombstone(shard).orElse(null);
            if (latest != null && latest.compareTo(reservation.position()) > 0) {
                throw new ShardException(
                        ShardFailure.BUSY,
                        shard + " was deleted or replaced during its upload; send it again");
            }
        }
        return true;
    }

    private boolean isLive(PendingRecord move, @Nullable IndexEntry current) {
        LogPoint live =
                switch (move.header().kind()) {
                    case SHARD -> current == null ? null : current.position();
                    case TOMBSTONE -> fold.tombstone(move.header().shard()).orElse(null);
                };
        return live != null && live.equals(move.source());
    }

    private boolean isIntact(ShardId shard, IndexEntry entry) {
        try {
            if (!verified.contains(shard)) {
                RecordReader.verify(files, shard, entry);
                verified.add(shard);
            }
            return true;
        } catch (ShardException e) {
            if (e.failure() == ShardFailure.CORRUPT) {
                return false;
            }
            throw e;
        }
    }
}
