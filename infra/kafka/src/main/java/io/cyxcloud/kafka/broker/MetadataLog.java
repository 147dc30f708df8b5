package io.cyxcloud.kafka.broker;

import java.io.File;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import kafka.raft.KafkaMetadataLog;
import kafka.server.KafkaRaftServer;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.metadata.PartitionChangeRecord;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.ObjectSerializationCache;
import org.apache.kafka.common.record.ControlRecordUtils;
import org.apache.kafka.common.record.MemoryRecords;
import org.apache.kafka.common.record.SimpleRecord;
import org.apache.kafka.common.utils.LogContext;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.TopicImage;
import org.apache.kafka.metadata.MetadataRecordSerde;
import org.apache.kafka.metadata.Replicas;
import org.apache.kafka.raft.ElectionState;
import org.apache.kafka.raft.FileQuorumStateStore;
import org.apache.kafka.raft.KafkaRaftClient;
import org.apache.kafka.raft.MetadataLogConfig;
import org.apache.kafka.raft.VoterSet;
import org.apache.kafka.raft.internals.KRaftControlRecordStateMachine;
import org.apache.kafka.raft.internals.KafkaRaftMetrics;
import org.apache.kafka.server.common.ApiMessageAndVersion;
import org.apache.kafka.server.util.KafkaScheduler;

/**
 * The controller's log of a replica that is not running. Kafka has no tool for a quorum that has
 * lost its majority, so this uses its internal classes. Blocking; not thread-safe.
 */
public final class MetadataLog implements AutoCloseable {
    private static final int VOTERS_RECORD_BYTES_MAX = 4_096;

    private final int id;
    private final File directory;
    private final KafkaScheduler scheduler = new KafkaScheduler(1);
    private final KafkaMetadataLog log;

    /** Opens the log of a formatted directory, and cuts off a torn tail as a start would. */
    public MetadataLog(BrokerDirectory broker) throws IOException {
        this.id = broker.nodeId().orElseThrow();
        var _ = broker.recover();
        this.directory =
                broker.path().resolve(KafkaRaftServer.MetadataPartition().toString()).toFile();
        scheduler.startup();
        this.log =
                KafkaMetadataLog.apply(
                        KafkaRaftServer.MetadataPartition(),
                        KafkaRaftServer.MetadataTopicId(),
                        directory,
                        Time.SYSTEM,
                        scheduler,
                        new MetadataLogConfig(
                                new AbstractConfig(MetadataLogConfig.CONFIG_DEF, Map.of(), false)),
                        id);
    }

    private long endOffset() {
        return log.endOffset().offset();
    }

    /** Returns the highest epoch that this replica has seen, including failed elections. */
    private int highestEpoch() {
        var store =
                new FileQuorumStateStore(
                        new File(directory, FileQuorumStateStore.DEFAULT_FILE_NAME));
        return Math.max(
                log.lastFetchedEpoch(),
                store.readElectionState().map(ElectionState::epoch).orElse(0));
    }

    /**
     * Durably makes this replica the only voter.
     *
     * @param epoch above the highest epoch of every surviving replica
     */
    public void becomeOnlyVoter(int epoch) {
        VoterSet alone =
                VoterSet.fromMap(
                        voterSet().voterNodes().stream()
                                .filter(voter -> voter.voterKey().id() == id)
                                .collect(Collectors.toMap(_ -> id, voter -> voter)));
        if (alone.isEmpty() || epoch <= highestEpoch()) {
            throw new IllegalStateException(id + " is not a voter, or has seen epoch " + epoch);
        }
        var _ =
                log.appendAsLeader(
                        MemoryRecords.withVotersRecord(
                                endOffset(),
                                System.currentTimeMillis(),
                                epoch,
                                ByteBuffer.allocate(VOTERS_RECORD_BYTES_MAX),
                                alone.toVotersRecord(
                                        ControlRecordUtils.KRAFT_VOTERS_CURRENT_VERSION)),
                        epoch);
        log.flush(true);
    }

    /**
     * Makes this replica the leader and only replica of its partitions, even where it was not in
     * sync. {@link #becomeOnlyVoter} must follow, with a later epoch.
     */
    public void takePartitions(MetadataImage image, int epoch) {
        for (TopicImage topic : image.topics().topicsById().values()) {
            topic.partitions()
                    .forEach((index, partition) -> {
                        if (Replicas.contains(partition.replicas, id)) {
                            append(
                                    new PartitionChangeRecord()
                                            .setTopicId(topic.id())
                                            .setPartitionId(index)
                                            .setLeader(id)
                                            .setIsr(List.of(id))
                                            .setReplicas(List.of(id))
                                            .setDirectories(List.of(partition.directory(id)))
                                            .setAddingReplicas(List.of())
                                            .setRemovingReplicas(List.of())
                                            .setEligibleLeaderReplicas(List.of())
                                            .setLastKnownElr(List.of()),
                                    epoch);
                        }
                    });
        }
    }

    private void append(PartitionChangeRecord change, int epoch) {
        byte[] value = encode(change, change.highestSupportedVersion());
        var _ =
                log.appendAsLeader(
                        MemoryRecords.withRecords(
                                endOffset(),
                                Compression.NONE,
                                epoch,
                                new SimpleRecord(System.currentTimeMillis(), value)),
                        epoch);
    }

    /** Returns a metadata record as the controller's log stores it. */
    public static byte[] encode(ApiMessage record, short version) {
        var message = new ApiMessageAndVersion(record, version);
        var sizes = new ObjectSerializationCache();
        byte[] value = new byte[MetadataRecordSerde.INSTANCE.recordSize(message, sizes)];
        MetadataRecordSerde.INSTANCE.write(
                message, sizes, new ByteBufferAccessor(ByteBuffer.wrap(value)));
        return value;
    }

    private VoterSet voterSet() {
        try (Metrics metrics = new Metrics();
                KafkaRaftMetrics raftMetrics = new KafkaRaftMetrics(metrics, "raft")) {
            var records =
                    new KRaftControlRecordStateMachine(
                            VoterSet.empty(),
                            log,
                            MetadataRecordSerde.INSTANCE,
                            KafkaRaftClient.MAX_BATCH_SIZE_BYTES,
                            new LogContext(),
                            raftMetrics,
                            _ -> {});
            records.updateState();
            return records.lastVoterSet();
        }
    }

    @Override
    public void close() {
        try {
            scheduler.shutdown();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        log.close();
    }
}
