package io.cyxcloud.backup.checkpoint;

import io.cyxcloud.backup.archive.ArchiveExpiry;
import io.cyxcloud.backup.archive.ArchiveWriter;
import io.cyxcloud.backup.archive.FileArchive;
import io.cyxcloud.events.topic.Topics;
import java.io.IOException;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;

/** Decides when the event archive is extended and expired. Confined to the leader's thread. */
final class ArchiveCycle {
    private static final Duration EXPIRE_INTERVAL_MAX = Duration.ofHours(1);

    /** Fewer records are not worth another archive file for each partition. */
    private static final long UNARCHIVED_COMMANDS_MAX = 4_000;

    private final CheckpointContext context;
    private final TruncatedTopics topics;
    private final Truncation truncation;
    private final ArchiveExpiry expiry;
    private final Progress progress;
    private final ArchiveWriter archive;
    private Map<TopicPartition, Long> archived = Map.of();
    private long nextArchiveNs = System.nanoTime();
    private long nextExpireNs = System.nanoTime();

    /** Short at first, because the disks report lost files soon after a recovery. */
    private long expirePauseMs = 30_000;

    ArchiveCycle(
            CheckpointContext context,
            TruncatedTopics topics,
            Truncation truncation,
            ArchiveExpiry expiry,
            Progress progress) {
        this.context = context;
        this.topics = topics;
        this.truncation = truncation;
        this.expiry = expiry;
        this.progress = progress;
        this.archive =
                new ArchiveWriter(
                        context.kafka(),
                        new ObservedStore(context.files(), progress),
                        Duration.ofMillis(context.schedule().archiveWaitMs()));
    }

    /** Returns the offsets that the archive had reached after this leader's last write. */
    Map<TopicPartition, Long> archived() {
        return archived;
    }

    /**
     * The checkpoint must copy the records that arrive meanwhile, with their inline bodies. So this
     * repeats for as long as a round halves them.
     */
    void archiveAll() throws IOException, InterruptedException {
        long before;
        long left = Long.MAX_VALUE;
        do {
            before = left;
            archive(topics.archived());
            left =
                    topics
                            .offsets()
                            .endOffsets(
                                    topics.of(Topics.OBJECT_COMMANDS),
                                    IsolationLevel.READ_COMMITTED)
                            .entrySet()
                            .stream()
                            .mapToLong(
                                    end -> end.getValue() - archived.getOrDefault(end.getKey(), 0L))
                            .sum();
        } while (left > UNARCHIVED_COMMANDS_MAX && left < before / 2);
    }

    private void archive(List<TopicPartition> partitions) throws IOException, InterruptedException {
        archived = archive.archive(topics.offsets().committed(partitions));
        nextArchiveNs = System.nanoTime() + context.schedule().intervalMs() * 1_000_000;
    }

    /**
     * The access log grows without checkpoints, and the archive expires without any change. Returns
     * whether files have changed.
     */
    boolean maintain() throws IOException, InterruptedException {
        boolean changed = false;
        if (System.nanoTime() - nextArchiveNs >= 0) {
            List<TopicPartition> accessLog = topics.of(Topics.ACCESS_LOG);
            Map<TopicPartition, Long> done =
                    archived.isEmpty() ? topics.offsets().startOffsets(accessLog) : archived;
            if (topics.offsets().committed(accessLog).entrySet().stream()
                    .anyMatch(end -> end.getValue() > done.getOrDefault(end.getKey(), 0L))) {
                archive(accessLog);
                changed = true;
            }
        }
        truncation.restoreRewritten(progress);
        if (System.nanoTime() - nextExpireNs >= 0) {
            // Scheduled first, so that a baseline that fails does not stop truncation.
            long retentionMs = context.config().archiveRetention().toMillis();
            long pauseMs =
                    retentionMs == 0 ? expirePauseMs : Math.min(expirePauseMs, retentionMs / 4);
            nextExpireNs = System.nanoTime() + pauseMs * 1_000_000;
            expirePauseMs = Math.min(2 * expirePauseMs, EXPIRE_INTERVAL_MAX.toMillis());
            changed |= expiry.expire(context.kafka(), System.currentTimeMillis(), lostFiles()) > 0;
        }
        return changed;
    }

    private Set<String> lostFiles() throws IOException, InterruptedException {
        Set<String> lost = new HashSet<>();
        for (String name : context.files().list(FileArchive.DIRECTORY)) {
            if (context.files().isLost(name)) {
                lost.add(name);
            }
            progress.proceed();
        }
        return lost;
    }
}
