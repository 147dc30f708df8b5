package io.cyxcloud.e2e.nodes;

import io.cyxcloud.e2e.support.ProcessFaults;
import io.cyxcloud.testkit.cluster.TestCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.awaitility.Awaitility;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Adds nodes to a running cluster and injects the faults that need a separate process, a network or
 * an operator. Not thread-safe.
 */
final class JoinedNodeFaults implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(JoinedNodeFaults.class);

    /** Free capacity of a nearly full node: enough for a few shards. */
    private static final long HEADROOM_BYTES = 3L << 20;

    enum Kind {
        /** {@code kill -9}. */
        KILLED,
        /** The process is frozen with SIGSTOP. */
        PAUSED,
        /** The node sends heartbeats but is unreachable. */
        PARTITIONED,
        /** The node's disk fills up. */
        FULL,
        /** An operator starts a drain and then cancels it. */
        DRAINING,
        /** The node is drained, powered off and removed, and a new node joins. */
        REPLACED
    }

    /** Ends an injected fault. */
    interface Recovery {
        void run() throws Exception;
    }

    private final TestCluster cluster;
    private final Path data;
    private final Random random;
    private final NodeCommandRunner operator;
    private final List<JoinedNode> nodes = new ArrayList<>();
    private int names;

    JoinedNodeFaults(TestCluster cluster, Path data, Random random) {
        this.cluster = cluster;
        this.data = data;
        this.random = random;
        this.operator = new NodeCommandRunner(cluster);
    }

    /** Returns the number of joined nodes. */
    int count() {
        return nodes.size();
    }

    /** Adds a node, cycling through the datacenters. */
    void add() throws Exception {
        int number = names++;
        String datacenter = "dc" + (1 + number % 4);
        JoinedNode node = new JoinedNode(cluster, data, datacenter, datacenter + "-j" + number);
        nodes.add(node);
        LOG.info("{} joins", node.id());
        node.start();
    }

    /** Injects a fault into a random joined node. */
    Recovery inject(Kind kind) throws Exception {
        JoinedNode node = nodes.get(random.nextInt(nodes.size()));
        LOG.info("{}: {}", node.id(), kind);
        return switch (kind) {
            case KILLED -> {
                node.kill();
                yield node::start;
            }
            case PAUSED -> {
                ProcessFaults.signal(node.pid(), "STOP");
                yield () -> ProcessFaults.signal(node.pid(), "CONT");
            }
            case PARTITIONED -> {
                node.relay().partition();
                yield node.relay()::heal;
            }
            case FULL -> {
                node.kill();
                node.startAlmostFull(HEADROOM_BYTES);
                yield () -> {
                    node.kill();
                    node.start();
                };
            }
            case DRAINING -> {
                runNodeCommand("drain", node.id(), "--unused", "LOCAL", "--no-wait");
                yield () -> runNodeCommand("cancel-drain", node.id());
            }
            case REPLACED -> {
                runNodeCommand("drain", node.id(), "--unused", "LOCAL");
                node.close();
                nodes.remove(node);
                add();
                yield () -> remove(node);
            }
        };
    }

    /** Removes a node, retrying until the cluster has noticed that it is down. */
    private void remove(JoinedNode node) {
        Awaitility.await("removal of " + node.id())
                .atMost(Duration.ofSeconds(20))
                .until(() -> operator.node("remove", node.id()) == 0);
    }

    private void runNodeCommand(String... arguments) {
        if (operator.node(arguments) != 0) {
            throw new AssertionError(List.of(arguments) + ": " + operator.output());
        }
    }

    @Override
    public void close() throws IOException {
        for (JoinedNode node : nodes) {
            node.close();
        }
    }
}
