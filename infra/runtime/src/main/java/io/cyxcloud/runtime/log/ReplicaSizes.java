package io.cyxcloud.runtime.log;

import io.cyxcloud.events.log.LogUnavailableException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.IntPredicate;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.DescribeLogDirsOptions;
import org.apache.kafka.clients.admin.LogDirDescription;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionReplica;

/** Reads the sizes of the partitions' replicas from the brokers. Blocking and thread-safe. */
public final class ReplicaSizes {
    private ReplicaSizes() {}

    /**
     * Returns the size in bytes of every replica on the selected brokers. Brokers that are down are
     * skipped, because a request to them would only time out.
     *
     * @param onBrokerFailure receives the failure of one broker, and may throw it
     * @throws LogUnavailableException if the brokers cannot be listed
     */
    public static Map<TopicPartitionReplica, Long> read(
            Admin admin,
            IntPredicate brokerIds,
            DescribeLogDirsOptions options,
            Consumer<LogUnavailableException> onBrokerFailure)
            throws InterruptedException {
        List<Integer> brokers =
                AdminFutures.get(admin.describeCluster().nodes()).stream()
                        .map(Node::id)
                        .filter(brokerIds::test)
                        .toList();
        Map<TopicPartitionReplica, Long> sizes = new HashMap<>();
        for (var response : admin.describeLogDirs(brokers, options).descriptions().entrySet()) {
            try {
                for (LogDirDescription directory : AdminFutures.get(response.getValue()).values()) {
                    for (var replica : directory.replicaInfos().entrySet()) {
                        TopicPartition partition = replica.getKey();
                        sizes.merge(
                                new TopicPartitionReplica(
                                        partition.topic(),
                                        partition.partition(),
                                        response.getKey()),
                                replica.getValue().size(),
                                Long::sum);
                    }
                }
            } catch (LogUnavailableException e) {
                onBrokerFailure.accept(e);
            }
        }
        return sizes;
    }
}
