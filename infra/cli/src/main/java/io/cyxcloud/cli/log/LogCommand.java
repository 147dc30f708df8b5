package io.cyxcloud.cli.log;

import io.cyxcloud.admin.api.None;
import io.cyxcloud.admin.cluster.ClusterApi;
import io.cyxcloud.cli.options.AdminOptions;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/**
 * Shows the last status of the checkpoint leader, and groups the commands that maintain the log.
 */
@Command(
        name = "log",
        description = "Show, checkpoint, export or replay the event log.",
        footer =
                "Without a command, shows the log's size, newest checkpoint and recovery point, and"
                        + " exits with 1 if the last backup or checkpoint failed.",
        subcommands = {
            CheckpointCommand.class,
            ExportCommand.class,
            DigestCommand.class,
            ReplayCommand.class,
            ClockCommand.class
        })
@SuppressWarnings("NullAway.Init") // picocli sets the fields
public final class LogCommand implements Callable<Integer> {
    @Spec private CommandSpec spec;
    @Mixin private AdminOptions options;

    @Option(names = "--json", description = "Print JSON.")
    private boolean json;

    @Override
    public Integer call() throws IOException, InterruptedException {
        ClusterApi.LogStatus status = options.call(ClusterApi.LOG, None.VALUE);
        print(spec, status, json);
        return status.failing() ? 1 : 0;
    }

    static void print(CommandSpec spec, ClusterApi.LogStatus status, boolean json) {
        PrintWriter out = spec.commandLine().getOut();
        out.print(json ? status.log() + "\n" : status.report());
        out.flush();
    }
}
