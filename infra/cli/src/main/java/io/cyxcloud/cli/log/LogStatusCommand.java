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

/** Shows the last status of the checkpoint leader. */
@Command(
        name = "status",
        description = "Show the size of the log, the newest checkpoint and the recovery point.",
        footer = "Exit code: 0, or 1 if the last backup or checkpoint failed.")
@SuppressWarnings("NullAway.Init") // picocli sets the fields
public final class LogStatusCommand implements Callable<Integer> {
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
