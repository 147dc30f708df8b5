package io.cyxcloud.machine.log.core;

import io.cyxcloud.kafka.broker.core.LogState;
import io.cyxcloud.kafka.broker.core.LogState.Partition;
import io.cyxcloud.kafka.broker.core.LogState.Topic;
import io.cyxcloud.machine.core.Roster;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * Plans the next steps towards {@link LogLayout#target}. The plan is empty when the log is there,
 * and also while it has to wait for Kafka. The steps of one plan are independent of each other.
 *
 * <p>Partitions move first and votes follow, so every voter has all records. Kafka completes a
 * reassignment only when all new replicas are in sync, so a stale plan loses no record.
 */
public final class LogPlanner {
    private LogPlanner() {}

    public static List<LogStep> plan(LogState log, Roster roster) {
        Set<Integer> target = LogLayout.target(log, roster);
        if (target.isEmpty() || !log.brokers().keySet().containsAll(target)) {
            return List.of();
        }
        List<LogStep> steps = new ArrayList<>();
        log.topics().forEach(topic -> steps.addAll(plan(topic, log, target, roster)));
        // A voter may be the only survivor, so no write may have been acknowledged without it.
        if (steps.stream().noneMatch(LogStep.SetMinInSync.class::isInstance)) {
            planVoters(log, target).ifPresent(steps::add);
        }
        new TreeSet<>(log.brokers().keySet())
                .stream()
                        .filter(id -> !log.isLive(id) && !target.contains(id) && !log.isInUse(id))
                        .filter(id -> LogLayout.isUnwanted(log, roster, id))
                        .forEach(id -> steps.add(new LogStep.Unregister(id)));
        return List.copyOf(steps);
    }

    private static List<LogStep> plan(
            Topic topic, LogState log, Set<Integer> target, Roster roster) {
        // A configuration change makes Kafka forget which stopped replicas may become leader.
        if (!topic.partitions().stream().allMatch(Partition::hasLeader)) {
            return List.of();
        }
        // This comes first: a replica that is being added would count as missing.
        int minInSync =
                topic.partitions().stream()
                        .mapToInt(partition -> LogLayout.minInSync(partition.established()))
                        .min()
                        .orElse(topic.minInSync());
        if (minInSync != topic.minInSync()) {
            return List.of(new LogStep.SetMinInSync(topic.name(), minInSync));
        }
        return topic.partitions().stream()
                .flatMap(one -> plan(topic.name(), one, next(one, log, target), roster).stream())
                .toList();
    }

    private static Optional<LogStep> plan(
            String topic, Partition partition, Set<Integer> next, Roster roster) {
        if (partition.destination().equals(next)) {
            return Optional.empty();
        }
        if (!partition.isReassigning()) {
            return Optional.of(
                    new LogStep.Reassign(
                            topic,
                            partition.index(),
                            LogLayout.assignment(next, partition.index(), roster)));
        }
        // Kafka keeps parts of a reassignment that another one replaces.
        return partition.original().stream().anyMatch(partition.inSync()::contains)
                ? Optional.of(new LogStep.CancelReassignment(topic, partition.index()))
                : Optional.empty();
    }

    /**
     * Lost replicas are dropped first, so that writes do not wait until a new one has caught up.
     * They do wait if they would otherwise reach only one of two machines.
     */
    private static Set<Integer> next(Partition partition, LogState log, Set<Integer> target) {
        Set<Integer> kept =
                partition.original().stream()
                        .filter(id -> log.isLive(id) || target.contains(id))
                        .collect(Collectors.toSet());
        boolean dropsFirst =
                !kept.isEmpty()
                        && kept.size() < partition.original().size()
                        && partition.inSync().containsAll(kept)
                        && LogLayout.machineCount(kept)
                                >= Math.min(2, LogLayout.machineCount(target));
        return dropsFirst ? kept : target;
    }

    private static Optional<LogStep> planVoters(LogState log, Set<Integer> target) {
        List<Integer> removable =
                LogState.without(log.voters(), target).stream()
                        .filter(id -> !log.holdsPartitions(id))
                        .filter(id -> hasMajority(log, LogState.without(log.voters(), Set.of(id))))
                        .toList();
        Optional<Integer> lost = removable.stream().filter(id -> !log.isLive(id)).findFirst();
        if (lost.isPresent()) {
            return lost.map(LogStep.RemoveVoter::new);
        }
        if (log.voters().containsAll(target)) {
            return removable.stream().findFirst().map(LogStep.RemoveVoter::new);
        }
        return LogState.without(target, log.voters()).stream()
                .filter(id -> log.partitions().allMatch(one -> one.inSync().contains(id)))
                // A cancelled reassignment would take the partition away again.
                .filter(id -> log.partitions().noneMatch(one -> one.adding().contains(id)))
                .findFirst()
                .map(LogStep.AddVoter::new);
    }

    private static boolean hasMajority(LogState log, Set<Integer> voters) {
        return 2 * voters.stream().filter(log::isLive).count() > voters.size();
    }
}
