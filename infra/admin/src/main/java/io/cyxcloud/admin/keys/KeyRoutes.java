package io.cyxcloud.admin.keys;

import io.cyxcloud.admin.api.AdminCluster;
import io.cyxcloud.admin.api.AdminException;
import io.cyxcloud.admin.api.Caller;
import io.cyxcloud.admin.api.None;
import io.cyxcloud.admin.api.Route;
import io.cyxcloud.admin.job.JobApi;
import io.cyxcloud.admin.job.JobRoutes;
import io.cyxcloud.admin.job.Jobs;
import io.cyxcloud.backup.checkpoint.FoldCommits;
import io.cyxcloud.events.job.JobKind;
import io.cyxcloud.ingest.keys.KeyFile;
import io.cyxcloud.ingest.keys.KeySet;
import io.cyxcloud.machine.disk.RunDirectory;
import io.cyxcloud.placement.api.row.BucketRow;
import io.cyxcloud.placement.runtime.AggregateKind;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.UnaryOperator;

/** Implements the endpoints for encryption keys. */
public final class KeyRoutes {
    private static final Duration DELAY_MAX = Duration.ofDays(3650);

    private KeyRoutes() {}

    public static List<Route<?, ?>> of(AdminCluster cluster) {
        return List.of(
                Route.of(
                        KeyApi.LIST,
                        (_, _) ->
                                new KeyApi.Keys(
                                        KeyApi.Key.allOf(
                                                RetiredKeys.withKeyFile(
                                                        cluster.config(), KeyFile::read)),
                                        access(cluster).server().isPresent())),
                Route.of(
                        KeyApi.CREATE,
                        (_, key) ->
                                change(
                                        cluster,
                                        key,
                                        keys ->
                                                keys.create(
                                                        key.name(), System.currentTimeMillis()))),
                Route.of(
                        KeyApi.ENABLE,
                        (_, key) -> change(cluster, key, keys -> keys.enable(key.name(), true))),
                Route.of(
                        KeyApi.DISABLE,
                        (_, key) -> change(cluster, key, keys -> keys.enable(key.name(), false))),
                Route.of(KeyApi.ROTATE, (_, rotation) -> rotate(cluster, rotation)),
                Route.of(
                        KeyApi.USES,
                        (caller, _) ->
                                Jobs.of(cluster)
                                        .start(
                                                caller,
                                                KeyApi.USES,
                                                "Count the uses of retired key versions",
                                                _ ->
                                                        new Jobs.Outcome(
                                                                "counted",
                                                                new RetiredKeys(
                                                                                cluster,
                                                                                access(cluster))
                                                                        .uses()))),
                Route.of(KeyApi.REWRAP, (caller, _) -> rewrap(cluster, caller)),
                Route.of(
                        KeyApi.DESTROY,
                        (caller, request) -> {
                            if (request.versions().isEmpty()) {
                                throw AdminException.invalid(
                                        "versions must name a retired key version");
                            }
                            KeyAccess file = writable(cluster, request.thisCopyOnly());
                            return Jobs.of(cluster)
                                    .start(
                                            caller,
                                            KeyApi.DESTROY,
                                            "Destroy retired key versions",
                                            _ ->
                                                    outcome(
                                                            new RetiredKeys(cluster, file)
                                                                    .destroy(request.versions())));
                        }));
    }

    private static JobApi.Job rewrap(AdminCluster cluster, Caller caller)
            throws IOException, InterruptedException {
        var plan = new KeyRewrap.Plan(RetiredKeys.ids(cluster.config()));
        // The worker finds the secrets in the events.
        FoldCommits.awaitEvents(cluster.context().kafka(), AggregateKind.IDENTITY);
        String description =
                "Rewrap what needs %d retired key versions".formatted(plan.versions().size());
        return JobRoutes.start(
                cluster,
                JobRoutes.create(
                        caller, JobKind.REWRAP, BucketRow.SYSTEM, description, plan, false));
    }

    private static Jobs.Outcome outcome(KeyApi.KeyReport report) {
        return new Jobs.Outcome(report.lines().getLast(), report);
    }

    private static KeyApi.Rotated rotate(AdminCluster cluster, KeyApi.Rotation rotation)
            throws IOException, InterruptedException {
        if (rotation.delayMs() < 0 || rotation.delayMs() > DELAY_MAX.toMillis()) {
            throw AdminException.invalid("the delay must be between zero and ten years");
        }
        KeyAccess file = writable(cluster, rotation.thisCopyOnly());
        return new KeyApi.Rotated(
                RetiredKeys.withKeyFile(
                                cluster.config(),
                                (_, passphrase) ->
                                        file.rotate(
                                                passphrase,
                                                rotation.name(),
                                                Duration.ofMillis(rotation.delayMs())))
                        .toEpochMilli());
    }

    private static None change(
            AdminCluster cluster, KeyApi.KeyName key, UnaryOperator<KeySet> change)
            throws IOException, InterruptedException {
        KeyAccess file = writable(cluster, key.thisCopyOnly());
        var _ =
                RetiredKeys.withKeyFile(
                        cluster.config(),
                        (_, passphrase) ->
                                file.change(
                                        false, path -> KeyFile.change(path, passphrase, change)));
        return new None();
    }

    private static KeyAccess writable(AdminCluster cluster, boolean thisCopyOnly) {
        KeyAccess file = access(cluster);
        if (cluster.isServing() && file.server().isEmpty() && !thisCopyOnly) {
            throw AdminException.conflict(
                    "this would change only the console's key file, and gateways and metadata instances may have their own copies. If they share it or you will distribute it, use --this-copy-only (thisCopyOnly)");
        }
        return file;
    }

    private static KeyAccess access(AdminCluster cluster) {
        Path file = cluster.config().ingest().keyFile();
        return new KeyAccess(file, RunDirectory.containing(file));
    }
}
