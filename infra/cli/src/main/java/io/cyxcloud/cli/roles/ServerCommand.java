package io.cyxcloud.cli.roles;

import io.cyxcloud.admin.status.ClusterStatusReader;
import io.cyxcloud.cli.options.ConfigOptions;
import io.cyxcloud.cli.status.StatusCommand;
import io.cyxcloud.ingest.warmup.KernelWarmup;
import io.cyxcloud.machine.disk.Disk;
import io.cyxcloud.runtime.config.ConfigLoader;
import io.cyxcloud.runtime.error.OperatorException;
import io.cyxcloud.runtime.process.ClassArchive;
import io.cyxcloud.runtime.process.IdleMemory;
import io.cyxcloud.runtime.process.LogSetup;
import io.cyxcloud.runtime.process.ShutdownSignal;
import io.cyxcloud.server.machine.Machine;
import io.cyxcloud.server.machine.MachineOptions;
import io.cyxcloud.server.machine.ServerEnvironment;
import io.cyxcloud.tools.restore.ResumeCheck;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Runs one machine of a cluster until it is stopped. */
@Command(
        name = "server",
        description = "Run all roles on this machine, with one directory per disk.",
        footer = {
            "Empty directories start a new cluster, or join one with --join. To add a disk, restart"
                    + " with one more directory. To replace one, mount an empty file system at its"
                    + " path.",
            "CYXCLOUD_ROOT_ACCESS_KEY and CYXCLOUD_ROOT_SECRET_KEY set the root credentials, and"
                    + " CYXCLOUD_JOIN_TOKEN the token. With the suffix _FILE, each names a file.",
            "Examples:",
            "  cyxcloud server /mnt/d1 /mnt/d2 /mnt/d3 /mnt/d4",
            "  cyxcloud server --join TOKEN /mnt/d1 /mnt/d2"
        })
public final class ServerCommand implements Callable<Integer> {
    /** Leaves the CPU to the first requests, before the roles that they do not need start. */
    private static final long REMAINING_DELAY_MS = 1_500;

    @Parameters(paramLabel = "DIR", arity = "1..*", description = "One directory on each disk.")
    private List<Path> directories = new ArrayList<>();

    @Option(
            names = "--metadata-dir",
            paramLabel = "DIR",
            description =
                    "A directory on an SSD, for a log replica and the state stores, but no shards."
                            + " Repeat it for each SSD; the cluster's log has three replicas.")
    private List<Path> metadataDirectories = new ArrayList<>();

    @Option(names = "--port", paramLabel = "PORT", description = "S3 port. Default: 9000.")
    private @Nullable String port;

    @Option(
            names = "--address",
            paramLabel = "IP",
            description = "Listen only on this address. Default: all addresses.")
    private @Nullable String address;

    @Option(
            names = "--console-port",
            paramLabel = "PORT",
            description =
                    "Port of the web console. Default: 9001 if the S3 port is 9000, otherwise one of"
                            + " the internal ports.")
    private @Nullable String consolePort;

    @Option(
            names = "--join",
            paramLabel = "TOKEN",
            description =
                    "Join the cluster that printed this token with 'cyxcloud join-token'. @FILE"
                            + " waits for a file with the token. Later starts ignore it.")
    private @Nullable String join;

    @Option(
            names = "--peer",
            paramLabel = "HOST[:PORT]",
            description = "Another machine's new address, if all addresses have changed.")
    private List<String> peers = new ArrayList<>();

    @Option(
            names = "--bucket",
            paramLabel = "NAME",
            description = "Create this bucket unless it exists. May be repeated.")
    private List<String> buckets = new ArrayList<>();

    @Option(
            names = "--resume",
            paramLabel = "NAME",
            description =
                    "Declare disks or machines lost for good (such as m2, or m1-d1,m1-d2), and resume a log that has no majority without them.")
    private String resume = "";

    @Option(
            names = "--accept-loss",
            description = "With --resume: lose any writes that only the lost log replicas had.")
    private boolean acceptsLoss;

    @Option(
            names = "--without-backup",
            description =
                    "With --accept-loss: also lose any writes that only the log's backup has, if it cannot be read.")
    private boolean isWithoutBackup;

    @Mixin private TlsOptions tls = new TlsOptions();
    @Mixin private ConfigOptions config = new ConfigOptions();

    @Override
    public Integer call() throws Exception {
        if (isWithoutBackup && !acceptsLoss) {
            throw new OperatorException("--without-backup needs --accept-loss");
        }
        LogSetup.toConsole();
        return serve(
                new MachineOptions(
                        settings(),
                        directories,
                        metadataDirectories,
                        join == null ? ServerEnvironment.joinToken(System.getenv()) : join,
                        resume,
                        acceptsLoss,
                        System.getenv()),
                isWithoutBackup);
    }

    /** Runs a machine until the process is asked to stop, and returns the exit code. */
    static int serve(MachineOptions options, boolean isWithoutBackup) throws Exception {
        ShutdownSignal stop = ShutdownSignal.install();
        try (Machine machine = Machine.open(options, ServerCommand::print, stop::fail)) {
            List<Disk> survivors = machine.survivorsOfLoss();
            if (!survivors.isEmpty()) {
                new ResumeCheck(survivors, options.resume(), isWithoutBackup, ServerCommand::print)
                        .run(machine.operatorConfig().load());
            }
            try {
                run(machine, stop);
            } finally {
                stop.startupFinished();
            }
        } catch (Exception e) {
            stop.startupFinished();
            if (!stop.isRequested()) {
                throw e;
            }
        }
        String failure = stop.failure();
        if (failure != null) {
            throw new OperatorException(failure);
        }
        return 0;
    }

    private static void run(Machine machine, ShutdownSignal stop) throws Exception {
        printBanner(machine);
        KernelWarmup.postpone();
        try (var _ = StatusCommand.serve(machine)) {
            machine.start();
            machine.status(ClusterStatusReader.PATIENCE)
                    .summary()
                    .forEach(line -> print("  " + line));
            runReady(machine, stop);
        }
    }

    private static void runReady(Machine machine, ShutdownSignal stop) throws Exception {
        double seconds = ManagementFactory.getRuntimeMXBean().getUptime() / 1e3;
        print(String.format(Locale.ROOT, "Ready in %.1f s.", seconds));
        CompletableFuture.delayedExecutor(REMAINING_DELAY_MS, TimeUnit.MILLISECONDS)
                .execute(() -> {
                    KernelWarmup.start();
                    machine.startRemaining();
                });
        ClassArchive.onReady();
        try (var _ = IdleMemory.start()) {
            stop.await();
        }
        print("Stopping...");
    }

    private ConfigLoader settings() {
        ConfigLoader loader = config.loader();
        if (port != null) {
            loader.set("gateway.port", port, "--port");
        }
        if (address != null) {
            loader.set("machine.address", address, "--address");
        }
        if (consolePort != null) {
            loader.set("console.port", consolePort, "--console-port");
        }
        if (!peers.isEmpty()) {
            loader.set("machine.peers", String.join(",", peers), "--peer");
        }
        if (!buckets.isEmpty()) {
            loader.set("machine.buckets", String.join(",", buckets), "--bucket");
        }
        tls.applyTo(loader);
        return loader;
    }

    private static void printBanner(Machine machine) {
        int disks = machine.self().memberDisks().size();
        print(
                "CyxCloud: machine %s of cluster %s, %d %s"
                        .formatted(
                                machine.self().name(),
                                machine.roster().shortId(),
                                disks,
                                disks == 1 ? "disk" : "disks"));
        print("  endpoint    " + machine.endpoint());
        print("  console     " + machine.consoleUrl());
        machine.generatedCredentials()
                .ifPresent(root -> {
                    print("  access key  " + root.accessKey());
                    print("  secret key  " + root.secret());
                });
        print("  credentials in " + machine.credentialsFile());
        machine.authorityFile().ifPresent(file -> print("  clients must trust " + file));
        print("  budget      " + machine.memory());
        machine.diskProblems().forEach(problem -> print("Warning: " + problem));
    }

    private static void print(String line) {
        System.out.println(line);
        System.out.flush();
    }
}
