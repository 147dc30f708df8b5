package io.cyxcloud.cli.options;

import io.cyxcloud.server.config.CyxConfig;
import io.cyxcloud.server.error.OperatorException;
import io.cyxcloud.server.process.LogSetup;
import io.cyxcloud.server.process.ShutdownSignal;
import java.nio.file.Path;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Options and lifecycle shared by all commands that run a single role. */
public final class RoleOptions {
    /**
     * Starts a role. Closing the returned object stops it. If the role stops on its own, it passes
     * the reason to the callback.
     */
    public interface RoleStarter {
        AutoCloseable start(CyxConfig config, Consumer<String> onFailure) throws Exception;
    }

    @Mixin private ConfigOptions config = new ConfigOptions();

    @Option(
            names = "--log-file",
            paramLabel = "FILE",
            description = "Write the log to this file instead of standard error.")
    private @Nullable Path logFile;

    /** Runs the role until the process receives a stop request. */
    public int run(RoleStarter start) throws Exception {
        if (logFile == null) {
            LogSetup.toConsole();
        } else {
            LogSetup.toFile(logFile);
        }
        CyxConfig loaded = config.loader().load();
        ShutdownSignal stop = ShutdownSignal.install();
        AutoCloseable role;
        try {
            role = start.start(loaded, stop::fail);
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
