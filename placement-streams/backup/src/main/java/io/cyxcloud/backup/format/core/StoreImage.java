package io.cyxcloud.backup.format.core;

import io.cyxcloud.events.log.KeyRange;
import java.util.List;
import java.util.Objects;

/**
 * The committed rows of one partition of a state store, as a log-structured merge tree.
 *
 * @param store the name of the state store
 * @param changelogOffset the rows are the fold of the changelog before this offset
 * @param runs oldest first. The last entry of a key is its row, or its deletion
 * @param unerased the keys that may have superseded entries which are due for erasure
 * @param sample estimates the number of rows
 */
public record StoreImage(
        String store,
        int partition,
        long changelogOffset,
        List<Run> runs,
        List<KeyRange> unerased,
        Sample sample) {
    /**
     * Entries in ascending unsigned key order, across all files.
     *
     * @param level 0 for new changes; merging the runs of a level gives a run of the next
     */
    public record Run(int level, List<BackupFile> files) {
        public Run {
            files = List.copyOf(files);
        }
    }

    /** The hashes of the rows' keys that begin with at least {@code zeroBits} zero bits. */
    public record Sample(int zeroBits, List<Integer> hashes) {
        public static final Sample EMPTY = new Sample(0, List.of());

        public Sample {
            hashes = List.copyOf(hashes);
        }

        public long rowCount() {
            return (long) hashes.size() << zeroBits;
        }
    }

    public StoreImage {
        Objects.requireNonNull(store, "store");
        Objects.requireNonNull(sample, "sample");
        runs = runs.stream().filter(run -> !run.files().isEmpty()).toList();
        unerased = List.copyOf(unerased);
    }

    /** Creates an image of one run, which the next checkpoint does not share. */
    public StoreImage(String store, int partition, long changelogOffset, List<BackupFile> files) {
        this(
                store,
                partition,
                changelogOffset,
                List.of(new Run(0, files)),
                List.of(),
                Sample.EMPTY);
    }

    /** Returns the files of all runs, oldest run first. */
    public List<BackupFile> files() {
        return runs.stream().flatMap(run -> run.files().stream()).toList();
    }
}
