package io.cyxcloud.admin.keys;

import io.cyxcloud.admin.api.AdminCluster;
import io.cyxcloud.backup.checkpoint.CheckpointClient;
import io.cyxcloud.backup.checkpoint.FoldCommits;
import io.cyxcloud.events.value.Plural;
import io.cyxcloud.ingest.error.IngestException;
import io.cyxcloud.ingest.keys.KeyFile;
import io.cyxcloud.ingest.keys.KeySet;
import io.cyxcloud.ingest.keys.KeySet.RetiredVersion;
import io.cyxcloud.ingest.keys.Passphrase;
import io.cyxcloud.placement.runtime.AggregateKind;
import io.cyxcloud.runtime.config.CyxConfig;
import io.cyxcloud.runtime.context.ProcessContext;
import io.cyxcloud.runtime.error.OperatorException;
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
 * Carries out the key operations that need a running cluster. They concern retired versions: those
 * that a later version of their key has replaced. Blocking and not thread-safe.
 */
final class RetiredKeys {
    private static final Duration CHECKPOINT_TIMEOUT = Duration.ofHours(1);

    interface KeyFileAction<T> {
        T apply(Path file, @Nullable Passphrase passphrase)
                throws IOException, InterruptedException;
    }

    private final CyxConfig config;
    private final KeyAccess keyFile;
    private final List<RetiredVersion> retired;
    private final ProcessContext context;

    RetiredKeys(AdminCluster cluster, KeyAccess keyFile) throws IOException, InterruptedException {
        this.config = cluster.config();
        this.keyFile = keyFile;
        this.context = cluster.context();
        this.retired = withKeyFile(config, KeyFile::read).retired(System.currentTimeMillis());
    }

    /** Returns what needs each retired version. */
    KeyApi.Uses uses() throws IOException, InterruptedException {
        Map<String, KeyNeeds> needs = retired.isEmpty() ? Map.of() : inventory(retired).needs();
        return new KeyApi.Uses(
                retired.stream()
                        .map(one ->
                                new KeyApi.Use(
                                        new KeyApi.Version(
                                                one.name(), one.id(), one.fromMs(), one.untilMs()),
                                        needs.getOrDefault(one.id(), KeyNeeds.NONE)))
                        .toList());
    }

    /** Returns the ids of the retired versions in the configured key file. */
    static List<String> ids(CyxConfig config) throws IOException, InterruptedException {
        return withKeyFile(config, KeyFile::read).retired(System.currentTimeMillis()).stream()
                .map(RetiredVersion::id)
                .toList();
    }

    /**
     * Removes versions from the key file: all of them, or none.
     *
     * @throws OperatorException if anything may still need one of them
     */
    KeyApi.KeyReport destroy(List<String> ids) throws IOException, InterruptedException {
        List<RetiredVersion> versions = ids.stream().distinct().map(this::destroyable).toList();
        // A machine that is down could return with an old key file, and write with these versions.
        keyFile.requireEverywhere();
        requireUnneeded(versions);
        if (config.log().checkpoints()) { // A recovery must have the rewrapped keys.
            try (CheckpointClient checkpoints = new CheckpointClient(context.kafka())) {
                var _ =
                        checkpoints.request(
                                false, CHECKPOINT_TIMEOUT, _ -> {}, checkpoints::status);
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
        List<String> lines = new ArrayList<>();
        versions.forEach(one -> lines.add("destroyed " + one.id() + " of " + one.name()));
        lines.add(
                "A log export that has not run since the last 'keys rewrap' cannot be restored: run it now.");
        lines.add("Replace every other copy of " + keyFile.name() + ", and the escrow shares.");
        return new KeyApi.KeyReport(lines, 0);
    }

    private static KeySet without(KeySet before, List<RetiredVersion> versions) {
        KeySet keys = before;
        for (RetiredVersion version : versions) {
            keys = keys.destroy(version.id(), System.currentTimeMillis());
        }
        return keys;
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
                                                + " is not a retired key version; 'cyxcloud keys --retired' lists them"));
        Instant safe = Instant.ofEpochMilli(version.untilMs()).plus(config.ingest().lease());
        if (Instant.now().isBefore(safe)) {
            throw new OperatorException(
                    "uploads in flight may use %s until %s (ingest.lease); try again then"
                            .formatted(id, safe));
        }
        return version;
    }

    private void requireUnneeded(List<RetiredVersion> versions)
            throws IOException, InterruptedException {
        List<String> reasons = new ArrayList<>();
        inventory(versions)
                .needs()
                .forEach((id, needs) -> {
                    String rewrap = "run 'cyxcloud keys rewrap'";
                    add(reasons, id, needs.versionCount(), "object version", rewrap);
                    add(reasons, id, needs.secretCount(), "secret", rewrap);
                    add(reasons, id, needs.fileCount(), "backup file", rewrap);
                    add(
                            reasons,
                            id,
                            needs.partCount(),
                            "upload part",
                            "abort the uploads, or complete and rewrap them");
                    add(
                            reasons,
                            id,
                            needs.historyCount(),
                            "history row",
                            "wait for the history window, or run 'cyxcloud trim-history'");
                });
        if (!reasons.isEmpty()) {
            throw new OperatorException(
                    "no key version was destroyed:\n" + String.join("\n", reasons));
        }
    }

    private static void add(
            List<String> reasons, String id, long count, String noun, String advice) {
        if (count > 0) {
            reasons.add(
                    "  %s %s: %s"
                            .formatted(
                                    Plural.of(count, noun + " needs", noun + "s need"),
                                    id,
                                    advice));
        }
    }

    private KeyInventory inventory(List<RetiredVersion> versions) throws InterruptedException {
        FoldCommits.awaitEvents(context.kafka(), AggregateKind.IDENTITY);
        return new KeyInventory(
                context.kafka(),
                context.metadata(config),
                versions.stream().map(RetiredVersion::id).toList());
    }

    static <T> T withKeyFile(CyxConfig config, KeyFileAction<T> action)
            throws IOException, InterruptedException {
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
