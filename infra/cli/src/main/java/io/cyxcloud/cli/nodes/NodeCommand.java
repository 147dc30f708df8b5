package io.cyxcloud.cli.nodes;

import io.cyxcloud.cli.options.RoleOptions;
import io.cyxcloud.events.node.MembershipCommand.CancelDrain;
import io.cyxcloud.events.node.MembershipCommand.DrainNode;
import io.cyxcloud.events.node.MembershipCommand.EndMaintenance;
import io.cyxcloud.events.node.MembershipCommand.RemoveNode;
import io.cyxcloud.events.node.MembershipCommand.ReplaceNode;
import io.cyxcloud.events.node.MembershipCommand.StartMaintenance;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.events.value.NodeId;
import io.cyxcloud.events.value.NodeInfo;
import io.cyxcloud.placement.client.ClusterView;
import io.cyxcloud.server.broker.BrokerLink;
import io.cyxcloud.server.config.CyxConfig;
import io.cyxcloud.server.error.OperatorException;
import io.cyxcloud.server.json.EventJson;
import io.cyxcloud.server.roles.RoleKind;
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

    /** Upper bound only: a watch normally ends when the drain does. */
    private static final Duration WATCH_TIMEOUT = Duration.ofDays(30);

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
            @Mixin NodeOptions options,
            @Option(names = "--json", description = "Print one JSON object per line.") boolean json)
            throws InterruptedException {
        try (ClusterView view = new ClusterView(BrokerLink.access(options.kafka()))) {
            List<NodeInfo> nodes = NodeReport.members(view.map());
            print(json ? EventJson.lines(nodes) : NodeReport.table(nodes));
        }
        return 0;
    }

    @Command(
            name = "show",
            description = "Show a node and, if it is draining, the data that remains to be copied.")
    int show(
            @Mixin NodeOptions options,
            @Parameters(paramLabel = "NODE", description = "Node id.") String name,
            @Option(names = "--json", description = "Print the node as a JSON object.")
                    boolean json)
            throws InterruptedException {
        CyxConfig.Kafka kafka = options.kafka();
        NodeId id = NodeOptions.node(name);
        NodeInfo node;
        try (ClusterView view = new ClusterView(BrokerLink.access(kafka))) {
            node =
                    NodeReport.members(view.map()).stream()
                            .filter(member -> member.id().equals(id))
                            .findFirst()
                            .orElseThrow(() ->
                                    new OperatorException(
                                            "unknown node "
                                                    + id
                                                    + ": run 'cyxcloud node list' to list the"
                                                    + " nodes"));
        }
        print(json ? EventJson.lines(List.of(node)) : NodeReport.table(List.of(node)));
        if (node.isDraining() && !json) {
            try (DrainWatch watch = watch(kafka, id)) {
                var _ =
                        watch.follow(
                                true,
                                COUNT_TIMEOUT,
                                (progress, _) -> {
                                    if (progress.hasAllCounts()) {
                                        print(progress.line() + "\n");
                                    }
                                });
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
            @Mixin NodeOptions options,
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
            throws InterruptedException {
        CyxConfig.Kafka kafka = options.kafka();
        NodeId node = NodeOptions.node(name);
        NodeOptions.execute(
                kafka,
                new DrainNode(
                        NodeOptions.commandId(),
                        node,
                        unused == null ? List.of() : unused,
                        System.currentTimeMillis()));
        return follow(kafka, node, noWait, "it may be powered off");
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
            @Mixin NodeOptions options,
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
            throws InterruptedException {
        CyxConfig.Kafka kafka = options.kafka();
        NodeId node = NodeOptions.node(old);
        NodeOptions.execute(
                kafka,
                new ReplaceNode(
                        NodeOptions.commandId(),
                        node,
                        NodeOptions.node(successor),
                        unused == null ? List.of() : unused,
                        System.currentTimeMillis()));
        return follow(
                kafka,
                node,
                noWait,
                "power it off if it is still running; it is then removed from the cluster");
    }

    private int follow(CyxConfig.Kafka kafka, NodeId node, boolean noWait, String nextStep)
            throws InterruptedException {
        if (noWait) {
            print(
                    "%s is draining; 'cyxcloud node show %s' shows the progress\n"
                            .formatted(node, node));
            return 0;
        }
        return switch (followDrain(kafka, node, this::print)) {
            case OFFLINE -> {
                print("%s is offline: %s\n".formatted(node, nextStep));
                yield 0;
            }
            case CANCELLED -> {
                print("%s is no longer draining: the drain was cancelled\n".formatted(node));
                yield FAILED;
            }
            case IN_PROGRESS -> FAILED;
        };
    }

    /** Prints the progress of a drain, one line per change, until it ends. */
    static DrainWatch.Result followDrain(CyxConfig.Kafka kafka, NodeId node, Consumer<String> out)
            throws InterruptedException {
        try (DrainWatch watch = watch(kafka, node)) {
            return watch.follow(
                    false,
                    WATCH_TIMEOUT,
                    (progress, now) ->
                            out.accept(
                                    "%s %s: %s\n"
                                            .formatted(
                                                    node, NodeReport.state(now), progress.line())));
        }
    }

    @Command(name = "cancel-drain", description = "Return a draining or offline node to service.")
    int cancelDrain(
            @Mixin NodeOptions options,
            @Parameters(paramLabel = "NODE", description = "Node id.") String name)
            throws InterruptedException {
        options.execute(
                new CancelDrain(
                        NodeOptions.commandId(),
                        NodeOptions.node(name),
                        System.currentTimeMillis()));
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
            @Mixin NodeOptions options,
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
            throws InterruptedException {
        NodeId node = NodeOptions.node(name);
        long nowMs = System.currentTimeMillis();
        options.execute(
                end
                        ? new EndMaintenance(NodeOptions.commandId(), node, nowMs)
                        : new StartMaintenance(
                                NodeOptions.commandId(),
                                node,
                                NodeOptions.maintenanceMs(duration),
                                nowMs));
        print(
                end
                        ? node + " is back in service\n"
                        : "%s is in maintenance for %s\n".formatted(node, duration));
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
            @Mixin NodeOptions options,
            @Parameters(paramLabel = "NODE", description = "Node id.") String name)
            throws InterruptedException {
        options.execute(
                new RemoveNode(
                        NodeOptions.commandId(),
                        NodeOptions.node(name),
                        System.currentTimeMillis()));
        print(name + " is removed\n");
        return 0;
    }

    private static DrainWatch watch(CyxConfig.Kafka kafka, NodeId node)
            throws InterruptedException {
        try (BrokerLink link = new BrokerLink(kafka)) {
            int partitions = link.partitionCounts().getOrDefault(Topics.PLACEMENTS, 0);
            return new DrainWatch(BrokerLink.access(kafka), node, partitions);
        }
    }

    private void print(String text) {
        PrintWriter out = spec.commandLine().getOut();
        out.print(text);
        out.flush();
    }
}
