package io.cyxcloud.backup.format.core;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Describes a checkpoint: everything that replaces the log before {@code endOffsets}. Together with
 * the steps after {@code step}, it reproduces the state. Topics are named without the configured
 * prefix, and their lists are indexed by partition. The component names are the JSON field names of
 * the stored format.
 *
 * @param number increases within a log; the leader uses the number of the step, which no other
 *     leader can write
 * @param createdMs a time before the first offset was taken, Unix ms
 * @param parent the newest checkpoint that existed before this one's step; 0 if there was none
 * @param erasedMs the images hold no object data whose removal was committed before this time
 * @param step the consistent step whose end offsets these are
 * @param stores the state, which has folded each input up to some offset in the range
 * @param startOffsets the first offset in {@code records}; earlier records are no longer needed for
 *     recovery, and are in the archive unless it has expired
 * @param endOffsets the offset after the last one in {@code records}
 * @param records all committed records between the two, in order within each partition
 * @param groupOffsets the committed offsets of the cluster's own consumer groups, by group and
 *     topic, taken before the state; -1 for none
 */
public record CheckpointManifest(
        int format,
        long number,
        long createdMs,
        long parent,
        long erasedMs,
        long step,
        List<StoreImage> stores,
        Map<String, List<Long>> startOffsets,
        Map<String, List<Long>> endOffsets,
        List<BackupFile> records,
        Map<String, Map<String, List<Long>>> groupOffsets) {
    public CheckpointManifest {
        stores = List.copyOf(stores);
        startOffsets = StepManifest.sorted(startOffsets);
        endOffsets = StepManifest.sorted(endOffsets);
        records = List.copyOf(records);
        groupOffsets = new TreeMap<>(groupOffsets);
        groupOffsets.replaceAll((_, offsets) -> StepManifest.sorted(offsets));
    }

    /** Returns the image of a store's partition; empty if the checkpoint has none. */
    public Optional<StoreImage> image(String store, int partition) {
        return stores.stream()
                .filter(image -> image.store().equals(store) && image.partition() == partition)
                .findFirst();
    }

    /** Returns the size of all data files. */
    public long sizeBytes() {
        return files().stream().mapToLong(BackupFile::sizeBytes).sum();
    }

    /** Returns all data files. */
    public List<BackupFile> files() {
        return Stream.concat(stores.stream().flatMap(s -> s.files().stream()), records.stream())
                .toList();
    }
}
