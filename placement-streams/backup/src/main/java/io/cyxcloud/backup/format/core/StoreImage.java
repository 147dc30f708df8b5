package io.cyxcloud.backup.format.core;

import java.util.List;

/**
 * The committed rows of one partition of a state store.
 *
 * @param store the name of the state store
 * @param changelogOffset the rows are the fold of the changelog before this offset
 * @param files the rows in ascending unsigned key order, across all files
 */
public record StoreImage(
        String store, int partition, long changelogOffset, List<BackupFile> files) {
    public StoreImage {
        files = List.copyOf(files);
    }
}
