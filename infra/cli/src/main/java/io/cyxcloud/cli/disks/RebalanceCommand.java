package io.cyxcloud.cli.disks;

import io.cyxcloud.admin.api.None;
import io.cyxcloud.admin.cluster.ClusterApi;
import io.cyxcloud.cli.options.AdminOptions;
import io.cyxcloud.cli.options.Terminal;
import java.io.IOException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Monitors and controls the rebalancing of shards between disks. */
@Command(
        name = "rebalance",
        description = "Show, pause or resume rebalancing.",
        footer = "Shows the utilization of the disks, and the throttle of repair and rebalancing.")
@SuppressWarnings("NullAway.Init") // picocli sets the field
public final class RebalanceCommand implements Callable<Integer> {
    @Spec private CommandSpec spec;

    @Mixin private AdminOptions options;

    @Option(
            names = "--pause",
            description =
                    "Stop scheduling shard moves. Moves in flight, repairs and drains continue.")
    private boolean pause;

    @Option(names = "--resume", description = "Resume rebalancing.")
    private boolean resume;

    @Option(names = "--json", description = "Print a JSON object.")
    private boolean json;

    @Override
    public Integer call() throws IOException, InterruptedException {
        Terminal.requireAlone(spec, "--pause", "--resume", "--json");
        Terminal.requireAlone(spec, "--resume", "--json");
        if (pause || resume) {
            var _ =
                    options.call(
                            pause ? ClusterApi.PAUSE_REBALANCE : ClusterApi.RESUME_REBALANCE,
                            None.VALUE);
            Terminal.write(spec, pause ? "rebalancing is paused\n" : "rebalancing is active\n");
            return 0;
        }
        ClusterApi.Balance status = options.call(ClusterApi.REBALANCE, None.VALUE);
        Terminal.write(spec, json ? status.balance() + "\n" : status.report());
        return 0;
    }
}
