package io.cyxcloud.kafka.recovery;

import static java.util.Objects.requireNonNull;

import io.cyxcloud.events.file.DurableFiles;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.kafka.broker.CommitMarks;
import io.cyxcloud.kafka.broker.JournalFile;
import io.cyxcloud.kafka.broker.MetadataReplay;
import io.cyxcloud.kafka.recovery.ReplicaSource.Suffix;
import io.cyxcloud.kafka.recovery.ReplicaSource.Summary;
import io.cyxcloud.kafka.recovery.core.PartitionCopy;
import io.cyxcloud.kafka.recovery.core.PartitionCopy.Run;
import io.cyxcloud.kafka.recovery.core.RepairPlan;
import io.cyxcloud.runtime.log.TopicDefinition;
import io.cyxcloud.runtime.process.DirectoryTree;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.IntPredicate;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.apache.kafka.metadata.PartitionRegistration;
import org.apache.kafka.metadata.Replicas;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes a stopped replica complete, before Kafka may count its vote or elect it.
 *
 * <p>A replica cannot see every loss in its own files, so it always compares them with a majority
 * of the voters. If it knows that it has lost a tail, any one voter may have the only other copy,
 * so it needs them all. The controller's log comes first, because it defines the voters and the
 * partitions. One attempt per instance; blocking and not thread-safe.
 */
public final class ReplicaRecovery {
    private static final Logger LOG = LoggerFactory.getLogger(ReplicaRecovery.class);

    /** Another replica that has responded. */
    public record Peer(ReplicaSource files, Summary summary) {}

    /** Decides whether enough replicas have responded. */
    public interface Quorum {
        /** Returns why a majority, or all, of the voters are not among these peers. */
        Optional<String> missing(Set<Integer> voters, List<Peer> peers, boolean needsAll);
    }

    /** The replica must not start. No record was discarded, and the attempt may be repeated. */
    public static final class IncompleteException extends IOException {
        private static final long serialVersionUID = 1L;

        /** Why the replica is incomplete. */
        public enum Kind {
            /** A replica that has not responded may supply what is missing. */
            PEER_MISSING,
            /** The controller cannot continue from its files, although the others may. */
            CONTROLLER_LOG_LOST,
            /** Records of a topic are damaged on every replica. */
            RECORDS_LOST,
            /** The others have continued without records that this replica saw committed. */
            DIVERGED
        }

        private final Kind kind;

        IncompleteException(String message, Kind kind) {
            super(message);
            this.kind = kind;
        }

        public Kind kind() {
            return kind;
        }
    }

    private record Source(int id, ReplicaSource files, PartitionCopy copy) {}

    private final ReplicaFiles files;
    private final List<Peer> peers;
    private final Quorum quorum;
    private final CommitMarks marks;
    private final Map<LogPartition, RepairPlan> repaired = new HashMap<>();
    private final List<String> damage = new ArrayList<>();
    private Set<Integer> voters = Set.of();

    /** Why every voter must take part until the end, or empty if a majority suffices. */
    private String doubt = "";

    public ReplicaRecovery(ReplicaFiles files, List<Peer> peers, Quorum quorum) throws IOException {
        this.files = files;
        this.marks = CommitMarks.read(files.root());
        this.peers = new ArrayList<>(peers);
        this.quorum = quorum;
    }

    /**
     * Repairs the replica, whose {@code meta.properties} must be intact.
     *
     * @param isRolledBack whether all of its files may be older than what it has acknowledged
     * @return descriptions of the losses that it had noticed, and that are now repaired
     * @throws IncompleteException if the peers do not suffice
     * @throws IOException if a disk or a peer fails meanwhile
     */
    public List<String> run(boolean isRolledBack) throws IOException {
        Summary own = files.summary();
        // The controller's log has the same topic id in every cluster.
        List<Peer> controllers =
                peers.stream()
                        .filter(peer -> peer.summary().clusterId().equals(own.clusterId()))
                        .toList();
        repairControllerLog(controllers);
        MetadataReplay metadata = files.metadata();
        voters = metadata.voters();
        requireQuorum();
        if (!marks.isIntact() && !files.isUnused()) {
            requireAll("its commit marks are damaged");
        }
        if (own.hasLostJournal()) {
            requireOthersForJournal();
        }
        boolean mayVoteTwice = isRolledBack || hasLostVote(own, controllers);
        if (mayVoteTwice) {
            requireAll(isRolledBack ? "it was rolled back" : "its vote is damaged");
        }
        // Only a voter can raise the quorum's epoch. An observer that is ahead waits for good.
        if (!voters.isEmpty()
                && !voters.contains(own.id())
                && (mayVoteTwice || isAheadOfVoters(own))) {
            throw new IncompleteException(
                    "it is not a voter, and its election state is unusable",
                    IncompleteException.Kind.CONTROLLER_LOG_LOST);
        }
        repairPartitions(ReplicaFiles.partitions(metadata.image(), own.id()));
        // The evidence of a loss is replaced last, so that another attempt finds it too.
        if (mayVoteTwice) {
            int highest =
                    Stream.concat(Stream.of(own), peers.stream().map(Peer::summary))
                            .mapToInt(one -> Math.max(one.epoch(), one.log().lastEpoch()))
                            .max()
                            .orElseThrow();
            files.controller().enterEpoch(highest + 1);
        }

        repairMarks();
        repairCheckpoints();
        JournalFile.markComplete(files.root());
        return List.copyOf(damage);
    }

    private void requireOthersForJournal() throws IncompleteException {
        String loss = "its journal is damaged";
        requireAll(loss);
        if (peers.stream().map(Peer::summary).allMatch(Summary::hasLostJournal)) {
            throw new IncompleteException(
                    loss + ", so its latest records may be lost",
                    IncompleteException.Kind.RECORDS_LOST);
        }
        damage.add(loss);
    }

    private void repairControllerLog(List<Peer> controllers) throws IOException {
        PartitionScan scan = files.scanner().open(LogPartition.CONTROLLER).readFrom(0);
        // A replica that is behind every peer's log gets a snapshot from Kafka.
        List<Source> sources =
                controllers.stream()
                        .map(peer ->
                                new Source(peer.summary().id(), peer.files(), peer.summary().log()))
                        .filter(peer ->
                                scan.hasLostRecords()
                                        || peer.copy()
                                                .covers(
                                                        Math.max(0, scan.copy().end() - 1),
                                                        peer.copy().start()))
                        .toList();
        repair(scan, sources, _ -> true);
        for (Path snapshot : files.controller().damagedSnapshots()) {
            Files.delete(snapshot);
        }
    }

    private boolean isAheadOfVoters(Summary own) {
        return own.epoch()
                > peers.stream()
                        .map(Peer::summary)
                        .filter(peer -> voters.contains(peer.id()))
                        .mapToInt(Summary::epoch)
                        .max()
                        .orElse(own.epoch());
    }

    private static boolean hasLostVote(Summary own, List<Peer> controllers) {
        if (own.epoch() == ReplicaSource.UNKNOWN) {
            return own.log().end() > 0 || own.log().hasLostTail();
        }
        return own.leaderId() != ReplicaSource.UNKNOWN
                && controllers.stream()
                        .map(Peer::summary)
                        .filter(peer ->
                                peer.epoch() == own.epoch()
                                        && peer.leaderId() != ReplicaSource.UNKNOWN)
                        .anyMatch(peer -> peer.leaderId() != own.leaderId());
    }

    private void repairPartitions(Map<LogPartition, PartitionRegistration> partitions)
            throws IOException {
        ReplicaFiles.Scanner scanner = files.scanner();
        List<PartitionScan> scans = new ArrayList<>();
        for (LogPartition partition : partitions.keySet()) {
            if (!files.hasOtherTopic(partition)) { // Kafka replaces a deleted topic's directory
                scans.add(scanner.open(partition).readFrom(0));
            }
        }
        clearUnused(scans.stream().map(PartitionScan::directory).toList());
        List<List<Source>> tails =
                describe(
                        scans.stream()
                                .map(scan -> new Suffix(scan.partition(), scan.copy().end() - 1))
                                .toList());
        for (int i = 0; i < scans.size(); i++) {
            PartitionScan scan = scans.get(i);
            PartitionRegistration state = requireNonNull(partitions.get(scan.partition()));
            List<Source> sources = tails.get(i);
            RepairPlan plan = plan(scan, sources);
            if (scan.hasLostRecords()
                    || plan.start() > wantedStart(scan, sources)
                    || !gaps(scan.copy()).isEmpty()) {
                sources = describe(List.of(new Suffix(scan.partition(), 0))).getFirst();
            }
            repair(
                    restoreGaps(scan, sources),
                    sources,
                    id -> Replicas.contains(state.isr, id) || Replicas.contains(state.elr, id));
        }
    }

    /**
     * A compacted log that has lost a segment with its indexes only looks more compacted. It takes
     * the copy of a peer that has records in its gaps, unless the reverse is true too.
     */
    private PartitionScan restoreGaps(PartitionScan scan, List<Source> sources) throws IOException {
        LogPartition partition = scan.partition();
        PartitionCopy own = scan.copy();
        if (scan.hasLostRecords() || gaps(own).isEmpty()) {
            return scan;
        }
        long compactedEnd = scan.segments().getLast().base();
        for (Source peer : sources) {
            RepairPlan plan = RepairPlan.of(List.of(own, peer.copy()), own.start(), false);
            if (plan.start() == own.start()
                    && plan.between(own.start(), compactedEnd).stream()
                            .noneMatch(piece -> piece.source() == RepairPlan.OWN)
                    && hasRecords(peer.files(), partition, peer.copy(), gaps(own))
                    && !hasRecords(files, partition, own, gaps(peer.copy()))) {
                // Which peer may extend the log is decided afterwards.
                var sameEnd =
                        new RepairPlan(
                                own.start(),
                                own.end(),
                                plan.between(own.start(), own.end()),
                                false);
                new PartitionRepair(scan, sameEnd, List.of(files, peer.files())).run();
                return files.scanner().open(partition).readFrom(0);
            }
        }
        return scan;
    }

    private static List<Run> gaps(PartitionCopy copy) {
        return copy.runs().stream().filter(run -> run.epoch() == Run.UNKNOWN_EPOCH).toList();
    }

    private static boolean hasRecords(
            ReplicaSource source, LogPartition partition, PartitionCopy copy, List<Run> ranges)
            throws IOException {
        for (Run range : ranges) {
            for (Run run : copy.runs()) {
                Run both =
                        new Run(
                                Math.max(range.first(), run.first()),
                                Math.min(range.end(), run.end()),
                                run.epoch());
                if (run.epoch() != Run.UNKNOWN_EPOCH
                        && both.first() < both.end()
                        && source.read(partition, both).bytes().length > 0) {
                    return true;
                }
            }
        }
        return false;
    }

    /** Kafka also loads the partitions that it is about to discard, and fails on their damage. */
    private void clearUnused(List<Path> used) throws IOException {
        for (String name : PartitionScan.names(files.root())) {
            Path directory = files.root().resolve(name);
            if (name.endsWith("-delete") || name.endsWith("-stray")) {
                DirectoryTree.delete(directory);
            } else if (!used.contains(directory)
                    && !name.equals(LogPartition.CONTROLLER.toString())) {
                for (String entry : PartitionScan.names(directory)) {
                    Path file = directory.resolve(entry);
                    boolean isMalformedId =
                            entry.equals(ReplicaFiles.TOPIC_ID)
                                    && !CheckpointTable.text(file)
                                            .matches(ReplicaFiles.TOPIC_ID_FORM);
                    if (isMalformedId
                            || entry.equals(PartitionScan.EPOCHS)
                            || entry.endsWith("index")) {
                        Files.delete(file);
                    }
                }
            }
        }
    }

    /** Returns, for each suffix, the peers that have a part of that partition. */
    private List<List<Source>> describe(List<Suffix> suffixes) throws IOException {
        List<List<Source>> sources = new ArrayList<>();
        suffixes.forEach(_ -> sources.add(new ArrayList<>()));
        for (Peer peer : List.copyOf(peers)) {
            List<PartitionCopy> copies;
            try {
                copies = peer.files().describe(suffixes);
            } catch (IOException e) { // one failing disk must not keep the others from starting
                LOG.warn("cannot compare {} with another replica: {}", files.root(), e.toString());
                peers.remove(peer);
                requireQuorum();
                continue;
            }
            for (int i = 0; i < suffixes.size(); i++) {
                if (copies.get(i).end() > 0) {
                    sources.get(i)
                            .add(new Source(peer.summary().id(), peer.files(), copies.get(i)));
                }
            }
        }
        return sources;
    }

    private void repair(PartitionScan scan, List<Source> unordered, IntPredicate isInSync)
            throws IOException {
        // A replica that was out of sync may have a later epoch whose records were never committed.
        List<Source> sources =
                unordered.stream()
                        .sorted(
                                Comparator.comparing((Source one) -> isInSync.test(one.id()))
                                        .thenComparingInt(one -> one.copy().lastEpoch())
                                        .thenComparingLong(one -> one.copy().end())
                                        .reversed())
                        .toList();
        LogPartition partition = scan.partition();
        requireCommitsKept(scan, sources);
        RepairPlan plan = plan(scan, sources);
        long neededStart =
                Math.max(wantedStart(scan, sources), starts(scan, sources).max().orElse(0));
        boolean isIncomplete = plan.hasLostTail() || plan.start() > neededStart;
        if (isIncomplete || scan.copy().hasLostTail()) {
            requireAll(partition + " has lost records");
        }
        if (isIncomplete && scan.contradictsEpochs()) { // no peer confirms the file of epochs
            PartitionScan trusting = files.scanner().open(partition).ignoringEpochs().readFrom(0);
            PartitionRepair.writeEpochs(scan.directory(), trusting.copy().runs());
            repair(trusting, sources, isInSync);
            return;
        }
        if (isIncomplete) {
            plan = acceptLoss(scan, plan);
        }
        PartitionScan result = scan;
        if (scan.hasLostRecords()
                || plan.end() != scan.copy().end()
                || !plan.keeps(0, plan.end())
                || !scan.segments().stream().allMatch(PartitionScan.Segment::isIntact)) {
            scan.damage().filter(_ -> scan.hasLostRecords()).ifPresent(damage::add);
            LOG.debug("repairing {} from {} to {}", scan.directory(), scan.copy(), plan);
            writeTopicId(partition);
            new PartitionRepair(
                            scan,
                            plan,
                            Stream.concat(Stream.of(files), sources.stream().map(Source::files))
                                    .toList())
                    .run();
            result = files.scanner().open(partition).readFrom(0);
            if (result.copy().end() != plan.end()
                    || !result.copy().covers(plan.start(), plan.end())) {
                throw new IOException(partition + " does not read back as it was repaired");
            }
        }
        if (Files.isDirectory(scan.directory())) {
            writeTopicId(partition);
            PartitionRepair.rebuildDerivedFiles(result, plan.start());
        }
        repaired.put(partition, plan);
    }

    /** Kafka would truncate this replica to match the others. One peer alone may just be stale. */
    private void requireCommitsKept(PartitionScan scan, List<Source> sources)
            throws IncompleteException {
        long last = marks.offsets().getOrDefault(scan.partition().markKey(), 0L) - 1;
        if (sources.stream().filter(one -> scan.copy().isOverwrittenAt(last, one.copy())).count()
                >= 2) {
            throw new IncompleteException(
                    "the other replicas have continued without offset %d of %s, which was committed"
                            .formatted(last, scan.partition()),
                    IncompleteException.Kind.DIVERGED);
        }
    }

    private static RepairPlan plan(PartitionScan scan, List<Source> sources) {
        // Parts of copies that were compacted at different times could bring back a deleted key.
        boolean prefersOwn = !scan.partition().compacted() || !scan.hasLostRecords();
        long start = wantedStart(scan, sources);
        RepairPlan plan =
                RepairPlan.of(
                        Stream.concat(Stream.of(scan.copy()), sources.stream().map(Source::copy))
                                .toList(),
                        start,
                        prefersOwn);
        if (plan.start() <= start
                || scan.segments().isEmpty()
                || !Topics.isUnsynced(scan.partition().topic())) {
            return plan;
        }
        // A power cut can leave the same hole in every unsynced tail.
        PartitionCopy prefix = scan.copy().before(scan.segments().getLast().intactEnd());
        RepairPlan shorter = RepairPlan.of(List.of(prefix), start, true);
        return shorter.start() <= start && !shorter.hasLostTail() ? shorter : plan;
    }

    /** The lower median: followers copy a leader's start, so one wrong value must not raise it. */
    private static long wantedStart(PartitionScan scan, List<Source> sources) {
        long[] all =
                LongStream.concat(LongStream.of(scan.copy().start()), starts(scan, sources))
                        .sorted()
                        .toArray();
        return all[(all.length - 1) / 2];
    }

    /** The controller's log must start at the replica's own snapshot, whatever the others have. */
    private static LongStream starts(PartitionScan scan, List<Source> sources) {
        return scan.partition().equals(LogPartition.CONTROLLER)
                ? LongStream.empty()
                : sources.stream().mapToLong(one -> one.copy().start());
    }

    /** Heartbeats and commands to nodes are repeated, so their log continues after the damage. */
    private static RepairPlan acceptLoss(PartitionScan scan, RepairPlan plan)
            throws IncompleteException {
        long next = plan.hasLostTail() ? scan.copy().durableEnd() : plan.start();
        String loss =
                "no replica has an intact copy of offset %d of %s"
                        .formatted(next - 1, scan.partition());
        if (!TopicDefinition.isTransient(scan.partition().topic())) {
            throw new IncompleteException(
                    loss,
                    scan.partition().equals(LogPartition.CONTROLLER)
                            ? IncompleteException.Kind.CONTROLLER_LOG_LOST
                            : IncompleteException.Kind.RECORDS_LOST);
        }
        LOG.warn("{}; the records up to it expire early", loss);
        return plan.hasLostTail() ? new RepairPlan(next, next, List.of(), false) : plan;
    }

    private void writeTopicId(LogPartition partition) throws IOException {
        Path file = files.directory(partition).resolve(ReplicaFiles.TOPIC_ID);
        if (!CheckpointTable.text(file).equals(ReplicaFiles.topicIdText(partition))) {
            DurableFiles.createParents(file);
            DurableFiles.replace(file, ReplicaFiles.topicIdText(partition));
        }
    }

    private void repairMarks() throws IOException {
        Map<String, Long> kept = new HashMap<>();
        repaired.forEach((partition, log) -> {
            Long mark = marks.offsets().get(partition.markKey());
            if (mark != null) {
                kept.put(partition.markKey(), Math.min(mark, log.end()));
            }
        });
        if (!marks.equals(new CommitMarks(kept, true))) {
            CommitMarks.replace(files.root(), kept);
        }
    }

    private void repairCheckpoints() throws IOException {
        repaired.remove(LogPartition.CONTROLLER);
        for (String name :
                List.of(ReplicaFiles.STARTS, ReplicaFiles.SYNCED, ReplicaFiles.COMMITTED)) {
            Path file = files.root().resolve(name);
            Map<String, Long> rows = new LinkedHashMap<>(CheckpointTable.read(file));
            rows.keySet().retainAll(repaired.keySet().stream().map(ReplicaFiles::row).toList());
            repaired.forEach((partition, log) -> {
                String row = ReplicaFiles.row(partition);
                if (name.equals(ReplicaFiles.STARTS)) {
                    rows.compute(row, (_, _) -> log.start() > 0 ? log.start() : null);
                } else if (rows.getOrDefault(row, 0L) > log.end()) {
                    rows.remove(row);
                }
            });
            CheckpointTable.write(file, rows);
        }
        // Nothing verifies this one, and without it the cleaner only repeats its work.
        Files.deleteIfExists(files.root().resolve("cleaner-offset-checkpoint"));
    }

    private void requireAll(String reason) throws IncompleteException {
        doubt = reason + ", and ";
        requireQuorum();
    }

    private void requireQuorum() throws IncompleteException {
        Optional<String> missing = quorum.missing(voters, peers, !doubt.isEmpty());
        if (missing.isPresent()) {
            throw new IncompleteException(
                    doubt + missing.get(), IncompleteException.Kind.PEER_MISSING);
        }
    }
}
