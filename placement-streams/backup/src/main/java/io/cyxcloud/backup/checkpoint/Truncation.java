package io.cyxcloud.backup.checkpoint;

import io.cyxcloud.backup.format.LogIdentity;
import io.cyxcloud.backup.format.core.LogId;
import io.cyxcloud.placement.checkpoint.core.KeptCheckpoints;
import io.cyxcloud.runtime.error.OperatorException;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Removes the records and files that two verified checkpoints replace. Blocking; confined to the
 * leader's thread.
 */
final class Truncation {
    private static final Logger LOG = LoggerFactory.getLogger(Truncation.class);

    /**
     * A reconciliation recreates the changelogs from offset 0, and takes longer than this to stop
     * the instances. So a request must reach the brokers within this time after a check of the log.
     */
    private static final Duration IDENTITY_VALID_FOR = Duration.ofSeconds(10);

    private static final long SWEEP_MS_MIN = 60_000;
    private static final long SWEEP_MS_MAX = 60 * 60_000;

    private final CheckpointContext context;
    private final TruncatedTopics topics;
    private final LogIdentity identity;
    private final LogId log;
    private final PurgedTime purged;

    private Map<TopicPartition, Long> beginnings = Map.of();
    private long deletedBefore;
    private long nextSweepNs;
    private boolean hasOrphans;
    private boolean hasDeletedUnreadable;
    private boolean hasRestored;

    Truncation(
            CheckpointContext context,
            TruncatedTopics topics,
            LogIdentity identity,
            LogId log,
            long purgedBeforeMs) {
        this.context = context;
        this.topics = topics;
        this.identity = identity;
        this.log = log;
        this.purged = new PurgedTime(purgedBeforeMs);
        this.nextSweepNs = System.nanoTime() + sweepInterval().toNanos();
    }

    /**
     * Truncates partitions up to their limits.
     *
     * @param keepWindow whether to keep the records within {@code log.retention}
     */
    void truncate(Map<TopicPartition, Long> limits, boolean keepWindow)
            throws InterruptedException {
        Map<TopicPartition, Long> starts = topics.offsets().startOffsets(limits.keySet());
        Map<TopicPartition, Long> targets = beyond(limits, starts);
        if (keepWindow && !targets.isEmpty()) {
            long nowMs = System.currentTimeMillis();
            long sinceMs = nowMs - context.config().retention().toMillis();
            targets = beyond(topics.retain(targets, sinceMs, nowMs), starts);
        }
        if (!targets.isEmpty()) {
            long checkedNs = System.nanoTime();
            requireSameLog();
            long remainingMs =
                    IDENTITY_VALID_FOR.minusNanos(System.nanoTime() - checkedNs).toMillis();
            if (remainingMs <= 0) {
                throw new OperatorException("the brokers respond too slowly to truncate the log");
            }
            topics.truncate(targets, (int) remainingMs);
            starts.putAll(targets);
        }
        beginnings = starts;
    }

    /** Returns whether {@link #delete} has completed for this pair. */
    boolean hasDeleted(KeptCheckpoints<?> kept) {
        return deletedBefore == kept.older().number();
    }

    /** Makes {@link #hasDeleted} false, because a late writer may have added obsolete files. */
    void repeatDeletion() {
        deletedBefore = 0;
    }

    /**
     * Deletes the obsolete files, and returns their names.
     *
     * @param everywhere whether to fail if the disks cannot be searched for uncommitted files
     */
    List<String> delete(KeptCheckpoints<?> kept, Progress progress, boolean everywhere)
            throws IOException, InterruptedException {
        requireSameLog();
        ObsoleteFiles obsolete = new ObsoleteFiles(log, kept);
        // In ascending order, manifests go before their data, and old steps before newer ones.
        List<String> names = context.files().list("logs/").stream().filter(obsolete).toList();
        for (String name : names) {
            context.files().delete(name);
            progress.proceed();
        }
        Set<String> deleted = new TreeSet<>(names);
        hasOrphans = true;
        try {
            deleted.addAll(context.files().removeOrphans("logs/", obsolete));
            hasOrphans = false;
        } catch (IOException e) {
            if (everywhere) {
                throw e;
            }
            LOG.info("Uncommitted backup files stay until the next checkpoint: {}", e.getMessage());
        }
        deletedBefore = kept.older().number();
        if (!deleted.isEmpty()) {
            LOG.info("Deleted {} files before checkpoint {}", deleted.size(), deletedBefore);
        }
        return List.copyOf(deleted);
    }

    /**
     * Deletes the files of earlier generations that the disks no longer have, once per term. The
     * log has lost their deletion, so they would count as lost data until the second checkpoint.
     * Call it only if this generation has a verified checkpoint.
     *
     * @return whether there were any
     */
    boolean deleteUnreadable() throws InterruptedException {
        if (log.generation() == 0 || hasDeletedUnreadable) {
            return false;
        }
        requireSameLog();
        try {
            Set<String> names = new TreeSet<>(context.files().list("logs/"));
            names.removeIf(name -> name.startsWith("logs/" + log + "/"));
            context.files().diskFiles().exhaustive().list("logs/").forEach(names::remove);
            for (String name : names) {
                context.files().delete(name);
            }
            hasDeletedUnreadable = true;
            return !names.isEmpty();
        } catch (IOException e) {
            LOG.info("The files of earlier logs cannot be checked yet: {}", e.getMessage());
            return false;
        }
    }

    /**
     * Restores the files that a lost log has rewrapped or re-encoded, once per term. This log knows
     * only their deleted streams.
     */
    void restoreRewritten(Progress progress) throws InterruptedException {
        if (log.generation() == 0 || hasRestored) {
            return;
        }
        requireSameLog();
        try {
            for (String name : context.files().uncommitted()) {
                // Another write of this log's step may be a former leader's, with other records.
                if (!name.startsWith("logs/" + log + "/") && context.files().restore(name)) {
                    LOG.info("Restored {} from the copy that a lost log wrote", name);
                }
                progress.proceed();
            }
            hasRestored = true;
        } catch (IOException e) {
            LOG.info(
                    "The files that a lost log rewrote cannot be restored yet: {}", e.getMessage());
        }
    }

    /**
     * Deletes the remains of interrupted writes and of lost logs, unless that was done recently. A
     * fragment is only deleted by the second search that finds it, which an idle cluster would
     * otherwise never make.
     *
     * @param kept null if there are no two verified checkpoints
     */
    void sweep(@Nullable KeptCheckpoints<?> kept) throws InterruptedException {
        if (System.nanoTime() - nextSweepNs < 0) {
            return;
        }
        nextSweepNs = System.nanoTime() + sweepInterval().toNanos();
        requireSameLog();
        try {
            if (kept != null
                    && context.files().list("logs/").stream()
                            .anyMatch(new ObsoleteFiles(log, kept))) {
                repeatDeletion();
            }
            var _ =
                    context.files()
                            .removeOrphans(
                                    "",
                                    kept == null
                                            ? _ -> false
                                            : new ObsoleteFiles(log, kept).orphans());
        } catch (IOException e) {
            LOG.info("Uncommitted backup files stay until the next search: {}", e.getMessage());
        }
    }

    /**
     * Advances {@link #purgedBeforeMs}. Call it after both {@link #truncate} and {@link #delete}.
     *
     * @param olderMs the time up to which the older checkpoint is erased
     */
    void onRemoved(KeptCheckpoints<TopicPartition> kept, long olderMs) {
        if (!hasOrphans) {
            Map<TopicPartition, Long> limits = new HashMap<>(kept.older().startOffsets());
            limits.keySet().retainAll(topics.withObjectData());
            purged.add(olderMs, limits, context.stableSinceMs().get());
        }
        purged.advance(this::hasReached);
    }

    /** Returns whether the last truncation left no record before these offsets. */
    boolean hasReached(Map<TopicPartition, Long> offsets) {
        return beyond(offsets, beginnings).isEmpty();
    }

    /**
     * Returns a time, in Unix ms on the leader's clock, such that the data of every object whose
     * removal was committed earlier is in no readable record, step or checkpoint. The brokers may
     * still have to delete segment files. 0 if no such time is known.
     */
    long purgedBeforeMs() {
        return purged.beforeMs();
    }

    private Duration sweepInterval() {
        return Duration.ofMillis(
                Math.clamp(context.schedule().intervalMs(), SWEEP_MS_MIN, SWEEP_MS_MAX));
    }

    void requireSameLog() throws InterruptedException {
        if (!identity.current().equals(log)) {
            throw new OperatorException("the log has started a new generation");
        }
    }

    private static Map<TopicPartition, Long> beyond(
            Map<TopicPartition, Long> offsets, Map<TopicPartition, Long> starts) {
        Map<TopicPartition, Long> beyond = new HashMap<>(offsets);
        beyond.entrySet().removeIf(one -> one.getValue() <= starts.getOrDefault(one.getKey(), 0L));
        return beyond;
    }
}
