package io.cyxcloud.cli.disks;

import io.cyxcloud.admin.api.AdminClient;
import io.cyxcloud.admin.api.None;
import io.cyxcloud.admin.api.OutageWait;
import io.cyxcloud.admin.cluster.ClusterApi;
import io.cyxcloud.admin.cluster.MachineReport;
import io.cyxcloud.cli.options.AdminOptions;
import io.cyxcloud.cli.options.Terminal;
import io.cyxcloud.machine.core.DiskName;
import io.cyxcloud.runtime.error.OperatorException;
import io.cyxcloud.runtime.json.EventJson;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/**
 * Administers the machines and disks of a cluster. A name's form tells a server's machine or disk,
 * which may hold a log replica too, from a separately run disk.
 */
@Command(
        name = "machine",
        description = "List, drain and remove machines and their disks.",
        footer = "Without arguments, lists the servers. This works while the log is down.")
@SuppressWarnings("NullAway.Init") // picocli sets the fields
public final class MachineCommand implements Callable<Integer> {
    private static final String NAME = "A machine, such as m2, or a disk, such as m2-d1.";
    private static final Duration POLL_INTERVAL = Duration.ofMillis(500);

    /** Twice the interval at which chunk partitions count the shards of a small disk. */
    private static final Duration COUNT_TIMEOUT = Duration.ofSeconds(5);

    @Spec private CommandSpec spec;
    @Mixin private AdminOptions admin;

    @Parameters(
            arity = "0..1",
            paramLabel = "DISK",
            description = "Show this disk, such as m2-d1, with the progress of its drain.")
    private @Nullable String disk;

    @Option(
            names = "--disks",
            description = "List the health, location and capacity of all disks instead.")
    private boolean disks;

    @Option(names = "--json", description = "Print one JSON object per line.")
    private boolean json;

    @Override
    public Integer call() throws IOException, InterruptedException {
        Terminal.requireAlone(spec, "--disks", "DISK");
        if (disk != null) {
            showDisk(disk);
        } else if (disks) {
            listDisks();
        } else {
            listMachines();
        }
        return 0;
    }

    private void listMachines() throws IOException, InterruptedException {
        List<MachineReport> machines = admin.call(ClusterApi.MACHINES, None.VALUE).machines();
        Terminal.write(
                spec,
                json
                        ? EventJson.lines(machines)
                        : machines.stream()
                                .map(MachineReport::lines)
                                .collect(Collectors.joining()));
    }

    private void listDisks() throws IOException, InterruptedException {
        ClusterApi.Rows nodes = admin.call(ClusterApi.DISKS, None.VALUE);
        if (json) {
            nodes.rows().forEach(node -> Terminal.write(spec, node + "\n"));
        } else {
            Terminal.write(spec, nodes.report());
        }
    }

    private void showDisk(String name) throws IOException, InterruptedException {
        try (AdminClient client = admin.open("machine")) {
            ClusterApi.DiskName request = new ClusterApi.DiskName(name);
            ClusterApi.DiskDetail node = client.call(ClusterApi.DISK, request);
            if (node.drain() == ClusterApi.DrainState.REMOVED) {
                throw new OperatorException(
                        "unknown disk "
                                + name
                                + ": run 'cyxcloud machine --disks' to list the disks");
            }
            Terminal.write(spec, json ? node.disk() + "\n" : node.report());
            long endNs = System.nanoTime() + COUNT_TIMEOUT.toNanos();
            while (!json
                    && node.drain() == ClusterApi.DrainState.DRAINING
                    && !node.counted()
                    && System.nanoTime() - endNs < 0) {
                Thread.sleep(POLL_INTERVAL);
                node = client.call(ClusterApi.DISK, request);
            }
            if (!json && node.counted()) {
                Terminal.write(spec, node.progress() + "\n");
            }
        }
    }

    @Command(
            name = "maintenance",
            description =
                    "Put a disk into maintenance: its shards are not rebuilt while it is down.",
            footer =
                    "If the disk is still down when the maintenance window ends, it is marked as"
                            + " failed.")
    int maintenance(
            @Mixin AdminOptions options,
            @Parameters(paramLabel = "DISK", description = "A disk, such as m2-d1.") String name,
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
        Terminal.requireAlone(spec, "--end", "--for");
        if (end) {
            var _ = options.call(ClusterApi.END_MAINTENANCE, new ClusterApi.DiskName(name));
            Terminal.write(spec, name + " is back in service\n");
        } else {
            var _ =
                    options.call(
                            ClusterApi.START_MAINTENANCE,
                            new ClusterApi.Maintenance(name, duration));
            Terminal.write(spec, "%s is in maintenance for %s\n".formatted(name, duration));
        }
        return 0;
    }

    @Command(
            name = "drain",
            description = "Move the shards and log replicas of a machine or disk to the others.",
            footer =
                    "Ctrl-C stops the progress display, not the drain. Run the command again to"
                            + " follow it, or with --cancel to cancel it.")
    int drain(
            @Mixin AdminOptions options,
            @Parameters(paramLabel = "NAME", description = NAME) String name,
            @Option(
                            names = "--unused",
                            paramLabel = "CLASS",
                            split = ",",
                            description =
                                    "Storage class that is not in use and therefore need not fit on the remaining disks. If data of this class does exist, the drain never ends.")
                    @Nullable List<String> unused,
            @Option(
                            names = "--to",
                            paramLabel = "DISK",
                            description =
                                    "Separate roles: replace the disk, even a failed one, with this running one. The old disk is removed once it is offline and stopped.")
                    @Nullable String successor,
            @Option(names = "--no-wait", description = "Return as soon as the drain has started.")
                    boolean noWait,
            @Option(
                            names = "--cancel",
                            description =
                                    "Return a draining or drained machine or disk to service.")
                    boolean cancel)
            throws IOException, InterruptedException {
        if (cancel) {
            if (unused != null || successor != null || noWait) {
                throw new OperatorException(
                        "--cancel cannot be combined with --unused, --to or --no-wait");
            }
            return cancelDrain(options, name);
        }
        boolean isOfServer = DiskName.isOfServer(name);
        if (isOfServer && successor != null) {
            throw new OperatorException(
                    "--to applies only to separate roles: add the new disk to the server, then drain "
                            + name);
        }
        List<String> classes = unused == null ? List.of() : unused;
        try (AdminClient client = options.open("machine")) {
            List<String> nodes = List.of(name);
            if (isOfServer) {
                nodes =
                        client.call(
                                        ClusterApi.DRAIN_MACHINE,
                                        new ClusterApi.MemberDrain(name, classes))
                                .disks();
            } else if (successor == null) {
                var _ = client.call(ClusterApi.DRAIN_DISK, new ClusterApi.Drain(name, classes));
            } else {
                var _ =
                        client.call(
                                ClusterApi.REPLACE_DISK,
                                new ClusterApi.Replace(name, successor, classes));
            }
            if (noWait) {
                Terminal.write(spec, name + " is draining\n");
                return 0;
            }
            for (String node : nodes) {
                if (!followDrain(client, node)) {
                    throw new OperatorException("the drain of " + node + " was cancelled");
                }
                Terminal.write(spec, node + " holds no needed shards\n");
            }
            if (!isOfServer) {
                Terminal.write(spec, name + " is offline: it may be powered off\n");
                return 0;
            }
            awaitLogMoved(client, name);
        }
        Terminal.write(
                spec, "%1$s is drained; run 'cyxcloud machine remove %1$s'\n".formatted(name));
        return 0;
    }

    private int cancelDrain(AdminOptions options, String name)
            throws IOException, InterruptedException {
        var _ =
                DiskName.isOfServer(name)
                        ? options.call(
                                ClusterApi.CANCEL_MACHINE_DRAIN, new ClusterApi.MemberName(name))
                        : options.call(ClusterApi.CANCEL_DISK_DRAIN, new ClusterApi.DiskName(name));
        Terminal.write(spec, name + " is back in service\n");
        return 0;
    }

    @Command(
            name = "remove",
            description = "Remove a drained or lost machine or disk from the cluster for good.",
            footer =
                    "A removed machine stops, and its directories cannot be used until emptied. After"
                            + " a drain, it deletes the cluster's keys and metadata from them. A separately run disk is not wiped, and joins as a new member if it starts again.")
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
        if (!DiskName.isOfServer(name)) {
            var _ = options.call(ClusterApi.REMOVE_DISK, new ClusterApi.DiskName(name));
            Terminal.write(spec, name + " is removed\n");
            return 0;
        }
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
            Terminal.write(
                    spec, name + " is removed\n" + (nextStep.isEmpty() ? "" : nextStep + "\n"));
        }
        return 0;
    }

    /**
     * Prints the progress of a drain, one line per change, until it ends. Returns false if it was
     * cancelled.
     */
    private boolean followDrain(AdminClient client, String name)
            throws IOException, InterruptedException {
        String lastLine = "";
        var outage = new OutageWait(line -> Terminal.note(spec, line));
        while (true) {
            ClusterApi.DiskDetail node =
                    outage.retry(() -> client.call(ClusterApi.DISK, new ClusterApi.DiskName(name)));
            if (node.drain() != ClusterApi.DrainState.DRAINING) {
                return node.drain() != ClusterApi.DrainState.NONE;
            }
            if (!node.progress().equals(lastLine)) {
                lastLine = node.progress();
                Terminal.write(spec, "%s %s: %s\n".formatted(name, node.health(), lastLine));
            }
            Thread.sleep(POLL_INTERVAL);
        }
    }

    private void awaitLogMoved(AdminClient client, String name)
            throws IOException, InterruptedException {
        ClusterApi.MemberName request = new ClusterApi.MemberName(name);
        var outage = new OutageWait(line -> Terminal.note(spec, line));
        ClusterApi.MemberState member =
                outage.retry(() -> client.call(ClusterApi.MACHINE, request));
        if (member.holdsLog()) {
            Terminal.write(spec, "waiting for the log replicas to move\n");
        }
        while (member.holdsLog()) {
            boolean wasDraining = member.draining(); // this machine's roster may be behind
            Thread.sleep(POLL_INTERVAL);
            member = outage.retry(() -> client.call(ClusterApi.MACHINE, request));
            if (wasDraining && !member.draining()) {
                throw new OperatorException("the drain of " + name + " was cancelled");
            }
        }
    }
}
