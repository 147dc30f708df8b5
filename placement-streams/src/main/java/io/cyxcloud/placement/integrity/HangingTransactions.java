package io.cyxcloud.placement.integrity;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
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
    private HangingTransactions() {}

    /**
     * Aborts the hanging transactions of a partition. Blocking.
     *
     * <p>A coordinator lists a partition from before a transaction's first record there until after
     * its marker. So a transaction that is open both before and after the coordinator was found not
     * to list it has lost its marker or its coordinator's record of it.
     *
     * @return the first offset of each transaction that was aborted
     * @throws ExecutionException if the brokers do not respond or deny a request
     */
    static List<Long> abort(Admin admin, TopicPartition partition)
            throws ExecutionException, InterruptedException {
        List<Long> aborted = new ArrayList<>();
        for (ProducerState producer : withOpenTransaction(admin, partition)) {
            if (!isCoordinated(admin, producer.producerId(), partition)
                    && withOpenTransaction(admin, partition).contains(producer)) {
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

    private static List<ProducerState> withOpenTransaction(Admin admin, TopicPartition partition)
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

    private static boolean isCoordinated(Admin admin, long producerId, TopicPartition partition)
            throws ExecutionException, InterruptedException {
        var ofProducer = new ListTransactionsOptions().filterProducerIds(List.of(producerId));
        Collection<String> ids =
                admin.listTransactions(ofProducer).all().get().stream()
                        .map(TransactionListing::transactionalId)
                        .toList();
        return !ids.isEmpty()
                && admin.describeTransactions(ids).all().get().values().stream()
                        .anyMatch(transaction -> transaction.topicPartitions().contains(partition));
    }
}
