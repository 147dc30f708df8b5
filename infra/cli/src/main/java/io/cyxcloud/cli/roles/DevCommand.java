package io.cyxcloud.cli.roles;

import io.cyxcloud.cli.options.ConfigOptions;
import io.cyxcloud.machine.core.PortBlock;
import io.cyxcloud.machine.disk.DiskLabel;
import io.cyxcloud.placement.projection.LocalPostgres;
import io.cyxcloud.runtime.config.ConfigLoader;
import io.cyxcloud.runtime.error.OperatorException;
import io.cyxcloud.runtime.process.FileOwners;
import io.cyxcloud.runtime.process.LogSetup;
import io.cyxcloud.runtime.process.ProcessProgress;
import io.cyxcloud.runtime.process.StartupWatch;
import io.cyxcloud.server.machine.LocalServer;
import io.cyxcloud.server.machine.MachineOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** A preset of {@link ServerCommand} for a developer's machine. */
@Command(
        name = "dev",
        description = "Run a server on 127.0.0.1, with its disks under ./data.",
        footer = "It is short for 'cyxcloud server --address 127.0.0.1 data/d1 ... data/d14'.")
public final class DevCommand implements Callable<Integer> {
    /** The fewest disks for RS(10,4). */
    private static final int DISKS_DEFAULT = 14;

    @Option(
            names = "--data",
            paramLabel = "DIR",
            description = "Parent directory of the disks. Default: data.")
    private Path data = Path.of("data");

    @Option(
            names = "--disks",
            paramLabel = "N",
            description = "Number of disks. Default: as many as before, or 14.")
    private @Nullable Integer diskCount;

    @Option(names = "--port", paramLabel = "PORT", description = "S3 port. Default: 9000.")
    private @Nullable String port;

    @Option(
            names = "--projection",
            description =
                    "Project the event log into PostgreSQL tables. Starts a server from the"
                            + " installed PostgreSQL unless projection.jdbcUrl is set.")
    private boolean projection;

    @Mixin private ConfigOptions config = new ConfigOptions();

    @Override
    public Integer call() throws Exception {
        LogSetup.toConsole();
        ConfigLoader settings = config.loader().setIfAbsent("machine.address", "127.0.0.1");
        if (port != null) {
            settings.set("gateway.port", port, "--port");
        }
        List<Path> disks = disks();
        if (!projection || !settings.load().projection().jdbcUrl().isEmpty()) {
            return new ServerCommand().serve(MachineOptions.of(settings, disks));
        }
        int databasePort = MachineOptions.freePort();
        try (LocalPostgres database = startDatabase(databasePort)) {
            new StartupWatch(settings.load().kafka().waitMax(), System.out::println)
                    .await(() -> pending(database));
            System.out.printf(
                    "PostgreSQL tables: psql -h 127.0.0.1 -p %s -U postgres%n", databasePort);
            settings.set("projection.jdbcUrl", LocalPostgres.jdbcUrl(databasePort), "--projection");
            return new ServerCommand().serve(MachineOptions.of(settings, disks));
        }
    }

    private List<Path> disks() {
        if (Files.exists(data.resolve("dev.yaml"))) {
            throw new OperatorException(
                    data
                            + " was written by an earlier 'cyxcloud dev'. Run that version, or use another --data. No data was changed");
        }
        if (DiskLabel.existsIn(data)) {
            throw new OperatorException(data + " is a disk. Run 'cyxcloud server' on it");
        }
        if (LocalServer.ofDisk(System.getenv(), data).isPresent()) {
            throw new OperatorException(data + " is in use by a running server");
        }
        List<Path> possible = MachineOptions.disksIn(data, PortBlock.DISKS_MAX);
        int before = possible.stream().map(Files::exists).toList().lastIndexOf(true) + 1;
        int count = diskCount != null ? diskCount : before > 0 ? before : DISKS_DEFAULT;
        if (count < before) {
            throw new OperatorException("--disks: %s already has %d".formatted(data, before));
        }
        return MachineOptions.disksIn(data, count);
    }

    private LocalPostgres startDatabase(int databasePort) {
        try {
            return LocalPostgres.start(
                    FileOwners.createTrusted(data.resolve("postgres")), databasePort);
        } catch (IOException e) {
            throw new OperatorException(
                    e.getMessage() + " To use an existing database, set projection.jdbcUrl.", e);
        }
    }

    private Optional<String> pending(LocalPostgres database) {
        try {
            return database.isReady()
                    ? Optional.empty()
                    : Optional.of(
                            database.processes()
                                    .map(ProcessProgress::describe)
                                    .distinct()
                                    .reduce(
                                            "PostgreSQL is starting",
                                            (text, work) -> text + ", " + work));
        } catch (IOException e) {
            throw new OperatorException(
                    "%s If another PostgreSQL version created %s, delete it; the tables are rebuilt from the log."
                            .formatted(e.getMessage(), data.resolve("postgres")),
                    e);
        }
    }
}
