package io.cyxcloud.server.roles;

import io.cyxcloud.events.file.DurableFiles;
import io.cyxcloud.events.value.DiskEndpoint;
import io.cyxcloud.events.value.DiskId;
import io.cyxcloud.events.value.DiskLocation;
import io.cyxcloud.machine.core.DiskName;
import io.cyxcloud.runtime.config.CyxConfig;
import io.cyxcloud.runtime.config.MachineConfig;
import io.cyxcloud.runtime.config.ResourceBudget;
import io.cyxcloud.runtime.config.sections.TlsSection;
import io.cyxcloud.runtime.context.CloseableStack;
import io.cyxcloud.runtime.context.ProcessContext;
import io.cyxcloud.runtime.error.OperatorException;
import io.cyxcloud.runtime.format.DataFormat;
import io.cyxcloud.runtime.metrics.HealthChecks;
import io.cyxcloud.runtime.process.DirectoryTree;
import io.cyxcloud.runtime.wiring.MetadataShardSource;
import io.cyxcloud.server.metrics.DiskMeters;
import io.cyxcloud.shardstore.engine.api.DiskMaintenanceConfig;
import io.cyxcloud.shardstore.engine.api.EngineConfig;
import io.cyxcloud.shardstore.engine.api.EngineHealth;
import io.cyxcloud.shardstore.kafka.EventLogShardSink;
import io.cyxcloud.shardstore.node.NodeIdentity;
import io.cyxcloud.shardstore.node.StorageNode;
import io.cyxcloud.shardstore.node.StorageNodeConfig;
import io.cyxcloud.shardstore.node.StorageNodeLimits;
import io.cyxcloud.shardstore.reconcile.MetadataInventory;
import io.cyxcloud.shardstore.reconcile.ReconcileLimits;
import io.cyxcloud.shardstore.reconcile.Reconciliation;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/** Starts a storage node. */
public final class DiskRole {
    private DiskRole() {}

    static void check(CyxConfig config) {
        var _ = Setting.parse("disk.id", () -> new DiskId(config.disk().id()));
        if (DiskName.isOfServer(config.disk().id())) {
            throw new OperatorException(
                    "disk.id: names such as m1 and m1-d1 are reserved for servers");
        }
        var _ = relays(config.disk());
    }

    /**
     * Starts the node of a server's disk, whose label vouches for the directory.
     *
     * @param diskCount the number of disks that share the process's budget
     * @param isExcluded see {@link StorageNode#excludeWhile}
     */
    public static AutoCloseable startOnLabelledDisk(
            CyxConfig config,
            ProcessContext context,
            Path directory,
            int diskCount,
            BooleanSupplier isExcluded)
            throws Exception {
        String id = config.disk().id();
        DataFormat.SHARDS.restore(directory);
        NodeIdentity.repair(directory, new DiskId(id));
        DataFormat.SHARDS.require(directory);
        return new StartAttempts(
                        id,
                        () ->
                                start(
                                        config,
                                        context,
                                        List.of(directory),
                                        diskCount,
                                        true,
                                        isExcluded))
                .run(context.startup());
    }

    /** Starts a separately run node. */
    static AutoCloseable start(CyxConfig config, ProcessContext context)
            throws IOException, InterruptedException {
        List<Path> directories = config.diskDirs();
        directories.forEach(DirectoryTree::requireUsableName);
        directories.forEach(DataFormat::requireReadable);
        WorkingDirectories.forEach(directories, "check the format of", DataFormat.SHARDS::require);
        CloseableStack parts = new CloseableStack();
        try {
            parts.add(LogGuard.admit(context, directories));
            LaterBackupGuard.recovery(context.kafka())
                    .ifPresent(one ->
                            LaterBackupGuard.admit(
                                    one, new DiskId(config.disk().id()), directories));
            parts.add(start(config, context, directories, directories.size(), false, () -> false));
            return parts;
        } catch (IOException | InterruptedException | RuntimeException e) {
            parts.close();
            throw e;
        }
    }

    private static AutoCloseable start(
            CyxConfig config,
            ProcessContext context,
            List<Path> directories,
            int diskCount,
            boolean isLabelled,
            BooleanSupplier isExcluded)
            throws IOException, InterruptedException {
        CyxConfig.Disk node = config.disk();
        MachineConfig machine = config.machine();
        ResourceBudget budget = ResourceBudget.ofProcess();
        StorageNodeConfig nodeConfig =
                new StorageNodeConfig(
                        new DiskId(node.id()),
                        new DiskLocation(
                                machine.diskDatacenter(),
                                machine.rack().isEmpty() ? "r1" : machine.rack(),
                                machine.name(),
                                node.fileSystem()),
                        new DiskEndpoint(
                                machine.roleAddress(), machine.portOr(CyxConfig.Disk.PORT)),
                        config.net().listenAddress(),
                        relays(node),
                        directories,
                        TlsSection.files(config.tls()),
                        EngineConfig.of(
                                        capacityBytes(node, directories),
                                        DiskMaintenanceConfig.of(
                                                node.scrubPeriod(),
                                                config.cluster().detection().diskProbePeriod()))
                                .withFreeBytesMin(node.freeMin().bytes())
                                .withIndexCacheBytes(budget.indexCacheBytes(diskCount)),
                        (context.hasManyRoles()
                                        ? StorageNodeLimits.forSharedProcess()
                                        : StorageNodeLimits.standard())
                                .scaledBy(budget.scale())
                                .withHeartbeatPeriod(
                                        config.cluster().detection().heartbeatPeriod()));
        CloseableStack parts = new CloseableStack();
        try (var _ = context.startup().reportRecovery(node.id())) {
            DiskMeters meters = new DiskMeters(parts.add(context.meters()), nodeConfig.id());
            StorageNode started =
                    parts.add(
                            StorageNode.start(
                                    nodeConfig,
                                    context.backgroundLog(),
                                    context.heartbeats(),
                                    context.netThreads(),
                                    context.localDisks(),
                                    context.traces().ofDisk(nodeConfig.id(), meters)));
            var _ = started.duplicateDetected().thenAccept(context::roleFailed);
            started.excludeWhile(isExcluded);
            started.consumeCommands(context.kafka());
            parts.add(reconciliation(config, context, nodeConfig.id(), started));
            meters.watch(parts.add(context.meters()), started);
            HealthChecks health = context.healthChecks();
            if (isLabelled) {
                var _ = health.register(node.id(), () -> knownProblem(started));
                // The server is ready without this node, which may never finish stopping.
                var _ = parts.<AutoCloseable>add(() -> health.remove(node.id()));
            } else {
                parts.add(health.register(node.id(), () -> readinessProblem(started)));
            }
            return parts;
        } catch (IOException | RuntimeException e) {
            parts.close();
            throw e;
        }
    }

    private static List<DiskEndpoint> relays(CyxConfig.Disk node) {
        return Setting.parse(
                "disk.relays", () -> node.relays().stream().map(DiskEndpoint::parse).toList());
    }

    /** Returns why the node is not ready. A degraded node is ready, unless it needs a restart. */
    private static Optional<String> readinessProblem(StorageNode node) {
        return node.disks().health() instanceof EngineHealth.Failed(String reason)
                ? Optional.of(reason)
                : otherProblem(node);
    }

    /** Does not touch the disk, because a server's monitor calls it and must outlive a hang. */
    private static Optional<String> knownProblem(StorageNode node) {
        return node.disks().engines().getFirst().knownFailure().or(() -> otherProblem(node));
    }

    private static Optional<String> otherProblem(StorageNode node) {
        if (node.advertisedEndpoint().isEmpty()) {
            return Optional.of(
                    "no relay in disk.relays accepted this disk; see its log for the reason");
        }
        return node.disks().engines().stream()
                .filter(engine -> !engine.isLost())
                .flatMap(engine -> engine.damage().reopenReason().stream())
                .findFirst();
    }

    private static Reconciliation reconciliation(
            CyxConfig config, ProcessContext context, DiskId id, StorageNode node) {
        MetadataInventory.Source known =
                new MetadataShardSource(() -> context.metadata(config), id);
        return new Reconciliation(
                id,
                node.disks(),
                new MetadataInventory(known),
                new EventLogShardSink(context.backgroundLog()),
                ReconcileLimits.of(config.disk().reconcileEvery()),
                node.damageCheck());
    }

    /**
     * Returns the capacity per disk: its share of the configured capacity, or else the size of the
     * largest file system.
     */
    private static long capacityBytes(CyxConfig.Disk node, List<Path> directories)
            throws IOException {
        if (node.capacity().bytes() > 0) {
            return Math.ceilDiv(node.capacity().bytes(), directories.size());
        }
        List<Long> sizes = new ArrayList<>();
        WorkingDirectories.forEach(
                directories,
                "read the capacity of",
                directory -> {
                    Path created = DurableFiles.createDirectories(directory.toAbsolutePath());
                    sizes.add(Files.getFileStore(created).getTotalSpace());
                });
        return Math.max(1, Collections.max(sizes));
    }
}
