package io.cyxcloud.kafka.broker;

import io.cyxcloud.events.log.KafkaFields;
import java.io.IOException;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import kafka.cluster.Partition;
import kafka.log.LogManager;
import kafka.server.ReplicaFetcherThread;
import kafka.server.ReplicaManager;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.KafkaStorageException;
import org.apache.kafka.common.errors.NotLeaderOrFollowerException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.apache.kafka.common.message.DeleteRecordsResponseData.DeleteRecordsPartitionResult;
import org.apache.kafka.common.record.MemoryRecords;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.TopicsDelta;
import org.apache.kafka.server.common.RequestLocal;
import org.apache.kafka.server.common.TransactionVersion;
import org.apache.kafka.server.transaction.AddPartitionsToTxnManager;
import org.apache.kafka.storage.internals.log.AppendOrigin;
import org.apache.kafka.storage.internals.log.LeaderHwChange;
import org.apache.kafka.storage.internals.log.UnifiedLog;
import org.apache.kafka.storage.internals.log.VerificationGuard;
import org.jspecify.annotations.Nullable;
import scala.Function1;
import scala.Option;
import scala.Tuple2;
import scala.jdk.javaapi.CollectionConverters;
import scala.runtime.BoxedUnit;

/**
 * Gives every partition of a broker a {@link JournaledLog}. Kafka 4.2.2 has no factory for logs, so
 * this replaces its replica manager before the first use. A log that it missed would only be
 * slower, because Kafka would sync each append itself, as it does without a journal. It also
 * handles requests for an {@link OffsetSkip}. Thread-safe.
 */
final class JournaledReplicas extends ReplicaManager {
    private final @Nullable Journal journal;

    /** Takes over the parts of the manager that a starting broker has just created. */
    @SuppressWarnings("unchecked") // the field's declared type
    JournaledReplicas(
            kafka.server.BrokerServer broker, ReplicaManager unused, @Nullable Journal journal) {
        Map<TopicPartition, UnifiedLog> logs = logsOf(unused.logManager());
        unused.removeMetrics();
        super(
                unused.config(),
                broker.metrics(),
                broker.time(),
                broker.kafkaScheduler(),
                unused.logManager(),
                unused.remoteLogManager(),
                broker.quotaManagers(),
                unused.metadataCache(),
                broker.logDirFailureChannel(),
                unused.alterPartitionManager(),
                unused.brokerTopicStats(),
                Option.apply(unused.delayedProducePurgatory()),
                Option.apply(unused.delayedFetchPurgatory()),
                Option.apply(unused.delayedDeleteRecordsPurgatory()),
                Option.apply(unused.delayedRemoteFetchPurgatory()),
                Option.apply(unused.delayedRemoteListOffsetsPurgatory()),
                Option.apply(unused.delayedShareFetchPurgatory()),
                () -> {
                    syncBeforeFetch(logs.values());
                    return unused.brokerEpochSupplier().apply();
                },
                (Option<AddPartitionsToTxnManager>)
                        KafkaFields.read(ReplicaManager.class, "addPartitionsToTxnManager", unused),
                unused.directoryEventHandler(),
                unused.defaultActionQueue());
        this.journal = journal;
    }

    /**
     * A follower asks for the broker's epoch once per fetch request, after it has chosen the
     * offsets. {@link JournaledLog#appendAsFollower} fails if that changes.
     */
    private static void syncBeforeFetch(Collection<UnifiedLog> logs) {
        if (Thread.currentThread() instanceof ReplicaFetcherThread fetcher) {
            for (UnifiedLog log : logs) {
                if (log instanceof JournaledLog own
                        && !own.isDurable()
                        && fetcher.fetchState(log.topicPartition()).isDefined()) {
                    own.sync();
                }
            }
        }
    }

    @Override
    public void applyDelta(TopicsDelta delta, MetadataImage image) {
        JournaledLog.withConcurrentEpochWrites(() -> super.applyDelta(delta, image));
    }

    @Override
    public Option<Tuple2<Partition, Object>> getOrCreatePartition(
            TopicPartition name, TopicsDelta delta, Uuid topicId) {
        Option<Tuple2<Partition, Object>> found = super.getOrCreatePartition(name, delta, topicId);
        if (journal != null && found.isDefined() && found.get()._1().log().isEmpty()) {
            UnifiedLog log =
                    logManager()
                            .getOrCreateLog(
                                    name, true, false, Optional.of(topicId), Option.empty());
            if (!(log instanceof JournaledLog)) {
                logsOf(logManager()).put(name, journaled(log, journal));
            }
        }
        return found;
    }

    @Override
    public void deleteRecords(
            long timeoutMs,
            scala.collection.Map<TopicPartition, Object> requested,
            Function1<scala.collection.Map<TopicPartition, DeleteRecordsPartitionResult>, BoxedUnit>
                    respond,
            boolean allowsInternal) {
        Map<TopicPartition, Object> offsets = new HashMap<>(CollectionConverters.asJava(requested));
        offsets.replaceAll((name, offset) -> OffsetSkip.apply(this, name, (Long) offset));
        super.deleteRecords(
                timeoutMs, CollectionConverters.asScala(offsets), respond, allowsInternal);
    }

    @Override
    public String loggerName() {
        return ReplicaManager.class.getName();
    }

    private JournaledLog journaled(UnifiedLog log, Journal journal) {
        int checkMs = logManager().producerIdExpirationCheckIntervalMs();
        TopicPartition name = log.topicPartition();
        try {
            return new JournaledLog(
                    log, brokerTopicStats(), checkMs, journal, () -> acknowledge(name));
        } catch (IOException e) {
            throw new KafkaStorageException("cannot open " + log.dir(), e);
        }
    }

    /** An empty append is the only public way to have a leader compute its high watermark again. */
    private void acknowledge(TopicPartition name) {
        try {
            Partition partition = getPartitionOrException(name);
            var result =
                    partition.appendRecordsToLeader(
                            MemoryRecords.EMPTY,
                            AppendOrigin.COORDINATOR,
                            0,
                            RequestLocal.noCaching(),
                            VerificationGuard.SENTINEL,
                            TransactionVersion.TV_UNKNOWN);
            if (result.leaderHwChange() == LeaderHwChange.INCREASED) {
                partition.tryCompleteDelayedRequests();
                tryCompleteActions();
            }
        } catch (NotLeaderOrFollowerException | UnknownTopicOrPartitionException _) {
            // Its requests failed when it ceased to lead.
        }
    }

    @SuppressWarnings("unchecked") // the field's declared type
    private static Map<TopicPartition, UnifiedLog> logsOf(LogManager manager) {
        return (Map<TopicPartition, UnifiedLog>)
                KafkaFields.read(LogManager.class, "currentLogs", manager);
    }
}
