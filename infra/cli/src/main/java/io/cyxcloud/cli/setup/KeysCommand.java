package io.cyxcloud.cli.setup;

import io.cyxcloud.admin.keys.KeyApi;
import io.cyxcloud.cli.options.AdminOptions;
import io.cyxcloud.cli.options.Terminal;
import io.cyxcloud.events.net.HttpUrl;
import io.cyxcloud.events.value.Plural;
import io.cyxcloud.ingest.error.IngestException;
import io.cyxcloud.ingest.keys.KeyFile;
import io.cyxcloud.ingest.keys.KeySet;
import io.cyxcloud.ingest.keys.KeyShares;
import io.cyxcloud.ingest.keys.Passphrase;
import io.cyxcloud.ingest.keys.TransitLock;
import io.cyxcloud.runtime.config.ConfigValue;
import io.cyxcloud.runtime.error.OperatorException;
import io.cyxcloud.runtime.json.EventJson;
import io.cyxcloud.runtime.process.FileOwners;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Manages the master key file, whose keys wrap the data keys. */
@Command(
        name = "keys",
        description = "List, create, rotate, destroy, lock and escrow the master keys.",
        footer = "The list does not contain key material.")
@SuppressWarnings("NullAway.Init") // picocli sets the fields
public final class KeysCommand implements Callable<Integer> {
    private static final String CLUSTER_KEY_FILE =
            "Needs a running cluster. The key file is ingest.keyFile, with ingest.keyPassphrase.";

    static final String THIS_COPY =
            "With an endpoint: accept that only the console's key file changes, unless the cluster runs 'cyxcloud server'.";

    @Spec private CommandSpec spec;
    @Mixin private KeyFileOptions.Online listed;

    @Option(
            names = "--retired",
            description =
                    "List the retired versions instead, with what still needs each. "
                            + CLUSTER_KEY_FILE)
    private boolean retired;

    @Option(names = "--json", description = "Print one JSON object per line.")
    private boolean json;

    @Override
    public Integer call() throws IOException, InterruptedException {
        Terminal.requireAlone(spec, "--retired", "--key-file", "--current", "--this-copy-only");
        if (retired) {
            KeyJobs.printUses(listed.admin, json);
            return 0;
        }
        List<KeyApi.Key> keys = listed.list();
        if (json) {
            System.out.print(EventJson.lines(keys));
            return 0;
        }
        System.out.printf("%-40s %8s  %-24s %s%n", "KEY", "VERSIONS", "NEWEST SINCE", "STATUS");
        for (KeyApi.Key summary : keys) {
            System.out.printf(
                    "%-40s %8d  %-24s %s%n",
                    summary.name(),
                    summary.versionCount(),
                    summary.fromMs() == 0 ? "initial" : Instant.ofEpochMilli(summary.fromMs()),
                    summary.enabled() ? "enabled" : "disabled");
        }
        return 0;
    }

    @Command(
            name = "create",
            description = "Create a named key that clients can select with SSE-KMS.")
    int create(@Mixin KeyFileOptions.Online key, @Parameters(paramLabel = "NAME") String name)
            throws IOException, InterruptedException {
        key.change(KeyApi.CREATE, name, keys -> keys.create(name, System.currentTimeMillis()));
        System.out.println("created " + name);
        return 0;
    }

    @Command(
            name = "rotate",
            description =
                    "Create a new version of a key. New objects use it; existing objects are"
                            + " unchanged and remain readable.")
    int rotate(
            @Mixin KeyFileOptions.Online key,
            @Option(
                            names = "--after",
                            paramLabel = "TIME",
                            defaultValue = "0s",
                            description =
                                    "Delay before the new version is used, such as 1h. Distribute"
                                            + " the file to every gateway and metadata instance"
                                            + " within this time; servers do that themselves.")
                    String after,
            @Parameters(
                            paramLabel = "NAME",
                            arity = "0..1",
                            defaultValue = KeySet.MASTER,
                            description =
                                    "Key name (default: ${DEFAULT-VALUE}, the cluster's default"
                                            + " key).")
                    String name)
            throws IOException, InterruptedException {
        Instant from = key.rotate(name, delay(after));
        System.out.println("rotated " + name + "; the new version is used from " + from);
        return 0;
    }

    @Command(
            name = "rewrap",
            description =
                    "Move objects, secrets and backup files to the current key versions. Does not rewrite object data.",
            footer = {
                "Every gateway and metadata instance must already have the current key file.",
                CLUSTER_KEY_FILE
            })
    int rewrap(@Mixin AdminOptions admin) throws IOException, InterruptedException {
        return KeyJobs.rewrap(admin);
    }

    @Command(
            name = "destroy",
            description = "Remove retired key versions from the key file, if nothing needs them.",
            footer = {
                "This cannot be undone. 'cyxcloud salvage' can no longer recover data that was written under these versions.",
                CLUSTER_KEY_FILE
            })
    int destroy(
            @Mixin AdminOptions admin,
            @Option(names = "--yes", description = "Do not prompt for confirmation.") boolean yes,
            @Option(names = "--this-copy-only", description = THIS_COPY) boolean thisCopyOnly,
            @Parameters(
                            paramLabel = "VERSION",
                            arity = "1..*",
                            description = "Version ids, as 'keys --retired' prints them.")
                    List<String> ids)
            throws IOException, InterruptedException {
        if (!yes
                && !Terminal.confirm(
                        "'cyxcloud salvage' will lose data written under these versions, and earlier log exports will be unreadable. Destroy "
                                + String.join(", ", ids))) {
            throw new OperatorException("no key version was destroyed");
        }
        return KeyJobs.report(admin, KeyApi.DESTROY, new KeyApi.Destruction(ids, thisCopyOnly));
    }

    private static Duration delay(String text) {
        try {
            return ConfigValue.duration(text);
        } catch (IllegalArgumentException e) {
            throw new OperatorException(
                    "--after " + text + ": expected a duration such as 10m or 1h", e);
        }
    }

    /** The status of a key, as the list shows it. */
    enum Status {
        ENABLED,
        DISABLED
    }

    @Command(name = "update", description = "Disable or enable a key.")
    int update(
            @Mixin KeyFileOptions.Online key,
            @Parameters(paramLabel = "NAME") String name,
            @Option(
                            names = "--status",
                            paramLabel = "STATUS",
                            required = true,
                            description =
                                    "enabled or disabled. The objects of a disabled key cannot be read or written.")
                    Status status)
            throws IOException, InterruptedException {
        boolean enabled = status == Status.ENABLED;
        key.change(
                enabled ? KeyApi.ENABLE : KeyApi.DISABLE, name, keys -> keys.enable(name, enabled));
        System.out.println((enabled ? "enabled " : "disabled ") + name);
        return 0;
    }

    @Command(
            name = "passphrase",
            description =
                    "Set, change or remove the passphrase that locks the key file (Argon2id). The"
                            + " keys do not change.")
    int passphrase(
            @Mixin KeyFileOptions.Offline key,
            @Option(
                            names = "--new",
                            paramLabel = "FILE",
                            description =
                                    "File that contains the new passphrase. Must have mode 600.")
                    @Nullable Path next,
            @Option(
                            names = "--remove",
                            description =
                                    "Remove it. The key file then holds the keys unencrypted.")
                    boolean remove)
            throws IOException, InterruptedException {
        if (remove == (next != null)) {
            throw new OperatorException("give either --new or --remove");
        }
        return next == null ? unlock(key) : lock(key, next);
    }

    private static int lock(KeyFileOptions key, Path next)
            throws IOException, InterruptedException {
        var _ =
                key.open(currentPassphrase -> {
                    try (Passphrase newPassphrase = Passphrase.read(next)) {
                        return key.access()
                                .change(
                                        false,
                                        path -> {
                                            KeyFile.lock(path, currentPassphrase, newPassphrase);
                                            return next;
                                        });
                    }
                });
        System.out.println(
                (key.access().server().isPresent()
                                ? "locked %s; restart every server with ingest.keyPassphrase: %s"
                                : "locked %s; gateways and metadata instances need ingest.keyPassphrase: %s")
                        .formatted(key.access().name(), next));
        return 0;
    }

    @Command(
            name = "transit",
            description =
                    "Generate a passphrase that is protected by HashiCorp Vault's transit engine"
                            + " and never displayed.",
            footer = {
                "Next, lock the key file with it. Gateways contact Vault at startup and whenever"
                        + " the key file changes.",
                "Example:",
                "  cyxcloud keys transit --engine https://vault:8200/v1/transit --name cyxcloud"
                        + " --token /run/vault/token --to passphrase",
                "  cyxcloud keys passphrase --new passphrase"
            })
    int transit(
            @Option(
                            names = "--engine",
                            required = true,
                            paramLabel = "URL",
                            description = "URL at which the transit engine is mounted.")
                    URI engine,
            @Option(
                            names = "--name",
                            required = true,
                            paramLabel = "KEY",
                            description = "Name of the transit key in Vault.")
                    String name,
            @Option(
                            names = "--token",
                            required = true,
                            paramLabel = "FILE",
                            description =
                                    "File that contains a Vault token. Gateways read their token"
                                            + " from the same path.")
                    Path token,
            @Option(
                            names = "--to",
                            required = true,
                            paramLabel = "FILE",
                            description = "Passphrase file to create.")
                    Path file)
            throws IOException, InterruptedException {
        if (Files.exists(file)) {
            throw new OperatorException(file + " already exists");
        }
        if (HttpUrl.parse(engine.toString()).isEmpty()) {
            throw new OperatorException(
                    "--engine %s: expected a URL such as https://HOST:8200/v1/transit"
                            .formatted(engine));
        }
        try {
            TransitLock.generate(engine, name, token.toAbsolutePath()).write(file);
        } catch (NoSuchFileException e) {
            throw new OperatorException(e.getFile() + " does not exist", e);
        } catch (IngestException e) {
            throw new OperatorException(String.valueOf(e.getMessage()), e);
        }
        System.out.println("created " + file);
        return 0;
    }

    private static int unlock(KeyFileOptions key) throws IOException, InterruptedException {
        var _ =
                key.open(currentPassphrase -> {
                    if (currentPassphrase == null) {
                        throw new OperatorException(
                                "specify the passphrase file with --current FILE");
                    }
                    return key.access()
                            .change(
                                    false,
                                    path -> {
                                        KeyFile.unlock(path, currentPassphrase);
                                        return path;
                                    });
                });
        System.out.println("unlocked " + key.access().name());
        return 0;
    }

    @Command(
            name = "escrow",
            description =
                    "Split all keys into shares for separate custodians. Any --threshold shares"
                            + " recover the keys; fewer reveal nothing.")
    int escrow(
            @Mixin KeyFileOptions.Offline key,
            @Option(
                            names = "--shares",
                            defaultValue = "5",
                            description = "Number of shares (default: 5).")
                    int shares,
            @Option(
                            names = "--threshold",
                            defaultValue = "3",
                            description = "Number of shares needed for recovery (default: 3).")
                    int threshold,
            @Option(
                            names = "--to",
                            paramLabel = "DIR",
                            required = true,
                            description =
                                    "Output directory. Each share is written to its own file.")
                    Path directory)
            throws IOException, InterruptedException {
        List<Path> written =
                key.open(currentPassphrase -> {
                    List<String> lines =
                            KeyShares.split(key.read(currentPassphrase), shares, threshold);
                    FileOwners.createTrusted(directory);
                    List<Path> files = new ArrayList<>();
                    for (String line : lines) {
                        Path file = directory.resolve("share-" + (files.size() + 1));
                        KeyFile.writeSecret(file, line);
                        files.add(file);
                    }
                    return files;
                });
        written.forEach(System.out::println);
        System.out.println(
                "any %d of these shares recover the current keys; create new shares after `keys create` and"
                                .formatted(threshold)
                        + " `keys rotate`");
        return 0;
    }

    @Command(name = "recover", description = "Recover a lost key file from escrow shares.")
    int recover(
            @Option(
                            names = "--key-file",
                            paramLabel = "FILE",
                            required = true,
                            description = "Key file to create.")
                    Path file,
            @Option(
                            names = "--passphrase",
                            paramLabel = "FILE",
                            description =
                                    "File that contains a passphrase with which to lock the new key"
                                            + " file.")
                    @Nullable Path passphrase,
            @Parameters(paramLabel = "SHARE", arity = "1..*", description = "Share files.")
                    List<Path> shares)
            throws IOException, InterruptedException {
        KeyFileOptions.Offline keyOption = new KeyFileOptions.Offline();
        keyOption.current = passphrase;
        int count =
                keyOption.open(newPassphrase -> {
                    List<String> lines = new ArrayList<>();
                    for (Path share : shares) {
                        lines.add(Files.readString(share));
                    }
                    KeySet keys = KeyShares.join(lines);
                    FileOwners.createTrustedParents(file);
                    KeyFile.restore(file, keys, newPassphrase);
                    return keys.summaries().size();
                });
        System.out.println("recovered " + file + " with " + Plural.of(count, "key"));
        return 0;
    }
}
