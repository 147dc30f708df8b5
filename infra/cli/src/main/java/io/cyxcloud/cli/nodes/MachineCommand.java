package io.cyxcloud.cli.nodes;

import io.cyxcloud.cli.options.BrokerOptions;
import io.cyxcloud.cli.options.ServerOptions;
import io.cyxcloud.cli.options.Terminal;
import io.cyxcloud.events.node.MembershipCommand.CancelDrain;
import io.cyxcloud.events.node.MembershipCommand.DrainNode;
import io.cyxcloud.events.value.AdminStateKind;
import io.cyxcloud.events.value.ClusterMap;
import io.cyxcloud.events.value.NodeId;
import io.cyxcloud.events.value.NodeInfo;
import io.cyxcloud.placement.client.ClusterView;
import io.cyxcloud.server.broker.BrokerLink;
import io.cyxcloud.server.config.CyxConfig;
import io.cyxcloud.server.error.OperatorException;
import io.cyxcloud.server.json.EventJson;
import io.cyxcloud.server.machine.core.DiskEntry;
import io.cyxcloud.server.machine.core.DiskState;
import io.cyxcloud.server.machine.core.MachineEntry;
import io.cyxcloud.server.machine.core.MachineState;
import io.cyxcloud.server.machine.core.Roster;
import io.cyxcloud.server.machine.peer.PeerAdmin;
import java.io.IOException;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Administers the machines and disks of a cluster of servers. Every step can be repeated. */
@Command(name = "machine", description = "List, drain and remove machines and their disks.")
@SuppressWarnings("NullAway.Init") // picocli sets the field
public final class MachineCommand {
    private static final String NAME = "A machine, such as m2, or one of its disks, such as m2-d1.";
    private static final Duration LOG_POLL_INTERVAL = Duration.ofSeconds(1);

    @Spec private CommandSpec spec;

    @Command(name = "list", description = "List the machines and their disks.")
    int list(
            @Mixin ServerOptions server,
            @Option(names = "--json", description = "Print one JSON object per line.") boolean json)
            throws IOException {
        PeerAdmin admin = ServerOptions.admin(server.find());
        Roster roster = admin.roster();
        Set<Integer> responding = admin.responding(roster);
        List<MachineReport> machines =
                roster.members().stream()
                        .map(one -> MachineReport.of(one, responding.contains(one.number())))
                        .toList();
        print(
                json
                        ? EventJson.lines(machines)
                        : machines.stream()
                                .map(MachineReport::lines)
                                .collect(Collectors.joining()));
        return 0;
    }

    @Command(
            name = "drain",
            description = "Move the shards and log replicas of a machine or disk to the others.",
            footer =
                    "Ctrl-C stops the progress display, not the drain. Run the command again to"
                            + " follow it, or 'cyxcloud machine cancel-drain' to cancel it.")
    int drain(
            @Mixin BrokerOptions broker,
            @Parameters(paramLabel = "NAME", description = NAME) String name,
            @Option(
                            names = "--unused",
                            paramLabel = "CLASS",
                            split = ",",
                            description = "Storage class that is not in use. See 'node drain'.")
                    @Nullable List<String> unused,
            @Option(names = "--no-wait", description = "Return as soon as the drain has started.")
                    boolean noWait)
            throws IOException, InterruptedException {
        PeerAdmin admin = ServerOptions.admin(broker.server());
        Member member = Member.find(admin.roster(), name);
        member.checkDrain();
        CyxConfig.Kafka kafka = broker.awaitKafka("machine");
        drainNodes(kafka, member.nodes(), unused == null ? List.of() : unused);
        setDraining(admin, member, true);
        if (noWait) {
            print(name + " is draining\n");
            return 0;
        }
        for (NodeId node : member.nodes()) {
            if (NodeCommand.followDrain(kafka, node, this::print) != DrainWatch.Result.OFFLINE) {
                throw new OperatorException("the drain of " + node + " was cancelled");
            }
            print(node + " holds no needed shards\n");
        }
        awaitLogMoved(admin, name);
        print("%1$s is drained; run 'cyxcloud machine remove %1$s'\n".formatted(name));
        return 0;
    }

    @Command(name = "cancel-drain", description = "Return a machine or disk to service.")
    int cancelDrain(
            @Mixin BrokerOptions broker,
            @Parameters(paramLabel = "NAME", description = NAME) String name)
            throws IOException, InterruptedException {
        PeerAdmin admin = ServerOptions.admin(broker.server());
        Member member = Member.find(admin.roster(), name);
        CyxConfig.Kafka kafka = broker.awaitKafka("machine");
        setDraining(admin, member, false);
        ClusterMap map = clusterMap(kafka);
        cancel(kafka, member.nodes().stream().filter(node -> isLeaving(map, node)).toList());
        print(name + " is back in service\n");
        return 0;
    }

    @Command(
            name = "remove",
            description = "Remove a drained or lost machine or disk from the cluster for good.",
            footer =
                    "A removed machine stops, and its directories cannot be used until emptied. After"
                            + " a drain, it deletes the cluster's keys and metadata from them.")
    int remove(
            @Mixin BrokerOptions broker,
            @Parameters(paramLabel = "NAME", description = NAME) String name,
            @Option(
                            names = "--lost",
                            description =
                                    "It has failed and will not return: rebuild its data from the"
                                            + " remaining shards.")
                    boolean lost,
            @Option(names = "--yes", description = "Do not prompt for confirmation.") boolean yes)
            throws IOException, InterruptedException {
        PeerAdmin admin = ServerOptions.admin(broker.server());
        Roster roster = admin.roster();
        Member member = Member.find(roster, name);
        Set<Integer> responding = admin.responding(roster);
        if (lost) {
            member.checkLost(responding);
            if (!yes
                    && !Terminal.confirm(
                            "The data on " + name + " will never be read again. Remove it")) {
                throw new OperatorException(name + " was not removed");
            }
        } else {
            ClusterMap map = clusterMap(broker.awaitKafka("machine"));
            member.checkDrained(node -> map.node(node).map(MachineCommand::isEmpty).orElse(true));
        }
        DiskEntry disk = member.disk();
        int number = member.machine().number();
        boolean isWiped = !lost && (disk != null || responding.contains(number));
        if (disk == null) {
            MachineEntry through =
                    roster.members().stream()
                            .filter(one -> one.number() != number)
                            .filter(one -> responding.contains(one.number()))
                            .findFirst()
                            .orElseThrow(() ->
                                    new OperatorException(
                                            "no other machine responds: start one first"));
            if (isWiped) {
                admin.leave(member.machine());
            }
            admin.setState(through, number, MachineState.REMOVED);
        } else if (isWiped) {
            admin.retire(member.machine(), disk.number());
        } else {
            admin.setState(member.machine(), disk.number(), DiskState.RETIRED);
        }
        print(name + " is removed\n");
        if (!isWiped) {
            print(
                    "It still holds the cluster's keys and metadata. Wipe or destroy it%s\n"
                            .formatted(
                                    disk == null
                                            ? ", then run 'cyxcloud erasures forget " + name + "'."
                                            : "."));
        }
        return 0;
    }

    private void awaitLogMoved(PeerAdmin admin, String name) throws InterruptedException {
        Member member = Member.find(admin.roster(), name);
        if (member.holdsLog()) {
            print("waiting for the log replicas to move\n");
        }
        while (member.holdsLog()) {
            boolean wasDraining = member.isDraining(); // this machine's roster may be behind
            Thread.sleep(LOG_POLL_INTERVAL);
            member = Member.find(admin.roster(), name);
            if (wasDraining && !member.isDraining()) {
                throw new OperatorException("the drain of " + name + " was cancelled");
            }
        }
    }

    /** Drains all nodes or none: a rejection cancels the drains that this call has started. */
    private static void drainNodes(CyxConfig.Kafka kafka, List<NodeId> nodes, List<String> unused)
            throws InterruptedException {
        ClusterMap map = clusterMap(kafka);
        List<NodeId> started = new ArrayList<>();
        try (NodeAdminClient membership = new NodeAdminClient(BrokerLink.access(kafka))) {
            for (NodeId node : nodes.stream().filter(one -> !isLeaving(map, one)).toList()) {
                long nowMs = System.currentTimeMillis();
                String rejection =
                        membership.execute(
                                new DrainNode(NodeOptions.commandId(), node, unused, nowMs));
                if (!rejection.isEmpty()) {
                    cancel(kafka, started);
                    throw new OperatorException("the drain was not started: " + rejection);
                }
                started.add(node);
            }
        }
    }

    private static void cancel(CyxConfig.Kafka kafka, List<NodeId> nodes)
            throws InterruptedException {
        for (NodeId node : nodes) {
            NodeOptions.execute(
                    kafka,
                    new CancelDrain(NodeOptions.commandId(), node, System.currentTimeMillis()));
        }
    }

    private static void setDraining(PeerAdmin admin, Member member, boolean isDraining) {
        MachineEntry machine = member.machine();
        DiskEntry disk = member.disk();
        if (disk == null) {
            admin.setState(
                    machine,
                    machine.number(),
                    isDraining ? MachineState.DRAINING : MachineState.ACTIVE);
        } else {
            admin.setState(
                    machine, disk.number(), isDraining ? DiskState.DRAINING : DiskState.ACTIVE);
        }
    }

    private static ClusterMap clusterMap(CyxConfig.Kafka kafka) {
        try (ClusterView view = new ClusterView(BrokerLink.access(kafka))) {
            return view.map();
        }
    }

    private static boolean isLeaving(ClusterMap map, NodeId id) {
        return map.node(id)
                .filter(node -> node.isDraining() || node.hasAdminState(AdminStateKind.OFFLINE))
                .isPresent();
    }

    private static boolean isEmpty(NodeInfo node) {
        return node.hasAdminState(AdminStateKind.OFFLINE)
                || node.hasAdminState(AdminStateKind.REMOVED);
    }

    private void print(String text) {
        PrintWriter out = spec.commandLine().getOut();
        out.print(text);
        out.flush();
    }
}
