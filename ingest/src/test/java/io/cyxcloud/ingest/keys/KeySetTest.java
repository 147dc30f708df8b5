package io.cyxcloud.ingest.keys;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cyxcloud.events.value.WrappedKey;
import io.cyxcloud.ingest.crypto.DataKey;
import io.cyxcloud.ingest.crypto.KeyProvider;
import io.cyxcloud.ingest.error.IngestException;
import io.cyxcloud.ingest.error.IngestException.Kind;
import io.cyxcloud.testkit.Seeds;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.function.UnaryOperator;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests named keys, their versions, and the data keys that they wrap. */
class KeySetTest {
    @TempDir private Path directory;
    private Path file;

    @BeforeEach
    void createKeyFile() throws IOException {
        file = directory.resolve("kek");
        FileKeyProvider.open(file);
    }

    private void change(UnaryOperator<KeySet> change) throws IOException {
        KeyFile.change(file, null, change);
    }

    private static void assertRejected(Kind kind, ThrowingCallable call) {
        assertThatThrownBy(call)
                .isInstanceOfSatisfying(
                        IngestException.class, e -> assertThat(e.kind()).isEqualTo(kind));
    }

    private static WrappedKey wrap(KeyProvider keys) {
        try (DataKey key = DataKey.generate()) {
            return keys.wrap(key);
        }
    }

    @Test
    void runningProviderWrapsWithNewestVersionAndUnwrapsWithAll() throws IOException {
        FileKeyProvider running = FileKeyProvider.open(file);
        WrappedKey first = wrap(running);
        change(keys -> keys.rotate(KeySet.MASTER, 0));
        WrappedKey second = wrap(FileKeyProvider.open(file));
        assertThat(second.kekId()).isNotEqualTo(first.kekId());
        running.unwrap(second).close(); // found immediately, although the file was just polled
        assertThat(wrap(running).kekId()).isEqualTo(second.kekId());
        running.unwrap(first).close();
        FileKeyProvider.open(file).unwrap(first).close();
    }

    @Test
    void aDestroyedVersionIsGoneAndItsRewrappedKeysRemain() throws IOException {
        WrappedKey old = wrap(FileKeyProvider.open(file));
        change(keys -> keys.rotate(KeySet.MASTER, 5_000));
        FileKeyProvider before = FileKeyProvider.open(file);
        WrappedKey rewrapped = before.rewrap(old);
        assertRejected(Kind.KEY, () -> change(keys -> keys.destroy(old.kekId(), 4_999)));
        assertRejected(Kind.KEY, () -> change(keys -> keys.destroy(rewrapped.kekId(), 9_000)));
        byte[] expected;
        try (DataKey key = before.unwrap(old)) {
            expected = key.getEncoded();
        }

        change(keys -> keys.destroy(old.kekId(), 5_000));

        FileKeyProvider after = FileKeyProvider.open(file);
        assertThat(after.isDestroyed(old.kekId())).isTrue();
        assertThatThrownBy(() -> after.unwrap(old)).hasMessageContaining("was destroyed");
        assertThat(rewrapped.noncePrefix()).isEqualTo(old.noncePrefix());
        try (DataKey key = after.unwrap(rewrapped)) {
            assertThat(key.getEncoded()).isEqualTo(expected);
        }
    }

    @Test
    void aVersionRetiresWhenAnyLaterOneBecomesActive() throws IOException {
        KeySet keys =
                KeyFile.read(file, null).rotate(KeySet.MASTER, 9_000).rotate(KeySet.MASTER, 5_000);

        assertThat(keys.retired(4_999)).isEmpty();
        assertThat(keys.retired(5_000))
                .extracting(KeySet.RetiredVersion::fromMs)
                .containsExactly(0L, 9_000L);
        assertThat(keys.retired(5_000)).allMatch(version -> version.untilMs() == 5_000);
    }

    @Test
    void newVersionWrapsOnlyAfterActivationTime() throws IOException {
        KeySet before = KeyFile.read(file, null);
        KeySet after = before.rotate(KeySet.MASTER, 5_000);
        String old = before.versionForWrapping(KeySet.MASTER, 0).id();
        assertThat(after.versionForWrapping(KeySet.MASTER, 4_999).id()).isEqualTo(old);
        assertThat(after.versionForWrapping(KeySet.MASTER, 5_000).id())
                .isNotEqualTo(old)
                .isEqualTo(after.newestMaster().id());
        assertThat(after.versionForUnwrapping(KeySet.MASTER, after.newestMaster().id()))
                .isNotNull();
    }

    @Test
    void namedKeysAreIsolatedFromEachOtherAndFromMaster() throws IOException {
        change(keys -> keys.create("tenant-a", 0).create("arn:aws:kms:x:1:key/b", 0));
        FileKeyProvider keys = FileKeyProvider.open(file);
        KeyProvider a = keys.named("tenant-a", "");
        WrappedKey wrapped = wrap(a);
        a.unwrap(wrapped).close();
        assertRejected(Kind.KEY, () -> keys.unwrap(wrapped));
        assertRejected(Kind.KEY, () -> keys.named("arn:aws:kms:x:1:key/b", "").unwrap(wrapped));
        assertRejected(Kind.KEY, () -> keys.named("tenant-a", "e30=").unwrap(wrapped));
        assertRejected(Kind.NO_SUCH_KEY, () -> keys.named("tenant-c", ""));
    }

    @Test
    void aDisabledKeyNeitherWrapsNorUnwrapsUntilItIsEnabled() throws IOException {
        change(keys -> keys.create("k", 0));
        KeyProvider before = FileKeyProvider.open(file).named("k", "");
        WrappedKey wrapped = wrap(before);
        change(keys -> keys.enable("k", false));
        assertRejected(Kind.KEY_DISABLED, () -> FileKeyProvider.open(file).named("k", ""));
        change(keys -> keys.enable("k", true));
        FileKeyProvider.open(file).named("k", "").unwrap(wrapped).close();
        assertRejected(Kind.KEY, () -> change(keys -> keys.enable(KeySet.MASTER, false)));
        assertRejected(Kind.KEY, () -> change(keys -> keys.create("k", 0)));
        assertRejected(Kind.KEY, () -> change(keys -> keys.create("with blank", 0)));
        assertRejected(Kind.NO_SUCH_KEY, () -> change(keys -> keys.rotate("other", 0)));
    }

    @Test
    void passphraseLocksAllKeysAndDamageIsDetected() throws IOException {
        change(keys -> keys.create("k", 0));
        WrappedKey wrapped = wrap(FileKeyProvider.open(file).named("k", ""));
        Path passphrase = directory.resolve("passphrase");
        Files.writeString(passphrase, "correct horse battery");
        Files.setPosixFilePermissions(passphrase, PosixFilePermissions.fromString("rw-------"));
        try (Passphrase next = Passphrase.read(passphrase)) {
            KeyFile.lock(file, null, next);
            KeyFile.change(file, next, keys -> keys.rotate(KeySet.MASTER, 0).rotate("k", 0));
        }
        assertRejected(Kind.KEY, () -> FileKeyProvider.open(file));
        FileKeyProvider.open(file, passphrase).named("k", "").unwrap(wrapped).close();
        String text = Files.readString(file);
        assertThat(text).hasLineCount(2).startsWith("cyx-kek-2 ");
        char last = text.charAt(text.length() - 2);
        Files.writeString(
                file, text.substring(0, text.length() - 2) + (last == '0' ? '1' : '0') + "\n");
        assertRejected(Kind.KEY, () -> FileKeyProvider.open(file, passphrase));
    }

    @Test
    void unusableFileKeepsPreviousKeys() throws IOException {
        FileKeyProvider running = FileKeyProvider.open(file);
        WrappedKey wrapped = wrap(running);
        Files.writeString(file, "nonsense");
        assertRejected(
                Kind.KEY,
                () ->
                        running.unwrap(
                                new WrappedKey("x", wrapped.wrapped(), wrapped.noncePrefix())));
        running.unwrap(wrapped).close();
        Files.delete(file);
        assertRejected(
                Kind.KEY,
                () ->
                        running.unwrap(
                                new WrappedKey("x", wrapped.wrapped(), wrapped.noncePrefix())));
        running.unwrap(wrapped).close();
    }

    @Test
    void threeOfFiveSharesRecoverKeysButTwoDoNot() throws IOException {
        change(keys ->
                keys.create("k", 0).rotate("k", 0).rotate(KeySet.MASTER, 0).create("off", 0));
        change(keys -> keys.enable("off", false));
        WrappedKey master = wrap(FileKeyProvider.open(file));
        WrappedKey named = wrap(FileKeyProvider.open(file).named("k", "context"));
        List<String> shares =
                new java.util.ArrayList<>(KeyShares.split(KeyFile.read(file, null), 5, 3));
        Collections.shuffle(shares, new Random(Seeds.next()));
        Path again = directory.resolve("again");
        KeyFile.restore(again, KeyShares.join(shares.subList(0, 3)), null);
        FileKeyProvider recovered = FileKeyProvider.open(again);
        recovered.unwrap(master).close();
        recovered.named("k", "context").unwrap(named).close();
        assertRejected(Kind.KEY_DISABLED, () -> recovered.named("off", ""));
        assertThat(KeyShares.join(shares).summaries())
                .isEqualTo(KeyFile.read(file, null).summaries());

        assertRejected(Kind.KEY, () -> KeyShares.join(shares.subList(0, 2)));
        assertRejected(
                Kind.KEY,
                () -> KeyShares.join(List.of(shares.get(0), shares.get(1), shares.get(1))));
        // Forging a threshold of two does not recover the keys either.
        List<String> two = shares.subList(0, 2).stream().map(KeySetTest::withThresholdTwo).toList();
        assertRejected(Kind.KEY, () -> KeyShares.join(two));
        assertRejected(Kind.KEY, () -> KeyShares.join(List.of(shares.get(0).replace(' ', 'x'))));
        List<String> others = KeyShares.split(KeyFile.read(file, null), 5, 3);
        assertRejected(
                Kind.KEY,
                () -> KeyShares.join(List.of(shares.get(0), shares.get(1), others.get(2))));
        assertRejected(Kind.KEY, () -> KeyShares.split(KeyFile.read(file, null), 5, 6));
        assertRejected(Kind.KEY, () -> KeyFile.restore(again, KeyShares.join(shares), null));
    }

    private static String withThresholdTwo(String share) {
        String[] words = share.split(" ", -1);
        String line = String.join(" ", words[0], words[1], "2", words[3], words[4]);
        return line + " " + KeyShares.checksum(line);
    }
}
