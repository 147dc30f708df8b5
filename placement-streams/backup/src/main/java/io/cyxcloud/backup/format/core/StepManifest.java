package io.cyxcloud.backup.format.core;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/**
 * The manifest of one export step: a file of records and the offsets exported so far. A step is
 * committed once its manifest exists. Each manifest contains the digest of the previous one, so the
 * last digest verifies the entire export. The component names are the JSON field names of the
 * stored format.
 *
 * @param format the format version of the manifest and its file
 * @param number the step number, which counts from 1; old steps may have been deleted
 * @param previousDigest the BLAKE3 of the previous manifest in hex; empty if this step starts a
 *     chain
 * @param createdMs when the end offsets were taken, in Unix ms
 * @param logId the text of the {@link LogId}
 * @param consistent whether the export is causally consistent at this step; a recovery stops after
 *     the last such step
 * @param file the name of the records file
 * @param blake3 the BLAKE3 of the records file in hex
 * @param recordCount the number of records in the file
 * @param startOffsets the first offset of each partition that this step covers, by topic
 * @param endOffsets the first unexported offset of each partition, by topic
 */
public record StepManifest(
        int format,
        long number,
        String previousDigest,
        long createdMs,
        String logId,
        boolean consistent,
        String file,
        String blake3,
        long recordCount,
        Map<String, List<Long>> startOffsets,
        Map<String, List<Long>> endOffsets) {

    public StepManifest {
        Objects.requireNonNull(previousDigest, "previousDigest");
        Objects.requireNonNull(logId, "logId");
        Objects.requireNonNull(file, "file");
        startOffsets = sorted(startOffsets);
        endOffsets = sorted(endOffsets);
    }

    /** Copies offsets. Fails if one is null. */
    static Map<String, List<Long>> sorted(Map<String, List<Long>> offsets) {
        Map<String, List<Long>> copy = new TreeMap<>(offsets);
        copy.replaceAll((_, list) -> List.copyOf(list));
        return copy;
    }

    /** Returns whether the step begins with the first record that the log ever had. */
    public boolean isOrigin() {
        return startOffsets.values().stream().flatMap(List::stream).allMatch(start -> start == 0);
    }

    /** Returns the file name of a step's manifest. */
    public static String manifestName(long number) {
        return String.format(Locale.ROOT, "%010d.json", number);
    }

    /**
     * Returns the file name of a step's records. It includes the digest, so concurrent writers
     * cannot collide.
     */
    public static String recordsName(long number, String blake3) {
        return String.format(Locale.ROOT, "%010d-%s.avro", number, blake3.substring(0, 16));
    }
}
