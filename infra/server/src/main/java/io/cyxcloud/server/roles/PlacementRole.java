package io.cyxcloud.server.roles;

import com.sun.management.OperatingSystemMXBean;
import io.cyxcloud.placement.api.QueryEndpoint;
import io.cyxcloud.placement.membership.core.MembershipLimits;
import io.cyxcloud.placement.server.GroupConfig;
import io.cyxcloud.placement.server.PlacementConfig;
import io.cyxcloud.placement.server.PlacementRules;
import io.cyxcloud.placement.server.PlacementService;
import io.cyxcloud.server.archive.ArchiveReaders;
import io.cyxcloud.server.archive.FileArchive;
import io.cyxcloud.server.broker.RetentionBackstop;
import io.cyxcloud.server.checkpoint.CheckpointContext;
import io.cyxcloud.server.checkpoint.CheckpointLoop;
import io.cyxcloud.server.checkpoint.FileReencodingTask;
import io.cyxcloud.server.checkpoint.LeaderTask;
import io.cyxcloud.server.clusterfiles.ClusterFiles;
import io.cyxcloud.server.config.CyxConfig;
import io.cyxcloud.server.config.sections.PlacementSection;
import io.cyxcloud.server.config.sections.RegionSection;
import io.cyxcloud.server.config.sections.TlsSection;
import io.cyxcloud.server.context.CloseableStack;
import io.cyxcloud.server.context.ProcessContext;
import io.cyxcloud.server.erasure.ErasureTask;
import io.cyxcloud.server.erasure.StorePurgeAgent;
import io.cyxcloud.server.erasure.core.InstanceNames;
import io.cyxcloud.server.error.OperatorException;
import io.cyxcloud.server.format.DataFormat;
import io.cyxcloud.server.metrics.CheckpointMeters;
import io.cyxcloud.server.metrics.PlacementMeters;
import io.cyxcloud.server.quarantine.QuarantineScanner;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/** Starts a metadata (placement) instance. */
final class PlacementRole {

    /**
     * The default cache takes 1/32 of memory. The rest is for the heap, the page cache and other
     * processes.
     */
    private static final int CACHE_MEMORY_DIVISOR = 32;

    private PlacementRole() {}

    /** Returns the configured cache size, or a fraction of memory if it is 0. */
    static long cacheBytes(CyxConfig config, long memoryBytes) {
        long bytes = config.placement().cache().bytes();
        if (bytes == 0) {
            return Math.max(PlacementConfig.CACHE_BYTES_MIN, memoryBytes / CACHE_MEMORY_DIVISOR);
        }
        if (bytes < PlacementConfig.CACHE_BYTES_MIN) {
            throw new OperatorException(
                    "placement.cache: expected 0, or %dMiB or more"
                            .formatted(PlacementConfig.CACHE_BYTES_MIN >> 20));
        }
        return bytes;
    }

    /** Returns the machine's memory, or the container's limit. */
    private static long memoryBytes() {
        return ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class)
                .getTotalMemorySize();
    }

    private static PlacementRules rules(CyxConfig config) {
        MembershipLimits membership =
                switch (config.cluster().detection()) {
                    case NORMAL -> MembershipLimits.DEFAULT;
                    case FAST -> MembershipLimits.FAST;
                };
        return new PlacementRules(
                membership.withDrains(
                        config.placement().drainMin().toMillis(),
                        RegionSection.classes(config.cluster())),
                PlacementSection.garbage(config),
                config.placement().lifecycleDay().dividedBy(24),
                config.placement().downtimeMax());
    }

    private static GroupConfig group(CyxConfig config, boolean standbyFirst) {
        try {
            return new GroupConfig(
                    config.placement().standbys(),
                    config.placement().rack(),
                    config.placement().sessionTimeout(),
                    config.kafka().replicationFactor(),
                    PlacementSection.threads(config),
                    standbyFirst);
        } catch (IllegalArgumentException e) {
            throw new OperatorException("placement: " + e.getMessage(), e);
        }
    }

    private static void startCheckpoints(
            String name,
            CyxConfig config,
            ProcessContext context,
            PlacementService service,
            Supplier<Optional<String>> hold,
            ClusterFiles files,
            CloseableStack parts)
            throws IOException {
        CheckpointContext checkpoints =
                new CheckpointContext(
                        config.log(),
                        context.kafka(),
                        context.foregroundLog(),
                        files,
                        config.placement().dataDir().resolve("sort"),
                        service.liveRows());
        StorePurgeAgent agent =
                parts.add(
                        new StorePurgeAgent(
                                context.kafka(),
                                context.foregroundLog(),
                                name,
                                config.placement().dataDir(),
                                config.log().erasureDeadline(),
                                service::purgeStores,
                                context::staleCopy));
        List<LeaderTask> tasks =
                List.of(
                        new ErasureTask(config, context, agent),
                        new FileReencodingTask(
                                files, context.cluster()::map, config.repair().reencodeAfter()));
        CheckpointLoop loop =
                parts.add(
                        CheckpointLoop.start(
                                checkpoints,
                                () -> service.isLeader() && hold.get().isEmpty(),
                                tasks));
        CheckpointMeters.watch(parts.add(context.meters()), loop::status);
    }

    /** Starts the instance and returns once every partition has an owner. */
    static AutoCloseable start(CyxConfig config, ProcessContext context)
            throws IOException, InterruptedException {
        DataFormat.PLACEMENT.require(config.placement().dataDir());
        QueryEndpoint endpoint =
                new QueryEndpoint(config.placement().host(), config.placement().port());
        String name = InstanceNames.of(endpoint.host(), endpoint.port());
        PlacementConfig placementConfig =
                new PlacementConfig(
                        name,
                        config.placement().dataDir(),
                        cacheBytes(config, context.hasManyRoles() ? 0 : memoryBytes()),
                        config.log().retention(),
                        endpoint,
                        config.net().listenAddress(),
                        TlsSection.files(config.tls()),
                        group(config, context.hasManyRoles()),
                        rules(config));
        CloseableStack parts = new CloseableStack();
        PlacementService service;
        try {
            PlacementMeters meters = new PlacementMeters(parts.add(context.meters()));
            // Started first: it must report a record of newer software that keeps the folds from
            // starting.
            parts.add(new QuarantineScanner(context.kafka(), context.foregroundLog()));
            parts.add(new RetentionBackstop(context.kafka()));
            NodeCheckpoints checkpoints = parts.add(new NodeCheckpoints(config, context));
            Supplier<Optional<String>> hold =
                    context.hasManyRoles()
                            ? Optional::empty
                            : LogGuard.admitMetadata(context, config.placement().dataDir(), parts);
            service =
                    parts.add(
                            PlacementService.start(
                                    placementConfig,
                                    context.kafka(),
                                    context.foregroundLog(),
                                    context.traces().ofMetadata(meters),
                                    checkpoints,
                                    hold,
                                    context.localLeaders()));
            parts.onAbandon(service::abandon);
            parts.add(context.attachMetadata(service));
            ClusterFiles files =
                    parts.add(ClusterFiles.open(config, context, context.metadata(config)));
            service.serveArchive(new FileArchive(files), ArchiveReaders::mayRead);
            context.startup().await(service::startupProgress);
            if (config.log().checkpoints()) {
                startCheckpoints(name, config, context, service, hold, files, parts);
            } else {
                CheckpointMeters.watch(parts.add(context.meters()), Optional::empty);
            }
        } catch (IOException | InterruptedException | RuntimeException e) {
            parts.close();
            throw e;
        }
        if (config.placement().autoTrimPercent() > 0) {
            parts.add(
                    new AutoTrim(
                            context.kafka(),
                            context.commandLog(),
                            config.placement().autoTrimPercent(),
                            config.placement().autoTrimKeep()));
        }
        PlacementMeters.watch(parts.add(context.meters()), service);

        parts.add(context.healthChecks().register(RoleKind.PLACEMENT.command(), service::problem));
        return parts;
    }
}
