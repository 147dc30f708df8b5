package io.cyxcloud.tools.salvage;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.backup.format.BackupStore;
import io.cyxcloud.backup.format.DirectoryBackupStore;
import io.cyxcloud.backup.format.LogBackup;
import io.cyxcloud.backup.format.core.LogId;
import io.cyxcloud.backup.format.core.StepManifest;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LoggedObjectsTest {
    private final List<String> lines = new ArrayList<>();

    @Test
    void anAbsentBackupIsNoFailure(@TempDir Path directory) throws IOException {
        try (var logged = LoggedObjects.read(new DirectoryBackupStore(directory), lines::add)) {
            assertThat(logged.hasFailed()).isFalse();
        }
        assertThat(lines.getLast()).contains("no backup");
    }

    @Test
    void anUnreadableBackupIsAFailure(@TempDir Path directory) throws IOException {
        BackupStore store = new DirectoryBackupStore(directory);
        BackupStore files = new LogBackup(store, new LogId(0, "a")).files();
        assertThat(files.create("steps/" + StepManifest.manifestName(1), new byte[9])).isTrue();

        try (var logged = LoggedObjects.read(store, lines::add)) {
            assertThat(logged.hasFailed()).isTrue();
        }
        assertThat(lines.getLast()).contains("cannot read", "inlineSizeMax", "copies", "Purged");
    }
}
