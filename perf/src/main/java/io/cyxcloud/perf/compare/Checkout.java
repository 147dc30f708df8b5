package io.cyxcloud.perf.compare;

import io.cyxcloud.machine.disk.Disk;
import io.cyxcloud.perf.cluster.BenchCluster;
import io.cyxcloud.perf.cluster.BenchServer;
import io.cyxcloud.perf.cluster.ServerProcess;
import io.cyxcloud.runtime.config.CyxConfig;
import io.cyxcloud.runtime.context.ProcessContext;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;

/**
 * A CyxCloud checkout, started through its own launcher.
 *
 * @param home the absolute path of the directory that contains the launcher
 */
record Checkout(String name, Path home) implements Product {
    static final Checkout OWN = new Checkout("CyxCloud", BenchServer.HOME);

    /**
     * Returns the checkout that a command-line option names.
     *
     * @throws ParameterException if the directory has no launcher
     */
    static Checkout ofOption(CommandSpec spec, String name, String option, Path home) {
        if (!Files.isExecutable(home.resolve(BenchServer.LAUNCHER))) {
            throw new ParameterException(
                    spec.commandLine(),
                    option + ": " + home + " is not a CyxCloud checkout: it has no launcher");
        }
        return new Checkout(name, home.toAbsolutePath());
    }

    @Override
    public String description() throws InterruptedException {
        String version =
                ServerProcess.firstLineOf(
                                "git", "-C", home.toString(), "describe", "--always", "--dirty")
                        .orElse("unknown version");
        String options = System.getenv(BenchServer.JAVA_OPTIONS);
        return version + ", " + (options == null ? "default settings" : "JVM options " + options);
    }

    @Override
    public void start(Disks disks, Path directory, List<BenchServer> started)
            throws IOException, InterruptedException {
        Path first = disks.machinesIn(directory).getFirst();
        for (Path machine : disks.machinesIn(directory)) {
            List<String> options = new ArrayList<>();
            for (Path parent : disks.metadataOf(directory)) {
                Path own = Files.createDirectories(parent.resolve(machine.getFileName()));
                options.add("--metadata-dir=" + own);
            }
            if (!machine.equals(first)) {
                run(first, "join-token", "--to=" + machine.resolve("token"));
                options.add("--join=@" + machine.resolve("token"));
            }
            started.add(BenchServer.start(name, home, machine, disks.count(), options));
        }
        if (started.size() > 1) {
            started.getFirst().process().await(() -> survivesMachineLoss(first));
        }
    }

    /** The log's replicas move to new machines after those are ready. */
    private boolean survivesMachineLoss(Path machine) throws IOException, InterruptedException {
        ProcessBuilder command = command(machine, "status", "--json");
        try (var status = new ServerProcess(name, command, machine.resolve("command"))) {
            return status.awaitExit() == 0
                    && status.output().contains("\"machineLoss\":\"survived\"");
        }
    }

    /** Waits for the writers of class archives, which may outlive the server that started them. */
    @Override
    public void awaitInstalled() throws IOException, InterruptedException {
        String writer = home.resolve(BenchServer.LAUNCHER).toRealPath() + " --archive";
        BenchCluster.await(() ->
                ProcessHandle.allProcesses()
                        .noneMatch(one -> one.info().commandLine().orElse("").contains(writer)));
    }

    @Override
    public void awaitBackgroundWork(Path machine) throws InterruptedException {
        CyxConfig config = BenchCluster.operatorOf(BenchServer.disk(machine, 1));
        try (ProcessContext context = ProcessContext.connect(config, false, _ -> {})) {
            BenchCluster.awaitPacked(context.metadata(config), Long.MAX_VALUE);
        }
    }

    /** The status is still that of the old disk until it lists the new one. */
    @Override
    public void awaitRebuilt(Path machine, Path disk, List<String> keys)
            throws InterruptedException {
        BenchCluster.await(() -> Disk.in(disk).isPresent());
        String added = Disk.in(disk).orElseThrow().name().toString();
        BenchCluster.await(() -> {
            try (var status =
                    new ServerProcess(
                            name, command(machine, "status"), machine.resolve("command"))) {
                var _ = status.awaitExit();
                return status.output().contains(added)
                        && status.output().contains("It is safe to replace one disk now");
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        });
    }

    /** Starts a server with default settings, and returns once it is ready. */
    BenchServer start(int diskCount, Path directory) throws IOException, InterruptedException {
        return BenchServer.start(name, home, directory, diskCount, List.of());
    }

    /** Runs a command on the server in a directory, and throws if it fails. */
    void run(Path machine, String... arguments) throws IOException, InterruptedException {
        String title = name + " " + String.join(" ", arguments);
        var _ = ServerProcess.run(title, command(machine, arguments), machine.resolve("command"));
    }

    private ProcessBuilder command(Path machine, String... arguments) {
        ProcessBuilder builder = launcher(machine, arguments);
        builder.command().add("--data=" + BenchServer.disk(machine, 1));
        return builder;
    }

    /** Prepares a call of the launcher in a directory. */
    ProcessBuilder launcher(Path machine, String... arguments) {
        List<String> command = new ArrayList<>(List.of(arguments));
        command.addFirst(home.resolve(BenchServer.LAUNCHER).toString());
        return BenchServer.isolated(command, machine);
    }
}
