package io.cyxcloud.repair.streams;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StoredTasksTest {
    @Test
    void allTasksAreDeletedButNotTheLock(@TempDir Path state) throws IOException {
        Files.createFile(Files.createDirectories(state.resolve("0_0/rocksdb")).resolve("CURRENT"));
        Path clean =
                Files.createFile(
                        Files.createDirectory(state.resolve("0_1")).resolve(".checkpoint"));
        Path lock = Files.createFile(state.resolve(".lock"));

        StoredTasks.delete(state);

        assertThat(state.resolve("0_0")).doesNotExist();
        assertThat(clean).doesNotExist();
        assertThat(lock).exists();
    }
}
