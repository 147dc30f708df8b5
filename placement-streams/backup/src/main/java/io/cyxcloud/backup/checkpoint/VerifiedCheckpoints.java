package io.cyxcloud.backup.checkpoint;

import io.cyxcloud.backup.format.LogBackup;
import io.cyxcloud.backup.format.Offsets;
import io.cyxcloud.backup.format.core.BackupFile;
import io.cyxcloud.backup.format.core.CheckpointManifest;
import io.cyxcloud.backup.format.core.StoreImage;
import io.cyxcloud.placement.checkpoint.core.KeptCheckpoints;
import io.cyxcloud.placement.runtime.AggregateKind;
import io.cyxcloud.runtime.error.OperatorException;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds the newest checkpoints that can be read from the disks without metadata, as a recovery
 * reads them. Blocking; confined to the leader's thread.
 */
final class VerifiedCheckpoints {
    private static final Logger LOG = LoggerFactory.getLogger(VerifiedCheckpoints.class);
    private static final int KEPT_COUNT = 2;

    private final LogBackup backup;
    private final LogBackup onDisks;
    private final Duration validFor;
    private final Map<String, CheckpointManifest> intact = new HashMap<>();
    private final Set<String> damaged = new HashSet<>();
    private long expiresNs = System.nanoTime();
    private List<CheckpointManifest> newest = List.of();
    private boolean newestDamaged;

    /** Creates a view that reads a checkpoint again once {@code validFor} has passed. */
    VerifiedCheckpoints(LogBackup backup, LogBackup onDisks, Duration validFor) {
        this.backup = backup;
        this.onDisks = onDisks;
        this.validFor = validFor;
    }

    /** Returns the offset of each changelog partition at which a checkpoint's stores end. */
    static Map<TopicPartition, Long> changelogOffsets(CheckpointManifest checkpoint) {
        Map<TopicPartition, Long> offsets = new HashMap<>();
        for (AggregateKind kind : TruncatedTopics.stores()) {
            String changelog = TruncatedTopics.changelog(kind);
            for (StoreImage image : checkpoint.stores()) {
                if (image.store().equals(kind.store())) {
                    offsets.put(
                            new TopicPartition(changelog, image.partition()),
                            image.changelogOffset());
                }
            }
        }
        return offsets;
    }

    /** Lists the checkpoints, and reads those whose state is not known. */
    void refresh(Progress progress) throws IOException, InterruptedException {
        if (System.nanoTime() - expiresNs >= 0) {
            invalidate();
        }
        List<String> names = backup.checkpoints();
        List<CheckpointManifest> found = new ArrayList<>();
        for (String name : names) {
            if (found.size() < KEPT_COUNT && !damaged.contains(name)) {
                read(name, progress).ifPresent(found::add);
            }
        }
        newest = List.copyOf(found);
        newestDamaged = names.stream().limit(KEPT_COUNT).anyMatch(damaged::contains);
    }

    /** Makes the next {@link #refresh} read the checkpoints again. */
    void invalidate() {
        intact.clear();
        damaged.clear();
        expiresNs = System.nanoTime() + validFor.toNanos();
    }

    /**
     * Reads the data files of a new checkpoint from the disks.
     *
     * @throws OperatorException if one is missing or damaged
     */
    void verifyFiles(CheckpointManifest checkpoint, Progress progress)
            throws IOException, InterruptedException {
        for (BackupFile file : checkpoint.files()) {
            var _ = onDisks.content(file);
            progress.proceed();
        }
    }

    /**
     * Adds a checkpoint whose data files were just verified. The checkpoint before it is about to
     * justify deletions, so it will be read again.
     */
    void add(String name) throws IOException {
        invalidate();
        intact.put(name, onDisks.checkpoint(name));
    }

    /** Returns up to two verified checkpoints, newest first, as of the last {@link #refresh}. */
    List<CheckpointManifest> newest() {
        return newest;
    }

    boolean isOneOfNewestDamaged() {
        return newestDamaged;
    }

    Optional<KeptCheckpoints<TopicPartition>> kept() {
        return KeptCheckpoints.of(newest.stream().map(VerifiedCheckpoints::coverage).toList());
    }

    private Optional<CheckpointManifest> read(String name, Progress progress)
            throws IOException, InterruptedException {
        CheckpointManifest checkpoint = intact.get(name);
        if (checkpoint != null) {
            return Optional.of(checkpoint);
        }
        try {
            checkpoint = onDisks.checkpoint(name);
        } catch (OperatorException e) {
            return markDamaged(name, e);
        }
        for (BackupFile file : checkpoint.files()) {
            try {
                var _ = onDisks.content(file);
            } catch (OperatorException e) {
                return markDamaged(name, e);
            }
            progress.proceed();
        }
        intact.put(name, checkpoint);
        return Optional.of(checkpoint);
    }

    private Optional<CheckpointManifest> markDamaged(String name, OperatorException damage) {
        LOG.warn("Using the checkpoint before {}: {}", name, damage.getMessage());
        damaged.add(name);
        return Optional.empty();
    }

    private static KeptCheckpoints.Coverage<TopicPartition> coverage(
            CheckpointManifest checkpoint) {
        Map<TopicPartition, Long> starts = Offsets.byPartition(checkpoint.startOffsets());
        starts.putAll(changelogOffsets(checkpoint));
        return new KeptCheckpoints.Coverage<>(checkpoint.number(), starts);
    }
}
