package io.cyxcloud.infra.command;

import io.cyxcloud.events.file.DurableFiles;
import io.cyxcloud.infra.OperatorException;
import io.cyxcloud.infra.config.ConfigValue;
import io.cyxcloud.infra.status.EventJson;
import io.cyxcloud.ingest.IngestException;
import io.cyxcloud.ingest.seal.KeyFile;
import io.cyxcloud.ingest.seal.KeySet;
import io.cyxcloud.ingest.seal.KeyShares;
import io.cyxcloud.ingest.seal.Passphrase;
import io.cyxcloud.ingest.seal.TransitLock;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The file with the keys that wrap data keys. */
@Command(name = "keys", description = "Create, rotate, lock, split and recover the master keys.")
public final class KeysCommand {
    /** Which file, and what opens it. */
    static final class KeyOption {
        @Option(
                names = "--key-file",
                paramLabel = "FILE",
                defaultValue = "data/keys/master.key",
                description = "The key file (default: ${DEFAULT-VALUE}).")
        private Path file = Path.of("");

        @Option(
                names = "--current",
                paramLabel = "FILE",
                description = "File with the passphrase that locks it now.")
        private @Nullable Path current;

        private <T> T open(Step<T> step) throws IOException {
            try (Passphrase now = current == null ? null : Passphrase.read(current)) {
                return step.make(now);
            } catch (NoSuchFileException e) {
                throw new OperatorException(e.getFile() + " is not there", e);
            } catch (IngestException e) {
                throw new OperatorException(String.valueOf(e.getMessage()), e);
            }
        }

        private void change(UnaryOperator<KeySet> change) throws IOException {
            var _ = open(now -> KeyFile.change(file, now, change));
        }
    }

    private interface Step<T> {
        T make(@Nullable Passphrase current) throws IOException;
    }

    @Command(name = "list", description = "The keys by name, without what is secret of them.")
    int list(
            @Mixin KeyOption key,
            @Option(names = "--json", description = "A JSON object a line.") boolean json)
            throws IOException {
        KeySet keys = key.open(now -> KeyFile.read(key.file, now));
        if (json) {
            System.out.print(EventJson.lines(keys.summaries()));
            return 0;
        }
        System.out.printf("%-40s %8s  %-24s %s%n", "KEY", "VERSIONS", "NEWEST SINCE", "STATE");
        for (KeySet.Summary one : keys.summaries()) {
            System.out.printf(
                    "%-40s %8d  %-24s %s%n",
                    one.name(),
                    one.versionCount(),
                    one.fromMs() == 0 ? "the beginning" : Instant.ofEpochMilli(one.fromMs()),
                    one.enabled() ? "enabled" : "disabled");
        }
        return 0;
    }

    @Command(name = "create", description = "Make a key that clients may name (SSE-KMS).")
    int create(@Mixin KeyOption key, @Parameters(paramLabel = "NAME") String name)
            throws IOException {
        key.change(keys -> keys.create(name, System.currentTimeMillis()));
        System.out.println("created " + name);
        return 0;
    }

    @Command(
            name = "rotate",
            description =
                    "Make a new version of a key. New objects use it; old ones stay as they are and"
                            + " readable.")
    int rotate(
            @Mixin KeyOption key,
            @Option(
                            names = "--after",
                            paramLabel = "TIME",
                            defaultValue = "0s",
                            description =
                                    "Use it only after this time, such as 1h: until then bring the"
                                            + " file to every gateway.")
                    String after,
            @Parameters(
                            paramLabel = "NAME",
                            arity = "0..1",
                            defaultValue = KeySet.OWN,
                            description = "The key (default: ${DEFAULT-VALUE}, the cluster's own).")
                    String name)
            throws IOException {
        Instant from = Instant.now().plus(delay(after));
        key.change(keys -> keys.rotate(name, from.toEpochMilli()));
        System.out.println("rotated " + name + "; the new version is used from " + from);
        return 0;
    }

    private static Duration delay(String text) {
        try {
            return ConfigValue.duration(text);
        } catch (IllegalArgumentException e) {
            throw new OperatorException("--after " + text + ": expected such as 10m or 1h", e);
        }
    }

    @Command(
            name = "disable",
            description = "Let nobody read or write what a key protects, until it is enabled.")
    int disable(@Mixin KeyOption key, @Parameters(paramLabel = "NAME") String name)
            throws IOException {
        key.change(keys -> keys.enable(name, false));
        System.out.println("disabled " + name);
        return 0;
    }

    @Command(name = "enable", description = "Let a disabled key be used again.")
    int enable(@Mixin KeyOption key, @Parameters(paramLabel = "NAME") String name)
            throws IOException {
        key.change(keys -> keys.enable(name, true));
        System.out.println("enabled " + name);
        return 0;
    }

    @Command(
            name = "lock",
            description =
                    "Lock the file with a passphrase (Argon2id), or change its passphrase. The keys"
                            + " stay the same.")
    int lock(
            @Mixin KeyOption key,
            @Option(
                            names = "--passphrase",
                            paramLabel = "FILE",
                            required = true,
                            description = "File, mode 600, with the passphrase.")
                    Path next)
            throws IOException {
        var _ =
                key.open(now -> {
                    try (Passphrase then = Passphrase.read(next)) {
                        KeyFile.lock(key.file, now, then);
                        return next;
                    }
                });
        System.out.println(
                "locked %s; gateways need ingest.keyPassphrase: %s".formatted(key.file, next));
        return 0;
    }

    @Command(
            name = "transit",
            description =
                    "Make a passphrase that nobody sees: HashiCorp Vault's transit engine keeps it.",
            footer = {
                "Then lock the key file with it. Gateways ask Vault when they start, and when the key"
                        + " file changes.",
                "Example:",
                "  cyxcloud keys transit --engine https://vault:8200/v1/transit --name cyxcloud"
                        + " --token /run/vault/token --to passphrase",
                "  cyxcloud keys lock --passphrase passphrase"
            })
    int transit(
            @Option(
                            names = "--engine",
                            required = true,
                            paramLabel = "URL",
                            description = "Where the engine is mounted.")
                    URI engine,
            @Option(
                            names = "--name",
                            required = true,
                            paramLabel = "KEY",
                            description = "The key's name there.")
                    String name,
            @Option(
                            names = "--token",
                            required = true,
                            paramLabel = "FILE",
                            description = "File with a token, where gateways have theirs, too.")
                    Path token,
            @Option(
                            names = "--to",
                            required = true,
                            paramLabel = "FILE",
                            description = "The new passphrase's file.")
                    Path file)
            throws IOException {
        if (Files.exists(file)) {
            throw new OperatorException(file + " is there already");
        }
        try {
            TransitLock.draw(engine, name, token.toAbsolutePath()).write(file);
        } catch (NoSuchFileException e) {
            throw new OperatorException(e.getFile() + " is not there", e);
        } catch (IngestException e) {
            throw new OperatorException(String.valueOf(e.getMessage()), e);
        }
        System.out.println("made " + file);
        return 0;
    }

    @Command(name = "unlock", description = "Take the lock away: the file alone gives the keys.")
    int unlock(@Mixin KeyOption key) throws IOException {
        var _ =
                key.open(now -> {
                    if (now == null) {
                        throw new OperatorException("name the passphrase's file: --current FILE");
                    }
                    KeyFile.unlock(key.file, now);
                    return now;
                });
        System.out.println("unlocked " + key.file);
        return 0;
    }

    @Command(
            name = "escrow",
            description =
                    "Write shares of all keys, for people who keep them apart. Some of them give"
                            + " the keys back, fewer say nothing.")
    int escrow(
            @Mixin KeyOption key,
            @Option(names = "--shares", defaultValue = "5", description = "How many (default: 5).")
                    int shares,
            @Option(
                            names = "--threshold",
                            defaultValue = "3",
                            description = "How many are enough (default: 3).")
                    int threshold,
            @Option(
                            names = "--to",
                            paramLabel = "FOLDER",
                            required = true,
                            description = "Where to put them, a file each.")
                    Path folder)
            throws IOException {
        List<Path> written =
                key.open(now -> {
                    List<String> lines =
                            KeyShares.split(KeyFile.read(key.file, now), shares, threshold);
                    DurableFiles.createDirectories(folder);
                    List<Path> files = new ArrayList<>();
                    for (String line : lines) {
                        Path file = folder.resolve("share-" + (files.size() + 1));
                        KeyFile.writeSecret(file, line);
                        files.add(file);
                    }
                    return files;
                });
        written.forEach(System.out::println);
        System.out.println(
                "any %d of these recover the keys of today; make new ones after `keys create` and"
                                .formatted(threshold)
                        + " `keys rotate`");
        return 0;
    }

    @Command(name = "recover", description = "Make a lost key file again, of shares.")
    int recover(
            @Option(
                            names = "--key-file",
                            paramLabel = "FILE",
                            required = true,
                            description = "The new file.")
                    Path file,
            @Option(
                            names = "--passphrase",
                            paramLabel = "FILE",
                            description = "File with a passphrase to lock it with.")
                    @Nullable Path passphrase,
            @Parameters(paramLabel = "SHARE", arity = "1..*", description = "Files with shares.")
                    List<Path> shares)
            throws IOException {
        KeyOption none = new KeyOption();
        none.current = passphrase;
        int count =
                none.open(then -> {
                    List<String> lines = new ArrayList<>();
                    for (Path share : shares) {
                        lines.add(Files.readString(share));
                    }
                    KeySet keys = KeyShares.join(lines);
                    KeyFile.restore(file, keys, then);
                    return keys.summaries().size();
                });
        System.out.println("recovered " + file + " with " + count + " keys");
        return 0;
    }
}
