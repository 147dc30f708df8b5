package io.cyxcloud.runtime.process;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DirectoryTreeTest {
    @Test
    @Tag("faults") // Only root can give a file away.
    void rootDoesNotTakeOverAnotherUsersState(@TempDir Path state) throws IOException {
        Files.setAttribute(Files.createDirectory(state.resolve("stores")), "unix:uid", 65_534);
        assertThatThrownBy(() -> DirectoryTree.createForState(state))
                .hasMessageContaining("run the command as that user");
    }
}
