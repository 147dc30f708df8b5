package io.cyxcloud.events.file;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests atomicity and permissions. {@code ServerFaultsIT} checks durability on ext4. */
class DurableFilesTest {
    @Test
    void replacesContentAndKeepsSecretsPrivate(@TempDir Path root) throws IOException {
        Path directory = DurableFiles.createDirectories(root.resolve("a/b"));
        Path file = directory.resolve("secret");

        DurableFiles.replace(file, "a longer first version");
        DurableFiles.replace(file, "second", DurableFiles.OWNER_ONLY);
        DurableFiles.syncTree(root);

        assertThat(file).hasContent("second");
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
                .isEqualTo("rw-------");
        assertThat(list(directory)).containsExactly(file);
    }

    @Test
    void createNeverReplacesAFile(@TempDir Path root) throws IOException {
        Path file = root.resolve("once");

        assertThat(DurableFiles.create(file, "first".getBytes(UTF_8))).isTrue();
        assertThat(DurableFiles.create(file, "second".getBytes(UTF_8))).isFalse();

        assertThat(file).hasContent("first");
        assertThat(list(root)).containsExactly(file);
    }

    @Test
    void aFailedReplaceLeavesNoTemporaryFile(@TempDir Path root) throws IOException {
        Path directory = Files.createDirectory(root.resolve("taken"));

        assertThatIOException().isThrownBy(() -> DurableFiles.replace(directory, "text"));

        assertThat(list(root)).containsExactly(directory);
    }

    private static List<Path> list(Path directory) throws IOException {
        try (Stream<Path> entries = Files.list(directory)) {
            return entries.toList();
        }
    }
}
