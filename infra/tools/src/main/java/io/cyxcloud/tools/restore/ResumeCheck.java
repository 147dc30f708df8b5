package io.cyxcloud.tools.restore;

import io.cyxcloud.backup.files.DiskBackup;
import io.cyxcloud.backup.format.BackupStore;
import io.cyxcloud.backup.restore.RestorePlan;
import io.cyxcloud.backup.restore.RestorePlanner;
import io.cyxcloud.machine.disk.Disk;
import io.cyxcloud.runtime.config.CyxConfig;
import io.cyxcloud.runtime.error.OperatorException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * Keeps {@code server --resume --accept-loss} from discarding records that a recovery would keep.
 * It reads only this machine's disks, so a backup that it cannot read may be intact. Blocking.
 *
 * @param survivors the disks of the stopped server
 * @param lost the argument of {@code --resume}
 * @param isWithoutBackup whether to give up what cannot be read of the backup
 */
public record ResumeCheck(
        List<Disk> survivors, String lost, boolean isWithoutBackup, Consumer<String> progress) {
    /**
     * Throws {@link OperatorException} if the backup is ahead of the surviving replicas, or may be
     * ahead and is not given up.
     */
    public void run(CyxConfig config) throws IOException {
        List<Path> replicas = survivors.stream().map(Disk::log).toList();
        LogRecovery.replayJournals(replicas);
        try (DiskBackup backup = LogRecovery.backupOn(config, survivors, false, progress)) {
            compare(backup, replicas);
        }
    }

    void compare(BackupStore backup, List<Path> replicas) {
        List<String> doubts = new ArrayList<>();
        boolean isBehind = false;
        try {
            int count = backup instanceof DiskBackup onDisks ? onDisks.unreadableCount() : 0;
            if (count > 0) {
                doubts.add(count + " of its files have too few shards on these disks");
            }
            RestorePlan plan = RestorePlanner.choose(backup, null, progress);
            Optional.ofNullable(plan.loss()).ifPresent(doubts::add);
            ReplicaTail tail = new ReplicaTail(plan, replicas);
            if (tail.result().used().isEmpty()) {
                doubts.add("log %s is not that of these replicas".formatted(plan.backup().id()));
            }
            isBehind = tail.isBehindBackup();
        } catch (IOException | OperatorException e) {
            doubts.add(Objects.toString(e.getMessage(), e.toString()));
        }
        if (isBehind) {
            throw new OperatorException(
                    "cannot resume: the backup has records that the surviving log replica lacks. To keep both, run "
                            + recoverCommand());
        }
        if (doubts.isEmpty()) {
            return;
        }
        String reasons = String.join("; ", doubts);
        if (!isWithoutBackup) {
            throw new OperatorException(
                    "cannot resume: the backup may have records that the surviving log replica lacks, but cannot be read completely (%s). Nothing was changed. Remove the cause and try again, or run %s, adding the disks of any other machines. If the backup is gone for good, add --without-backup"
                            .formatted(reasons, recoverCommand()));
        }
        progress.accept(
                "Giving up any records that only the unreadable backup has (%s)."
                        .formatted(reasons));
    }

    private String recoverCommand() {
        return survivors.stream()
                .map(disk -> " " + disk.root())
                .collect(Collectors.joining("", "'cyxcloud recover --damaged --lost " + lost, "'"));
    }
}
