package io.cyxcloud.server.roles;

import io.cyxcloud.backup.files.AdmissionFile;
import io.cyxcloud.backup.files.OfflineDisks;
import io.cyxcloud.backup.format.core.LogId;
import io.cyxcloud.events.integrity.BindingEvent.LogRestored;
import io.cyxcloud.events.log.EventTail;
import io.cyxcloud.events.log.KafkaAccess;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.events.value.DiskId;
import io.cyxcloud.runtime.error.OperatorException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a disk out of a cluster that was recovered from an old copy of it. The cluster would delete
 * the later backup, and the shards of the later writes. Each directory is checked once for each
 * recovery, before the disk serves anything. Blocking and thread-safe.
 */
public final class LaterBackupGuard {
    private static final Logger LOG = LoggerFactory.getLogger(LaterBackupGuard.class);

    private LaterBackupGuard() {}

    /** Returns the recovery that has created the log, if any. */
    public static Optional<LogRestored> recovery(KafkaAccess kafka) {
        List<LogRestored> found = new ArrayList<>();
        EventTail.readAll(
                kafka,
                Topics.LOG_BINDINGS,
                (_, _, event) -> {
                    if (event instanceof LogRestored restored && !restored.log().isEmpty()) {
                        found.add(restored);
                    }
                });
        return found.stream().findFirst();
    }

    /**
     * Admits the directories of a stopped disk. A disk that the recovery did not read is not
     * checked, because the operator has given up its backup.
     *
     * @throws OperatorException if one has backup files that the recovery did not find
     */
    public static void admit(LogRestored recovery, DiskId disk, List<Path> directories) {
        LogId log = LogId.parse(recovery.log()).orElseThrow();
        for (Path directory : directories) {
            AdmissionFile file = new AdmissionFile(directory, log);
            if (file.exists() || !Files.isDirectory(directory.resolve("segments"))) {
                continue;
            }
            try {
                if (recovery.disks().contains(disk) && hasLaterBackup(file, recovery)) {
                    throw new OperatorException(
                            "%s has a later backup than the cluster was recovered from, so an old copy of this disk was read. Do not wipe it. Stop the cluster, and run 'cyxcloud recover' with all current disks, on servers with --damaged. To give up the later changes instead, create the file %s"
                                    .formatted(directory, file.path()));
                }
                file.write(recovery.fileHashes());
            } catch (IOException e) {
                // The disk's own start decides about a failing directory.
                LOG.warn("cannot admit {} to the recovered log: {}", directory, e.toString());
            }
        }
    }

    private static boolean hasLaterBackup(AdmissionFile file, LogRestored recovery)
            throws IOException {
        try (OfflineDisks own = OfflineDisks.open(List.of(file.directory()), false, LOG::warn)) {
            return !own.withLaterBackup(file.log(), Set.copyOf(recovery.fileHashes())).isEmpty();
        } catch (OperatorException e) {
            throw new IOException(e.getMessage(), e);
        }
    }
}
