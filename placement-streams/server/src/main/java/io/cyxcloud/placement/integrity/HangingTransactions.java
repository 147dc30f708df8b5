package io.cyxcloud.placement.integrity;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.AbortTransactionSpec;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListTransactionsOptions;
import org.apache.kafka.clients.admin.ProducerState;
import org.apache.kafka.clients.admin.TransactionListing;
import org.apache.kafka.common.TopicPartition;

/**
 * Aborts transactions that no coordinator will ever end (KIP-664).
 *
 * <p>A partition that loses a commit marker has an open transaction that its coordinator considers
 * complete. No timeout applies to it, so readers of committed records, including the restoration of
 * a state store, would wait for ever.
 */
final class HangingTransactions {
    private static final String TRANSACTIONS_TOPIC = "__transaction_state";

    private final Admin admin;
    private final Map<TopicPartition, List<ProducerState>> suspects = new HashMap<>();

    HangingTransactions(Admin admin) {
        this.admin = admin;
    }

    /**
     * Aborts the transactions of a partition that were hanging at the previous call too. Blocking;
     * for one thread, which must leave seconds between two calls for a partition.
     *
     * <p>A coordinator lists a partition from before a transaction's first record there until after
     * its marker. So a transaction that stays open while no coordinator lists it has lost its
     * marker or its coordinator's record of it. One observation is not enough, because a
     * transaction is also unlisted while its coordinator moves to another broker.
     *
     * @return the first offset of each transaction that was aborted
     * @throws ExecutionException if the brokers do not respond or deny a request
     */
    List<Long> abort(TopicPartition partition) throws ExecutionException, InterruptedException {
        List<ProducerState> earlier =
                Objects.requireNonNullElse(suspects.remove(partition), List.of());
        List<Long> aborted = new ArrayList<>();
        for (ProducerState producer : withOpenTransaction(partition)) {
            if (isCoordinated(producer.producerId(), partition)
                    || !allCoordinatorsOnline()
                    || !withOpenTransaction(partition).contains(producer)) {
                continue;
            }
            if (!earlier.contains(producer)) {
                suspects.computeIfAbsent(partition, _ -> new ArrayList<>()).add(producer);
            } else {
                admin.abortTransaction(
                                new AbortTransactionSpec(
                                        partition,
                                        producer.producerId(),
                                        (short) producer.producerEpoch(),
                                        Math.max(0, producer.coordinatorEpoch().orElse(0))))
                        .all()
                        .get();
                aborted.add(producer.currentTransactionStartOffset().orElseThrow());
            }
        }
        return aborted;
    }

    private List<ProducerState> withOpenTransaction(TopicPartition partition)
            throws ExecutionException, InterruptedException {
        return admin
                .describeProducers(List.of(partition))
                .partitionResult(partition)
                .get()
                .activeProducers()
                .stream()
                .filter(producer -> producer.currentTransactionStartOffset().isPresent())
                .toList();
    }

    private boolean allCoordinatorsOnline() throws ExecutionException, InterruptedException {
        return admin
                .describeTopics(List.of(TRANSACTIONS_TOPIC))
                .allTopicNames()
                .get()
                .values()
                .stream()
                .flatMap(topic -> topic.partitions().stream())
                .allMatch(partition -> partition.leader() != null && !partition.leader().isEmpty());
    }

    private boolean isCoordinated(long producerId, TopicPartition partition)
            throws ExecutionException, InterruptedException {
        var ofProducer = new ListTransactionsOptions().filterProducerIds(List.of(producerId));
        Collection<TransactionListing> listed;
        try {
            listed = admin.listTransactions(ofProducer).all().get();
        } catch (ExecutionException e) {
            // Kafka's client fails like this until it knows a new broker, which may coordinate it.
            if (e.getCause() instanceof IllegalArgumentException) {
                return true;
            }
            throw e;
        }
        List<String> ids = listed.stream().map(TransactionListing::transactionalId).toList();
        return !ids.isEmpty()
                && admin.describeTransactions(ids).all().get().values().stream()
                        .anyMatch(transaction -> transaction.topicPartitions().contains(partition));
    }
}
