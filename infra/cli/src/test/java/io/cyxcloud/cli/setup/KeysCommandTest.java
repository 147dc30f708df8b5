package io.cyxcloud.cli.setup;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.cli.CyxCloud;
import io.cyxcloud.events.value.WrappedKey;
import io.cyxcloud.ingest.crypto.DataKey;
import io.cyxcloud.ingest.keys.FileKeyProvider;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

class KeysCommandTest {
    @TempDir private Path directory;
    private final StringWriter errors = new StringWriter();

    private int run(String... arguments) {
        CommandLine line = CyxCloud.commandLineFor(arguments);
        line.setErr(new PrintWriter(errors, true));
        return line.execute(arguments);
    }

    private Path secret(String name, String text) throws IOException {
        Path file = Files.writeString(directory.resolve(name), text);
        return Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"));
    }

    @Test
    void wrappedKeySurvivesLockAndUnlock() throws IOException {
        Path file = directory.resolve("master.key");
        WrappedKey wrapped = FileKeyProvider.open(file).wrap(DataKey.generate());
        Path passphrase = secret("passphrase", "a passphrase of some length\n");
        String[] lock = {
            "keys", "passphrase", "--key-file", file.toString(), "--new", passphrase.toString()
        };
        assertThat(run(lock)).as(errors.toString()).isZero();
        FileKeyProvider.open(file, passphrase).unwrap(wrapped).close();
        assertThat(run(lock)).isEqualTo(1);
        assertThat(errors.toString()).contains("is locked");
        String[] unlock = {
            "keys",
            "passphrase",
            "--remove",
            "--key-file",
            file.toString(),
            "--current",
            passphrase.toString()
        };
        assertThat(run("keys", "passphrase", "--key-file", file.toString())).isEqualTo(1);
        assertThat(errors.toString()).contains("either --new or --remove");
        assertThat(run(unlock)).as(errors.toString()).isZero();
        FileKeyProvider.open(file).unwrap(wrapped).close();
    }

    @Test
    @Tag("faults") // Only root can give a file away.
    void rootDoesNotTakeOverAnotherUsersSecrets() throws IOException {
        assertThat(run("init", "--dir=" + directory)).isZero();
        try (var entries = Files.walk(directory)) {
            for (Path entry : entries.toList()) {
                Files.setAttribute(entry, "unix:uid", 65_534);
            }
        }
        for (String command :
                List.of(
                        "init --dir=%s gateway:g",
                        "init --dir=%s/new",
                        "keys escrow --key-file=%s/keys/master.key --to=%<s/shares",
                        "role gateway --log-file=%s/new/gateway.log",
                        "keys rotate --key-file=%s/keys/master.key",
                        "pki issue --dir=%s/pki --role=gateway --name=g")) {
            errors.getBuffer().setLength(0);
            assertThat(run(command.formatted(directory).split(" ")))
                    .as(errors::toString)
                    .isEqualTo(1);
            assertThat(errors.toString()).contains("run the command as that user");
        }
    }

    /** Deletes the key file and recovers it from three shares. */
    @Test
    void recoversAllKeysFromShares() throws IOException {
        String file = directory.resolve("master.key").toString();
        FileKeyProvider.open(Path.of(file));
        String passphrase = secret("passphrase", "a passphrase of some length").toString();
        assertThat(run("keys", "passphrase", "--key-file", file, "--new", passphrase)).isZero();
        String[] opened = {"--key-file", file, "--current", passphrase};
        assertThat(run(keys("create", opened, "tenant"))).as(errors.toString()).isZero();
        assertThat(run(keys("rotate", opened))).isZero();
        assertThat(run(keys("rotate", opened, "tenant", "--after", "1h"))).isZero();
        FileKeyProvider before = FileKeyProvider.open(Path.of(file), Path.of(passphrase));
        WrappedKey own = before.wrap(DataKey.generate());
        WrappedKey named = before.named("tenant", "").wrap(DataKey.generate());
        Path shares = directory.resolve("shares");
        assertThat(run(keys("escrow", opened, "--to", shares.toString())))
                .as(errors.toString())
                .isZero();

        Files.delete(Path.of(file));
        String[] recover = {
            "keys",
            "recover",
            "--key-file",
            file,
            shares.resolve("share-5").toString(),
            shares.resolve("share-1").toString(),
            shares.resolve("share-3").toString()
        };
        assertThat(run(Arrays.copyOf(recover, 6))).isEqualTo(1);
        assertThat(errors.toString()).contains("only 2 distinct shares were given: 3 are needed");
        assertThat(run(recover)).as(errors.toString()).isZero();
        FileKeyProvider after = FileKeyProvider.open(Path.of(file));
        after.unwrap(own).close();
        after.named("tenant", "").unwrap(named).close();
        assertThat(run("keys", "--key-file", file)).isZero();
        assertThat(run("keys", "update", "--status=disabled", "--key-file", file, "nobody"))
                .isEqualTo(1);
        assertThat(errors.toString()).contains("key nobody does not exist");
    }

    private static String[] keys(String verb, String[] opened, String... more) {
        return Stream.of(new String[] {"keys", verb}, opened, more)
                .flatMap(Stream::of)
                .toArray(String[]::new);
    }

    @Test
    void reportsWrongPassphraseOrMissingFileInOneLine() throws IOException {
        Path file = directory.resolve("master.key");
        Path passphrase = secret("passphrase", "a passphrase of some length");
        assertThat(
                        run(
                                "keys",
                                "passphrase",
                                "--key-file",
                                file.toString(),
                                "--new",
                                passphrase.toString()))
                .isEqualTo(1);
        assertThat(errors.toString()).contains("does not exist").hasLineCount(1);
        FileKeyProvider.open(file, passphrase);
        Path other = secret("other", "some other passphrase");
        assertThat(
                        run(
                                "keys",
                                "passphrase",
                                "--remove",
                                "--key-file",
                                file.toString(),
                                "--current",
                                other.toString()))
                .isEqualTo(1);
        assertThat(errors.toString()).contains("wrong passphrase for").hasLineCount(2);
    }
}
