package io.cyxcloud.ingest.keys;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cyxcloud.events.value.WrappedKey;
import io.cyxcloud.ingest.crypto.DataKey;
import io.cyxcloud.ingest.error.IngestException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class KeyFileTest {
    @TempDir private Path directory;
    private Path file;

    @BeforeEach
    void setUp() {
        file = directory.resolve("kek");
    }

    private Path passphraseFile(String text) throws IOException {
        Path path = directory.resolve("passphrase-" + text.strip().hashCode());
        Files.writeString(path, text);
        Files.setPosixFilePermissions(path, PosixFilePermissions.fromString("rw-------"));
        return path;
    }

    private Passphrase passphrase(String text) throws IOException {
        return Passphrase.read(passphraseFile(text));
    }

    private static void assertRejected(ThrowingCallable call, String message) {
        assertThatThrownBy(call)
                .isInstanceOfSatisfying(
                        IngestException.class,
                        e -> assertThat(e.kind()).isEqualTo(IngestException.Kind.KEY))
                .hasMessageContaining(message);
    }

    @Test
    void lockedFileRequiresItsPassphrase() throws IOException {
        WrappedKey wrapped;
        byte[] content;
        try (DataKey key = DataKey.generate()) {
            content = key.getEncoded();
            wrapped =
                    FileKeyProvider.open(file, passphraseFile("correct horse battery\n")).wrap(key);
        }
        assertThat(Files.readString(file)).startsWith("cyx-kek-2 ").contains(" m=65536,t=3,p=4 ");
        Path again = passphraseFile("correct horse battery");
        try (DataKey key = FileKeyProvider.open(file, again).unwrap(wrapped)) {
            assertThat(key.getEncoded()).isEqualTo(content);
        }
        assertRejected(
                () -> FileKeyProvider.open(file, passphraseFile("another passphrase")),
                "wrong passphrase for");
        assertRejected(() -> FileKeyProvider.open(file), "is locked");
    }

    @Test
    void keySurvivesLockRelockAndUnlock() throws IOException {
        FileKeyProvider before = FileKeyProvider.open(file);
        WrappedKey wrapped = before.wrap(DataKey.generate());
        KeyFile.lock(file, null, passphrase("the first passphrase"));
        assertRejected(() -> KeyFile.lock(file, null, passphrase("the second one")), "is locked");
        KeyFile.lock(file, passphrase("the first passphrase"), passphrase("the second one"));
        FileKeyProvider.open(file, passphraseFile("the second one")).unwrap(wrapped).close();
        KeyFile.unlock(file, passphrase("the second one"));
        FileKeyProvider.open(file).unwrap(wrapped).close();
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
                .isEqualTo("rw-------");
        assertRejected(
                () -> FileKeyProvider.open(file, passphraseFile("the second one")),
                "is not locked");
    }

    @Test
    void detectsTamperingWithAnyField() throws IOException {
        FileKeyProvider.open(file, passphraseFile("correct horse battery"));
        String[] fields = Files.readString(file).strip().split(" ");
        for (int i = 0; i < fields.length; i++) {
            String[] changed = fields.clone();
            char last = changed[i].charAt(changed[i].length() - 1);
            changed[i] =
                    changed[i].substring(0, changed[i].length() - 1) + (last == '1' ? '2' : '1');
            Files.writeString(file, String.join(" ", changed));
            assertThatThrownBy(() ->
                            FileKeyProvider.open(file, passphraseFile("correct horse battery")))
                    .as("field " + i)
                    .isInstanceOf(IngestException.class);
        }
        Files.writeString(file, String.join(" ", fields).replace("m=65536", "m=9999999"));
        assertRejected(
                () -> FileKeyProvider.open(file, passphraseFile("correct horse battery")),
                "is not a key file");
    }

    /** The file was generated with Python's Argon2id, HKDF and AES-GCM. */
    @Test
    void readsFileFromIndependentImplementation() throws IOException {
        Files.writeString(
                file,
                "cyx-kek-2 file-a3a295a1d59e9304 argon2id m=64,t=1,p=1 "
                        + "000102030405060708090a0b0c0d0e0f 000102030405060708090a0b"
                        + "7922b676fb7d034451196801345c4e22c90291af7cee7a82ddc55bd3315e6ad5"
                        + "cc68dca33b6bc6c25d22a00f17bf83db\n");
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"));
        try (Passphrase passphrase = passphrase("correct horse battery")) {
            DataKey key = KeyFile.read(file, passphrase).newestMaster().key();
            assertThat(key.getEncoded()).containsOnly(7).hasSize(DataKey.KEY_BYTES);
        }
    }

    @Test
    void rejectsShortLongAndWorldReadablePassphrases() throws IOException {
        assertRejected(() -> passphrase("short\n"), "12 to 1024 bytes");
        assertRejected(() -> passphrase("x".repeat(1025)), "12 to 1024 bytes");
        Path open = passphraseFile("correct horse battery");
        Files.setPosixFilePermissions(open, PosixFilePermissions.fromString("rw-r--r--"));
        assertRejected(() -> Passphrase.read(open), "mode 600");
    }
}
