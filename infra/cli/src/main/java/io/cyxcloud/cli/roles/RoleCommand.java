package io.cyxcloud.cli.roles;

import io.cyxcloud.cli.options.ConfigOptions;
import io.cyxcloud.runtime.config.CyxConfig;
import io.cyxcloud.runtime.error.OperatorException;
import io.cyxcloud.runtime.process.LogSetup;
import io.cyxcloud.runtime.process.ShutdownSignal;
import io.cyxcloud.server.roles.RoleKind;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Runs a single role until the process receives a stop request. */
@Command(
        name = "role",
        description = "Run one role in a process of its own.",
        footer = {
            "Roles:",
            "  broker         a Kafka broker; formats its storage on first start",
            "  metadata       folds the log and serves queries",
            "  disk           stores shards",
            "  repair         rebuilds lost and corrupt shards, and rebalances",
            "  gateway        the S3 API",
            "  worker         runs jobs, and delivers S3 event notifications",
            "  console        the web console and the admin API",
            "  projection     copies the log into PostgreSQL tables",
            "  relay          forwards connections to disks behind NAT"
        })
@SuppressWarnings("NullAway.Init") // picocli sets the field
public final class RoleCommand implements Callable<Integer> {
    @Parameters(paramLabel = "ROLE", description = "One of the roles below.")
    private RoleKind kind;

    @Mixin private ConfigOptions config = new ConfigOptions();

    @Option(
            names = "--log-file",
            paramLabel = "FILE",
            description = "Write the log to this file instead of standard error.")
    private @Nullable Path logFile;

    @Override
    public Integer call() throws Exception {
        if (logFile == null) {
            LogSetup.toConsole();
        } else {
            LogSetup.toFile(logFile);
        }
        CyxConfig loaded = config.loader().load();
        ShutdownSignal stop = ShutdownSignal.install();
        AutoCloseable role;
        try {
            role = kind.start(loaded, stop::fail);
        } catch (Exception e) {
            stop.startupFinished();
            if (stop.isRequested()) {
                return 0;
            }
            throw e;
        }
        try (role) {
            stop.await();
        }
        String failure = stop.failure();
        if (failure != null) {
            throw new OperatorException(failure);
        }
        return 0;
    }
}
