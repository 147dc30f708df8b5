package io.cyxcloud.cli.roles;

import io.cyxcloud.admin.status.ClusterStatusReader;
import io.cyxcloud.cli.options.ConfigOptions;
import io.cyxcloud.cli.status.StatusCommand;
import io.cyxcloud.events.value.Plural;
import io.cyxcloud.ingest.warmup.KernelWarmup;
import io.cyxcloud.machine.core.DiskState;
import io.cyxcloud.machine.disk.Disk;
import io.cyxcloud.runtime.config.ConfigLoader;
import io.cyxcloud.runtime.error.OperatorException;
import io.cyxcloud.runtime.process.ClassArchive;
import io.cyxcloud.runtime.process.IdleMemory;
import io.cyxcloud.runtime.process.LogSetup;
import io.cyxcloud.runtime.process.ServerLog;
import io.cyxcloud.runtime.process.ShutdownSignal;
import io.cyxcloud.server.machine.DiskArguments;
import io.cyxcloud.server.machine.ListenAddress;
import io.cyxcloud.server.machine.Machine;
import io.cyxcloud.server.machine.MachineOptions;
import io.cyxcloud.server.machine.ServerEnvironment;
import io.cyxcloud.tools.restore.ResumeCheck;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;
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
                    + " CYXCLOUD_JOIN_TOKEN the token. With the suffix _FILE, each names a file."
                    + " MINIO_ROOT_USER and MINIO_ROOT_PASSWORD work too.",
            "CYXCLOUD_CLUSTER_SECRET, its _FILE, or the systemd credential cluster-secret encrypts the keys on the disks. To change it, start once with the old one, or none, in CYXCLOUD_CLUSTER_SECRET_PREVIOUS.",
            "Examples:",
            "  cyxcloud server /mnt/d{1...4}",
            "  cyxcloud server --join TOKEN /mnt/d1 /mnt/d2"
        })
public final class ServerCommand implements Callable<Integer> {
    /** Leaves the CPU to the first requests, before the roles that they do not need start. */
    private static final long REMAINING_DELAY_MS = 1_500;

    @Parameters(
            paramLabel = "DIR",
            description = "One directory on each disk, or a range such as /mnt/d{1...4}.")
    private List<String> directories = new ArrayList<>();

    @Option(
            names = "--metadata-dir",
            paramLabel = "DIR",
            description =
                    "A directory on an SSD, for a log replica and the state stores, but no shards."
                            + " Repeat it for each SSD; the cluster's log has three replicas.")
    private List<String> metadataDirectories = new ArrayList<>();

    @Option(names = "--port", paramLabel = "PORT", description = "S3 port. Default: 9000.")
    private @Nullable String port;

    @Option(
            names = "--address",
            paramLabel = "[HOST][:PORT]",
            description =
                    "Listen only on this host's address, and for S3 on this port. Default: all addresses.")
    private @Nullable String address;

    @Option(
            names = "--console-address",
            paramLabel = "[HOST][:PORT]",
            description = "Address and port of the web console. Without a host: all addresses.")
    private @Nullable String consoleAddress;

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
                            + " waits for a file with the token. 'peers' asks each --peer, with"
                            + " machine.joinSecretFile. Later starts ignore it.")
    private @Nullable String join;

    @Option(
            names = "--peer",
            paramLabel = "HOST[:PORT]",
            description =
                    "Where to find other machines: for --join peers, or if all addresses have changed.")
    private List<String> peers = new ArrayList<>();

    @Option(
            names = "--bucket",
            paramLabel = "NAME",
            description = "Create this bucket unless it exists. May be repeated.")
    private List<String> buckets = new ArrayList<>();

    @Option(
            names = "--init",
            paramLabel = "FILE",
            description =
                    "Apply this file, as 'cyxcloud apply' does, before the server is ready. Default: CYXCLOUD_MACHINE_INIT.")
    private @Nullable Path init;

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

    @Option(
            names = "--quiet",
            description = "Print no progress, and no banner unless it has a new root key.")
    private boolean isQuiet;

    @Mixin private TlsOptions tls = new TlsOptions();
    @Mixin private ConfigOptions config = new ConfigOptions();

    @Override
    public Integer call() throws Exception {
        if (isWithoutBackup && !acceptsLoss) {
            throw new OperatorException("--without-backup needs --accept-loss");
        }
        LogSetup.toConsole();
        ConfigLoader settings = settings();
        // MinIO's image runs as root.
        List<Path> homes =
                List.of(Path.of(System.getenv().getOrDefault("HOME", "/")), Path.of("/root"));
        tls.ignoredCertificates(settings, homes).forEach(ServerCommand::warn);
        return serve(
                new MachineOptions(
                        settings,
                        ServerEnvironment.directories(directories, System.getenv()),
                        DiskArguments.expand(metadataDirectories),
                        join == null ? ServerEnvironment.joinToken(System.getenv()) : join,
                        resume,
                        acceptsLoss,
                        System.getenv()));
    }

    /** Runs a machine until the process is asked to stop, and returns the exit code. */
    int serve(MachineOptions options) throws Exception {
        ShutdownSignal stop = ShutdownSignal.install();
        ServerEnvironment.ignoredVariables(options.environment()).ifPresent(ServerCommand::warn);
        try (ServerLog log = ServerLog.install();
                Machine machine = Machine.open(options, this::report, stop::fail)) {
            String logFile =
                    log.open(machine.runDirectory().root().resolve("server.log"))
                            .map(Path::toString)
                            .orElse("standard error");
            machine.onRestoration(log::reopenIfMissing);
            log.expectOutage(() -> stop.isRequested() && machine.lacksQuorum());
            List<Disk> survivors = machine.survivorsOfLoss();
            if (!survivors.isEmpty()) {
                new ResumeCheck(survivors, options.resume(), isWithoutBackup, ServerCommand::print)
                        .run(machine.operatorConfig().load());
            }
            try {
                run(machine, logFile, stop);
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

    private void run(Machine machine, String logFile, ShutdownSignal stop) throws Exception {
        long diskCount =
                machine.self().memberDisks().stream()
                        .filter(disk -> disk.state() != DiskState.FAILED)
                        .count();
        report("Starting on %s. Details go to %s".formatted(Plural.of(diskCount, "disk"), logFile));
        machine.diskProblems().forEach(ServerCommand::warn);
        KernelWarmup.postpone();
        try (var _ = StatusCommand.serve(machine)) {
            machine.start();
            if (!isQuiet || machine.generatedCredentials().isPresent()) {
                print(banner(machine, logFile));
            }
            runReady(machine, stop);
        }
    }

    /** Java has no Unix datagram sockets, so systemd's own program sends the message. */
    private static void notifySystemd() {
        if (System.getenv("NOTIFY_SOCKET") != null) {
            try {
                var _ = new ProcessBuilder("systemd-notify", "--ready").inheritIO().start();
            } catch (IOException e) {
                warn("cannot tell systemd that the server is ready: " + e.getMessage());
            }
        }
    }

    private void runReady(Machine machine, ShutdownSignal stop) throws Exception {
        double seconds = ManagementFactory.getRuntimeMXBean().getUptime() / 1e3;
        report(String.format(Locale.ROOT, "Ready in %.1f s.", seconds));
        notifySystemd();
        CompletableFuture.delayedExecutor(REMAINING_DELAY_MS, TimeUnit.MILLISECONDS)
                .execute(() -> {
                    KernelWarmup.start();
                    machine.startRemaining();
                });
        ClassArchive.onReady();
        try (var _ = IdleMemory.start()) {
            stop.await();
        }
        report("Stopping...");
    }

    private ConfigLoader settings() {
        ConfigLoader loader = config.loader();
        listen(loader, ListenAddress.S3, "--", address, port, "MINIO_ADDRESS");
        listen(
                loader,
                ListenAddress.CONSOLE,
                "--console-",
                consoleAddress,
                consolePort,
                "MINIO_CONSOLE_ADDRESS");
        if (!peers.isEmpty()) {
            loader.set("machine.peers", String.join(",", peers), "--peer");
        }
        if (init != null) {
            loader.set("machine.init", init.toString(), "--init");
        }
        if (!buckets.isEmpty()) {
            loader.set("machine.buckets", String.join(",", buckets), "--bucket");
        }
        tls.applyTo(loader);
        return loader;
    }

    /** Applies the options PREFIXport and PREFIXaddress. The latter overrides the variable. */
    private static void listen(
            ConfigLoader loader,
            ListenAddress listener,
            String prefix,
            @Nullable String address,
            @Nullable String port,
            String variable) {
        if (port != null) {
            loader.set(listener.portKey(), port, prefix + "port");
        }
        String given = address == null ? System.getenv().getOrDefault(variable, "") : address;
        String origin = address == null ? variable : prefix + "address";
        if (!given.isEmpty()) {
            listener.settings(given, origin)
                    .forEach((key, value) -> {
                        if (address == null || (port != null && key.equals(listener.portKey()))) {
                            loader.setWithoutConflict(key, value, origin);
                        } else {
                            loader.set(key, value, origin);
                        }
                    });
        }
    }

    /** Returns one text, so that no other message can come between its lines. */
    private static String banner(Machine machine, String logFile) throws InterruptedException {
        List<String> lines = new ArrayList<>();
        lines.add(
                "\nCyxCloud: machine %s of cluster %s"
                        .formatted(machine.self().name(), machine.roster().cluster()));
        lines.add("endpoint    " + machine.endpoint());
        lines.add("console     " + machine.consoleUrl());
        machine.generatedCredentials()
                .ifPresent(root -> {
                    lines.add("access key  " + root.accessKey());
                    lines.add("secret key  " + root.secret());
                });
        lines.add("credentials in " + machine.credentialsFile());
        machine.authorityFile().ifPresent(file -> lines.add("clients must trust " + file));
        lines.add("details     in " + logFile);
        lines.add("budget      " + machine.memory());
        lines.addAll(machine.status(ClusterStatusReader.PATIENCE).summary());
        return String.join("\n  ", lines);
    }

    boolean prints(String line) {
        return !isQuiet || line.startsWith("Warning:");
    }

    private void report(String line) {
        if (prints(line)) {
            print(line);
        } else {
            LoggerFactory.getLogger(ServerCommand.class).info(line);
        }
    }

    private static void warn(String problem) {
        print("Warning: " + problem);
    }

    private static void print(String line) {
        System.out.println(line);
        System.out.flush();
    }
}
