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
 * @param logStamp a counter that its log replica has stored; a lower one there reveals a rollback
 * @param metadataOnly whether it was formatted as a metadata directory, which stores no shards
 * @param secretId names the cluster secret that encrypts its keys; empty if none is known to
 * @param exposed whether its file system also holds that secret or the decrypted keys
 */
public record DiskEntry(
        int number,
        UUID id,
        DiskState state,
        String fileSystem,
        String path,
        String mountPoint,
        int logSlot,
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
                        logStamp,
                        metadataOnly,
                        secretId,
                        exposed);
    }

    public DiskEntry withLogSlot(int slot) {
        return new DiskEntry(
                number,
                id,
                state,
                fileSystem,
                path,
                mountPoint,
                slot,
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
                logStamp,
                metadataOnly,
                secretId,
                exposed);
    }
}
