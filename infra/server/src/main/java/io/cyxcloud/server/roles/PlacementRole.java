package io.cyxcloud.server.roles;

import io.cyxcloud.admin.quarantine.QuarantineScanner;
import io.cyxcloud.backup.archive.ArchiveReaders;
import io.cyxcloud.backup.archive.FileArchive;
import io.cyxcloud.backup.checkpoint.CheckpointContext;
import io.cyxcloud.backup.checkpoint.CheckpointLoop;
import io.cyxcloud.backup.checkpoint.FileReencodingTask;
import io.cyxcloud.backup.checkpoint.LeaderTask;
import io.cyxcloud.backup.files.ClusterFiles;
import io.cyxcloud.backup.files.DiskBackup;
import io.cyxcloud.backup.format.Checkpoints;
import io.cyxcloud.backup.growth.GrowthLoop;
import io.cyxcloud.backup.purge.PurgeTask;
import io.cyxcloud.backup.purge.StorePurgeAgent;
import io.cyxcloud.backup.purge.core.InstanceNames;
import io.cyxcloud.machine.log.BrokerDisks;
import io.cyxcloud.placement.api.MetadataRoute;
import io.cyxcloud.placement.api.QueryEndpoint;
import io.cyxcloud.placement.client.routing.HttpRoute;
import io.cyxcloud.placement.membership.core.MembershipLimits;
import io.cyxcloud.placement.server.GroupConfig;
import io.cyxcloud.placement.server.PlacementConfig;
import io.cyxcloud.placement.server.PlacementRules;
import io.cyxcloud.placement.server.PlacementService;
import io.cyxcloud.runtime.config.CyxConfig;
import io.cyxcloud.runtime.config.ResourceBudget;
import io.cyxcloud.runtime.config.sections.PlacementSection;
import io.cyxcloud.runtime.config.sections.RegionSection;
import io.cyxcloud.runtime.config.sections.TlsSection;
import io.cyxcloud.runtime.context.CloseableStack;
import io.cyxcloud.runtime.context.ProcessContext;
import io.cyxcloud.runtime.log.BrokerDisk;
import io.cyxcloud.runtime.log.RetentionBackstop;
import io.cyxcloud.runtime.process.DirectoryTree;
import io.cyxcloud.server.metrics.CheckpointMeters;
import io.cyxcloud.server.metrics.PlacementMeters;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/** Starts a metadata (placement) instance. */
final class PlacementRole {
    private PlacementRole() {}

    static void check(CyxConfig config) {
        var _ = rules(config);
        var _ = group(config, false);
        var _ = ResourceBudget.ofProcess().metadataCacheBytes(config.metadata());
    }

    private static PlacementRules rules(CyxConfig config) {
        MembershipLimits membership =
                switch (config.cluster().detection()) {
                    case NORMAL -> MembershipLimits.DEFAULT;
                    case FAST -> MembershipLimits.FAST;
                };
        return new PlacementRules(
                membership.withDrains(
                        config.metadata().drainMin().toMillis(),
                        RegionSection.classes(config.cluster())),
                PlacementSection.settings(config),
                config.metadata().lifecycleDay().dividedBy(24),
                config.metadata().downtimeMax());
    }

    private static GroupConfig group(CyxConfig config, boolean standbyFirst) {
        return new GroupConfig(
                config.metadata().standbys(),
                config.machine().rack(),
                config.metadata().sessionTimeout(),
                config.kafka().replicationFactor(),
                ResourceBudget.ofProcess().streamThreads(config.metadata()),
                standbyFirst);
    }

    private static void startCheckpoints(
            String name,
            CyxConfig config,
            ProcessContext context,
            PlacementService service,
            GrowthLoop growth,
            ClusterFiles files,
            CloseableStack parts)
            throws IOException {
        CheckpointContext checkpoints =
                new CheckpointContext(
                        config.log(),
                        context.kafka(),
                        context.foregroundLog(),
                        growth::stableSinceMs,
                        files,
                        config.machine().metadataDir().resolve("sort"),
                        service.liveRows(),
                        cut -> service.owns(cut.store(), cut.partition()),
                        CheckpointMeters.written(parts.add(context.meters())));
        CheckpointLoop loop = new CheckpointLoop(checkpoints, service::isLeader);
        StorePurgeAgent agent =
                parts.add(
                        new StorePurgeAgent(
                                context.kafka(),
                                context.foregroundLog(),
                                name,
                                config.machine().metadataDir(),
                                config.history().purgeDeadline(),
                                () -> {
                                    loop.awaitEarlierWrites();
                                    service.purgeStores();
                                },
                                context::staleCopy));
        List<LeaderTask> tasks =
                List.of(
                        new PurgeTask(
                                config, context, parts.add(context.shardClient(config)), agent),
                        new FileReencodingTask(
                                files, context.cluster()::map, config.repair().reencodeAfter()));
        parts.add(loop.start(tasks));
        CheckpointMeters.watch(parts.add(context.meters()), loop::status);
    }

    private static List<BrokerDisk> logDisks(CyxConfig config, ProcessContext context)
            throws InterruptedException {
        try (var disks =
                new BrokerDisks(config.kafka().withBrokers(context.kafka().bootstrapServers()))) {
            return disks.read();
        }
    }

    /** Starts the instance and returns once every partition has an owner. */
    static AutoCloseable start(CyxConfig config, ProcessContext context)
            throws IOException, InterruptedException {
        DirectoryTree.createForState(config.machine().metadataDir());
        QueryEndpoint endpoint =
                new QueryEndpoint(
                        config.machine().roleAddress(),
                        config.machine().portOr(CyxConfig.Metadata.PORT));
        String name = InstanceNames.of(endpoint.host(), endpoint.port());
        PlacementConfig placementConfig =
                new PlacementConfig(
                        name,
                        config.machine().metadataDir(),
                        ResourceBudget.ofProcess().metadataCacheBytes(config.metadata()),
                        ResourceBudget.ofProcess().cores(),
                        config.log().retention(),
                        endpoint,
                        config.net().listenAddress(),
                        TlsSection.files(config.tls()),
                        group(config, context.hasManyRoles()),
                        rules(config));
        CloseableStack parts = new CloseableStack();
        PlacementService service;
        try {
            if (!context.hasManyRoles()) {
                parts.add(LogGuard.admitMetadata(config, context));
            }
            PlacementMeters meters = new PlacementMeters(parts.add(context.meters()));
            // Started first: it must report a record of newer software that keeps the folds from
            // starting.
            parts.add(new QuarantineScanner(context.kafka(), context.foregroundLog()));
            parts.add(new RetentionBackstop(context.kafka()));
            Checkpoints checkpoints =
                    Checkpoints.ofCurrentLog(
                            parts.add(DiskBackup.forStores(config, context)), context.kafka());
            service =
                    parts.add(
                            PlacementService.start(
                                    placementConfig,
                                    context.kafka(),
                                    context.foregroundLog(),
                                    context.traces().ofMetadata(meters),
                                    checkpoints,
                                    context.localBrokers()));
            parts.onAbandon(service::abandon);
            parts.add(context.attachMetadata(service));
            ClusterFiles files =
                    parts.add(ClusterFiles.open(config, context, context.metadata(config)));
            service.serveArchive(
                    new FileArchive(files, () -> context.integrity().generation()),
                    ArchiveReaders::mayRead);
            context.startup().await(service::startupProgress);
            Supplier<MetadataRoute> routes =
                    () -> new HttpRoute(List.of(endpoint), placementConfig.tls());
            GrowthLoop growth =
                    parts.add(
                            new GrowthLoop(
                                    context,
                                    routes,
                                    () -> logDisks(config, context),
                                    service::isLeader));
            if (config.log().checkpoints()) {
                startCheckpoints(name, config, context, service, growth, files, parts);
            } else {
                CheckpointMeters.watch(parts.add(context.meters()), Optional::empty);
                var _ = CheckpointMeters.written(parts.add(context.meters()));
            }
        } catch (IOException | InterruptedException | RuntimeException e) {
            parts.close();
            throw e;
        }
        if (config.history().autoTrimPercent() > 0) {
            parts.add(
                    new AutoTrim(
                            context.kafka(),
                            context.metadata(config),
                            config.history().autoTrimPercent(),
                            config.history().autoTrimKeep()));
        }
        PlacementMeters.watch(parts.add(context.meters()), service);

        parts.add(context.healthChecks().register(RoleKind.METADATA.command(), service::problem));
        return parts;
    }
}
