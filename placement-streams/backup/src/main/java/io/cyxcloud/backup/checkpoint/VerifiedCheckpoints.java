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
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import org.apache.kafka.common.TopicPartition;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds the newest checkpoints that can be read from the disks without metadata, as a recovery
 * reads them. Blocking; confined to the leader's thread.
 *
 * <p>It reads the files that a checkpoint added. Those that it shares with earlier ones are read
 * gradually, or all at once after any sign of damage.
 */
final class VerifiedCheckpoints {
    private static final Logger LOG = LoggerFactory.getLogger(VerifiedCheckpoints.class);
    private static final int KEPT_COUNT = 2;

    /** A shared file is read once in this many periods of {@code validFor}. */
    private static final int SCRUB_PERIODS = 4;

    /** A whole missed scrub is spread over this many refreshes, so that checkpoints continue. */
    static final int CATCH_UP_REFRESHES = 200;

    private final LogBackup backup;
    private final LogBackup onDisks;
    private final Duration validFor;
    private final Map<String, CheckpointManifest> readable = new HashMap<>();

    /** Includes the readable checkpoints that have lost one piece of a file. */
    private final Set<String> damaged = new HashSet<>();

    private long expiresNs = System.nanoTime();
    private long scrubbedMs = System.currentTimeMillis();
    private long scrubLagMs;
    private Set<BackupFile> trusted = Set.of();
    private List<String> names = List.of();
    private List<CheckpointManifest> newest = List.of();
    private boolean newestDamaged;
    private boolean isListingStable;
    private boolean readsAll;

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
        List<String> listed = backup.checkpoints();
        List<CheckpointManifest> found = new ArrayList<>();
        for (String name : listed) {
            if (found.size() < KEPT_COUNT) {
                read(name, progress).ifPresent(found::add);
            }
        }
        boolean hasDamage = listed.stream().limit(KEPT_COUNT).anyMatch(damaged::contains);
        if (!readsAll && (hasDamage || !scrub(found, progress))) {
            distrust();
            refresh(progress);
            return;
        }
        // A listing is not atomic: it can show a manifest and omit one that was written before.
        isListingStable = listed.equals(names) || listed.equals(backup.checkpoints());
        names = listed;
        readable.keySet().retainAll(listed);
        newest = List.copyOf(found);
        newestDamaged = hasDamage;
        readsAll = hasDamage;
        trusted = Set.of();
    }

    /** Skips files that another instance has just read, until the next {@link #refresh} ends. */
    void trust(Set<BackupFile> files) {
        trusted = files;
    }

    /** Continues from an earlier leader's {@link #scrubbedMs}; 0 if there was none. */
    void resumeScrub(long fromMs) {
        scrubLagMs = fromMs == 0 ? 0 : Math.clamp(scrubbedMs - fromMs, 0, scrubPeriodMs());
        scrubbedMs -= scrubLagMs;
    }

    /** Returns the time before which each shared file was read at its turn, Unix ms. */
    long scrubbedMs() {
        return scrubbedMs;
    }

    private long scrubPeriodMs() {
        return Math.max(1, SCRUB_PERIODS * validFor.toMillis());
    }

    /** Makes the next {@link #refresh} read every file of the checkpoints. */
    void distrust() {
        invalidate();
        readsAll = true;
        trusted = Set.of();
    }

    private void invalidate() {
        readable.clear();
        damaged.clear();
        expiresNs = System.nanoTime() + validFor.toNanos();
    }

    /**
     * Reads the files that a new checkpoint added from the disks.
     *
     * @throws OperatorException if one is missing or damaged
     */
    void verifyFiles(CheckpointManifest checkpoint, Progress progress)
            throws IOException, InterruptedException {
        List<BackupFile> failed = withDamagedPiece(LogBackup.addedBy(checkpoint), progress);
        if (!failed.isEmpty()) {
            throw new OperatorException(failed.getFirst().name() + " cannot be read back");
        }
    }

    /**
     * Adds a checkpoint whose data files were just verified. The checkpoint before it is about to
     * justify deletions, so it will be read again.
     */
    void add(String name) throws IOException {
        invalidate();
        readable.put(name, onDisks.checkpoint(name));
    }

    /** Returns up to two verified checkpoints, newest first, as of the last {@link #refresh}. */
    List<CheckpointManifest> newest() {
        return newest;
    }

    /** Returns whether nothing can be removed until more checkpoints are written. */
    boolean needsReplacement() {
        return newestDamaged || (newest.size() == KEPT_COUNT && pair().isEmpty());
    }

    /**
     * Returns the checkpoint whose files a new one may share; see {@link KeptCheckpoints}. Call it
     * after the new one's step is written.
     */
    Optional<CheckpointManifest> shareable() throws IOException {
        return backup.checkpoints().stream()
                .findFirst()
                .filter(name -> names.indexOf(name) == 0 && !damaged.contains(name))
                .map(readable::get);
    }

    Optional<KeptCheckpoints<TopicPartition>> kept() {
        return newestDamaged || !isListingStable ? Optional.empty() : pair();
    }

    /**
     * Returns whether two checkpoints are kept, and neither has rows that are due for erasure. A
     * purge must check this, because another leader's checkpoint can come between its two.
     */
    boolean keepsErasedPair() {
        return kept().isPresent()
                && newest.stream()
                        .flatMap(checkpoint -> checkpoint.stores().stream())
                        .allMatch(image -> image.unerased().isEmpty());
    }

    private Optional<KeptCheckpoints<TopicPartition>> pair() {
        return KeptCheckpoints.of(newest.stream().map(VerifiedCheckpoints::coverage).toList());
    }

    private Optional<CheckpointManifest> read(String name, Progress progress)
            throws IOException, InterruptedException {
        CheckpointManifest checkpoint = readable.get(name);
        if (checkpoint != null || damaged.contains(name)) {
            return Optional.ofNullable(checkpoint);
        }
        try {
            checkpoint = onDisks.checkpoint(name);
        } catch (OperatorException e) {
            return markDamaged(name, e);
        }
        List<BackupFile> failed =
                withDamagedPiece(
                        readsAll ? checkpoint.files() : LogBackup.addedBy(checkpoint), progress);
        for (BackupFile file : failed) {
            try {
                var _ = onDisks.content(file);
            } catch (OperatorException e) {
                return markDamaged(name, e);
            }
            progress.proceed();
        }
        if (!failed.isEmpty()) {
            damaged.add(name);
        }
        readable.put(name, checkpoint);
        return Optional.of(checkpoint);
    }

    /**
     * Reads the shared files whose turn has come, and returns whether they are intact. The digest
     * and the clock determine the turn, so that a new leader does not start over.
     */
    private boolean scrub(List<CheckpointManifest> checkpoints, Progress progress)
            throws IOException, InterruptedException {
        long periodMs = scrubPeriodMs();
        scrubLagMs = Math.max(0, scrubLagMs - Math.ceilDiv(periodMs, CATCH_UP_REFRESHES));
        long untilMs = System.currentTimeMillis() - scrubLagMs;
        Predicate<BackupFile> isDue =
                file ->
                        Math.floorMod(
                                        HexFormat.fromHexDigitsToLong(file.blake3(), 0, 15)
                                                - scrubbedMs,
                                        periodMs)
                                < untilMs - scrubbedMs;
        List<BackupFile> due =
                checkpoints.stream()
                        .flatMap(one -> one.files().stream())
                        .filter(BackupFile::shared)
                        .filter(isDue)
                        .distinct()
                        .toList();
        boolean isIntact = withDamagedPiece(due, progress).isEmpty();
        scrubbedMs = untilMs;
        return isIntact;
    }

    private List<BackupFile> withDamagedPiece(List<BackupFile> files, Progress progress)
            throws IOException, InterruptedException {
        Workers.Work<BackupFile, Optional<BackupFile>> check =
                (file, _) -> {
                    try {
                        onDisks.verify(file);
                        return Optional.empty();
                    } catch (OperatorException e) {
                        LOG.warn("A file of a checkpoint is unreadable: {}", e.getMessage());
                        return Optional.of(file);
                    }
                };
        List<BackupFile> unread = files.stream().filter(file -> !trusted.contains(file)).toList();
        return Workers.map(unread, progress, check).stream().flatMap(Optional::stream).toList();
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
        Set<String> files = new HashSet<>();
        checkpoint.files().forEach(file -> files.addAll(file.names()));
        return new KeptCheckpoints.Coverage<>(
                checkpoint.number(), checkpoint.parent(), starts, files);
    }
}
