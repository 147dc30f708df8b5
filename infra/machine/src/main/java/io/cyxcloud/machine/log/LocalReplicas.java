package io.cyxcloud.machine.log;

import io.cyxcloud.kafka.broker.ReplicaServer;
import io.cyxcloud.machine.core.DiskEntry;
import io.cyxcloud.machine.core.MachineEntry;
import io.cyxcloud.machine.disk.Disk;
import io.cyxcloud.machine.disk.DiskSet;
import io.cyxcloud.machine.log.core.SlotPlanner;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiFunction;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a replica running on each working disk that has a log slot, and restarts failed ones with
 * exponential backoff. At most one replica or deletion uses a disk's directory. It does no I/O
 * itself. One thread owns it, but any may call {@link #all} and {@link #problems}.
 */
final class LocalReplicas {
    private static final Logger LOG = LoggerFactory.getLogger(LocalReplicas.class);
    private static final long BACKOFF_MS_MIN = 500;
    private static final long BACKOFF_MS_MAX = 30_000;
    private static final int DOUBLINGS_MAX = 10;
    private static final int FAILURES_UNTIL_BROKEN = 3;

    /** Failures that are further apart are unrelated. */
    private static final long FAILURE_MEMORY_MS = 600_000;

    private static final Duration STOP_MAX = Duration.ofSeconds(15);

    private record Failures(int count, long lastMs, String description) {
        long retryMs() {
            long backoffMs = BACKOFF_MS_MIN << Math.min(count - 1, DOUBLINGS_MAX);
            return lastMs + Math.min(backoffMs, BACKOFF_MS_MAX);
        }
    }

    private final BiFunction<Disk, Integer, Replica> factory;
    private final Map<Integer, Replica> replicas = new ConcurrentHashMap<>();
    private final Map<Integer, Failures> failures = new ConcurrentHashMap<>();
    private final Map<Integer, Thread> deletions = new HashMap<>();

    /** Takes a factory of unstarted replicas, given a disk and a slot. */
    LocalReplicas(BiFunction<Disk, Integer, Replica> factory) {
        this.factory = factory;
    }

    /** Returns the replicas, including those that are starting or stopping. */
    List<Replica> all() {
        return List.copyOf(replicas.values());
    }

    /** Describes the replicas that are damaged, wait for others, or are down after a failure. */
    List<String> problems(MachineEntry machine) {
        List<String> problems = new ArrayList<>();
        for (DiskEntry disk : machine.disks()) {
            Optional<Replica> replica = Optional.ofNullable(replicas.get(disk.number()));
            boolean isDown =
                    disk.state().isWorking()
                            && disk.logSlot() != DiskEntry.NO_LOG_SLOT
                            && replica.filter(Replica::isServing).isEmpty();
            replica.flatMap(Replica::problem)
                    .or(() ->
                            Optional.ofNullable(failures.get(disk.number()))
                                    .filter(_ -> isDown)
                                    .map(Failures::description))
                    .ifPresent(problems::add);
        }
        return problems;
    }

    SlotPlanner.Local describe(List<Disk> working, long nowMs) {
        Set<Integer> broken = new HashSet<>();
        failures.forEach((disk, failed) -> {
            if (failed.count() >= FAILURES_UNTIL_BROKEN
                    && nowMs - failed.lastMs() < FAILURE_MEMORY_MS) {
                broken.add(disk);
            }
        });
        for (Replica replica : all()) {
            if (replica.isServing()) {
                broken.remove(replica.disk().number());
            } else if (!replica.holdsPorts() && !replica.isStopped()) {
                broken.add(replica.disk().number());
            }
        }
        return new SlotPlanner.Local(
                working.stream().map(Disk::number).collect(Collectors.toSet()),
                broken,
                all().stream()
                        .filter(Replica::holdsPorts)
                        .map(Replica::slot)
                        .collect(Collectors.toSet()));
    }

    /** Starts and stops replicas. Returns whether one has yet to be started, by a later call. */
    boolean follow(MachineEntry machine, List<Disk> working, long nowMs) {
        for (Replica replica : all()) {
            int number = replica.disk().number();
            if (replica.isStopped()) {
                replicas.remove(number);
                replica.failure().ifPresent(reason -> countFailure(replica.disk(), reason, nowMs));
            } else if (!working.contains(replica.disk())
                    || slot(machine, number) != replica.slot()) {
                replica.stop();
            } else if (replica.isRolledBack()) {
                replica.failed("another machine knows a later state of it");
            } else if (replica.server().filter(ReplicaServer::isUnregistered).isPresent()) {
                replica.failed("it was away for too long and has to register again");
            }
        }
        // Kafka cannot change an advertised address while it runs. One replica restarts at a time.
        if (all().stream().allMatch(Replica::isServing)
                && working.stream()
                        .allMatch(disk ->
                                slot(machine, disk.number()) == DiskEntry.NO_LOG_SLOT
                                        || replicas.containsKey(disk.number()))) {
            all().stream()
                    .filter(one -> !one.setting().external().host().equals(machine.address()))
                    .findFirst()
                    .ifPresent(Replica::stop);
        }
        boolean waiting = false;
        for (Disk disk : working) {
            int slot = slot(machine, disk.number());
            if (slot == DiskEntry.NO_LOG_SLOT || replicas.containsKey(disk.number())) {
                continue;
            }
            Failures failed = failures.get(disk.number());
            Thread deletion = deletions.get(disk.number());
            if ((failed != null && nowMs < failed.retryMs())
                    || (deletion != null && deletion.isAlive())) {
                waiting = true;
            } else {
                deletions.remove(disk.number());
                Replica replica = factory.apply(disk, slot);
                replicas.put(disk.number(), replica);
                replica.start();
            }
        }
        return waiting;
    }

    /** Deletes a disk's log directory in the background, once, unless a replica uses it. */
    void delete(Disk disk, DiskSet.DiskAction deletion) {
        if (!replicas.containsKey(disk.number())) {
            deletions.computeIfAbsent(
                    disk.number(), _ -> Thread.startVirtualThread(() -> attempt(deletion, disk)));
        }
    }

    private static void attempt(DiskSet.DiskAction deletion, Disk disk) {
        try {
            deletion.run(disk);
        } catch (IOException | RuntimeException e) {
            LOG.warn("failed to delete {}: {}", disk.log(), e.toString());
        }
    }

    /**
     * Stops all replicas. The brokers stop while there is still a quorum to end their sessions. The
     * leader stops last, so that it calls an election as soon as it starts again.
     */
    void stopAll() throws InterruptedException {
        List<Replica> all = all();
        long deadlineNs = System.nanoTime() + STOP_MAX.toNanos();
        List<Replica> running = all.stream().filter(Replica::holdsPorts).toList();
        running.forEach(Replica::stopBroker);
        for (Replica replica : running) {
            replica.awaitBrokerStopped(deadlineNs);
        }
        Optional<Replica> leader = running.stream().filter(Replica::isActiveController).findFirst();
        List<Replica> followers =
                running.stream().filter(one -> !leader.equals(Optional.of(one))).toList();
        for (List<Replica> group : List.of(followers, leader.stream().toList())) {
            group.forEach(Replica::stop);
            for (Replica replica : group) {
                if (!replica.awaitStopped(deadlineNs)) {
                    LOG.warn("the log replica on {} did not stop in time", replica.disk());
                }
            }
        }
    }

    private void countFailure(Disk disk, String reason, long nowMs) {
        Failures earlier = failures.get(disk.number());
        boolean repeated = earlier != null && nowMs - earlier.lastMs() < FAILURE_MEMORY_MS;
        failures.put(
                disk.number(),
                new Failures(
                        earlier != null && repeated ? earlier.count() + 1 : 1,
                        nowMs,
                        "the log replica on %s is down; its last failure: %s"
                                .formatted(disk.name(), reason)));
    }

    private static int slot(MachineEntry machine, int disk) {
        return machine.disk(disk).map(DiskEntry::logSlot).orElse(DiskEntry.NO_LOG_SLOT);
    }
}
