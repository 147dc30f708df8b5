package io.cyxcloud.kafka.recovery;

import io.cyxcloud.kafka.broker.BrokerDirectory;
import io.cyxcloud.kafka.broker.CommitMarks;
import io.cyxcloud.kafka.broker.JournalFile;
import io.cyxcloud.kafka.broker.MetadataReplay;
import io.cyxcloud.kafka.recovery.core.PartitionCopy;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongPredicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.config.TopicConfig;
import org.apache.kafka.common.record.RecordBatch;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.TopicImage;
import org.apache.kafka.metadata.PartitionRegistration;
import org.apache.kafka.metadata.Replicas;
import org.apache.kafka.raft.ElectionState;

/**
 * Verifies and reads a log replica's directory. It changes nothing, except to undo the effects of a
 * crash. Blocking and thread-safe.
 */
public record ReplicaFiles(Path root) implements ReplicaSource {
    static final String STARTS = "log-start-offset-checkpoint";
    static final String SYNCED = BrokerDirectory.SYNCED;
    static final String COMMITTED = "replication-offset-checkpoint";
    static final String TOPIC_ID = BrokerDirectory.TOPIC_ID;
    static final String TOPIC_ID_FORM = "version: 0\ntopic_id: [\\w-]{22}";

    private static final Pattern PARTITION_NAME = Pattern.compile("([\\w.-]+)-(\\d{1,9})");

    /** A hard disk takes several times as long to read this as to seek to it. */
    static final int STEP_BYTES = 4 << 20;

    /** In Base64, this and one more batch fit a message of the peer API. */
    private static final int READ_BYTES_MAX = 2 << 20;

    /** Two random ids differ in about 20 of their 22 characters. */
    private static final int DAMAGED_CHARACTERS_MAX = 8;

    @Override
    public Summary summary() throws IOException {
        BrokerDirectory directory = new BrokerDirectory(root);
        boolean isKnown = !directory.hasDamagedIdentity();
        Optional<ElectionState> election = controller().election();
        return new Summary(
                isKnown ? directory.clusterId().orElse("") : "",
                isKnown ? directory.nodeId().orElse(UNKNOWN) : UNKNOWN,
                election.map(ElectionState::epoch).orElse(UNKNOWN),
                election.map(ElectionState::leaderIdOrSentinel).orElse(UNKNOWN),
                scanner().open(LogPartition.CONTROLLER).readFrom(0).copy(),
                JournalFile.isLost(root));
    }

    @Override
    public List<PartitionCopy> describe(List<Suffix> suffixes) throws IOException {
        Scanner scanner = scanner();
        List<PartitionCopy> copies = new ArrayList<>();
        for (Suffix suffix : suffixes) {
            copies.add(
                    hasOtherTopic(suffix.partition())
                            ? new PartitionCopy(0, 0, 0, List.of())
                            : scanner.open(suffix.partition()).readFrom(suffix.offset()).copy());
        }
        return copies;
    }

    @Override
    public Batches read(LogPartition partition, PartitionCopy.Run run) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        AtomicLong visitedEnd = new AtomicLong();
        PartitionCopy visited =
                scanner()
                        .open(partition)
                        .read(
                                run.first(),
                                batch -> {
                                    if (bytes.size() >= READ_BYTES_MAX
                                            || visitedEnd.getAndSet(batch.nextOffset())
                                                    >= run.end()) {
                                        return false;
                                    }
                                    if (batch.lastOffset() < run.first()
                                            || batch.lastOffset() >= run.end()) {
                                        return true;
                                    }
                                    if (batch.partitionLeaderEpoch() != run.epoch()) {
                                        return false;
                                    }
                                    ByteBuffer copy = ByteBuffer.allocate(batch.sizeInBytes());
                                    batch.writeTo(copy);
                                    bytes.writeBytes(copy.array());
                                    return true;
                                })
                        .copy();
        long next = Math.min(visited.end(), run.end());
        if (next <= run.first() || !visited.covers(run.first(), next) || hasOtherTopic(partition)) {
            throw new IOException("%s has changed at offset %d".formatted(partition, run.first()));
        }
        return new Batches(bytes.toByteArray(), next);
    }

    /** Returns whether no broker has loaded the directory yet. */
    public boolean isUnused() {
        return Files.notExists(root.resolve(SYNCED)) && controller().election().isEmpty();
    }

    /** Folds the controller's log, which must be intact. */
    public MetadataReplay metadata() throws IOException {
        return controller().replay(scanner().open(LogPartition.CONTROLLER));
    }

    /** Returns the partitions that are assigned to a broker. */
    public static Map<LogPartition, PartitionRegistration> partitions(
            MetadataImage image, int brokerId) {
        Map<LogPartition, PartitionRegistration> partitions = new LinkedHashMap<>();
        for (TopicImage topic : image.topics().topicsById().values()) {
            boolean compacted =
                    image.configs()
                            .configMapForResource(
                                    new ConfigResource(ConfigResource.Type.TOPIC, topic.name()))
                            .getOrDefault(TopicConfig.CLEANUP_POLICY_CONFIG, "")
                            .contains(TopicConfig.CLEANUP_POLICY_COMPACT);
            topic.partitions()
                    .forEach((index, state) -> {
                        if (Replicas.contains(state.replicas, brokerId)) {
                            partitions.put(
                                    new LogPartition(
                                            topic.name(), index, topic.id().toString(), compacted),
                                    state);
                        }
                    });
        }
        return partitions;
    }

    /**
     * Reads the controller's files and these partitions, and describes their damage. While the
     * broker runs, only a description that a later call repeats is certain.
     *
     * @param onRead receives the size in bytes of each step of reading; it may block, and returns
     *     false to end the search without a result
     */
    public Set<String> findDamage(Collection<LogPartition> partitions, LongPredicate onRead)
            throws IOException {
        Set<String> damage = new TreeSet<>();
        if (new BrokerDirectory(root).hasDamagedIdentity()) {
            damage.add("meta.properties is damaged");
        }
        controller()
                .damagedSnapshots()
                .forEach(file -> damage.add(file.getFileName() + " is damaged"));
        Scanner scanner = scanner();
        if (!scanner.marks.isIntact()) {
            damage.add(CommitMarks.FILE_NAME + " is damaged");
        }
        ReadSteps steps = new ReadSteps(onRead);
        for (LogPartition partition :
                Stream.concat(Stream.of(LogPartition.CONTROLLER), partitions.stream()).toList()) {
            try {
                if (!hasOtherTopic(partition)) {
                    PartitionScan scan = scanner.open(partition).read(0, steps::add);
                    if (!steps.proceeds) {
                        return Set.of();
                    }
                    scan.damage().ifPresent(damage::add);
                }
            } catch (IOException e) {
                damage.add("%s cannot be read: %s".formatted(partition, e.getMessage()));
            }
        }
        return Collections.unmodifiableSet(damage);
    }

    /**
     * Restores the leader epochs of deleted records that a crash has brought back, for a broker
     * that starts without a {@link ReplicaRecovery}. Does nothing while a broker runs.
     */
    public void restoreEpochs() throws IOException {
        try (FileChannel lock =
                FileChannel.open(
                        root.resolve(".lock"),
                        StandardOpenOption.CREATE,
                        StandardOpenOption.WRITE)) {
            if (lock.tryLock() == null) {
                return;
            }
            Scanner scanner = scanner();
            for (String name : PartitionScan.names(root)) {
                restoreEpochs(scanner, name);
            }
        }
    }

    private void restoreEpochs(Scanner scanner, String name) throws IOException {
        Matcher parts = PARTITION_NAME.matcher(name);
        if (!parts.matches()
                || !Files.exists(root.resolve(name).resolve(PartitionScan.EPOCHS))
                || name.equals(LogPartition.CONTROLLER.toString())) {
            return;
        }
        int index = Integer.parseInt(parts.group(2));
        PartitionScan scan = scanner.open(new LogPartition(parts.group(1), index, "", true));
        if (scan.lacksEpochAt(scan.copy().start())) {
            PartitionRepair.rebuildEpochs(scan.readFrom(0), scan.copy().start());
        }
    }

    ControllerFiles controller() {
        return new ControllerFiles(directory(LogPartition.CONTROLLER));
    }

    Path directory(LogPartition partition) {
        return root.resolve(partition.toString());
    }

    static String topicIdText(LogPartition partition) {
        return "version: 0\ntopic_id: " + partition.topicId();
    }

    /** Returns whether the directory has the id of another topic, as opposed to a damaged id. */
    boolean hasOtherTopic(LogPartition partition) throws IOException {
        String stored =
                Files.isDirectory(directory(partition))
                        ? CheckpointTable.text(directory(partition).resolve(TOPIC_ID))
                        : "";
        String expected = topicIdText(partition);
        return stored.matches(TOPIC_ID_FORM)
                && IntStream.range(0, expected.length())
                                .filter(i -> stored.charAt(i) != expected.charAt(i))
                                .count()
                        > DAMAGED_CHARACTERS_MAX;
    }

    /** Returns a partition's key in the broker's checkpoints. */
    static String row(LogPartition partition) {
        return partition.topic() + " " + partition.index();
    }

    Scanner scanner() throws IOException {
        JournalFile.replay(root);
        return new Scanner();
    }

    private static final class ReadSteps {
        private final LongPredicate onRead;
        private long bytes;
        private boolean proceeds = true;

        ReadSteps(LongPredicate onRead) {
            this.onRead = onRead;
        }

        boolean add(RecordBatch batch) {
            bytes += batch.sizeInBytes();
            if (bytes >= STEP_BYTES) {
                proceeds = onRead.test(bytes);
                bytes = 0;
            }
            return proceeds;
        }
    }

    /** Opens partitions with the broker's checkpoints as they were when it was created. */
    final class Scanner {
        private final Map<String, Long> starts;
        private final Map<String, Long> synced;
        private final Map<String, Long> committed;
        private final CommitMarks marks;
        private final boolean isClosed = new BrokerDirectory(root).isStoppedCleanly();

        /** Does not replay the journal, unlike {@link ReplicaFiles#scanner}. */
        Scanner() throws IOException {
            starts = CheckpointTable.read(root.resolve(STARTS));
            synced = CheckpointTable.read(root.resolve(SYNCED));
            committed = CheckpointTable.read(root.resolve(COMMITTED));
            marks = CommitMarks.read(root);
        }

        PartitionScan open(LogPartition partition) throws IOException {
            long mark = marks.offsets().getOrDefault(partition.markKey(), 0L);
            if (partition.equals(LogPartition.CONTROLLER)) {
                // A broker that has had partitions has read them from this log.
                return new PartitionScan(
                        directory(partition),
                        partition,
                        controller().snapshotEnd(),
                        Math.max(mark, synced.isEmpty() ? 0 : 1),
                        isClosed);
            }
            String row = row(partition);
            // A wrong digit in one checkpoint cannot raise the lower of two.
            long durableEnd =
                    Math.min(synced.getOrDefault(row, 0L), committed.getOrDefault(row, 0L));
            return new PartitionScan(
                    directory(partition),
                    partition,
                    starts.getOrDefault(row, 0L),
                    Math.max(mark, durableEnd),
                    isClosed);
        }
    }
}
