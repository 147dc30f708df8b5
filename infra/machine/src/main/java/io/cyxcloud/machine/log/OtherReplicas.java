package io.cyxcloud.machine.log;

import io.cyxcloud.kafka.recovery.ReplicaRecovery;
import io.cyxcloud.kafka.recovery.ReplicaRecovery.Peer;
import io.cyxcloud.kafka.recovery.ReplicaSource;
import io.cyxcloud.machine.core.DiskEntry;
import io.cyxcloud.machine.core.DiskName;
import io.cyxcloud.machine.core.DiskState;
import io.cyxcloud.machine.core.MachineEntry;
import io.cyxcloud.machine.core.Roster;
import io.cyxcloud.machine.log.core.BrokerIds;
import io.cyxcloud.machine.log.core.LogLayout;
import io.cyxcloud.runtime.process.Parallel;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The replicas that responded when one was about to start. Immutable. */
final class OtherReplicas implements ReplicaRecovery.Quorum {
    private static final Logger LOG = LoggerFactory.getLogger(OtherReplicas.class);

    private final DiskName self;
    private final boolean isNew;
    private final Map<DiskName, DiskEntry> expected = new LinkedHashMap<>();
    private final Map<DiskName, Peer> responded = new LinkedHashMap<>();
    private final Roster roster;

    /**
     * Asks every disk that holds the log, and blocks until each has responded or failed.
     *
     * @param isNew whether the starting replica has never run
     */
    OtherReplicas(
            DiskName self,
            boolean isNew,
            Roster roster,
            Function<DiskName, ReplicaSource> sources) {
        this.self = self;
        this.isNew = isNew;
        this.roster = roster;
        for (MachineEntry machine : roster.members()) {
            machine.memberDisks().stream()
                    .filter(DiskEntry::holdsLog)
                    .forEach(disk -> expected.put(machine.nameOf(disk), disk));
        }
        expected.remove(self);
        Parallel.map(
                        List.copyOf(expected.keySet()),
                        disk -> ask(disk, sources.apply(disk)).map(peer -> Map.entry(disk, peer)))
                .stream()
                .flatMap(Optional::stream)
                .forEach(reply -> responded.put(reply.getKey(), reply.getValue()));
    }

    private static Optional<Peer> ask(DiskName disk, ReplicaSource source) {
        try {
            return Optional.of(new Peer(source, source.summary()));
        } catch (IOException e) {
            LOG.debug("cannot read the log replica on {}", disk, e);
            return Optional.empty();
        }
    }

    List<Peer> peers() {
        return List.copyOf(responded.values());
    }

    @Override
    public Optional<String> missing(Set<Integer> voters, List<Peer> peers, boolean needsAll) {
        Set<DiskName> disks =
                voters.stream().map(BrokerIds::disk).collect(Collectors.toCollection(HashSet::new));
        // The first replica may have lost the very records that added the other voters.
        if (voters.size() <= 1 && (needsAll || !isNew)) {
            expected.entrySet().stream()
                    .filter(disk -> disk.getValue().logStamp() > 0)
                    .forEach(disk -> disks.add(disk.getKey()));
        }
        List<DiskName> absent =
                expected.keySet().stream()
                        .filter(disk -> disks.contains(disk) && find(disk, peers).isEmpty())
                        .collect(Collectors.toCollection(ArrayList::new));
        long presentCount =
                disks.stream()
                        .filter(disk ->
                                disk.equals(self)
                                        || find(disk, peers).filter(this::hasReplica).isPresent())
                        .count();
        if (needsAll) {
            return absent.isEmpty()
                    ? Optional.empty()
                    : Optional.of(
                            "it needs the replicas on %s. If they are lost for good, stop all servers, and run 'cyxcloud recover --damaged --lost %s' with all other disks"
                                    .formatted(absent, names(absent)));
        }
        List<DiskName> emptied =
                responded.keySet().stream()
                        .filter(disks::contains)
                        .filter(disk ->
                                find(disk, peers).filter(peer -> !hasReplica(peer)).isPresent())
                        .toList();
        if (!isNew && 2 * emptied.size() >= disks.size() && voters.size() > 1) {
            return Optional.of(
                    "the log has no majority, because the replicas on %s are gone. %s"
                            .formatted(emptied, ReplicaCheck.RECOVERY_ADVICE));
        }
        // These have nothing to compare, but Kafka's quorum cannot form without them either.
        voters.stream()
                .filter(id ->
                        LogLayout.state(roster, id) == DiskState.REPLACED && presentCount == 1)
                .forEach(id -> absent.add(BrokerIds.disk(id)));
        if (absent.isEmpty() || presentCount > absent.size()) {
            return Optional.empty();
        }

        return Optional.of(
                "it needs %s for a majority. Check those disks and the network to them. If they are lost for good, restart with '--resume %s"
                                .formatted(absent, names(absent))
                        + (absent.size() + emptied.size() < LogLayout.minInSync(voters)
                                ? "', which loses nothing"
                                : " --accept-loss', which loses any writes that they acknowledged while %s was down or behind"
                                        .formatted(self)));
    }

    /** Names this machine's disks, and the machines of the others. */
    private String names(List<DiskName> disks) {
        return disks.stream()
                .map(disk ->
                        disk.machine() == self.machine() ? disk.toString() : "m" + disk.machine())
                .distinct()
                .collect(Collectors.joining(","));
    }

    private Optional<Peer> find(DiskName disk, List<Peer> peers) {
        return Optional.ofNullable(responded.get(disk)).filter(peers::contains);
    }

    private boolean hasReplica(Peer peer) {
        return peer.summary().clusterId().equals(roster.log().kafkaClusterId());
    }
}
