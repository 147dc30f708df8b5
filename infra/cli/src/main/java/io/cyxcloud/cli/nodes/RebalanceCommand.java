package io.cyxcloud.cli.nodes;

import io.cyxcloud.cli.options.AdminOptions;
import io.cyxcloud.server.admin.api.None;
import io.cyxcloud.server.admin.cluster.ClusterApi;
import java.io.IOException;
import java.io.PrintWriter;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Monitors and controls the rebalancing of shards between nodes. */
@Command(
        name = "rebalance",
        description = "Show, pause or resume rebalancing.",
        synopsisSubcommandLabel = "COMMAND")
@SuppressWarnings("NullAway.Init") // picocli sets the field
public final class RebalanceCommand {
    @Spec private CommandSpec spec;

    @Command(
            name = "pause",
            description = "Stop scheduling shard moves until 'resume'.",
            footer = "Moves that are in flight complete. Repairs and drains continue.")
    int pause(@Mixin AdminOptions options) throws IOException, InterruptedException {
        var _ = options.call(ClusterApi.PAUSE_REBALANCE, None.VALUE);
        print("rebalancing is paused\n");
        return 0;
    }

    @Command(name = "resume", description = "Resume rebalancing.")
    int resume(@Mixin AdminOptions options) throws IOException, InterruptedException {
        var _ = options.call(ClusterApi.RESUME_REBALANCE, None.VALUE);
        print("rebalancing is active\n");
        return 0;
    }

    @Command(
            name = "status",
            description =
                    "Show node utilization, the repair and rebalancing throttle, and whether"
                            + " rebalancing is paused.")
    int status(
            @Mixin AdminOptions options,
            @Option(names = "--json", description = "Print a JSON object.") boolean json)
            throws IOException, InterruptedException {
        ClusterApi.Balance status = options.call(ClusterApi.REBALANCE, None.VALUE);
        print(json ? status.balance() + "\n" : status.report());
        return 0;
    }

    private void print(String text) {
        PrintWriter out = spec.commandLine().getOut();
        out.print(text);
        out.flush();
    }
}
