package io.cyxcloud.admin.status.core;

import io.cyxcloud.events.integrity.Alert;
import io.cyxcloud.events.integrity.AlertKind;
import io.cyxcloud.events.value.Plural;
import io.cyxcloud.placement.selection.core.FaultTolerance;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.ToIntFunction;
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
    public record Replica(int id, String name, String machine, boolean live, boolean voter) {}

    /**
     * A partition, with broker ids.
     *
     * @param replicas without those that are still making their first copy
     * @param inSync empty if it has no leader
     * @param minInSync the replicas that a write needs
     */
    public record Partition(Set<Integer> replicas, Set<Integer> inSync, int minInSync) {}

    /** The effect of the worst loss of one replica or machine. */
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

    public Loss machineLoss() {
        return worstLoss(Replica::machine);
    }

    /** Describes the replicas in one line. */
    public String summary() {
        String places =
                replicas.stream()
                        .map(one -> one.name() + (one.live() ? "" : " (down)"))
                        .collect(Collectors.joining(", "));
        return "%d of %s in sync on %s"
                .formatted(inSyncCount(), Plural.of(replicaCount(), "replica"), places);
    }

    /** Returns an alert while a replica is down or behind. A first copy is not an incident. */
    public Optional<Alert> alert() {
        String behind =
                replicas.stream()
                        .filter(replica -> !isInSync(replica))
                        .map(Replica::name)
                        .collect(Collectors.joining(", "));
        String verb = behind.contains(",") ? " are" : " is";
        boolean stopped = !acceptsWrites();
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
                                        behind.isEmpty() ? "a replica is" : behind + verb)));
    }

    /**
     * Returns how many failure domains may be lost with every acknowledged record kept. A record
     * may be on only as many replicas as a write needs.
     */
    int dataSurvives(Function<Replica, String> domain) {
        return survived(domain, one -> Math.min(one.minInSync(), one.inSync().size()) - 1);
    }

    /** Returns how many failure domains may be lost with writes still accepted. */
    int writesSurvive(Function<Replica, String> domain) {
        int count = survived(domain, one -> one.inSync().size() - one.minInSync());
        return replicas.stream().noneMatch(Replica::voter)
                ? count
                : Math.min(count, survived(domain, one -> one.voter() && one.live(), spareVotes()));
    }

    private int survived(Function<Replica, String> domain, ToIntFunction<Partition> spare) {
        return partitions.stream()
                .distinct()
                .mapToInt(one ->
                        survived(
                                domain,
                                replica -> one.inSync().contains(replica.id()),
                                spare.applyAsInt(one)))
                .min()
                .orElseThrow();
    }

    private int survived(Function<Replica, String> domain, Predicate<Replica> counts, int spare) {
        Map<String, Integer> sizes =
                replicas.stream()
                        .filter(counts)
                        .collect(Collectors.toMap(domain, _ -> 1, Integer::sum));
        return FaultTolerance.toleratedFailures(List.copyOf(sizes.values()), spare);
    }

    private Loss worstLoss(Function<Replica, String> domain) {
        if (dataSurvives(domain) == 0) {
            return Loss.DATA_LOST;
        }
        return writesSurvive(domain) == 0 ? Loss.WRITES_STOP : Loss.SURVIVED;
    }

    /** Returns the live voters beyond a majority; 0 if the voters are unknown. */
    private int spareVotes() {
        List<Replica> voters = replicas.stream().filter(Replica::voter).toList();
        int live = (int) voters.stream().filter(Replica::live).count();
        return voters.isEmpty() ? 0 : live - (voters.size() / 2 + 1);
    }

    private boolean acceptsWrites() {
        return spareVotes() >= 0
                && partitions.stream().allMatch(one -> one.inSync().size() >= one.minInSync());
    }
}
