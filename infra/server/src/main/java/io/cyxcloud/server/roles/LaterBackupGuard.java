package io.cyxcloud.server.roles;

import io.cyxcloud.backup.files.DiskBackup;
import io.cyxcloud.backup.files.OfflineDisks.Owners;
import io.cyxcloud.backup.format.core.LogId;
import io.cyxcloud.events.integrity.BindingEvent.LogRestored;
import io.cyxcloud.events.log.EventTail;
import io.cyxcloud.events.log.KafkaAccess;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.events.value.DiskId;
import io.cyxcloud.runtime.config.CyxConfig;
import io.cyxcloud.runtime.error.OperatorException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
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
                    if (event instanceof LogRestored restored) {
                        found.add(restored);
                    }
                });
        return found.stream().findFirst();
    }

    /**
     * Admits the directories of a stopped disk. One that the recovery did not read is admitted,
     * because the operator has given up its backup.
     *
     * @throws OperatorException if one has backup files that the recovery did not find
     */
    public static void admit(CyxConfig config, LogRestored recovery, List<Path> directories) {
        DiskId disk = new DiskId(config.disk().id());
        if (recovery.disks().contains(disk)) {
            for (Path directory : directories) {
                admit(config, recovery, directory);
            }
        }
    }

    private static void admit(CyxConfig config, LogRestored recovery, Path directory) {
        LogId log = LogId.parse(recovery.log()).orElseThrow();
        Path marker = directory.resolve("admitted-to-" + log);
        if (Files.exists(marker) || !Files.isDirectory(directory.resolve("segments"))) {
            return;
        }
        try (DiskBackup own =
                DiskBackup.ofDisks(config, List.of(directory), Owners.RECORDED, false, LOG::warn)) {
            if (!new HashSet<>(recovery.fileHashes()).containsAll(own.hashesReplacedBy(log))) {
                throw new OperatorException(
                        "%s has a later backup than the cluster was recovered from, so an old copy of this disk was read. Stop the cluster, and run 'cyxcloud recover' with its current disks. To give up the later changes instead, create the file %s"
                                .formatted(directory, marker));
            }
            var _ = Files.createFile(marker);
        } catch (IOException e) {
            // The disk's own start decides about a failing directory.
            LOG.warn("cannot compare {} with the recovery: {}", directory, e.toString());
        }
    }
}
