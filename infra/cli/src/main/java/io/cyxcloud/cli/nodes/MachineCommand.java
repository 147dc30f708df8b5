package io.cyxcloud.cli.nodes;

import io.cyxcloud.cli.options.AdminOptions;
import io.cyxcloud.cli.options.Terminal;
import io.cyxcloud.server.admin.api.AdminClient;
import io.cyxcloud.server.admin.api.None;
import io.cyxcloud.server.admin.cluster.ClusterApi;
import io.cyxcloud.server.admin.cluster.MachineReport;
import io.cyxcloud.server.error.OperatorException;
import io.cyxcloud.server.json.EventJson;
import java.io.IOException;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.List;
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
            @Mixin AdminOptions options,
            @Option(names = "--json", description = "Print one JSON object per line.") boolean json)
            throws IOException, InterruptedException {
        List<MachineReport> machines = options.call(ClusterApi.MACHINES, None.VALUE).machines();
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
            @Mixin AdminOptions options,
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
        try (AdminClient client = options.open("machine")) {
            ClusterApi.MemberState member =
                    client.call(
                            ClusterApi.DRAIN_MACHINE,
                            new ClusterApi.MemberDrain(name, unused == null ? List.of() : unused));
            if (noWait) {
                print(name + " is draining\n");
                return 0;
            }
            for (String node : member.nodes()) {
                if (!NodeCommand.followDrain(client, node, this::print)) {
                    throw new OperatorException("the drain of " + node + " was cancelled");
                }
                print(node + " holds no needed shards\n");
            }
            awaitLogMoved(client, name);
        }
        print("%1$s is drained; run 'cyxcloud machine remove %1$s'\n".formatted(name));
        return 0;
    }

    @Command(name = "cancel-drain", description = "Return a machine or disk to service.")
    int cancelDrain(
            @Mixin AdminOptions options,
            @Parameters(paramLabel = "NAME", description = NAME) String name)
            throws IOException, InterruptedException {
        var _ = options.call(ClusterApi.CANCEL_MACHINE_DRAIN, new ClusterApi.MemberName(name));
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
            @Mixin AdminOptions options,
            @Parameters(paramLabel = "NAME", description = NAME) String name,
            @Option(
                            names = "--lost",
                            description =
                                    "It has failed and will not return: rebuild its data from the"
                                            + " remaining shards.")
                    boolean lost,
            @Option(names = "--yes", description = "Do not prompt for confirmation.") boolean yes)
            throws IOException, InterruptedException {
        ClusterApi.Removal removal = new ClusterApi.Removal(name, lost);
        try (AdminClient client = options.open("machine")) {
            if (lost && !yes) {
                var _ = client.call(ClusterApi.CHECK_REMOVAL, removal);
                if (!Terminal.confirm(
                        "The data on " + name + " will never be read again. Remove it")) {
                    throw new OperatorException(name + " was not removed");
                }
            }
            String nextStep = client.call(ClusterApi.REMOVE_MACHINE, removal).nextStep();
            print(name + " is removed\n" + (nextStep.isEmpty() ? "" : nextStep + "\n"));
        }
        return 0;
    }

    private void awaitLogMoved(AdminClient client, String name)
            throws IOException, InterruptedException {
        ClusterApi.MemberName request = new ClusterApi.MemberName(name);
        ClusterApi.MemberState member = client.call(ClusterApi.MACHINE, request);
        if (member.holdsLog()) {
            print("waiting for the log replicas to move\n");
        }
        while (member.holdsLog()) {
            boolean wasDraining = member.draining(); // this machine's roster may be behind
            Thread.sleep(LOG_POLL_INTERVAL);
            member = client.call(ClusterApi.MACHINE, request);
            if (wasDraining && !member.draining()) {
                throw new OperatorException("the drain of " + name + " was cancelled");
            }
        }
    }

    private void print(String text) {
        PrintWriter out = spec.commandLine().getOut();
        out.print(text);
        out.flush();
    }
}
