package io.cyxcloud.cli.nodes;

import io.cyxcloud.cli.options.AdminOptions;
import io.cyxcloud.cli.options.RoleOptions;
import io.cyxcloud.server.admin.api.AdminClient;
import io.cyxcloud.server.admin.api.None;
import io.cyxcloud.server.admin.cluster.ClusterApi;
import io.cyxcloud.server.error.OperatorException;
import io.cyxcloud.server.roles.RoleKind;
import java.io.IOException;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Runs one storage node in this process. Its subcommands administer the nodes of a cluster. */
@Command(
        name = "node",
        description = "Run a storage node, or manage the nodes of a cluster.",
        synopsisSubcommandLabel = "[COMMAND]")
@SuppressWarnings("NullAway.Init") // picocli sets the field
public final class NodeCommand implements Callable<Integer> {
    private static final int FAILED = 1;

    private static final Duration POLL_INTERVAL = Duration.ofMillis(500);

    /** Twice the interval at which chunk partitions count the shards of a small node. */
    private static final Duration COUNT_TIMEOUT = Duration.ofSeconds(5);

    @Mixin private RoleOptions role = new RoleOptions();

    @Spec private CommandSpec spec;

    @Override
    public Integer call() throws Exception {
        return role.run(RoleKind.NODE::start);
    }

    @Command(name = "list", description = "List the nodes of the cluster and their states.")
    int list(
            @Mixin AdminOptions options,
            @Option(names = "--json", description = "Print one JSON object per line.") boolean json)
            throws IOException, InterruptedException {
        ClusterApi.Rows nodes = options.call(ClusterApi.NODES, None.VALUE);
        if (json) {
            nodes.rows().forEach(node -> print(node + "\n"));
        } else {
            print(nodes.report());
        }
        return 0;
    }

    @Command(
            name = "show",
            description = "Show a node and, if it is draining, the data that remains to be copied.")
    int show(
            @Mixin AdminOptions options,
            @Parameters(paramLabel = "NODE", description = "Node id.") String name,
            @Option(names = "--json", description = "Print the node as a JSON object.")
                    boolean json)
            throws IOException, InterruptedException {
        try (AdminClient client = options.open("node")) {
            ClusterApi.NodeName request = new ClusterApi.NodeName(name);
            ClusterApi.NodeDetail node = client.call(ClusterApi.NODE, request);
            if (node.drain() == ClusterApi.DrainState.REMOVED) {
                throw new OperatorException(
                        "unknown node " + name + ": run 'cyxcloud node list' to list the nodes");
            }
            print(json ? node.node() + "\n" : node.report());
            long endNs = System.nanoTime() + COUNT_TIMEOUT.toNanos();
            while (!json
                    && node.drain() == ClusterApi.DrainState.DRAINING
                    && !node.counted()
                    && System.nanoTime() - endNs < 0) {
                Thread.sleep(POLL_INTERVAL);
                node = client.call(ClusterApi.NODE, request);
            }
            if (!json && node.counted()) {
                print(node.progress() + "\n");
            }
        }
        return 0;
    }

    @Command(
            name = "drain",
            description =
                    "Copy a node's shards to other nodes so that it can be taken out of service.",
            footer = {
                "A draining node serves reads but accepts no new shards. Once it is offline, it can"
                        + " be powered off without affecting redundancy.",
                "Ctrl-C stops the progress display, not the drain. To cancel the drain, run"
                        + " 'cyxcloud node cancel-drain NODE'."
            })
    int drain(
            @Mixin AdminOptions options,
            @Parameters(paramLabel = "NODE", description = "Node id.") String name,
            @Option(
                            names = "--unused",
                            paramLabel = "CLASS",
                            split = ",",
                            description =
                                    "Storage class that is not in use and therefore need not fit on"
                                            + " the remaining nodes. If data of this class does exist,"
                                            + " the node never goes offline.")
                    @Nullable List<String> unused,
            @Option(names = "--no-wait", description = "Return as soon as the drain has started.")
                    boolean noWait)
            throws IOException, InterruptedException {
        try (AdminClient client = options.open("node")) {
            var _ =
                    client.call(
                            ClusterApi.DRAIN_NODE,
                            new ClusterApi.Drain(name, unused == null ? List.of() : unused));
            return follow(client, name, noWait, "it may be powered off");
        }
    }

    @Command(
            name = "replace",
            description = "Move a node's shards to a replacement node, then remove the old node.",
            footer = {
                "If the old node has failed, its shards are rebuilt on the new node immediately."
                        + " The new node must already be running, and must be in the same datacenter if"
                        + " the storage class rules require it.",
                "Ctrl-C stops the progress display only. To cancel the replacement, run 'cyxcloud"
                        + " node cancel-drain OLD'."
            })
    int replace(
            @Mixin AdminOptions options,
            @Parameters(index = "0", paramLabel = "OLD", description = "Id of the node to replace.")
                    String old,
            @Parameters(
                            index = "1",
                            paramLabel = "NEW",
                            description = "Id of the replacement node.")
                    String successor,
            @Option(
                            names = "--unused",
                            paramLabel = "CLASS",
                            split = ",",
                            description = "Storage class that is not in use. See 'node drain'.")
                    @Nullable List<String> unused,
            @Option(
                            names = "--no-wait",
                            description = "Return as soon as the replacement has started.")
                    boolean noWait)
            throws IOException, InterruptedException {
        try (AdminClient client = options.open("node")) {
            var _ =
                    client.call(
                            ClusterApi.REPLACE_NODE,
                            new ClusterApi.Replace(
                                    old, successor, unused == null ? List.of() : unused));
            return follow(
                    client,
                    old,
                    noWait,
                    "power it off if it is still running; it is then removed from the cluster");
        }
    }

    private int follow(AdminClient client, String node, boolean noWait, String nextStep)
            throws IOException, InterruptedException {
        if (noWait) {
            print(
                    "%s is draining; 'cyxcloud node show %s' shows the progress\n"
                            .formatted(node, node));
            return 0;
        }
        if (followDrain(client, node, this::print)) {
            print("%s is offline: %s\n".formatted(node, nextStep));
            return 0;
        }
        print("%s is no longer draining: the drain was cancelled\n".formatted(node));
        return FAILED;
    }

    /**
     * Prints the progress of a drain, one line per change, until it ends. Returns false if it was
     * cancelled.
     */
    static boolean followDrain(AdminClient client, String name, Consumer<String> out)
            throws IOException, InterruptedException {
        String lastLine = "";
        while (true) {
            ClusterApi.NodeDetail node =
                    client.call(ClusterApi.NODE, new ClusterApi.NodeName(name));
            if (node.drain() != ClusterApi.DrainState.DRAINING) {
                return node.drain() != ClusterApi.DrainState.NONE;
            }
            if (!node.progress().equals(lastLine)) {
                lastLine = node.progress();
                out.accept("%s %s: %s\n".formatted(name, node.health(), lastLine));
            }
            Thread.sleep(POLL_INTERVAL);
        }
    }

    @Command(name = "cancel-drain", description = "Return a draining or offline node to service.")
    int cancelDrain(
            @Mixin AdminOptions options,
            @Parameters(paramLabel = "NODE", description = "Node id.") String name)
            throws IOException, InterruptedException {
        var _ = options.call(ClusterApi.CANCEL_NODE_DRAIN, new ClusterApi.NodeName(name));
        print(name + " is back in service\n");
        return 0;
    }

    @Command(
            name = "maintenance",
            description =
                    "Put a node into maintenance: its shards are not rebuilt while it is down.",
            footer =
                    "If the node is still down when the maintenance window ends, it is marked as"
                            + " failed.")
    int maintenance(
            @Mixin AdminOptions options,
            @Parameters(paramLabel = "NODE", description = "Node id.") String name,
            @Option(
                            names = "--for",
                            paramLabel = "TIME",
                            defaultValue = "1h",
                            description =
                                    "Length of the maintenance window, such as 30m or 8h; at most"
                                            + " 7d (default: ${DEFAULT-VALUE}).")
                    String duration,
            @Option(names = "--end", description = "End maintenance now.") boolean end)
            throws IOException, InterruptedException {
        if (end) {
            var _ = options.call(ClusterApi.END_MAINTENANCE, new ClusterApi.NodeName(name));
            print(name + " is back in service\n");
        } else {
            var _ =
                    options.call(
                            ClusterApi.START_MAINTENANCE,
                            new ClusterApi.Maintenance(name, duration));
            print("%s is in maintenance for %s\n".formatted(name, duration));
        }
        return 0;
    }

    @Command(
            name = "remove",
            description = "Remove an offline or permanently failed node from the cluster.",
            footer = {
                "The shards of a failed node are rebuilt, at the latest after repair.grace.",
                "To replace a node, see 'cyxcloud node replace'. If a removed node starts again, it"
                        + " joins as a new member."
            })
    int remove(
            @Mixin AdminOptions options,
            @Parameters(paramLabel = "NODE", description = "Node id.") String name)
            throws IOException, InterruptedException {
        var _ = options.call(ClusterApi.REMOVE_NODE, new ClusterApi.NodeName(name));
        print(name + " is removed\n");
        return 0;
    }

    private void print(String text) {
        PrintWriter out = spec.commandLine().getOut();
        out.print(text);
        out.flush();
    }
}
