package io.cyxcloud.server.roles;

import io.cyxcloud.admin.api.AdminCluster;
import io.cyxcloud.admin.history.RestoreJob;
import io.cyxcloud.admin.keys.KeyRewrap;
import io.cyxcloud.events.job.JobKind;
import io.cyxcloud.jobs.engine.BuiltInJob;
import io.cyxcloud.jobs.engine.JobEngine;
import io.cyxcloud.jobs.engine.JobSignal;
import io.cyxcloud.jobs.engine.JobStore;
import io.cyxcloud.jobs.engine.JobType;
import io.cyxcloud.jobs.engine.PollLoop;
import io.cyxcloud.jobs.inventory.InventoryDelivery;
import io.cyxcloud.jobs.migration.MigrationJob;
import io.cyxcloud.jobs.migration.RemoteStore;
import io.cyxcloud.jobs.packing.BackgroundPacker;
import io.cyxcloud.jobs.packing.PackerConfig;
import io.cyxcloud.jobs.replication.ReplicationJob;
import io.cyxcloud.jobs.s3client.http.OwnGateway;
import io.cyxcloud.jobs.s3client.http.RawS3Client;
import io.cyxcloud.jobs.snapshot.ScheduleJob;
import io.cyxcloud.placement.api.Metadata;
import io.cyxcloud.placement.clone.CloneCollector;
import io.cyxcloud.placement.clone.Clones;
import io.cyxcloud.repair.ThrottleFeed;
import io.cyxcloud.runtime.config.CyxConfig;
import io.cyxcloud.runtime.config.ResourceBudget;
import io.cyxcloud.runtime.config.sections.ConsoleSection;
import io.cyxcloud.runtime.config.sections.TlsSection;
import io.cyxcloud.runtime.context.CloseableStack;
import io.cyxcloud.runtime.context.ProcessContext;
import io.cyxcloud.s3.protocol.core.Regions;
import io.cyxcloud.s3.protocol.core.StorageClasses;
import io.cyxcloud.server.metrics.JobMeters;
import io.cyxcloud.shardstore.protocol.PeerTls;
import java.io.IOException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.EnumMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.DoubleSupplier;
import java.util.function.Supplier;

/**
 * Starts a worker, which runs jobs, delivers notifications and releases the data of deleted
 * snapshots.
 */
final class WorkerRole {
    /** A migration has 16 transfers in flight. */
    private static final int MIGRATIONS_MAX = 1;

    private static final int RESTORES_MAX = 16;

    /** Leaves the partitions to clients between two passes. */
    private static final Duration SWEEP_PAUSE = Duration.ofMillis(200);

    private static final Duration SWEEP_PERIOD = Duration.ofMinutes(1);

    /** Applies only to the short lifecycle days of tests. Otherwise transitions run hourly. */
    private static final long TRANSITION_PAUSE_MS_MIN = 1_000;

    private WorkerRole() {}

    static void check(CyxConfig config) {
        var _ = ConsoleSection.gateway(config);
        var _ = GatewayRole.ingest(config.ingest());
        var _ = packer(config);
    }

    static AutoCloseable start(CyxConfig config, ProcessContext context)
            throws IOException, InterruptedException {
        CloseableStack parts = new CloseableStack();
        try {
            AdminCluster cluster = parts.add(AdminCluster.serving(config, context));
            Metadata metadata = cluster.metadata();
            JobMeters meters = new JobMeters(parts.add(context.meters()), new JobStore(metadata));
            String name = PeerTls.self(TlsSection.files(config.tls())).name();
            WorkerStorage storage = parts.add(new WorkerStorage(config, context));
            PackerConfig packing = packer(config);
            BackgroundPacker packer = new BackgroundPacker(packing, storage::path);
            ThrottleFeed feed = RepairRole.throttle(config, context);
            DoubleSupplier throttle = () -> feed.get().ofCluster();
            Map<JobKind, JobType> types = new EnumMap<>(JobKind.class);
            for (JobKind kind : JobKind.RUNNABLE) {
                types.put(kind, type(kind, cluster, storage, packer, packing, throttle, meters));
            }
            JobEngine engine =
                    parts.add(
                            new JobEngine(
                                    metadata,
                                    name,
                                    kind -> Objects.requireNonNull(types.get(kind)),
                                    System::nanoTime));
            JobSignal signal = cluster.jobSignal();
            parts.add(
                    new PollLoop(
                            "jobs",
                            () -> {
                                var _ = signal.await(engine.poll());
                                return Duration.ZERO;
                            }));
            parts.add(new PollLoop("job metrics", meters::refresh));
            NotificationDelivery.start(cluster, parts);
            parts.add(new PollLoop("clones", () -> sweep(new Clones(metadata.pinned()), meters)));
            parts.add(
                    context.healthChecks()
                            .register(
                                    RoleKind.WORKER.command(),
                                    () -> GatewayRole.readinessProblem(metadata)));
            return parts;
        } catch (IOException | InterruptedException | RuntimeException e) {
            parts.close();
            throw e;
        }
    }

    private static JobType type(
            JobKind kind,
            AdminCluster cluster,
            WorkerStorage storage,
            BackgroundPacker packer,
            PackerConfig packing,
            DoubleSupplier throttle,
            JobMeters meters)
            throws IOException, InterruptedException {
        Metadata metadata = cluster.metadata();
        InstantSource clock = InstantSource.system();
        Supplier<RawS3Client> gateway = () -> OwnGateway.open(cluster.config());
        long budgetBytes = ResourceBudget.ofProcess().bytesInFlightMax(cluster.config().ingest());
        return switch (kind) {
            case MIGRATION ->
                    JobType.finite(
                            MIGRATIONS_MAX,
                            run ->
                                    new MigrationJob(
                                            run, cluster.jobSecrets(), gateway, meters::add));
            case REPLICATION ->
                    ReplicationJob.type(
                            metadata,
                            throttle,
                            job ->
                                    new ReplicationJob.Clients(
                                            cluster.shared(RawS3Client.class, gateway::get),
                                            cluster.jobSecrets()
                                                    .decrypt(job, RemoteStore.class)
                                                    .open()));
            case SCHEDULE ->
                    JobType.continuous(
                            job -> ScheduleJob.hasWork(job, System.currentTimeMillis()),
                            run -> new ScheduleJob(run, clock));
            case RESTORE -> JobType.finite(RESTORES_MAX, run -> RestoreJob.open(cluster, run));
            case REWRAP -> JobType.finite(1, run -> new KeyRewrap(cluster, run));
            case NOTIFICATION -> throw new IllegalArgumentException(kind + " is never run");
            case PACKING ->
                    BuiltInJob.type(
                            packer.packing(meters.packed(), budgetBytes),
                            packing.every(),
                            metadata,
                            clock);
            case TRANSITIONS ->
                    BuiltInJob.type(
                            packer.transitions(meters.transitioned(), budgetBytes, throttle),
                            packing.transitionEvery(),
                            metadata,
                            clock);
            case INVENTORY ->
                    BuiltInJob.type(
                            new InventoryDelivery(storage::writeInventory),
                            packing.every(),
                            metadata,
                            clock);
        };
    }

    private static PackerConfig packer(CyxConfig config) {
        CyxConfig.Ingest ingest = config.ingest();
        Regions regions = GatewayRole.regions(config);
        StorageClasses classes = GatewayRole.classes(config);
        int packBytes = PackerConfig.packBytes(ResourceBudget.ofProcess().bytesInFlightMax(ingest));
        return new PackerConfig(
                ingest.packAfter(),
                ingest.packEvery(),
                config.log().retention().dividedBy(2),
                Duration.ofMillis(
                        Math.max(
                                config.metadata().lifecycleDay().toMillis() / 24,
                                TRANSITION_PAUSE_MS_MIN)),
                packBytes,
                regions,
                classes);
    }

    /**
     * Removes what deleted snapshots, forks and buckets have left. It keeps no state, and any
     * number may run, so it needs no job.
     */
    private static Duration sweep(Clones clones, JobMeters meters) {
        CloneCollector.Pass pass =
                new CloneCollector(clones, clones::hasBucket).run(System.currentTimeMillis());
        meters.swept(pass);
        if (!pass.hasMore()) {
            clones.metadata().forgetDeletedBuckets();
        }
        return pass.hasMore() ? SWEEP_PAUSE : SWEEP_PERIOD;
    }
}
