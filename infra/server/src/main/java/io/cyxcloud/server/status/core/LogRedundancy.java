package io.cyxcloud.server.status.core;

import io.cyxcloud.events.integrity.Alert;
import io.cyxcloud.events.integrity.AlertKind;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Where the log is, and which losses it survives at the moment, according to Kafka.
 *
 * @param replicas the brokers that vote or hold a partition, ordered by id
 * @param partitions not empty
 */
public record LogRedundancy(List<Replica> replicas, List<Partition> partitions) {
    /**
     * A broker.
     *
     * @param name its disk, such as {@code m1-d2}, or {@code broker 3} if it is run separately
     * @param voter false for all brokers if the controllers are separate or unknown
     */
    public record Replica(int id, String name, String host, boolean live, boolean voter) {}

    /**
     * A partition, with broker ids.
     *
     * @param replicas without those that are still making their first copy
     * @param inSync empty if it has no leader
     * @param minInSync the replicas that a write needs
     */
    public record Partition(Set<Integer> replicas, Set<Integer> inSync, int minInSync) {}

    /** The effect of the worst loss of one replica or host. */
    public enum Loss {
        DATA_LOST,
        WRITES_STOP,
        SURVIVED
    }

    public LogRedundancy {
        replicas = List.copyOf(replicas);
        partitions = List.copyOf(partitions);
        if (partitions.isEmpty()) {
            throw new IllegalArgumentException("a log has partitions");
        }
    }

    /** Returns the lowest number of replicas that a partition has. */
    public int replicaCount() {
        return partitions.stream().mapToInt(one -> one.replicas().size()).min().orElseThrow();
    }

    /** Returns the lowest number of in-sync replicas that a partition has. */
    public int inSyncCount() {
        return partitions.stream().mapToInt(one -> one.inSync().size()).min().orElseThrow();
    }

    /** Returns whether a broker has all records of all its partitions. */
    public boolean isInSync(Replica replica) {
        return replica.live()
                && partitions.stream()
                        .filter(one -> one.replicas().contains(replica.id()))
                        .allMatch(one -> one.inSync().contains(replica.id()));
    }

    public Loss replicaLoss() {
        return worstLoss(Replica::name);
    }

    public Loss hostLoss() {
        return worstLoss(Replica::host);
    }

    /** Describes the replicas and what may fail, in one line. */
    public String summary() {
        String places =
                replicas.stream()
                        .map(one -> one.name() + (one.live() ? "" : " (down)"))
                        .collect(Collectors.joining(", "));
        return "%d of %d %s in sync on %s; %s"
                .formatted(
                        inSyncCount(),
                        replicaCount(),
                        replicaCount() == 1 ? "replica" : "replicas",
                        places,
                        tolerance());
    }

    /** Returns an alert while a replica is down or behind. A first copy is not an incident. */
    public Optional<Alert> alert() {
        String behind =
                replicas.stream()
                        .filter(replica -> !isInSync(replica))
                        .map(Replica::name)
                        .collect(Collectors.joining(", "));
        boolean stopped = !acceptsWrites(Set.of());
        if (behind.isEmpty() && !stopped) {
            return Optional.empty();
        }
        return Optional.of(
                new Alert(
                        AlertKind.LOG_REPLICA_DOWN,
                        stopped,
                        "the log %s: %s down or behind. Start it, or replace it if it is lost"
                                .formatted(
                                        stopped ? "rejects writes" : "has reduced redundancy",
                                        behind.isEmpty() ? "a replica is" : behind + " is")));
    }

    private String tolerance() {
        if (!acceptsWrites(Set.of())) {
            return "writes are rejected";
        }
        Loss host = hostLoss();
        if (host == Loss.SURVIVED) {
            return "any one machine may fail";
        }
        boolean needsAllHosts = host == Loss.WRITES_STOP;
        return switch (replicaLoss()) {
            case DATA_LOST -> "no redundancy";
            case WRITES_STOP ->
                    "losing one %s loses nothing, but stops writes"
                            .formatted(needsAllHosts ? "machine" : "replica");
            case SURVIVED ->
                    needsAllHosts
                            ? "any one replica may fail; losing a machine stops writes"
                            : "any one replica may fail, but not their machine";
        };
    }

    private Loss worstLoss(Function<Replica, String> domain) {
        Collection<Set<Integer>> domains =
                replicas.stream()
                        .collect(
                                Collectors.groupingBy(
                                        domain,
                                        Collectors.mapping(Replica::id, Collectors.toSet())))
                        .values();
        for (Set<Integer> lost : domains) {
            if (partitions.stream().anyMatch(one -> lost.containsAll(one.inSync()))) {
                return Loss.DATA_LOST;
            }
        }
        return domains.stream().allMatch(this::acceptsWrites) ? Loss.SURVIVED : Loss.WRITES_STOP;
    }

    private boolean acceptsWrites(Set<Integer> lost) {
        List<Replica> voters = replicas.stream().filter(Replica::voter).toList();
        long voting = voters.stream().filter(one -> one.live() && !lost.contains(one.id())).count();
        return (voters.isEmpty() || 2 * voting > voters.size())
                && partitions.stream()
                        .allMatch(one ->
                                one.inSync().stream().filter(id -> !lost.contains(id)).count()
                                        >= one.minInSync());
    }
}
