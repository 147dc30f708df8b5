package io.cyxcloud.server.broker;

import io.cyxcloud.events.log.LogUnavailableException;
import io.cyxcloud.events.topic.TopicPrefix;
import io.cyxcloud.server.config.CyxConfig;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.DescribeClusterOptions;
import org.apache.kafka.clients.admin.DescribeLogDirsOptions;
import org.apache.kafka.clients.admin.LogDirDescription;
import org.apache.kafka.common.Node;

/**
 * Reads the brokers' free disk space with Kafka's {@code describeLogDirs}, which also works for
 * external brokers (Kafka 3.3 or later, with DESCRIBE permission on the cluster). Thread-safe.
 */
public final class BrokerDisks implements AutoCloseable {
    private static final int TIMEOUT_MS = 2_000;

    private final Admin admin;
    private final long configuredFreeBytesMin;

    public BrokerDisks(CyxConfig.Kafka config) {
        this.configuredFreeBytesMin = config.diskFreeMin().bytes();
        this.admin =
                Admin.create(BrokerLink.access(config).with(Map.of("client.id", "cyxcloud-disks")));
    }

    /**
     * Returns the log directories that hold CyxCloud's partitions, on the brokers that respond.
     * Blocks.
     *
     * @throws LogUnavailableException if no broker responds, or the request is denied
     */
    public List<BrokerDisk> read() throws InterruptedException {
        var cluster = admin.describeCluster(new DescribeClusterOptions().timeoutMs(TIMEOUT_MS));
        List<Integer> brokers = AdminFutures.get(cluster.nodes()).stream().map(Node::id).toList();
        var responses =
                admin.describeLogDirs(brokers, new DescribeLogDirsOptions().timeoutMs(TIMEOUT_MS))
                        .descriptions();
        List<BrokerDisk> disks = new ArrayList<>();
        int failedCount = 0;
        for (var response : new TreeMap<>(responses).entrySet()) {
            try {
                AdminFutures.get(response.getValue())
                        .forEach((path, directory) ->
                                add(response.getKey(), path, directory, disks));
            } catch (LogUnavailableException e) {
                if (++failedCount == brokers.size()) {
                    throw e;
                }
            }
        }
        return disks;
    }

    private void add(int broker, String path, LogDirDescription directory, List<BrokerDisk> disks) {
        boolean ours =
                directory.replicaInfos().keySet().stream()
                        .anyMatch(partition -> TopicPrefix.owns(partition.topic()));
        long totalBytes = directory.totalBytes().orElse(0);
        if (ours && totalBytes > 0 && directory.usableBytes().isPresent()) {
            disks.add(
                    new BrokerDisk(
                            broker,
                            path,
                            totalBytes,
                            directory.usableBytes().getAsLong(),
                            BrokerDisk.freeBytesMin(totalBytes, configuredFreeBytesMin)));
        }
    }

    @Override
    public void close() {
        admin.close(Duration.ZERO);
    }
}
