package io.cyxcloud.backup.format;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cyxcloud.ingest.keys.FileKeyProvider;
import io.cyxcloud.runtime.error.OperatorException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class EncryptedBackupStoreTest {
    private static final byte[] CONTENT = "a secret key name".getBytes(StandardCharsets.UTF_8);

    @TempDir private Path directory;

    @Test
    void storesNoPlaintextAndWritesOnce() throws IOException {
        BackupStore store = store("own");
        assertThat(store.create("a", CONTENT)).isTrue();
        assertThat(store.create("a", new byte[1])).isFalse();

        assertThat(store.find("a")).hasValue(CONTENT);
        assertThat(store.find("b")).isEmpty();
        assertThat(directory.resolve("a"))
                .content(StandardCharsets.ISO_8859_1)
                .doesNotContain("secret");
    }

    @Test
    void storesEmptyAndLargeFiles() throws IOException {
        for (int size : new int[] {0, 1 << 20}) {
            assertThat(store("own").create("f" + size, new byte[size])).isTrue();
            assertThat(store("own").find("f" + size)).hasValue(new byte[size]);
        }
    }

    @Test
    void everyChangeIsDamageButAWrongKeyIsNot() throws IOException {
        BackupStore store = store("own");
        assertThat(store.create("a", CONTENT)).isTrue();
        assertThatThrownBy(() -> store("other").find("a")).isInstanceOf(IOException.class);
        Files.copy(directory.resolve("a"), directory.resolve("b"));
        assertThatThrownBy(() -> store.find("b")).hasMessageContaining("renamed");

        byte[] intact = Files.readAllBytes(directory.resolve("a"));
        for (int at = 0; at < intact.length; at++) {
            byte[] flipped = intact.clone();
            flipped[at] ^= 1;
            for (byte[] damaged : List.of(flipped, Arrays.copyOf(intact, at))) {
                Files.write(directory.resolve("a"), damaged);
                assertThatThrownBy(() -> store.find("a")).isInstanceOf(OperatorException.class);
            }
        }
    }

    @Test
    void listsFilesBehindLinks() throws IOException {
        assertThat(store("own").create("real/logs/a", CONTENT)).isTrue();
        Path link = Files.createSymbolicLink(directory.resolve("link"), Path.of("real"));

        assertThat(new DirectoryBackupStore(link).list("")).containsExactly("logs/a");
    }

    private BackupStore store(String key) throws IOException {
        return new EncryptedBackupStore(
                new DirectoryBackupStore(directory), FileKeyProvider.open(directory.resolve(key)));
    }
}
