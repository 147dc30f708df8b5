package io.cyxcloud.placement.endoffsets;

import io.cyxcloud.placement.query.LocalBrokers;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.common.TopicPartition;

/**
 * The brokers of one partition. A leader that is cut off keeps reporting its old end offset, so
 * other replicas must confirm that they know no newer one. Thread-safe.
 *
 * <p>A new leader acknowledges records only together with a majority of the replicas. Half of the
 * replicas, counting the leader, therefore include one that would know about it.
 *
 * @param witnesses the other replicas that have an address
 * @param confirmationCount how many of them must confirm the leader
 */
record PartitionRoute(
        TopicPartition partition,
        BrokerEndOffsetFetcher leader,
        List<BrokerEndOffsetFetcher> witnesses,
        int confirmationCount) {
    /**
     * Returns whether enough replicas, asked after this call began, confirm the newest known epoch.
     * The result never fails.
     */
    CompletableFuture<Boolean> confirm(LocalBrokers local, int epoch) {
        List<BrokerEndOffsetFetcher> others = new ArrayList<>(witnesses);
        others.removeIf(witness -> local.confirms(witness.broker().id(), partition, epoch));
        int missingCount = confirmationCount - (witnesses.size() - others.size());
        if (missingCount <= 0 || missingCount > others.size()) {
            return CompletableFuture.completedFuture(missingCount <= 0);
        }
        CompletableFuture<Boolean> result = new CompletableFuture<>();
        AtomicInteger missing = new AtomicInteger(missingCount);
        AtomicInteger spare = new AtomicInteger(others.size() - missingCount);
        for (BrokerEndOffsetFetcher witness : others) {
            var _ =
                    witness.end(partition)
                            .whenComplete((_, failure) -> {
                                if (failure == null && missing.decrementAndGet() == 0) {
                                    result.complete(true);
                                } else if (failure != null && spare.decrementAndGet() < 0) {
                                    result.complete(false);
                                }
                            });
        }
        return result;
    }
}
