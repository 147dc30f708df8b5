package io.cyxcloud.backup.format.core;

import io.cyxcloud.events.log.KeyRange;
import java.util.List;

/**
 * A data file of a checkpoint.
 *
 * @param name the name below the log's directory
 * @param blake3 the BLAKE3 of the content, in hex
 * @param entryCount the number of rows or records
 * @param shared whether later checkpoints may use it too. It is then stored twice, so that one
 *     damaged file takes none of them
 * @param keys the first and the last key of each table in a file of rows
 */
public record BackupFile(
        String name,
        String blake3,
        long sizeBytes,
        long entryCount,
        boolean shared,
        List<KeyRange> keys) {
    public BackupFile {
        keys = List.copyOf(keys);
    }

    /** Returns the name of each copy. */
    public List<String> names() {
        return shared ? List.of(name, name.replace(".avro", "-copy.avro")) : List.of(name);
    }
}
