package io.cyxcloud.cli.setup;

import io.cyxcloud.cli.options.BrokerOptions;
import io.cyxcloud.cli.options.Terminal;
import io.cyxcloud.ingest.error.IngestException;
import io.cyxcloud.ingest.keys.KeyFile;
import io.cyxcloud.ingest.keys.KeySet;
import io.cyxcloud.ingest.keys.KeySet.RetiredVersion;
import io.cyxcloud.ingest.keys.Passphrase;
import io.cyxcloud.placement.api.Metadata;
import io.cyxcloud.server.admin.identity.UserRegistry;
import io.cyxcloud.server.checkpoint.CheckpointClient;
import io.cyxcloud.server.clusterfiles.ClusterFiles;
import io.cyxcloud.server.config.CyxConfig;
import io.cyxcloud.server.context.ProcessContext;
import io.cyxcloud.server.error.OperatorException;
import io.cyxcloud.server.json.EventJson;
import io.cyxcloud.tools.keys.KeyInventory;
import io.cyxcloud.tools.keys.KeyNeeds;
import io.cyxcloud.tools.keys.KeyRewrap;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Carries out the {@code keys} commands that need a running cluster. They concern retired versions:
 * those that a later version of their key has replaced. Blocking and not thread-safe.
 */
final class RetiredKeys implements AutoCloseable {
    private static final Duration CHECKPOINT_TIMEOUT = Duration.ofHours(1);
    private static final String ROW = "%-16s %-21s %-24s %9s %9s %7s %7s %7s%n";

    private record Row(RetiredVersion version, KeyNeeds needs) {}

    private interface KeyFileAction<T> {
        T apply(Path file, @Nullable Passphrase passphrase) throws IOException;
    }

    private final CyxConfig config;
    private final KeyAccess keyFile;
    private final List<RetiredVersion> retired;
    private final ProcessContext context;

    RetiredKeys(BrokerOptions broker) throws IOException, InterruptedException {
        this.config = broker.awaitCluster("keys");
        Path file = config.ingest().keyFile();
        this.keyFile =
                new KeyAccess(
                        file,
                        broker.server().filter(server -> server.run().keyFile().equals(file)));
        this.retired = withKeyFile(config, KeyFile::read).retired(System.currentTimeMillis());
        this.context = ProcessContext.connect(config, false, _ -> {});
    }

    /** Prints what needs each retired version. */
    void printNeeds(boolean json) throws IOException {
        Map<String, KeyNeeds> needs = retired.isEmpty() ? Map.of() : inventory(retired).needs();
        List<Row> rows =
                retired.stream()
                        .map(one -> new Row(one, needs.getOrDefault(one.id(), KeyNeeds.NONE)))
                        .toList();
        if (json) {
            System.out.print(EventJson.lines(rows));
        } else if (rows.isEmpty()) {
            System.out.println("no key has a retired version");
        } else {
            System.out.printf(
                    ROW, "KEY", "VERSION", "RETIRED", "OBJECTS", "HISTORY", "PARTS", "SECRETS",
                    "BACKUP");
            for (Row row : rows) {
                KeyNeeds of = row.needs();
                System.out.printf(
                        ROW,
                        row.version().name(),
                        row.version().id(),
                        Instant.ofEpochMilli(row.version().untilMs()),
                        of.versionCount(),
                        of.historyCount(),
                        of.partCount(),
                        of.secretCount(),
                        of.fileCount());
            }
            System.out.println(
                    "The labels that 'cyxcloud salvage' reads also need the versions that were current when their data was written.");
        }
    }

    /** Rewraps everything that it can, and returns whether nothing failed. */
    boolean rewrap() throws IOException {
        if (retired.isEmpty()) {
            System.out.println("no key has a retired version; see 'cyxcloud keys rotate'");
            return true;
        }
        Metadata metadata = context.metadata(config);
        try (UserRegistry users = UserRegistry.connect(config);
                ClusterFiles files = ClusterFiles.open(config, context, metadata)) {
            KeyRewrap.Result result =
                    new KeyRewrap(context.keys(config), metadata, users, files, System.out::println)
                            .run(inventory(retired));
            System.out.printf(
                    "rewrapped %,d object versions, %,d secrets and %,d backup files; %,d failed%n",
                    result.versionCount(),
                    result.secretCount(),
                    result.fileCount(),
                    result.failureCount());
            return result.failureCount() == 0;
        }
    }

    /**
     * Removes versions from the key file: all of them, or none.
     *
     * @throws OperatorException if anything may still need one of them
     */
    void destroy(List<String> ids, boolean confirmed) throws IOException, InterruptedException {
        List<RetiredVersion> versions = ids.stream().distinct().map(this::destroyable).toList();
        // A machine that is down could return with an old key file, and write with these versions.
        keyFile.requireEverywhere();
        requireUnneeded(versions);
        long untilMs = versions.stream().mapToLong(RetiredVersion::untilMs).max().orElseThrow();
        String prompt =
                "'cyxcloud salvage' will lose data written before %s, and earlier log exports will be of no use for it. Destroy %s"
                        .formatted(Instant.ofEpochMilli(untilMs), String.join(", ", ids));
        if (!confirmed && !Terminal.confirm(prompt)) {
            throw new OperatorException("no key version was destroyed");
        }
        if (config.log().checkpoints()) {
            System.out.println(
                    "waiting for a checkpoint, so that a recovery has the rewrapped keys");
            try (CheckpointClient checkpoints = new CheckpointClient(context.kafka())) {
                var _ = checkpoints.request(false, CHECKPOINT_TIMEOUT, _ -> {});
            }
        }
        // This finds processes that still write with an old key file, and restores in flight.
        requireUnneeded(versions);
        var _ =
                withKeyFile(
                        config,
                        (_, passphrase) ->
                                keyFile.change(
                                        true,
                                        file ->
                                                KeyFile.change(
                                                        file,
                                                        passphrase,
                                                        keys -> without(keys, versions))));
        versions.forEach(one -> System.out.println("destroyed " + one.id() + " of " + one.name()));
        System.out.println(
                "Replace every other copy of " + keyFile.name() + ", and the escrow shares.");
    }

    private static KeySet without(KeySet before, List<RetiredVersion> versions) {
        KeySet keys = before;
        for (RetiredVersion version : versions) {
            keys = keys.destroy(version.id(), System.currentTimeMillis());
        }
        return keys;
    }

    @Override
    public void close() {
        context.close();
    }

    /** An upload that began before the rotation has no row until it commits, within its lease. */
    private RetiredVersion destroyable(String id) {
        RetiredVersion version =
                retired.stream()
                        .filter(one -> one.id().equals(id))
                        .findFirst()
                        .orElseThrow(() ->
                                new OperatorException(
                                        id
                                                + " is not a retired key version; 'cyxcloud keys uses' lists them"));
        Instant safe = Instant.ofEpochMilli(version.untilMs()).plus(config.ingest().lease());
        if (Instant.now().isBefore(safe)) {
            throw new OperatorException(
                    "uploads in flight may use %s until %s (ingest.lease); try again then"
                            .formatted(id, safe));
        }
        return version;
    }

    private void requireUnneeded(List<RetiredVersion> versions) throws IOException {
        List<String> reasons = new ArrayList<>();
        inventory(versions)
                .needs()
                .forEach((id, needs) -> {
                    String rewrap = "run 'cyxcloud keys rewrap'";
                    add(reasons, id, needs.versionCount(), "object versions", rewrap);
                    add(reasons, id, needs.secretCount(), "secrets", rewrap);
                    add(reasons, id, needs.fileCount(), "backup files", rewrap);
                    add(
                            reasons,
                            id,
                            needs.partCount(),
                            "upload parts",
                            "abort the uploads, or complete and rewrap them");
                    add(
                            reasons,
                            id,
                            needs.historyCount(),
                            "history rows",
                            "wait for the history window, or run 'cyxcloud history trim'");
                });
        if (!reasons.isEmpty()) {
            throw new OperatorException(
                    "no key version was destroyed:\n" + String.join("\n", reasons));
        }
    }

    private static void add(
            List<String> reasons, String id, long count, String items, String advice) {
        if (count > 0) {
            reasons.add("  %,d %s need %s: %s".formatted(count, items, id, advice));
        }
    }

    private KeyInventory inventory(List<RetiredVersion> versions) {
        return new KeyInventory(
                context.kafka(),
                context.metadata(config),
                versions.stream().map(RetiredVersion::id).toList());
    }

    private static <T> T withKeyFile(CyxConfig config, KeyFileAction<T> action) throws IOException {
        Path locked = config.ingest().keyPassphrase();
        try (Passphrase passphrase = locked.toString().isEmpty() ? null : Passphrase.read(locked)) {
            return action.apply(config.ingest().keyFile(), passphrase);
        } catch (NoSuchFileException e) {
            throw new OperatorException(e.getFile() + " does not exist", e);
        } catch (IngestException e) {
            throw new OperatorException(String.valueOf(e.getMessage()), e);
        }
    }
}
