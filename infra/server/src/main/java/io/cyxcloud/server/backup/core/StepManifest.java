package io.cyxcloud.server.backup.core;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/**
 * The manifest of one export step: a file of records and the offsets exported so far. A step is
 * committed once its manifest exists. Each manifest contains the digest of the previous one, so the
 * last digest verifies the entire export. The component names are the JSON field names of the
 * stored format.
 *
 * @param format the format version of the manifest and its file
 * @param number the step number, contiguous from 1
 * @param previousDigest the BLAKE3 of the previous manifest in hex; empty for the first
 * @param createdMs when the end offsets were taken, in Unix ms
 * @param logId the id of the exported Kafka cluster, and its generation unless that is 0
 * @param consistent whether the export is causally consistent at this step; an import stops after
 *     the last such step
 * @param file the name of the records file
 * @param blake3 the BLAKE3 of the records file in hex
 * @param recordCount the number of records in the file
 * @param recordsBefore the number of records in earlier files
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
        long recordsBefore,
        Map<String, List<Long>> endOffsets) {
    /** The format that this version writes and reads. */
    public static final int FORMAT = 4;

    public StepManifest {
        endOffsets = new TreeMap<>(endOffsets);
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

    /** Returns the number of records up to and including this step. */
    public long recordsSoFar() {
        return recordsBefore + recordCount;
    }
}
