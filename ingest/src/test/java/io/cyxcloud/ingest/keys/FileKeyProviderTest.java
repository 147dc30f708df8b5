package io.cyxcloud.ingest.keys;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cyxcloud.events.object.ObjectBody;
import io.cyxcloud.events.value.Bytes;
import io.cyxcloud.events.value.WrappedKey;
import io.cyxcloud.ingest.InlineBodies;
import io.cyxcloud.ingest.crypto.DataKey;
import io.cyxcloud.ingest.error.IngestException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FileKeyProviderTest {
    @TempDir private Path directory;

    private Path file() {
        return directory.resolve("kek");
    }

    @Test
    void unwrapsAfterRestart() throws IOException {
        WrappedKey wrapped;
        byte[] content;
        try (DataKey key = DataKey.generate()) {
            content = key.getEncoded();
            wrapped = FileKeyProvider.open(file()).wrap(key);
        }
        try (DataKey again = FileKeyProvider.open(file()).unwrap(wrapped)) {
            assertThat(again.getEncoded()).isEqualTo(content);
        }
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file())))
                .isEqualTo("rw-------");
        try (Stream<Path> files = Files.list(directory)) {
            assertThat(files).containsExactly(file());
        }
    }

    @Test
    void concurrentCreatorsGetSameKey() throws Exception {
        try (var threads = Executors.newFixedThreadPool(8)) {
            Callable<FileKeyProvider> open = () -> FileKeyProvider.open(file());
            List<Future<FileKeyProvider>> all =
                    threads.invokeAll(java.util.Collections.nCopies(8, open));
            WrappedKey wrapped = all.getFirst().get().wrap(DataKey.generate());
            for (Future<FileKeyProvider> one : all) {
                one.get().unwrap(wrapped).close();
            }
        }
    }

    @Test
    void rejectsGroupReadableAndDamagedFiles() throws IOException {
        FileKeyProvider.open(file());
        Files.setPosixFilePermissions(file(), PosixFilePermissions.fromString("rw-r-----"));
        assertThatThrownBy(() -> FileKeyProvider.open(file()))
                .isInstanceOf(IngestException.class)
                .hasMessageContaining("mode 600");
        Files.setPosixFilePermissions(file(), PosixFilePermissions.fromString("rw-------"));
        String line = Files.readString(file());
        char other = line.charAt(line.length() - 2) == '0' ? '1' : '0';
        Files.writeString(file(), line.substring(0, line.length() - 2) + other + "\n");
        assertThatThrownBy(() -> FileKeyProvider.open(file()))
                .isInstanceOf(IngestException.class)
                .hasMessageContaining("is not a key file");
        Files.writeString(file(), line.replace("cyx-kek-1", "cyx-kek-3"));
        assertThatThrownBy(() -> FileKeyProvider.open(file()))
                .hasMessageContaining("is not a key file");
        Files.writeString(file(), "cyx-kek-99 three other fields\n");
        assertThatThrownBy(() -> FileKeyProvider.open(file()))
                .hasMessageContaining("needs a newer version");
    }

    @Test
    void rejectsForeignAndDamagedWrappedKeys() throws IOException {
        FileKeyProvider one = FileKeyProvider.open(file());
        FileKeyProvider two = FileKeyProvider.open(directory.resolve("other"));
        WrappedKey wrapped = one.wrap(DataKey.generate());
        assertThatThrownBy(() -> two.unwrap(wrapped)).isInstanceOf(IngestException.class);
        byte[] damaged = wrapped.wrapped().toArray();
        damaged[20] ^= 1;
        var other = new WrappedKey(wrapped.kekId(), Bytes.copyOf(damaged), wrapped.noncePrefix());
        assertThatThrownBy(() -> one.unwrap(other)).isInstanceOf(IngestException.class);
    }

    @Test
    void closedKeyCannotBeRead() {
        DataKey key = DataKey.generate();
        key.close();
        assertThatThrownBy(key::getEncoded).isInstanceOf(IllegalStateException.class);
    }

    @Test
    void inlineBodiesRoundTripAndDetectDamage() throws IOException {
        InlineBodies bodies = new InlineBodies(FileKeyProvider.open(file()));
        for (int size : new int[] {0, 1, 16 << 10, 64 << 10}) {
            byte[] body = new byte[size];
            java.util.Arrays.fill(body, (byte) size);
            ObjectBody.Inline encrypted = bodies.encrypt(body);
            assertThat(bodies.decrypt(encrypted)).isEqualTo(body);
            byte[] damaged = encrypted.ciphertext().toArray();
            damaged[damaged.length / 2] ^= 1;
            var bad = new ObjectBody.Inline(encrypted.key(), Bytes.copyOf(damaged), size);
            assertThatThrownBy(() -> bodies.decrypt(bad)).isInstanceOf(IngestException.class);
        }
    }
}
