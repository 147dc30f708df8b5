package io.cyxcloud.runtime.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DirectoryTreeTest {
    @Test
    void twoDotsAfterALinkLeadToTheParentOfItsTarget(@TempDir Path root) throws IOException {
        Path target = Files.createDirectories(root.resolve("a/b"));
        Path link = Files.createSymbolicLink(root.resolve("link"), target);
        assertThat(DirectoryTree.absolute(link.resolve("./../new")))
                .isEqualTo(target.toRealPath().resolveSibling("new"));
        assertThat(DirectoryTree.absolute(link.resolve("absent/../new")))
                .isEqualTo(link.resolve("new"));
        Files.delete(target);
        assertThat(DirectoryTree.absolute(link.resolve("../new")))
                .isEqualTo(link.resolve("../new"));
    }

    @Test
    @Tag("faults") // Only root can give a file away.
    void rootDoesNotTakeOverAnotherUsersState(@TempDir Path state) throws IOException {
        Files.setAttribute(Files.createDirectory(state.resolve("stores")), "unix:uid", 65_534);
        assertThatThrownBy(() -> DirectoryTree.createForState(state))
                .hasMessageContaining("run the command as that user");
    }
}
