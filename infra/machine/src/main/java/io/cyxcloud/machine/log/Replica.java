package io.cyxcloud.machine.log;

import io.cyxcloud.kafka.broker.BrokerDirectory;
import io.cyxcloud.kafka.broker.ReplicaServer;
import io.cyxcloud.kafka.broker.ReplicaSetting;
import io.cyxcloud.kafka.recovery.ReplicaSource;
import io.cyxcloud.machine.core.DiskName;
import io.cyxcloud.machine.disk.Disk;
import io.cyxcloud.machine.disk.RosterStore;
import io.cyxcloud.machine.log.core.BrokerIds;
import io.cyxcloud.machine.log.core.LogLayout;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One run of a log replica: formats or repairs its directory, starts it and stops it. All of that
 * happens on its own threads, so a disk that hangs blocks no caller. Thread-safe.
 */
final class Replica implements ReplicaServer.Owner {
    private static final Logger LOG = LoggerFactory.getLogger(Replica.class);
    private static final Duration STOP_POLL = Duration.ofMillis(100);
    private static final Duration JOIN_RETRY = Duration.ofMillis(500);

    /** A leader notifies the voters in this time. It need not see who succeeds it. */
    private static final Duration RESIGNATION = Duration.ofMillis(300);

    /** After this time, a replica whose broker has not stopped gives up its ports and its vote. */
    private static final Duration STOP_MAX = Duration.ofSeconds(10);

    private final Disk disk;
    private final int slot;
    private final ReplicaSetting setting;
    private final Supplier<LogAdmin> admins;
    private final RosterStore roster;
    private final Runnable onChange;
    private final Thread starter;
    private final ReplicaCheck check;
    private final CountDownLatch stopRequested = new CountDownLatch(1);
    private final CountDownLatch brokerStopped = new CountDownLatch(1);
    private final CountDownLatch controllerMayStop = new CountDownLatch(1);
    private final CountDownLatch stopped = new CountDownLatch(1);
    private final AtomicReference<@Nullable String> failure = new AtomicReference<>();
    private volatile @Nullable ReplicaServer server;
    private volatile long stamp = Long.MAX_VALUE;
    private volatile boolean started;
    private volatile boolean portsFree;

    Replica(
            Disk disk,
            int slot,
            ReplicaSetting setting,
            Supplier<LogAdmin> admins,
            RosterStore roster,
            Function<DiskName, ReplicaSource> sources,
            Runnable onChange) {
        this.disk = disk;
        this.slot = slot;
        this.setting = setting;
        this.admins = admins;
        this.roster = roster;
        this.onChange = onChange;
        this.check = new ReplicaCheck(disk, roster::current, sources, stopRequested);
        this.starter =
                thread("start").group(new ThreadGroup("log-" + disk.name())).unstarted(this::run);
    }

    void start() {
        starter.start();
    }

    Disk disk() {
        return disk;
    }

    int slot() {
        return slot;
    }

    ReplicaSetting setting() {
        return setting;
    }

    /** Returns the server from its creation until it is asked to stop. */
    Optional<ReplicaServer> server() {
        return isStopping() ? Optional.empty() : Optional.ofNullable(server);
    }

    /** Returns whether the controller leads, even if the broker has stopped. */
    boolean isActiveController() {
        ReplicaServer running = server;
        return running != null && running.isActiveController();
    }

    boolean isServing() {
        return started && !isStopping();
    }

    /** Records the {@linkplain LogStamps stamp} that the directory has now. */
    void stamped(long stored) {
        stamp = stored;
    }

    /** Returns whether a roster that arrived after the start has revealed a rollback. */
    boolean isRolledBack() {
        return recordedStamp() > stamp;
    }

    boolean isStopping() {
        return stopRequested.getCount() == 0;
    }

    /** Returns whether the directory is no longer in use. */
    boolean isStopped() {
        return stopped.getCount() == 0;
    }

    boolean holdsPorts() {
        return !portsFree;
    }

    /** Describes damage that is not repaired yet, or the replicas that its start waits for. */
    Optional<String> problem() {
        return check.problem();
    }

    /** Returns why the replica has stopped by itself. */
    Optional<String> failure() {
        return Optional.ofNullable(failure.get());
    }

    /** Begins to stop the broker and then the controller. */
    void stop() {
        controllerMayStop.countDown();
        stopBroker();
    }

    /** Begins to stop the broker. The controller keeps voting until {@link #stop}. */
    synchronized void stopBroker() {
        if (!isStopping()) {
            stopRequested.countDown();
            var _ = thread("stop").start(this::shutDown);
        }
    }

    void awaitBrokerStopped(long deadlineNs) throws InterruptedException {
        var _ = brokerStopped.await(deadlineNs - System.nanoTime(), TimeUnit.NANOSECONDS);
    }

    boolean awaitStopped(long deadlineNs) throws InterruptedException {
        return stopped.await(deadlineNs - System.nanoTime(), TimeUnit.NANOSECONDS);
    }

    @Override
    public void changed() {
        onChange.run();
    }

    @Override
    public void failed(String reason) {
        if (!isStopping() && failure.compareAndSet(null, reason)) {
            LOG.error("the log replica on {} has failed: {}", disk, reason);
            stop();
            onChange.run();
        }
    }

    @Override
    public List<Integer> assignment(List<Integer> voters, int partition) {
        return LogLayout.assignment(voters, partition, roster.current());
    }

    @Override
    public int minInSync(List<Integer> voters) {
        return LogLayout.minInSync(voters);
    }

    private long recordedStamp() {
        return LogStamps.recorded(roster.current(), disk);
    }

    private void run() {
        try {
            ForeignReplicas.setAside(disk, roster.current());
            BrokerDirectory directory = new BrokerDirectory(disk.log());
            if (!disk.holdsLog(roster.current())) {
                join(directory, true);
            } else if (!directory.hasDamagedIdentity() && directory.nodeId().isEmpty()) {
                join(directory, false);
            } else if (!check.repair()) {
                join(directory, true);
            }
            if (!isStopping()) {
                stamp = LogStamps.read(disk);
                ReplicaServer opened = ReplicaServer.open(setting, this);
                server = opened;
                opened.start();
                started = true;
                LOG.info("the log replica on {} is running as broker {}", disk, opened.id());
                onChange.run();
                var _ = thread("scrub").start(() -> check.scrub(opened).ifPresent(this::failed));
                var _ = thread("watch").start(() -> check.watch(opened).ifPresent(this::failed));
            }
        } catch (Exception | Error e) { // Kafka's Scala code also throws checked exceptions
            LOG.debug("the log replica on {} did not start", disk, e);
            failed(e.toString());
        }
    }

    /** Formats the directory once the running log has confirmed that the id is unused. */
    private void join(BrokerDirectory directory, boolean discards)
            throws IOException, InterruptedException {
        do {
            try (LogAdmin admin = admins.get()) {
                if (discards && !admin.hasAllLeaders()) {
                    continue; // old records are better than none
                }
                LogAdmin.Members members = admin.members();
                if (!members.clusterId().equals(roster.current().log().kafkaClusterId())) {
                    continue; // this machine or the responding one has yet to learn of a new log
                }
                int id =
                        BrokerIds.unused(disk.name(), members.brokerIds())
                                .orElseThrow(
                                        () -> new IOException("all of its broker ids are in use"));
                if (!isStopping()) {
                    LogDirectories.requirePresent(disk);
                    ForeignReplicas.discard(disk, roster.current());
                    directory.formatObserver(members.clusterId(), id);
                    LogStamps.write(disk, recordedStamp());
                    roster.updateSelf(self ->
                            self.withDisk(disk.number(), one -> one.withLogSlot(one.logSlot())));
                }
                return;
            } catch (ExecutionException e) {
                LOG.debug("{} cannot join the log yet", disk, e);
            }
        } while (!stopRequested.await(JOIN_RETRY.toMillis(), TimeUnit.MILLISECONDS));
    }

    private void shutDown() {
        long deadlineNs = System.nanoTime() + STOP_MAX.toNanos();
        try {
            while (starter.isAlive()) {
                ReplicaServer starting = server;
                if (starting != null) {
                    starting.abortStart();
                }
                await(starter, deadlineNs);
            }
            ReplicaServer running = server;
            if (running != null) {
                Thread broker = thread("broker").start(running::stopBroker);
                while (broker.isAlive()) {
                    await(broker, deadlineNs);
                    running.endConnections();
                }
                brokerStopped.countDown();
                controllerMayStop.await();
                stopController(running);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            portsFree = true;
            brokerStopped.countDown();
            stopped.countDown();
            onChange.run();
        }
    }

    private void stopController(ReplicaServer running) throws InterruptedException {
        long deadlineNs = System.nanoTime() + STOP_MAX.toNanos();
        Thread controller = thread("controller").start(running::stopController);
        var _ = controller.join(RESIGNATION);
        while (controller.isAlive()) {
            running.leaveQuorum();
            await(controller, deadlineNs);
        }
        running.closePorts();
    }

    private void await(Thread step, long deadlineNs) throws InterruptedException {
        if (step.join(STOP_POLL) || portsFree || System.nanoTime() - deadlineNs < 0) {
            return;
        }
        LOG.warn("the log replica on {} does not stop; its disk may hang", disk);
        ReplicaServer hanging = server;
        if (hanging != null) {
            hanging.leaveQuorum();
            hanging.closePorts();
        }
        portsFree = true;
        onChange.run();
    }

    private Thread.Builder.OfPlatform thread(String task) {
        return Thread.ofPlatform().daemon().name("log-" + disk.name() + "-" + task);
    }
}
