package io.cyxcloud.machine.log;

import io.cyxcloud.events.log.LogUnavailableException;
import io.cyxcloud.events.topic.TopicPrefix;
import io.cyxcloud.machine.core.DiskName;
import io.cyxcloud.machine.log.core.LogLayout;
import io.cyxcloud.runtime.config.CyxConfig;
import io.cyxcloud.runtime.log.AdminFutures;
import io.cyxcloud.runtime.log.BrokerDisk;
import io.cyxcloud.runtime.log.BrokerLink;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Consumer;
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
        Collection<Node> brokers = AdminFutures.get(cluster.nodes());
        var responses =
                admin.describeLogDirs(
                                brokers.stream().map(Node::id).toList(),
                                new DescribeLogDirsOptions().timeoutMs(TIMEOUT_MS))
                        .descriptions();
        List<BrokerDisk> disks = new ArrayList<>();
        Map<Integer, BrokerDisk> ofServers = new TreeMap<>();
        int failedCount = 0;
        for (Node broker : brokers.stream().sorted(Comparator.comparingInt(Node::id)).toList()) {
            // The rack of a server's broker is its only disk.
            boolean isOfServer = broker.hasRack() && DiskName.parse(broker.rack()).isPresent();
            String name = isOfServer ? "disk " + broker.rack() : "broker " + broker.id();
            Consumer<BrokerDisk> sink =
                    isOfServer ? disk -> ofServers.put(broker.id(), disk) : disks::add;
            try {
                AdminFutures.get(Objects.requireNonNull(responses.get(broker.id())))
                        .forEach((path, directory) -> add(name, path, directory, sink));
            } catch (LogUnavailableException e) {
                if (++failedCount == brokers.size()) {
                    throw e;
                }
            }
        }
        disks.addAll(tolerateOneFull(ofServers));
        return disks;
    }

    private void add(
            String name, String path, LogDirDescription directory, Consumer<BrokerDisk> sink) {
        boolean ours =
                directory.replicaInfos().keySet().stream()
                        .anyMatch(partition -> TopicPrefix.owns(partition.topic()));
        long totalBytes = directory.totalBytes().orElse(0);
        if (ours && totalBytes > 0 && directory.usableBytes().isPresent()) {
            sink.accept(
                    new BrokerDisk(
                            name,
                            path,
                            totalBytes,
                            directory.usableBytes().getAsLong(),
                            BrokerDisk.freeBytesMin(totalBytes, configuredFreeBytesMin),
                            false));
        }
    }

    @Override
    public void close() {
        admin.close(Duration.ZERO);
    }

    /**
     * Marks the only full disk of a server's log as dispensable, if the others can acknowledge
     * writes. Its replica then stops when no space is left, and moves to another disk.
     *
     * @param disks by broker id
     */
    static List<BrokerDisk> tolerateOneFull(Map<Integer, BrokerDisk> disks) {
        boolean isTolerable =
                disks.size() > LogLayout.minInSync(disks.keySet())
                        && disks.values().stream().filter(BrokerDisk::isFull).count() == 1;
        return disks.values().stream()
                .map(disk ->
                        new BrokerDisk(
                                disk.name(),
                                disk.directory(),
                                disk.totalBytes(),
                                disk.freeBytes(),
                                disk.freeBytesMin(),
                                isTolerable && disk.isFull()))
                .toList();
    }
}
