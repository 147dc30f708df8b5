package io.cyxcloud.backup.checkpoint;

import io.cyxcloud.backup.format.LogBackup;
import io.cyxcloud.backup.format.RowCursor;
import io.cyxcloud.backup.format.RowCursor.Change;
import io.cyxcloud.backup.format.RowMerge;
import io.cyxcloud.backup.format.core.BackupFile;
import io.cyxcloud.backup.format.core.StoreImage;
import io.cyxcloud.backup.format.core.StoreImage.Run;
import io.cyxcloud.events.log.KeyRange;
import io.cyxcloud.events.log.KeyRanges;
import io.cyxcloud.events.log.LogReader;
import io.cyxcloud.placement.checkpoint.core.Erasure;
import io.cyxcloud.runtime.error.OperatorException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/**
 * Builds one store image from the previous one and the changes since. Blocking and not thread-safe.
 *
 * <p>The changes become a new run, and the earlier runs are shared. A level has at most 31 to 42
 * runs: the next is merged with them. A row is thus written once in the first 31 checkpoints, twice
 * in the first 1,023, and three times in the first 32,767. All runs are merged if most of their
 * entries are dead, which the changes that caused this pay for.
 *
 * <p>New inline bodies are stored once and not shared, because the packer removes them before the
 * next checkpoint. That one shares those that are left.
 */
final class ImageWriter implements AutoCloseable {
    /** What happens to the files of the previous image. */
    enum Mode {
        SHARE,
        /** Replaces the files with rows that are due for {@link Erasure}. */
        ERASE,
        REWRITE
    }

    static final int RUNS_PER_LEVEL = 31;
    private static final int ENTRIES_PER_ROW_MAX = 3;
    private static final long SORT_BYTES_MAX = 16L << 20;

    private final LogBackup backup;
    private final StoreImage base;
    private final long checkpoint;
    private final Progress progress;
    private final SortedChanges sorted;
    private final KeyRanges unerased;

    ImageWriter(
            LogBackup backup,
            StoreImage base,
            Path tempDirectory,
            long checkpoint,
            Progress progress)
            throws IOException {
        this.backup = backup;
        this.base = base;
        this.checkpoint = checkpoint;
        this.progress = progress;
        this.sorted = new SortedChanges(tempDirectory, SORT_BYTES_MAX);
        this.unerased = new KeyRanges(base.unerased(), base.files().size());
        if (!base.runs().isEmpty()) {
            // Each run repeats the task's positions, so that no older run is read to find them.
            RowCursor newest = backup.rows(base.runs().getLast().files());
            for (Change row = newest.next();
                    row != null && row.key()[0] == 0;
                    row = newest.next()) {
                sorted.put(row.key(), row.value());
            }
        }
    }

    /** Adds the committed records between the previous image and an offset. */
    void read(LogReader reader, TopicPartition changelog, long cut)
            throws IOException, InterruptedException {
        if (cut < base.changelogOffset()) {
            throw new OperatorException(
                    "%s ends at offset %d, but a checkpoint has its records up to %d: the log has lost records"
                            .formatted(changelog, cut, base.changelogOffset()));
        }
        reader.seek(Map.of(changelog, base.changelogOffset()));
        LogReader.Sink sink =
                record -> {
                    if (record.key() != null && record.key().length > 0) {
                        put(record.key(), record.value());
                    }
                };
        while (!reader.readTo(Map.of(changelog, cut), _ -> !sorted.isFull(), sink)) {
            sorted.spill();
            progress.proceed();
        }
    }

    void put(byte[] key, byte @Nullable [] value) {
        sorted.put(key, value);
        Erasure.onWrite(base.store(), key, value == null, unerased::add);
    }

    /**
     * Writes the image.
     *
     * @param observer receives the entries of the new run, which include the task's positions
     */
    StoreImage write(long cut, Mode mode, Consumer<Change> observer)
            throws IOException, InterruptedException {
        List<Run> runs = baseRuns();
        int keptCount =
                (int) runs.stream().takeWhile(run -> run.files().getFirst().shared()).count();
        int level = 0;
        // The partitions grow alike, and would otherwise all merge in the same checkpoint.
        int runsMax = RUNS_PER_LEVEL + 3 * (base.partition() % 4);
        // A purge waits for two erasures, which leave the merges to a later checkpoint.
        int slack = mode == Mode.ERASE ? 2 : 0;
        runsMax += slack;
        while (keptCount >= runsMax && runs.get(keptCount - runsMax).level() == level) {
            while (keptCount > 0 && runs.get(keptCount - 1).level() == level) {
                keptCount--;
            }
            level++;
        }
        if (keptCount > 0 && (mode == Mode.REWRITE || isMostlyDead(slack))) {
            keptCount = 0;
            level = runs.getFirst().level();
        }
        List<Run> kept = new ArrayList<>(runs.subList(0, keptCount));
        List<Run> merged = runs.subList(keptCount, runs.size());
        boolean erases = mode == Mode.ERASE || kept.isEmpty();
        if (erases && !kept.isEmpty()) {
            erase(kept);
        }

        KeyRanges older = new KeyRanges(List.of());
        kept.forEach(run -> run.files().forEach(file -> file.keys().forEach(older::add)));
        Predicate<KeyRange> needsDeletion =
                key -> older.overlaps(key) && !(erases && unerased.overlaps(key));
        KeySampler sampler =
                new KeySampler(kept.isEmpty() ? StoreImage.Sample.EMPTY : base.sample());
        RunWriter out = new RunWriter(backup, checkpoint, progress, newBodies());
        RowCursor changes = new RowMerge(withChanges(merged, _ -> true));
        for (Change change = changes.next(); change != null; change = changes.next()) {
            sampler.add(change);
            if (change.value() != null || needsDeletion.test(KeyRange.of(change.key()))) {
                observer.accept(change);
                out.add(change);
            }
        }
        kept.add(new Run(level, out.finish()));
        return new StoreImage(
                base.store(),
                base.partition(),
                cut,
                kept,
                erases ? List.of() : unerased.toList(),
                sampler.sample());
    }

    @Override
    public void close() throws IOException {
        sorted.close();
    }

    /** Returns the base's runs. The files that a run does not share follow it as another run. */
    private List<Run> baseRuns() {
        List<Run> runs = new ArrayList<>();
        for (Run run : base.runs()) {
            runs.add(
                    new Run(run.level(), run.files().stream().filter(BackupFile::shared).toList()));
            runs.add(new Run(0, run.files().stream().filter(file -> !file.shared()).toList()));
        }
        runs.removeIf(run -> run.files().isEmpty());
        return runs;
    }

    /** Selects the ranges of inline bodies that are not carried over from the base. */
    private Predicate<KeyRange> newBodies() {
        Predicate<KeyRange> areBodies =
                keys ->
                        Erasure.awaitsPacking(base.store(), keys.floor())
                                && Erasure.awaitsPacking(base.store(), keys.ceiling());
        KeyRanges old =
                new KeyRanges(
                        base.files().stream()
                                .filter(file -> !file.shared())
                                .flatMap(file -> file.keys().stream())
                                .filter(areBodies)
                                .toList());
        return areBodies.and(keys -> !old.overlaps(keys));
    }

    private boolean isMostlyDead(int slack) {
        return base.files().stream().mapToLong(BackupFile::entryCount).sum()
                > (ENTRIES_PER_ROW_MAX + slack) * base.sample().rowCount();
    }

    /** Removes the superseded entries and the deletions of the unerased keys from the kept runs. */
    private void erase(List<Run> kept) throws IOException, InterruptedException {
        List<BitSet> dead = kept.stream().map(_ -> new BitSet()).toList();
        int[] counts = new int[kept.size()];
        RowCursor search =
                new RowMerge(
                        withChanges(baseRuns(), this::isSuspect),
                        (run, entry, isSuperseded) -> {
                            if (run < counts.length) {
                                boolean isDead = isSuperseded || entry.value() == null;
                                dead.get(run)
                                        .set(
                                                counts[run]++,
                                                isDead
                                                        && unerased.overlaps(
                                                                KeyRange.of(entry.key())));
                            }
                        });
        while (search.next() != null) {
            progress.proceed();
        }
        for (int run = 0; run < kept.size(); run++) {
            kept.set(run, without(kept.get(run), dead.get(run)));
        }
    }

    /** Drops entries, given their indexes among those of the run's suspect files. */
    private Run without(Run run, BitSet dead) throws IOException, InterruptedException {
        List<BackupFile> files = new ArrayList<>();
        int end = 0;
        for (BackupFile file : run.files()) {
            int index = end;
            end += isSuspect(file) ? Math.toIntExact(file.entryCount()) : 0;
            int deadCount = dead.get(index, end).cardinality();
            if (deadCount == 0) {
                files.add(file);
            } else if (deadCount < file.entryCount()) {
                List<Change> rest = new ArrayList<>();
                RowCursor entries = backup.rows(List.of(file));
                for (Change entry = entries.next(); entry != null; entry = entries.next()) {
                    if (!dead.get(index++)) {
                        rest.add(entry);
                    }
                }
                files.add(RunWriter.store(backup, checkpoint, rest, true));
                progress.proceed();
            }
        }
        return new Run(run.level(), files);
    }

    private boolean isSuspect(BackupFile file) {
        return file.keys().stream().anyMatch(unerased::overlaps);
    }

    private List<RowCursor> withChanges(List<Run> runs, Predicate<BackupFile> filter)
            throws IOException {
        List<RowCursor> sources = new ArrayList<>();
        runs.forEach(run -> sources.add(backup.rows(run.files().stream().filter(filter).toList())));
        sources.add(sorted.sorted());
        return sources;
    }
}
