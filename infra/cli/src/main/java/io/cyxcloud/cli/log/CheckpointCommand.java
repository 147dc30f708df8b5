package io.cyxcloud.cli.log;

import io.cyxcloud.admin.cluster.ClusterApi;
import io.cyxcloud.cli.options.AdminJobs;
import io.cyxcloud.cli.options.AdminOptions;
import java.io.IOException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Requests a checkpoint from the leading metadata instance, and waits for it. */
@Command(
        name = "checkpoint",
        description = "Write a checkpoint of the metadata now.",
        footer = {
            "The cluster writes checkpoints by itself. Use this to free the brokers' disks early,"
                    + " or to shorten the next recovery. The work continues if the command is"
                    + " interrupted.",
            "Examples:",
            "  cyxcloud log checkpoint",
            "  cyxcloud log checkpoint --truncate"
        })
@SuppressWarnings("NullAway.Init") // picocli sets the fields
public final class CheckpointCommand implements Callable<Integer> {
    @Spec private CommandSpec spec;
    @Mixin private AdminOptions options;

    @Option(
            names = "--truncate",
            description =
                    "Write two checkpoints, and truncate the log behind them regardless of"
                            + " log.retention. Earlier events stay readable in the archive.")
    private boolean truncate;

    @Option(
            names = "--timeout",
            paramLabel = "SECONDS",
            defaultValue = "3600",
            description = "How long to wait (default: ${DEFAULT-VALUE}).")
    private int timeoutSeconds;

    @Option(names = "--json", description = "Print the resulting status as JSON.")
    private boolean json;

    private String lastProgress = "";

    @Override
    public Integer call() throws IOException, InterruptedException {
        ClusterApi.LogStatus status =
                AdminJobs.run(
                        options,
                        ClusterApi.CHECKPOINT,
                        new ClusterApi.Checkpoint(truncate, timeoutSeconds),
                        ClusterApi.LogStatus.class,
                        output -> output.lines().forEach(this::progress));
        LogCommand.print(spec, status, json);
        return 0;
    }

    private void progress(String line) {
        if (!line.isEmpty() && !line.equals(lastProgress)) {
            lastProgress = line;
            spec.commandLine().getErr().println(line);
            spec.commandLine().getErr().flush();
        }
    }
}
