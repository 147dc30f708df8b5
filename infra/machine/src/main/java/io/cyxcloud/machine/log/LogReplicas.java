package io.cyxcloud.machine.log;

import io.cyxcloud.events.value.Plural;
import io.cyxcloud.events.value.TlsFiles;
import io.cyxcloud.kafka.broker.LogMetadata;
import io.cyxcloud.kafka.broker.LogStateReader;
import io.cyxcloud.kafka.broker.ReplicaServer;
import io.cyxcloud.kafka.broker.ReplicaSetting;
import io.cyxcloud.kafka.broker.ReplicaSetting.Address;
import io.cyxcloud.kafka.broker.core.LogState;
import io.cyxcloud.kafka.recovery.ReplicaSource;
import io.cyxcloud.machine.core.DiskName;
import io.cyxcloud.machine.core.MachineEntry;
import io.cyxcloud.machine.core.PortBlock;
import io.cyxcloud.machine.core.Roster;
import io.cyxcloud.machine.disk.Disk;
import io.cyxcloud.machine.disk.DiskSet;
import io.cyxcloud.machine.disk.RosterStore;
import io.cyxcloud.machine.log.core.BrokerIds;
import io.cyxcloud.machine.log.core.LogLayout;
import io.cyxcloud.machine.log.core.SlotPlanner;
import io.cyxcloud.machine.peer.PeerProbes;
import io.cyxcloud.machine.peer.core.LinkReport.Vote;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.LongConsumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs this machine's log replicas. While one of them is the active controller, it also moves the
 * cluster's votes and partitions to where they belong. One thread does both, after a change of the
 * roster, the disks or Kafka's metadata. Otherwise it wakes only for {@link LogStamps}.
 * Thread-safe.
 */
public final class LogReplicas implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(LogReplicas.class);

    /** The pause after a round of steps, in which the local metadata catches up with them. */
    private static final long STEP_PAUSE_MS = 100;

    private static final long STEP_PAUSE_MS_MAX = 2_000;
    private static final long RETRY_MS = 500;

    /** How often the time that a broker has been down is compared with the limits. */
    private static final long DOWN_CHECK_MS = 5_000;

    private static final Duration STOP_MAX = Duration.ofSeconds(6);
    private static final Duration DRAINED_STOP_MAX = Duration.ofSeconds(30);

    private final TlsFiles tls;
    private final DiskSet disks;
    private final RosterStore roster;
    private final String bindAddress;
    private final Function<DiskName, ReplicaSource> sources;
    private final LocalReplicas replicas = new LocalReplicas(this::newReplica);
    private final LogStateReader states = new LogStateReader();
    private final LogReconciler reconciler = new LogReconciler(this::newAdmin);
    private final LogStamps stamps;
    private final Map<Disk, Object> deletionLocks = new ConcurrentHashMap<>();
    private final Semaphore changes = new Semaphore(0);
    private final CountDownLatch closed = new CountDownLatch(1);
    private final Thread thread =
            Thread.ofPlatform().daemon().name("log-replicas").unstarted(this::run);
    private volatile Optional<LogState> latest = Optional.empty();
    private Set<Integer> awaited = Set.of(); // only for use()
    private volatile BooleanSupplier isExcluded = () -> false;
    private Thread stamper = Thread.ofVirtual().unstarted(() -> {});
    private long stampedMs = TimeUnit.NANOSECONDS.toMillis(System.nanoTime());

    private LogReplicas(
            TlsFiles tls,
            DiskSet disks,
            RosterStore roster,
            String bindAddress,
            Function<DiskName, ReplicaSource> sources) {
        this.tls = tls;
        this.disks = disks;
        this.roster = roster;
        this.bindAddress = bindAddress;
        this.sources = sources;
        this.stamps = new LogStamps(disks, roster);
    }

    /**
     * Begins to start the replicas, and creates the log on a new cluster's first machine. The
     * cluster's host names must resolve.
     *
     * @param tls a certificate with the broker role
     * @param disks already activated
     * @param bindAddress the IP address to listen on; empty for all
     * @param sources gives access to the replica on any disk of the cluster
     * @throws io.cyxcloud.runtime.error.OperatorException if the only machine has no replica left
     */
    public static LogReplicas start(
            TlsFiles tls,
            DiskSet disks,
            RosterStore roster,
            String bindAddress,
            Function<DiskName, ReplicaSource> sources)
            throws IOException {
        LogDirectories.prepare(disks, roster);
        LogReplicas log = new LogReplicas(tls, disks, roster, bindAddress, sources);
        roster.listen(_ -> log.changes.release());
        disks.listen(log.new DiskEvents());
        log.thread.start();
        return log;
    }

    /**
     * Formats an empty log with a new id, into which a backup can be restored. Call it before
     * {@link #start}.
     */
    public static void createEmpty(DiskSet disks, RosterStore roster) throws IOException {
        LogDirectories.createEmpty(disks, roster);
    }

    /** Returns the value of {@code kafka.bootstrapServers} for the cluster's own clients. */
    public static String bootstrapServers(Roster roster) {
        return String.join(",", LogAddresses.brokers(roster));
    }

    /** Returns the bootstrap servers by IP address, for clients outside the cluster. */
    public static String externalServers(Roster roster) {
        return String.join(",", LogAddresses.external(roster));
    }

    /**
     * Returns what startup still waits for. It is empty once a local replica serves clients, and in
     * a new cluster once all replicas vote, so that the first topics are redundant.
     */
    public Optional<String> pending() {
        if (isExcluded.getAsBoolean()) {
            return Optional.of("this machine is excluded until it is stable");
        }
        List<Replica> all = replicas.all();
        int quota = LogLayout.quota(roster.current(), roster.identity().number());
        if (quota == 0 && all.isEmpty()) {
            return Optional.empty(); // a drained machine uses the others' replicas
        }
        Optional<LogState> log = latest;
        if (log.isEmpty()) {
            return Optional.of(
                    problems().stream()
                            .findFirst()
                            .orElse("the log is waiting for a majority of its replicas to start"));
        }
        if (all.stream().noneMatch(Replica::isServing)) {
            return Optional.of(
                    problems().stream().findFirst().orElse("the log replicas are starting"));
        }
        int voterCount = log.get().voters().size();
        return log.get().topics().isEmpty() && voterCount < quota
                ? Optional.of(
                        "the log has %d of %s".formatted(voterCount, Plural.of(quota, "replica")))
                : Optional.empty();
    }

    /**
     * Reports this machine's part in the log to the probes, and runs no replica while they exclude
     * it.
     */
    public void follow(PeerProbes probes) {
        isExcluded = probes::isExcluded;
        probes.setVote(this::vote);
        probes.setSyncTimes(disks::logSyncs);
        probes.listen(() -> {
            if (probes.isExcluded()) {
                // Not left to the thread, which may be waiting for an unreachable broker.
                for (Replica replica : replicas.all()) {
                    // A controller that nobody can call still wins elections.
                    replica.server().ifPresent(ReplicaServer::leaveQuorum);
                    replica.stop();
                }
            }
            changes.release();
        });
    }

    /** Returns whether no local replica has yet to catch up with a leader. Does not block. */
    public boolean isCaughtUp() {
        return pending().isEmpty()
                && latest.stream()
                        .allMatch(log -> servers().allMatch(server -> log.isCaughtUp(server.id())));
    }

    /** Returns what the disks' monitor must know of the log. For its thread; does not block. */
    public DiskSet.LogUse use() {
        // An excluded machine runs no replica, but is judged by the disk that it would use again.
        if (!isExcluded.getAsBoolean()) {
            Set<Integer> serving = servers().map(ReplicaServer::id).collect(Collectors.toSet());
            awaited = latest.map(log -> LogLayout.awaited(log, serving, awaited)).orElse(Set.of());
        }
        return new DiskSet.LogUse(
                servers()
                        .mapToLong(ReplicaServer::syncMark)
                        .reduce(Long::sum)
                        .orElseGet(System::nanoTime),
                awaited.stream()
                        .collect(
                                Collectors.toMap(
                                        BrokerIds::disk,
                                        id ->
                                                server(id)
                                                        .map(ReplicaServer::sustainedSyncMs)
                                                        .orElse(0L),
                                        Math::max)),
                LogLayout.indispensable(latest.map(LogState::voters).orElse(Set.of())));
    }

    /** Returns a local broker, if it is serving. Does not block. */
    public Optional<ReplicaServer> server(int brokerId) {
        return servers().filter(server -> server.id() == brokerId).findFirst();
    }

    /**
     * Removes a machine's members from a group, if a local broker coordinates it. Their client ids
     * must contain the machine's host name. Does not block.
     */
    public void evict(String group, int machine) {
        String host = roster.current().host(machine);
        servers().forEach(server -> server.evict(group, clientId -> clientId.contains(host)));
    }

    /** Returns the disks whose replica is serving. Does not block. */
    public Set<Disk> servingDisks() {
        return serving().keySet();
    }

    private Vote vote() {
        Set<Integer> voters = latest.map(LogState::voters).orElse(Set.of());
        if (!LogLayout.canSpareMachine(voters, roster.current().members().size())
                || servers().noneMatch(server -> voters.contains(server.id()))) {
            return Vote.NONE;
        }
        return servers().anyMatch(ReplicaServer::isActiveController) ? Vote.LEADER : Vote.FOLLOWER;
    }

    private Stream<ReplicaServer> servers() {
        return replicas.all().stream()
                .filter(Replica::isServing)
                .flatMap(one -> one.server().stream());
    }

    /**
     * Deletes what the log has left on a drained disk, once its replica has stopped.
     *
     * @throws IOException if the replica does not stop within 30 s
     */
    public void deleteDrained(Disk disk) throws IOException, InterruptedException {
        long deadlineNs = System.nanoTime() + DRAINED_STOP_MAX.toNanos();
        for (Replica replica : replicas.all()) {
            if (replica.disk().equals(disk) && !replica.awaitStopped(deadlineNs)) {
                throw new IOException("the log replica on " + disk + " has not stopped");
            }
        }
        deleteDirectory(disk);
    }

    /**
     * Describes the local replicas that are damaged, down or waiting for others. Does not block.
     */
    public List<String> problems() {
        return replicas.problems(roster.self());
    }

    /** Stops the replicas cleanly. It waits about 30 s at most for a disk that hangs. */
    @Override
    public void close() {
        closed.countDown();
        changes.release();
        try {
            var _ = thread.join(STOP_MAX);
            Map<Disk, LongConsumer> serving = serving();
            replicas.stopAll();
            if (!serving.isEmpty()) {
                var _ = stamp(serving).join(STOP_MAX);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            replicas.all().forEach(Replica::stop);
        }
    }

    private void run() {
        try (reconciler) {
            while (closed.getCount() > 0) {
                long waitMs;
                try {
                    waitMs = runRound();
                } catch (IOException | RuntimeException e) {
                    LOG.warn("failed to update the log replicas; retrying", e);
                    waitMs = DOWN_CHECK_MS;
                }
                var _ = changes.tryAcquire(waitMs, TimeUnit.MILLISECONDS);
                var _ = changes.drainPermits();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Returns how long to wait if nothing changes, in ms. */
    private long runRound() throws IOException, InterruptedException {
        long nowMs = TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
        Optional<ReplicaServer> source = mostRecent();
        LogMetadata metadata = source.map(ReplicaServer::metadata).orElse(LogMetadata.EMPTY);
        Optional<LogState> log =
                source.map(server -> states.read(metadata, server::isVoter, nowMs));
        log.ifPresent(_ -> roster.confirm());
        latest = log;
        boolean waiting = updateReplicas(log, nowMs);
        if (nowMs - stampedMs >= LogStamps.PERIOD_MS) {
            stampedMs = nowMs;
            Map<Disk, LongConsumer> serving = serving();
            if (!serving.isEmpty()) {
                var _ = stamp(serving);
            }
        }
        if (log.isEmpty() || !source.get().isActiveController()) {
            reconciler.close();
        } else if (reconciler.advance(log.get(), metadata, roster.current())) {
            long pauseMs = STEP_PAUSE_MS * (1 + reconciler.failureCount());
            var _ = closed.await(Math.min(pauseMs, STEP_PAUSE_MS_MAX), TimeUnit.MILLISECONDS);
            return 0;
        }
        boolean anyDown =
                log.stream()
                        .flatMap(state -> state.brokers().values().stream())
                        .anyMatch(broker -> !broker.live());
        return waiting
                ? RETRY_MS
                : anyDown ? DOWN_CHECK_MS : stampedMs + LogStamps.PERIOD_MS - nowMs;
    }

    private Map<Disk, LongConsumer> serving() {
        Map<Disk, LongConsumer> serving = new HashMap<>();
        replicas.all().stream()
                .filter(Replica::isServing)
                .forEach(one -> serving.put(one.disk(), one::stamped));
        return serving;
    }

    /** Stamps on another thread, one run at a time, because a disk may hang. */
    private synchronized Thread stamp(Map<Disk, LongConsumer> serving) {
        if (!stamper.isAlive()) {
            stamper =
                    Thread.startVirtualThread(() -> {
                        try {
                            stamps.advance(serving);
                        } catch (IOException | RuntimeException e) {
                            LOG.warn("failed to stamp the log replicas: {}", e.toString());
                        }
                    });
        }
        return stamper;
    }

    private Optional<ReplicaServer> mostRecent() {
        return replicas.all().stream()
                .flatMap(replica -> replica.server().stream())
                .filter(server -> !server.metadata().isEmpty())
                .max(
                        Comparator.comparing(ReplicaServer::isActiveController)
                                .thenComparingLong(server -> server.metadata().offset()));
    }

    private boolean updateReplicas(Optional<LogState> log, long nowMs) throws IOException {
        if (isExcluded.getAsBoolean()) {
            return replicas.follow(roster.self(), List.of(), nowMs);
        }
        List<Disk> working = disks.healthy();
        Roster current = roster.current();
        SlotPlanner.Plan plan =
                SlotPlanner.plan(
                        current,
                        roster.identity().number(),
                        replicas.describe(working, nowMs),
                        log);
        try {
            if (!plan.changes().isEmpty()) {
                recordSlots(plan);
            }
        } catch (IOException e) {
            // The present replicas must run even if all disks are full.
            var _ = replicas.follow(roster.self(), working, nowMs);
            throw e;
        }
        working.stream()
                .filter(disk -> plan.obsolete().contains(disk.number()))
                .forEach(disk -> replicas.delete(disk, this::deleteDirectory));
        // A controller reads its bootstrap list once, and the quorum may be on newer machines.
        List<String> controllers = LogAddresses.controllers(current);
        replicas.all().stream()
                .filter(one -> one.server().filter(it -> it.metadata().isEmpty()).isPresent())
                .filter(one -> !one.setting().controllers().containsAll(controllers))
                .forEach(Replica::stop);
        return closed.getCount() > 0 && replicas.follow(roster.self(), working, nowMs);
    }

    private void recordSlots(SlotPlanner.Plan plan) throws IOException {
        Set<Integer> stale = ConcurrentHashMap.newKeySet();
        stale.addAll(plan.joining());
        if (!stale.isEmpty()) {
            disks.writeToAll(disk -> {
                if (stale.contains(disk.number()) && Files.notExists(disk.log())) {
                    stale.remove(disk.number());
                }
            });
        }
        roster.updateSelf(self -> {
            MachineEntry next = self;
            for (Map.Entry<Integer, Integer> slot : plan.changes().entrySet()) {
                boolean isStale = stale.contains(slot.getKey());
                next =
                        next.withDisk(
                                slot.getKey(), one -> one.withLogSlot(slot.getValue(), isStale));
            }
            return next;
        });
    }

    private Replica newReplica(Disk disk, int slot) {
        MachineEntry self = roster.self();
        String host = roster.current().host(self.number());
        PortBlock ports = self.ports();
        ReplicaSetting setting =
                new ReplicaSetting(
                        disk.name().toString(),
                        disk.log(),
                        bindAddress,
                        new Address(host, ports.logInternal(slot)),
                        new Address(host, ports.logController(slot)),
                        new Address(self.address(), ports.logExternal(slot)),
                        LogAddresses.controllers(roster.current()),
                        tls);
        return new Replica(disk, slot, setting, this::newAdmin, roster, sources, changes::release);
    }

    private void deleteDirectory(Disk disk) throws IOException {
        synchronized (deletionLocks.computeIfAbsent(disk, _ -> new Object())) {
            ForeignReplicas.discard(disk, roster.current());
        }
    }

    private LogAdmin newAdmin() {
        return new LogAdmin(bootstrapServers(roster.current()), tls);
    }

    private final class DiskEvents implements DiskSet.Listener {
        @Override
        public void added(Disk disk) {
            changes.release();
        }

        @Override
        public void failed(Disk disk, String reason) {
            // Not left to the thread, which may be waiting for this very replica.
            replicas.all().stream()
                    .filter(replica -> replica.disk().equals(disk))
                    .forEach(Replica::stop);
            changes.release();
        }
    }
}
