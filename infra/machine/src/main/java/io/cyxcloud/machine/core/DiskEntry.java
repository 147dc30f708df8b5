package io.cyxcloud.machine.core;

import static java.util.Objects.requireNonNull;

import java.util.Objects;
import java.util.UUID;

/**
 * A disk in the roster.
 *
 * @param number unique on its machine and never reused; starts at 1
 * @param id a digest of the random id in the disk's label
 * @param fileSystem equal for the disks of one machine that share a file system
 * @param path the absolute path at which the disk was last seen
 * @param mountPoint where its file system was mounted at that time
 * @param logSlot the {@link PortBlock} slot of its log replica, or {@link #NO_LOG_SLOT}
 * @param hasStaleLog whether its log directory predates that slot, and has yet to be replaced
 * @param logStamp a counter that its log replica has stored; a lower one there reveals a rollback
 * @param metadataOnly whether it was formatted as a metadata directory, which stores no shards
 * @param secretId names the cluster secret that encrypts its keys; empty if none is known to
 * @param exposed whether its drive also holds that secret or the decrypted keys
 */
public record DiskEntry(
        int number,
        UUID id,
        DiskState state,
        String fileSystem,
        String path,
        String mountPoint,
        int logSlot,
        boolean hasStaleLog,
        long logStamp,
        boolean metadataOnly,
        String secretId,
        boolean exposed) {
    public static final int NO_LOG_SLOT = -1;

    public DiskEntry {
        secretId = Objects.requireNonNullElse(secretId, "");
        requireNonNull(id, "id");
        requireNonNull(state, "state");
        requireNonNull(fileSystem, "fileSystem");
        requireNonNull(path, "path");
        requireNonNull(mountPoint, "mountPoint");
        if (number < 1 || logSlot < NO_LOG_SLOT || logSlot >= PortBlock.LOG_SLOTS) {
            throw new IllegalArgumentException(
                    "invalid disk number %d or log slot %d".formatted(number, logSlot));
        }
    }

    /** Creates the entry of a disk whose keys are not known to be encrypted. */
    public DiskEntry(
            int number,
            UUID id,
            DiskState state,
            String fileSystem,
            String path,
            String mountPoint,
            int logSlot,
            long logStamp,
            boolean metadataOnly) {
        this(
                number,
                id,
                state,
                fileSystem,
                path,
                mountPoint,
                logSlot,
                false,
                logStamp,
                metadataOnly,
                "",
                false);
    }

    public DiskEntry withSecretId(String next, boolean isExposed) {
        return new DiskEntry(
                number,
                id,
                state,
                fileSystem,
                path,
                mountPoint,
                logSlot,
                hasStaleLog,
                logStamp,
                metadataOnly,
                next,
                isExposed);
    }

    /** Returns the entry in another state. A retired disk stays retired. */
    public DiskEntry withState(DiskState next) {
        return state == DiskState.RETIRED
                ? this
                : new DiskEntry(
                        number,
                        id,
                        next,
                        fileSystem,
                        path,
                        mountPoint,
                        logSlot,
                        hasStaleLog,
                        logStamp,
                        metadataOnly,
                        secretId,
                        exposed);
    }

    /**
     * Returns whether its log directory may be used. Any other could have been changed while the
     * disk was away, because the log has only checksums.
     */
    public boolean holdsLog() {
        return logSlot != NO_LOG_SLOT && !hasStaleLog;
    }

    public DiskEntry withLogSlot(int slot) {
        return withLogSlot(slot, false);
    }

    public DiskEntry withLogSlot(int slot, boolean isStale) {
        return new DiskEntry(
                number,
                id,
                state,
                fileSystem,
                path,
                mountPoint,
                slot,
                isStale,
                logStamp,
                metadataOnly,
                secretId,
                exposed);
    }

    /** Returns the entry with a higher stamp. A lower one has no effect. */
    public DiskEntry withLogStamp(long stamp) {
        return new DiskEntry(
                number,
                id,
                state,
                fileSystem,
                path,
                mountPoint,
                logSlot,
                hasStaleLog,
                Math.max(logStamp, stamp),
                metadataOnly,
                secretId,
                exposed);
    }

    public DiskEntry withLocation(String newFileSystem, String newPath, String newMountPoint) {
        return new DiskEntry(
                number,
                id,
                state,
                newFileSystem,
                newPath,
                newMountPoint,
                logSlot,
                hasStaleLog,
                logStamp,
                metadataOnly,
                secretId,
                exposed);
    }
}
