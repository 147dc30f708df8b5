package io.cyxcloud.machine.log;

import io.cyxcloud.kafka.broker.BrokerDirectory;
import io.cyxcloud.kafka.broker.MetadataLog;
import io.cyxcloud.kafka.recovery.ReplicaFiles;
import io.cyxcloud.kafka.recovery.ReplicaSource;
import io.cyxcloud.kafka.recovery.core.PartitionCopy;
import io.cyxcloud.machine.core.DiskName;
import io.cyxcloud.machine.core.DiskState;
import io.cyxcloud.machine.core.Roster;
import io.cyxcloud.machine.disk.Disk;
import io.cyxcloud.machine.log.core.BrokerIds;
import io.cyxcloud.machine.log.core.LogLayout;
import io.cyxcloud.runtime.error.OperatorException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Restores the log's quorum after half of its voters or more are lost for good, by making one
 * survivor the only voter. The others rejoin as observers. No replica of this machine may be
 * running. Blocking; not thread-safe.
 */
public final class ForcedQuorum {
    private static final Logger LOG = LoggerFactory.getLogger(ForcedQuorum.class);

    private record Survivor(
            Disk disk,
            int id,
            int lastEpoch,
            long endOffset,
            int highestEpoch,
            Set<Integer> voters) {}

    /** Null if the survivors are a majority. */
    private final @Nullable Disk chosen;

    private final int epoch;
    private final boolean takesPartitions;

    private ForcedQuorum(@Nullable Disk chosen, int epoch, boolean takesPartitions) {
        this.chosen = chosen;
        this.epoch = epoch;
        this.takesPartitions = takesPartitions;
    }

    /**
     * Checks that this machine can continue the log, without changing the quorum.
     *
     * @param roster with the lost machines removed and the lost disks retired
     * @throws OperatorException if the survivors may lack an acknowledged record, unless that is
     *     accepted
     */
    public static ForcedQuorum plan(
            Roster roster, int machine, List<Disk> disks, boolean acceptsLoss) throws IOException {
        List<Survivor> survivors = read(roster, disks);
        Comparator<Survivor> byProgress =
                Comparator.comparingInt(Survivor::lastEpoch).thenComparingLong(Survivor::endOffset);
        // A disk that was away does not know that the log has continued without it.
        Set<Integer> latestVoters =
                survivors.stream()
                        .filter(one -> !one.voters().isEmpty())
                        .max(byProgress)
                        .map(Survivor::voters)
                        .orElse(Set.of());
        Survivor best =
                survivors.stream()
                        .filter(one -> one.voters().contains(one.id()))
                        .filter(one -> latestVoters.contains(one.id()))
                        .max(byProgress)
                        .orElseThrow(() ->
                                refuse(
                                        "no disk here has a complete and current replica of the log"));
        Set<Integer> voters = best.voters();
        List<Integer> present = survivors.stream().map(Survivor::id).toList();
        List<Integer> elsewhere =
                voters.stream()
                        .filter(id -> BrokerIds.machine(id) != machine)
                        .filter(id -> LogLayout.state(roster, id) != DiskState.RETIRED)
                        .toList();
        List<Integer> lost =
                voters.stream()
                        .filter(id -> !present.contains(id) && !elsewhere.contains(id))
                        .toList();
        if (2 * lost.size() < voters.size()) {
            return new ForcedQuorum(null, 0, false);
        }
        if (!elsewhere.isEmpty()) {
            throw refuse("the log also has replicas on " + names(elsewhere));
        }
        boolean mayLose = lost.size() >= LogLayout.minInSync(voters);
        if (mayLose && !acceptsLoss) {
            throw refuse(
                    "the log replicas on %s may have acknowledged writes that this machine lacks (--accept-loss gives them up)"
                            .formatted(names(lost)));
        }
        int highestEpoch = survivors.stream().mapToInt(Survivor::highestEpoch).max().orElseThrow();
        return new ForcedQuorum(best.disk(), highestEpoch + 1, mayLose);
    }

    /** Returns the disks that vote, according to any replica on this machine. */
    public static List<DiskName> voters(Roster roster, List<Disk> disks) throws IOException {
        return read(roster, disks).stream()
                .flatMap(one -> one.voters().stream())
                .map(BrokerIds::disk)
                .toList();
    }

    /** Returns whether {@link #apply} may give up acknowledged records. */
    public boolean mayLose() {
        return takesPartitions;
    }

    /** Changes the quorum, if that is needed. Call it once the roster is durable. */
    public void apply() throws IOException {
        if (chosen != null) {
            try (MetadataLog log = new MetadataLog(new BrokerDirectory(chosen.log()))) {
                if (takesPartitions) {
                    log.takePartitions(new ReplicaFiles(chosen.log()).metadata().image(), epoch);
                }
                log.becomeOnlyVoter(epoch + 1);
            }
            LOG.warn("the log continues with {} as its only voter", chosen);
        }
    }

    private static List<Survivor> read(Roster roster, List<Disk> disks) throws IOException {
        List<Survivor> survivors = new ArrayList<>();
        for (Disk disk : disks) {
            BrokerDirectory directory = new BrokerDirectory(disk.log());
            int id = directory.hasDamagedIdentity() ? -1 : directory.nodeId().orElse(-1);
            if (id >= 0
                    && ForeignReplicas.hasUsable(disk, roster)
                    && LogLayout.state(roster, id) != DiskState.RETIRED
                    && LogStamps.read(disk) >= LogStamps.recorded(roster, disk)) {
                // Not through Kafka, which would cut a damaged log before others can use it.
                ReplicaFiles files = new ReplicaFiles(disk.log());
                ReplicaSource.Summary summary = files.summary();
                PartitionCopy log = summary.log();
                if (!log.hasLostTail() && log.covers(log.start(), log.end())) {
                    survivors.add(
                            new Survivor(
                                    disk,
                                    id,
                                    log.lastEpoch(),
                                    log.end(),
                                    Math.max(summary.epoch(), log.lastEpoch()),
                                    files.metadata().voters()));
                }
            }
        }
        return survivors;
    }

    private static List<String> names(Collection<Integer> ids) {
        return ids.stream().sorted().map(id -> BrokerIds.disk(id).toString()).toList();
    }

    private static OperatorException refuse(String reason) {
        return new OperatorException(
                ("cannot resume: %s. Nothing was changed. Bring back a missing disk or machine, or"
                                + " run 'cyxcloud recover --damaged' with all disks")
                        .formatted(reason));
    }
}
