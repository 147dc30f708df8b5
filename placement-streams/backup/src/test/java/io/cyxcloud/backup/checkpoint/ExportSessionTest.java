package io.cyxcloud.backup.checkpoint;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.backup.format.BackupStore;
import io.cyxcloud.backup.format.DirectoryBackupStore;
import io.cyxcloud.backup.format.LogBackup;
import io.cyxcloud.backup.format.SampleExport;
import io.cyxcloud.backup.format.core.LogId;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ExportSessionTest {
    @Test
    void retentionLeavesTheExportsOfTheOriginalAndOfAClone(@TempDir Path directory)
            throws Exception {
        BackupStore target = new DirectoryBackupStore(directory);
        LogId own = new LogId(1, "own");
        for (LogId id : List.of(new LogId(0, "original"), new LogId(1, "clone"), own)) {
            LogBackup log = new LogBackup(target, id);
            for (int step = 1; step <= 3; step++) {
                var _ = new SampleExport(log.files().under("steps/")).add(step, true, List.of());
                var _ = SampleExport.addCheckpoint(log, step, List.of(), List.of(), Map.of());
            }
        }
        List<String> others =
                target.list("logs/").stream().filter(name -> !name.contains("-own/")).toList();
        List<String> notes = new ArrayList<>();

        ExportSession.deleteObsolete(target, own, notes::add);

        assertThat(new LogBackup(target, own).checkpoints()).hasSize(2);
        assertThat(target.list("logs/")).containsAll(others);
        assertThat(notes).hasSize(2).allMatch(note -> note.startsWith("kept logs/"));
    }
}
