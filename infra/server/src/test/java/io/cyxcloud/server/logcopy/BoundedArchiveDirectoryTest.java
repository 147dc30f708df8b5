package io.cyxcloud.server.logcopy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BoundedArchiveDirectoryTest {
    @Test
    void countsExistingExportsTowardLimit(@TempDir Path directory) throws IOException {
        assertThat(new BoundedArchiveDirectory(directory, "old", 10).create("a", new byte[4]))
                .isTrue();
        BoundedArchiveDirectory archive = new BoundedArchiveDirectory(directory, "new", 10);
        assertThat(archive.create("a", new byte[6])).isTrue();
        assertThatThrownBy(() -> archive.create("b", new byte[1]))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("node.logCopyMax");
        assertThat(archive.find("b")).isEmpty();
        assertThat(archive.find("a")).isPresent();
    }
}
