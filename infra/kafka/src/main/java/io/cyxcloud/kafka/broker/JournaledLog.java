package io.cyxcloud.kafka.broker;

import io.cyxcloud.events.log.KafkaFields;
import io.cyxcloud.events.topic.Topics;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.locks.LockSupport;
import org.apache.kafka.common.errors.KafkaStorageException;
import org.apache.kafka.common.record.FileRecords;
import org.apache.kafka.common.record.MemoryRecords;
import org.apache.kafka.storage.internals.log.LocalLog;
import org.apache.kafka.storage.internals.log.LogAppendInfo;
import org.apache.kafka.storage.internals.log.LogOffsetMetadata;
import org.apache.kafka.storage.internals.log.LogOffsetsListener;
import org.apache.kafka.storage.internals.log.LogSegment;
import org.apache.kafka.storage.internals.log.UnifiedLog;
import org.apache.kafka.storage.log.metrics.BrokerTopicStats;

/**
 * A partition's log whose sync after each append goes through a {@link Journal}, and blocks only
 * once after each checkpoint. Three rules keep Kafka's guarantees:
 *
 * <ul>
 *   <li>The high watermark never passes the durable end, so nothing is acknowledged or read
 *       earlier.
 *   <li>A follower fetches, and thereby confirms its records, only after {@link #sync}.
 *   <li>The journal has only appends to the active segment, so a replay is always harmless.
 * </ul>
 *
 * <p>The first two do not apply to heartbeats and role reports, which become durable with the next
 * sync of any log. A replica thus never keeps a decision or a consumer's offset without the
 * heartbeats that it had before.
 *
 * <p>Thread-safe.
 */
final class JournaledLog extends UnifiedLog {
    private record Append(long number, LogOffsetMetadata end) {}

    private static final long EPOCH_POLL_NS = 100_000;
    private static final ScopedValue<List<CompletableFuture<?>>> EPOCH_WRITES =
            ScopedValue.newInstance();

    private final LocalLog files;
    private final Journal journal;
    private final Runnable onDurable;
    private final boolean isUnsynced = Topics.isUnsynced(topicPartition().topic());

    /** The last append that is known to be durable, and all later ones. It is its own lock. */
    private final List<Append> appends = new ArrayList<>();

    private volatile CompletableFuture<?> epochWrite = CompletableFuture.completedFuture(null);

    /**
     * Takes over the files of a log that no partition has used yet.
     *
     * @param onDurable lets a leader raise its high watermark
     */
    JournaledLog(
            UnifiedLog loaded,
            BrokerTopicStats stats,
            int producerCheckMs,
            Journal journal,
            Runnable onDurable)
            throws IOException {
        LocalLog detached = detach(loaded);
        super(
                loaded.logStartOffset(),
                detached,
                stats,
                producerCheckMs,
                loaded.leaderEpochCache(),
                loaded.producerStateManager(),
                loaded.topicId(),
                false,
                LogOffsetsListener.NO_OP_OFFSETS_LISTENER);
        this.files = detached;
        this.journal = journal;
        this.onDurable = onDurable;
        markDurable();
    }

    private static LocalLog detach(UnifiedLog loaded) {
        loaded.partitionMetadataFile().ifPresent(file -> file.maybeFlush());
        loaded.removeLogMetrics();
        ((Future<?>) KafkaFields.read(UnifiedLog.class, "producerExpireCheck", loaded))
                .cancel(false);
        return (LocalLog) KafkaFields.read(UnifiedLog.class, "localLog", loaded);
    }

    /**
     * Runs a change of leaders, and waits for its epoch files. Kafka would sync one after another,
     * which adds seconds to a failover on hard disks.
     */
    static void withConcurrentEpochWrites(Runnable change) {
        List<CompletableFuture<?>> writes = new ArrayList<>();
        try {
            ScopedValue.where(EPOCH_WRITES, writes).run(change);
        } finally {
            writes.forEach(CompletableFuture::join);
        }
    }

    /** Kafka also calls this before each append, so no batch precedes the file with its epoch. */
    @Override
    public void assignEpochStartOffset(int epoch, long offset) {
        var _ = epochWrite.join();
        if (!EPOCH_WRITES.isBound() || latestEpoch().equals(Optional.of(epoch))) {
            super.assignEpochStartOffset(epoch, offset);
            return;
        }
        epochWrite =
                CompletableFuture.runAsync(
                        () -> super.assignEpochStartOffset(epoch, offset),
                        Thread.ofPlatform().daemon()::start);
        EPOCH_WRITES.get().add(epochWrite);
        // Kafka updates its cache before the file.
        while (!epochWrite.isDone() && !latestEpoch().equals(Optional.of(epoch))) {
            LockSupport.parkNanos(EPOCH_POLL_NS);
        }
    }

    /** Kafka calls this under the log's lock after each append, and with true before it closes. */
    @Override
    public void flush(boolean isClosing) {
        LogOffsetMetadata from = last().end;
        int position = from.relativePositionInSegment;
        // A replay needs the file, so Kafka syncs its first batch and its directory entry.
        if (isClosing || position == 0 || from.segmentBaseOffset != activeSegment().baseOffset()) {
            super.flush(isClosing);
            markDurable();
            return;
        }
        if (isUnsynced) {
            deferWrites();
        }
        files.markFlushed(lastDurable().end.messageOffset); // its checkpoint reveals a lost tail
        synchronized (appends) {
            appends.add(new Append(journal.add(file(), position), logEndOffsetMetadata()));
        }
        // With a second unsynced batch, a power cut could leave a hole that looks like damage.
        if (!isUnsynced && !journal.covers(file())) {
            sync();
        }
    }

    /** Returns whether all appends are as durable as their acknowledgement needs. */
    boolean isDurable() {
        return isUnsynced || journal.isDurable(last().number);
    }

    /** Blocks until all appends are durable. */
    void sync() {
        journal.sync(last().number);
    }

    @Override
    public Optional<LogOffsetMetadata> maybeIncrementHighWatermark(LogOffsetMetadata replicated)
            throws IOException {
        if (isUnsynced) {
            return super.maybeIncrementHighWatermark(replicated);
        }
        Append durable = lastDurable();
        long lastNumber = last().number;
        if (lastNumber > durable.number) {
            journal.whenDurable(lastNumber, onDurable);
        }
        return super.maybeIncrementHighWatermark(
                replicated.messageOffset <= durable.end.messageOffset ? replicated : durable.end);
    }

    /**
     * The leader's high watermark is ahead only while this follower is catching up. It is behind
     * after an election or a crash, although the records below this one stay committed.
     */
    @Override
    public Optional<Long> maybeUpdateHighWatermark(long leaderOffset) throws IOException {
        if (!isUnsynced && leaderOffset > lastDurable().end.messageOffset) {
            sync();
        }
        return super.maybeUpdateHighWatermark(Math.max(leaderOffset, highWatermark()));
    }

    @Override
    public LogAppendInfo appendAsFollower(MemoryRecords records, int leaderEpoch) {
        if (!isDurable()) {
            throw new IllegalStateException(this + " has confirmed records that are not durable");
        }
        return super.appendAsFollower(records, leaderEpoch);
    }

    /** Kafka calls this under the log's lock. It also removes erased objects from the journal. */
    @Override
    public LogSegment roll(Optional<Long> nextOffset) throws IOException {
        journal.release(file());
        LogSegment next = super.roll(nextOffset);
        markDurable();
        return next;
    }

    @Override
    public boolean truncateTo(long offset) {
        if (offset >= logEndOffset()) {
            return super.truncateTo(offset);
        }
        journal.release(file());
        boolean isTruncated = super.truncateTo(offset);
        // Otherwise the discarded records could return after those that a replay writes.
        flush(true);
        return isTruncated;
    }

    @Override
    public void truncateFullyAndStartAt(long offset, Optional<Long> startOffset) {
        journal.release(file());
        OffsetSkip.replaceEmptySegment(this, offset);
        super.truncateFullyAndStartAt(offset, startOffset);
        markDurable();
    }

    /** A new topic may take the name of a deleted one. */
    @Override
    public void renameDir(String name, boolean reinitializes) {
        journal.release(file());
        super.renameDir(name, reinitializes);
    }

    @Override
    public void close() {
        try {
            journal.release(file());
        } finally {
            super.close();
        }
    }

    private void deferWrites() {
        try {
            WriteBehindChannel.install(file());
        } catch (IOException e) {
            throw new KafkaStorageException("cannot append to " + dir(), e);
        }
    }

    private FileRecords file() {
        return activeSegment().log();
    }

    private void markDurable() {
        synchronized (appends) {
            appends.clear();
            appends.add(new Append(0, logEndOffsetMetadata()));
        }
    }

    private Append last() {
        synchronized (appends) {
            return appends.getLast();
        }
    }

    private Append lastDurable() {
        synchronized (appends) {
            while (appends.size() > 1 && journal.isDurable(appends.get(1).number)) {
                appends.removeFirst();
            }
            return appends.getFirst();
        }
    }
}
