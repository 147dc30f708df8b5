package io.cyxcloud.server.machine;

import static java.util.Objects.requireNonNull;

import io.cyxcloud.events.log.LogUnavailableException;
import io.cyxcloud.events.value.AdminStateKind;
import io.cyxcloud.events.value.ClusterMap;
import io.cyxcloud.events.value.DiskHealth;
import io.cyxcloud.events.value.DiskId;
import io.cyxcloud.events.value.StorageClass;
import io.cyxcloud.machine.core.Retirement;
import io.cyxcloud.machine.disk.Disk;
import io.cyxcloud.machine.disk.DiskSet;
import io.cyxcloud.machine.disk.RosterStore;
import io.cyxcloud.machine.log.LogReplicas;
import io.cyxcloud.machine.log.core.LogLayout;
import io.cyxcloud.machine.peer.PeerProbes;
import io.cyxcloud.machine.peer.core.LinkReport.WriteShare;
import io.cyxcloud.placement.api.MetadataUnavailableException;
import io.cyxcloud.placement.client.ClusterView;
import io.cyxcloud.placement.selection.core.SpreadRules;
import io.cyxcloud.placement.selection.core.StandardClass;
import io.cyxcloud.placement.server.PlacementService;
import io.cyxcloud.placement.store.BoundedRocksDb;
import io.cyxcloud.runtime.config.CyxConfig;
import io.cyxcloud.runtime.context.CloseableStack;
import io.cyxcloud.runtime.context.ProcessContext;
import io.cyxcloud.runtime.error.OperatorException;
import io.cyxcloud.runtime.metrics.HealthChecks;
import io.cyxcloud.runtime.process.StartupWatch;
import io.cyxcloud.server.roles.DiskRole;
import io.cyxcloud.server.roles.LaterBackupGuard;
import io.cyxcloud.server.roles.RoleKind;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.kafka.common.KafkaException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the roles that a server's disks and roster call for: a node on each disk for shards,
 * metadata and repair on one disk, and the roles that need no disk. Thread-safe.
 *
 * <p>Metadata and the nodes start together. The gateway and the console follow once writes can use
 * every local disk. The other roles start after {@link #awaitWritable}, because a PUT does not need
 * them. An excluded machine stops metadata and repair, and its running nodes serve only reads.
 */
final class MachineRoles implements DiskSet.Listener, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(MachineRoles.class);
    private static final Duration UNWRITABLE_CHECK_PERIOD = Duration.ofMillis(500);
    private static final Duration PARTITIONS_CHECK_TIMEOUT = Duration.ofSeconds(5);
    private static final Duration STOP_STAGE_TIMEOUT = Duration.ofSeconds(7);
    private static final Duration HANDOVER_TIMEOUT = Duration.ofSeconds(8);
    private static final Duration STATE_MOVE_TIMEOUT = Duration.ofSeconds(20);

    private final MachinePlan plan;
    private final DiskSet disks;
    private final RosterStore roster;
    private final ProcessContext context;
    private final Consumer<String> onFailure;
    private final PeerProbes probes;
    private final LogReplicas log;
    private final StateDisk stateDisk;
    private final Map<Integer, RoleKeeper> nodes = new TreeMap<>();
    private final RoleSet roles = new RoleSet();
    private volatile Optional<String> gatewayPending = Optional.empty();
    private volatile boolean hasRejoined;
    private volatile @Nullable Thread rebuildWait;
    private volatile boolean isExcluded;
    private volatile boolean closed;
    private boolean startsAll;

    /** Starts nothing before {@link #update}. */
    MachineRoles(
            MachinePlan plan,
            DiskSet disks,
            RosterStore roster,
            ProcessContext context,
            PeerProbes probes,
            LogReplicas log,
            Consumer<String> onFailure) {
        this.plan = plan;
        this.disks = disks;
        this.roster = roster;
        this.context = context;
        this.probes = probes;
        this.log = log;
        this.onFailure = onFailure;
        this.stateDisk = new StateDisk(roster, disks.healthy(), disks.forMetadata());
        context.expectLocalMetadata(this::staleCopy);
        context.healthChecks().expect(RoleKind.GATEWAY.command());
        var _ = context.healthChecks().register(HealthChecks.NETWORK, probes::ownProblem);
        var _ = context.healthChecks().register(HealthChecks.REJOIN, this::rejoinProblem);
        // If the coordinator was on that machine, its successor would wait for a whole session.
        probes.whileExcluded(machine -> log.evict(PlacementService.applicationId(), machine));
    }

    /**
     * Starts and stops roles after a change of the disks, the roster or the links. Does not wait.
     */
    synchronized void update() {
        if (closed) {
            return;
        }
        if (isExcluded) {
            roles.outwaitPredecessors();
        }
        isExcluded = probes.isExcluded();
        if (isExcluded) {
            hasRejoined = false;
        }
        List<Disk> healthy =
                disks.forShards().stream()
                        .filter(disk -> !isExcluded || isNodeRunning(disk))
                        .toList();
        Optional<StateDisk.Choice> state =
                stateDisk.choose(disks.healthy(), disks.forMetadata()).filter(_ -> !isExcluded);
        int standbys = plan.standbys();
        keeper(RoleKind.METADATA)
                .want(
                        state.map(choice ->
                                        stateful(
                                                RoleKind.METADATA,
                                                choice,
                                                List.of(choice, standbys),
                                                () -> plan.placement(choice.disk(), standbys)))
                                .orElse(null));
        nodes.forEach((number, node) -> {
            if (healthy.stream().noneMatch(disk -> disk.number() == number)) {
                node.want(null);
            }
        });
        for (Disk disk : healthy) {
            nodes.computeIfAbsent(
                            disk.number(), _ -> roles.keeper(RoleKind.DISK, disk.name().toString()))
                    .want(
                            new RoleKeeper.Wanted(
                                    disk,
                                    () -> startNode(disk),
                                    e ->
                                            disks.reportFailure(
                                                    disk, "its shard store cannot start: " + e)));
        }
        keeper(RoleKind.GATEWAY).want(wanted(RoleKind.GATEWAY, "", this::awaitGatewayTurn));
        if (startsAll) {
            keeper(RoleKind.REPAIR)
                    .want(
                            state.map(choice ->
                                            stateful(
                                                    RoleKind.REPAIR,
                                                    choice,
                                                    choice,
                                                    () -> plan.repair(choice.disk())))
                                    .orElse(null));
            plan.optionalRoles()
                    .forEach(
                            kind -> keeper(kind).want(wanted(kind, "", () -> plan.diskless(kind))));
        }
    }

    @Override
    public synchronized void added(Disk disk) {
        stateDisk.discardUnused(disk);
        update();
    }

    @Override
    public void failed(Disk disk, String reason) {
        update();
    }

    /** Reports the disks whose nodes have failed. Does not block. */
    synchronized void checkDisks() {
        if (disks.hasStalled()) {
            BoundedRocksDb.replaceBlockedThreads();
        }
        for (Disk disk : disks.forShards()) {
            if (isNodeRunning(disk)) {
                context.healthChecks()
                        .problemNow(disk.name().toString())
                        .ifPresent(reason -> disks.reportFailure(disk, reason));
            }
        }
    }

    /** Notes when this machine does its full share again, so that another one may stop. */
    synchronized void checkRejoined() {
        // A running node has opened the cluster map, so reading it does not block.
        if (!hasRejoined
                && Stream.of(RoleKind.METADATA, RoleKind.REPAIR, RoleKind.CONSOLE)
                        .allMatch(kind -> keeper(kind).isRunning())
                && context.healthChecks().problemNow(RoleKind.METADATA.command()).isEmpty()
                && log.isCaughtUp()
                && disks.forShards().stream()
                        .allMatch(disk -> isNodeRunning(disk) && !isSilent(disk))) {
            rebuildWait = RebuildWait.start(this::canRebuild, context::chunkCounts);
            hasRejoined = true;
        }
    }

    private synchronized boolean canRebuild() {
        return !closed
                && hasFailover()
                && StandardClass.members(context.cluster().map()).stream()
                        .allMatch(node -> node.health().acceptsShards());
    }

    /** Counts the working disks, because the map shows those of an excluded machine as failed. */
    WriteShare writeShare(ClusterView cluster) {
        ClusterMap map = cluster.map();
        StorageClass standard = cluster.fit(StorageClass.STANDARD);
        long diskCount =
                disks.forShards().stream()
                        .flatMap(disk -> map.disk(disk.name().id()).stream())
                        .filter(node -> node.adminState() == null && !node.full())
                        .count();
        return new WriteShare(
                (int) Math.min(diskCount, SpreadRules.limits(map, standard).machine()),
                standard.scheme().writeQuorum());
    }

    private Optional<String> staleCopy() {
        Optional<Disk> state;
        synchronized (this) {
            state =
                    stateDisk
                            .choose(disks.healthy(), disks.forMetadata())
                            .map(StateDisk.Choice::disk);
        }
        ClusterMap map = context.cluster().map();
        // The purge waits for a returned disk's shards only once its node is back in the map.
        List<Disk> working =
                disks.healthy().stream()
                        .filter(disk ->
                                disks.isMetadataOnly(disk)
                                        || map.disk(disk.name().id())
                                                .filter(node ->
                                                        !node.hasAdminState(AdminStateKind.REMOVED))
                                                .isPresent())
                        .toList();
        return StaleCopies.find(roster.self(), working, log.servingDisks(), state);
    }

    private Optional<String> rejoinProblem() {
        boolean isComplete = hasRejoined && !requireNonNull(rebuildWait).isAlive();
        return isComplete || !hasFailover()
                ? Optional.empty()
                : Optional.of("its log replica, metadata or disks are catching up");
    }

    /** Returns whether the other machines can serve without this one. */
    private boolean hasFailover() {
        return roster.current().members().size() >= LogLayout.REPLICAS_MAX;
    }

    /** Delays a role that takes partitions from other machines until the log has caught up. */
    private CyxConfig afterLog(CyxConfig config) throws InterruptedException {
        await(() ->
                !hasFailover() || log.isCaughtUp()
                        ? Optional.empty()
                        : Optional.of("the log replica is catching up"));
        return config;
    }

    /**
     * Waits until a PUT in the default storage class would succeed, and the console listens. The
     * remaining roles start then, or after a while, so that the console can show why a cluster is
     * not writable.
     */
    void awaitWritable(Duration patience) throws InterruptedException {
        long startNs = System.nanoTime();
        context.startup()
                .await(() -> {
                    if (System.nanoTime() - startNs > patience.toNanos()) {
                        startRemaining();
                        Thread.sleep(UNWRITABLE_CHECK_PERIOD); // full disks can last for days
                    }
                    return gatewayPending
                            .or(() ->
                                    context.healthChecks()
                                            .problem(RoleKind.GATEWAY.command())
                                            .map(problem -> "the gateway is not ready: " + problem))
                            .or(() ->
                                    keeper(RoleKind.CONSOLE).isRunning()
                                            ? Optional.empty()
                                            : Optional.of("the console is starting"))
                            .or(this::partitionsPending);
                });
    }

    /**
     * The gateway probes only the bucket partition, and the others can take far longer to rebuild.
     * A log that has lost records waits for the operator instead.
     */
    private Optional<String> partitionsPending() {
        try {
            if (context.integrity().isIntact()) {
                context.awaitMetadataCaughtUp(PARTITIONS_CHECK_TIMEOUT);
            }
            return Optional.empty();
        } catch (MetadataUnavailableException | LogUnavailableException | KafkaException e) {
            LOG.debug("not ready: {}", e.getMessage());
            return Optional.of("some metadata partitions are being rebuilt or are catching up");
        }
    }

    /** Waits up to 20 s until the state stores are closed, or open on a disk that works. */
    void awaitStateMoved() {
        List<RoleKeeper> stateful;
        synchronized (this) {
            update();
            stateful = List.of(keeper(RoleKind.METADATA), keeper(RoleKind.REPAIR));
        }
        long endNs = System.nanoTime() + STATE_MOVE_TIMEOUT.toNanos();
        stateful.forEach(role -> role.awaitSettled(Duration.ofNanos(endNs - System.nanoTime())));
    }

    /** Starts the roles that a PUT does not need. */
    synchronized void startRemaining() {
        if (!startsAll) {
            startsAll = true;
            update();
        }
    }

    private AutoCloseable startNode(Disk disk) throws Exception {
        DiskId id = disk.name().id();
        // The two nodes change places in one step, so that the scheme stays the same.
        await(() ->
                Retirement.pending(roster.current(), context.cluster().map()).stream()
                        .filter(retirement -> id.equals(retirement.successor()))
                        .findFirst()
                        .map(old -> "%s is replacing %s".formatted(id, old.id())));
        await(() -> {
            if (context.integrity().generation() > 0) {
                LaterBackupGuard.recovery(context.kafka())
                        .ifPresent(one -> LaterBackupGuard.admit(one, id, List.of(disk.shards())));
            }
            return Optional.empty();
        });
        return DiskRole.startOnLabelledDisk(
                plan.disk(disk),
                context,
                disk.shards(),
                disks.directories().size(),
                () -> isExcluded);
    }

    /** The scheme follows the cluster map, so earlier objects would get less redundancy. */
    private CyxConfig awaitGatewayTurn() throws IOException, InterruptedException {
        CyxConfig config = plan.diskless(RoleKind.GATEWAY);
        await(() -> {
            Optional<String> pending =
                    disks.forShards().stream()
                            .filter(disk -> !isNodeRunning(disk) || !isInClusterMap(disk))
                            .findFirst()
                            .map(disk ->
                                    isNodeRunning(disk)
                                            ? "metadata has not registered disk " + disk + " yet"
                                            : "disk " + disk + " is not in service yet")
                            .or(this::lostNodeInUse);
            gatewayPending = pending;
            return pending;
        });
        startConsole();
        return config;
    }

    private synchronized void startConsole() {
        if (!closed) {
            keeper(RoleKind.CONSOLE)
                    .want(wanted(RoleKind.CONSOLE, "", () -> plan.diskless(RoleKind.CONSOLE)));
        }
    }

    /** After {@code --resume}, the map shows the lost nodes as healthy until they are retired. */
    private Optional<String> lostNodeInUse() {
        ClusterMap map = context.cluster().map();
        return Retirement.pending(roster.current(), map).stream()
                .flatMap(retirement -> map.disk(retirement.id()).stream())
                .filter(node -> node.health().acceptsShards())
                .findFirst()
                .map(node -> "the lost disk " + node.id() + " is being removed");
    }

    /** Waits without reporting, and without failing a role because the brokers are away. */
    private void await(StartupWatch.Step step) throws InterruptedException {
        new StartupWatch(plan.waitMax(), LOG::debug)
                .await(() -> {
                    try {
                        return step.pending();
                    } catch (KafkaException | LogUnavailableException e) {
                        return Optional.of("the log cannot be read");
                    }
                });
    }

    private boolean isSilent(Disk disk) {
        return context.cluster()
                .map()
                .disk(disk.name().id())
                .map(node ->
                        node.health() == DiskHealth.SUSPECTED || node.health() == DiskHealth.FAILED)
                .orElse(true);
    }

    private boolean isInClusterMap(Disk disk) {
        return context.cluster().map().disk(disk.name().id()).isPresent();
    }

    private synchronized boolean isNodeRunning(Disk disk) {
        RoleKeeper node = nodes.get(disk.number());
        return node != null && node.isRunning();
    }

    /**
     * Describes a role with stores on a disk. Its successor does not wait for a disk that hangs or
     * a broker that is unreachable.
     */
    private RoleKeeper.Wanted stateful(
            RoleKind kind, StateDisk.Choice state, Object key, Callable<CyxConfig> config) {
        RoleKeeper.Wanted plain =
                wanted(
                        kind,
                        key,
                        () -> {
                            state.prepare();
                            return afterLog(config.call());
                        });
        Callable<AutoCloseable> start =
                () -> {
                    CloseableStack role = (CloseableStack) plain.start().call();
                    return () -> {
                        if (disks.isStalled(state.disk()) || probes.isExcluded() || stopsAlone()) {
                            role.abandon();
                        }
                        role.close();
                    };
                };
        return new RoleKeeper.Wanted(key, start, plain.onFailure());
    }

    private RoleKeeper.Wanted wanted(RoleKind kind, Object key, Callable<CyxConfig> config) {
        return new RoleKeeper.Wanted(
                key,
                () -> kind.start(config.call(), context),
                e ->
                        onFailure.accept(
                                "the %s role cannot start: %s"
                                        .formatted(
                                                kind.command(),
                                                e instanceof OperatorException
                                                        ? e.getMessage()
                                                        : e)));
    }

    private RoleKeeper keeper(RoleKind kind) {
        return roles.keeper(kind, kind.command());
    }

    /** Returns the additional time that {@link #close} needs to hand its work over. */
    Duration handoverTime() {
        return hasRejoined && hasFailover() ? HANDOVER_TIMEOUT : Duration.ZERO;
    }

    /** Stops the roles that use metadata and nodes, and then those. */
    @Override
    public void close() {
        boolean handsOver;
        synchronized (this) {
            handsOver = !closed && handoverTime().isPositive();
            closed = true;
        }
        Predicate<RoleKind> isStore = kind -> kind == RoleKind.DISK || kind == RoleKind.METADATA;
        roles.stop(isStore.negate(), STOP_STAGE_TIMEOUT);
        roles.stop(isStore, STOP_STAGE_TIMEOUT);
        if (handsOver && !stopsAlone()) {
            awaitNewOwners();
        }
    }

    /** The last machine to stop has no quorum, so it can neither commit nor hand anything over. */
    private boolean stopsAlone() {
        return closed && probes.ownProblem().isPresent();
    }

    /** The log replica stops next. That would restart a rebalance that it coordinates. */
    private void awaitNewOwners() {
        try {
            context.awaitMetadataOwners(HANDOVER_TIMEOUT);
        } catch (MetadataUnavailableException | LogUnavailableException e) {
            LOG.info("stopping before the other machines serve all metadata: {}", e.getMessage());
        }
    }
}
