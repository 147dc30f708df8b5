package io.cyxcloud.admin.keys;

import io.cyxcloud.events.value.SystemBucket;
import io.cyxcloud.placement.api.query.KeyUse;

/**
 * Counts what could not be decrypted without one key version.
 *
 * @param versionCount existing object versions
 * @param historyCount rows of the history window
 * @param partCount parts of incomplete multipart uploads
 * @param secretCount secrets of access keys, migration sources and replication targets
 * @param fileCount checkpoint, step and archive files
 */
public record KeyNeeds(
        long versionCount, long historyCount, long partCount, long secretCount, long fileCount) {
    public static final KeyNeeds NONE = new KeyNeeds(0, 0, 0, 0, 0);

    static final KeyNeeds SECRET = new KeyNeeds(0, 0, 0, 1, 0);

    static KeyNeeds of(KeyUse use) {
        return switch (use.kind()) {
            case VERSION ->
                    use.bucket().equals(SystemBucket.ID)
                            ? new KeyNeeds(0, 0, 0, 0, 1)
                            : new KeyNeeds(1, 0, 0, 0, 0);
            case HISTORY -> new KeyNeeds(0, 1, 0, 0, 0);
            case UPLOAD -> new KeyNeeds(0, 0, 1, 0, 0);
        };
    }

    KeyNeeds plus(KeyNeeds other) {
        return new KeyNeeds(
                versionCount + other.versionCount,
                historyCount + other.historyCount,
                partCount + other.partCount,
                secretCount + other.secretCount,
                fileCount + other.fileCount);
    }
}
