package io.cyxcloud.machine.log;

import io.cyxcloud.kafka.broker.BrokerDirectory;
import io.cyxcloud.kafka.broker.ReplicaServer;
import io.cyxcloud.kafka.recovery.ReplicaFiles;
import io.cyxcloud.kafka.recovery.ReplicaRecovery;
import io.cyxcloud.kafka.recovery.ReplicaRecovery.IncompleteException;
import io.cyxcloud.kafka.recovery.ReplicaSource;
import io.cyxcloud.machine.core.DiskName;
import io.cyxcloud.machine.core.Roster;
import io.cyxcloud.machine.disk.Disk;
import io.cyxcloud.runtime.format.DataFormat;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.LongPredicate;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Keeps one replica's files intact: repairs them before its broker starts, and scrubs them while it
 * runs. Thread-safe, but {@link #repair} must end before the others begin.
 */
final class ReplicaCheck {
    private static final Logger LOG = LoggerFactory.getLogger(ReplicaCheck.class);
    private static final long RETRY_MS = 500;

    /** An attempt that gets this far reads the whole log, and only an operator can help. */
    private static final long RETRY_AFTER_LOSS_MS = 15_000;

    /** Machines never start at the same moment, so a shorter wait for them is no warning. */
    private static final long PEER_PATIENCE_NS = TimeUnit.MINUTES.toNanos(1);

    private static final long SCRUB_PAUSE_MS = 30_000;

    private static final long WATCH_PAUSE_MS = 1_000;

    /** A search that finds nothing takes at most a tenth of the disk's time. */
    private static final int WATCH_REST_FACTOR = 9;

    /** A log of the default maximum size, 4 GiB, takes 18 minutes. */
    private static final long SCRUB_BYTES_PER_MS = 4_000;

    /** A write, a truncation or a deletion that looked like damage has finished after this time. */
    private static final long CONFIRM_PAUSE_MS = 3_000;

    static final String RECOVERY_ADVICE =
            "Stop all servers, and run 'cyxcloud recover --damaged' with all disks. It combines"
                    + " the backup with the intact records, and lists any that are lost";

    private final Disk disk;
    private final ReplicaFiles files;
    private final Supplier<Roster> roster;
    private final Function<DiskName, ReplicaSource> sources;
    private final CountDownLatch stopRequested;
    private volatile Optional<String> problem = Optional.empty();

    ReplicaCheck(
            Disk disk,
            Supplier<Roster> roster,
            Function<DiskName, ReplicaSource> sources,
            CountDownLatch stopRequested) {
        this.disk = disk;
        this.files = new ReplicaFiles(disk.log());
        this.roster = roster;
        this.sources = sources;
        this.stopRequested = stopRequested;
    }

    /** Describes damage that is not repaired yet, or the replicas that the start waits for. */
    Optional<String> problem() {
        return problem;
    }

    /**
     * Repairs the replica, for as long as that needs others or until it is stopped.
     *
     * @return false if it cannot vote again under its id, and must be copied anew
     */
    boolean repair() throws IOException {
        BrokerDirectory directory = new BrokerDirectory(disk.log());
        if (directory.hasDamagedIdentity()) {
            return mustRejoin("meta.properties is damaged");
        }
        directory.requireSpace();
        DataFormat.LOG.restore(disk.log());
        long firstNs = System.nanoTime();
        while (true) {
            long recorded = LogStamps.recorded(roster.get(), disk);
            boolean isRolledBack = LogStamps.read(disk) < recorded;
            var others = new OtherReplicas(disk.name(), files.isUnused(), roster.get(), sources);
            long startNs = System.nanoTime();
            try {
                List<String> damage =
                        new ReplicaRecovery(files, others.peers(), others).run(isRolledBack);
                if (isRolledBack) {
                    LogStamps.write(disk, recorded);
                }
                if (!damage.isEmpty()) {
                    LOG.warn("repaired the log replica on {}: {}", disk, summarize(damage));
                }
                problem = Optional.empty();
                return true;
            } catch (IncompleteException e) {
                if (e.kind() == IncompleteException.Kind.DIVERGED) {
                    ForeignReplicas.keep(disk);
                    return mustRejoin(String.valueOf(e.getMessage()));
                }
                if (e.kind() == IncompleteException.Kind.CONTROLLER_LOG_LOST) {
                    return mustRejoin(String.valueOf(e.getMessage()));
                }
                boolean isLost = e.kind() == IncompleteException.Kind.RECORDS_LOST;
                if (e.kind() == IncompleteException.Kind.PEER_MISSING
                        && startNs - firstNs < PEER_PATIENCE_NS) {
                    report(Level.INFO, "cannot start yet: " + e.getMessage());
                } else {
                    report(
                            "cannot start: "
                                    + e.getMessage()
                                    + (isLost ? ". " + RECOVERY_ADVICE : ""));
                }
                // An attempt may read the whole log, which must not keep the disk busy.
                long attemptMs = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNs);
                if (!pause(Math.max(attemptMs, isLost ? RETRY_AFTER_LOSS_MS : RETRY_MS))) {
                    return true;
                }
            }
        }
    }

    /**
     * Scrubs until the replica stops, or has damage that a restart should repair.
     *
     * @return that damage
     */
    Optional<String> scrub(ReplicaServer server) {
        problem = Optional.empty();
        while (pause(SCRUB_PAUSE_MS)) {
            // Kafka may delete segments during so slow a pass, so it only selects what to search.
            Set<String> signs =
                    findDamage(server, _ -> true, bytes -> pause(bytes / SCRUB_BYTES_PER_MS));
            Predicate<String> isSuspect =
                    topic -> signs.stream().anyMatch(sign -> sign.startsWith(topic));
            Set<String> damage = signs.isEmpty() ? signs : findLastingDamage(server, isSuspect);
            if (damage.isEmpty()) {
                problem = Optional.empty();
                continue;
            }

            report(
                    "is damaged: "
                            + summarize(damage)
                            + (otherVoters(server).isEmpty()
                                    ? ". It is the only replica: run 'cyxcloud log checkpoint', and restart the server"
                                    : ""));
            if (mayRestart(server)) {
                return Optional.of(summarize(damage));
            }
        }
        return Optional.empty();
    }

    /**
     * Like {@link #scrub}, but reads only the topics that are in trouble, and at once. A damaged
     * leader would otherwise stall its partitions until the scrub reaches them.
     */
    Optional<String> watch(ReplicaServer server) {
        long pauseMs = WATCH_PAUSE_MS;
        while (pause(pauseMs)) {
            long startNs = System.nanoTime();
            Set<String> topics = mayRestart(server) ? server.troubledTopics() : Set.of();
            Set<String> damage =
                    topics.isEmpty() ? Set.of() : findLastingDamage(server, topics::contains);
            if (!damage.isEmpty() && mayRestart(server)) {
                report("is damaged: " + summarize(damage));
                return Optional.of(summarize(damage));
            }
            long searchMs = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNs);
            pauseMs = Math.max(WATCH_PAUSE_MS, WATCH_REST_FACTOR * searchMs);
        }
        return Optional.empty();
    }

    /** Without all the others, a restart would stop the service and might repair nothing. */
    private static boolean mayRestart(ReplicaServer server) {
        List<Integer> others = otherVoters(server);
        return !others.isEmpty() && others.stream().noneMatch(server.metadata()::isFenced);
    }

    private static List<Integer> otherVoters(ReplicaServer server) {
        return server.metadata().brokers().stream()
                .filter(id -> id != server.id() && server.isVoter(id))
                .toList();
    }

    /** Returns the damage that two searches find; none if the replica is stopping. */
    private Set<String> findLastingDamage(ReplicaServer server, Predicate<String> topics) {
        Set<String> damage = findDamage(server, topics, _ -> pause(0));
        if (!damage.isEmpty() && pause(CONFIRM_PAUSE_MS)) {
            damage.retainAll(findDamage(server, topics, _ -> pause(0)));
        }
        return pause(0) ? damage : Set.of();
    }

    private Set<String> findDamage(
            ReplicaServer server, Predicate<String> topics, LongPredicate onRead) {
        Set<String> damage = new TreeSet<>();
        server.abandonedPartitions().forEach(one -> damage.add(one + " is no longer copied"));
        try {
            damage.addAll(
                    files.findDamage(
                            ReplicaFiles.partitions(server.metadata().image(), server.id())
                                    .keySet()
                                    .stream()
                                    .filter(one -> topics.test(one.topic()))
                                    .toList(),
                            onRead));
            if (LogStamps.recorded(roster.get(), disk) > LogStamps.read(disk)) {
                damage.add("its stamp is damaged");
            }
        } catch (IOException | UncheckedIOException e) {
            damage.add("it cannot be read: " + e.getMessage());
        }
        return damage;
    }

    private boolean mustRejoin(String reason) {
        int diskCount =
                roster.get().members().stream().mapToInt(one -> one.memberDisks().size()).sum();
        String advice =
                switch (diskCount) {
                    case 1 -> RECOVERY_ADVICE;
                    case 2 -> "Start without this disk, and with --resume";
                    default -> "It is copied again once the other replicas serve the log";
                };
        report("cannot start: " + reason + ". " + advice);
        return false;
    }

    private static String summarize(Collection<String> damage) {
        return damage.iterator().next()
                + (damage.size() > 1 ? " (and %d more)".formatted(damage.size() - 1) : "");
    }

    private void report(String state) {
        report(Level.WARN, state);
    }

    private void report(Level level, String state) {
        Optional<String> next = Optional.of("the log replica on " + disk.name() + " " + state);
        if (!next.equals(problem)) {
            LOG.atLevel(level).log("{}", next.get());
        }
        problem = next;
    }

    /** Returns false if the replica is stopping. */
    private boolean pause(long ms) {
        try {
            return !stopRequested.await(ms, TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }
}
