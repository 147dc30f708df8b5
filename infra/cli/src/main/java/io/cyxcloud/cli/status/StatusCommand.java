package io.cyxcloud.cli.status;

import io.cyxcloud.cli.options.BrokerOptions;
import io.cyxcloud.events.log.LogUnavailableException;
import io.cyxcloud.server.error.OperatorException;
import io.cyxcloud.server.status.ClusterStatusReader;
import io.cyxcloud.server.status.StatusJson;
import io.cyxcloud.server.status.core.ClusterStatus;
import io.cyxcloud.server.status.core.HealthVerdict;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Prints a one-screen summary of cluster health. */
@Command(
        name = "status",
        description = "Show a summary of cluster health.",
        footer = {
            "Exit code: 0 if all data is fully redundant; 1 if all data is readable but some is"
                    + " degraded; 2 if some data is unreadable, writes are impossible, or the cluster"
                    + " is unreachable.",
            "Redundancy is computed from the shard acknowledgements in the log."
        })
@SuppressWarnings("NullAway.Init") // picocli sets the field
public final class StatusCommand implements Callable<Integer> {
    private static final Duration POLL_INTERVAL = Duration.ofSeconds(2);

    /** Enough time for two metadata instances to count ten million chunks. */
    private static final Duration COUNT_TIMEOUT = Duration.ofSeconds(60);

    private static final String CLEAR = "\033[H\033[2J";

    @Option(names = "--json", description = "Print one JSON object, or one per line with --watch.")
    private boolean json;

    @Option(names = "--watch", description = "Refresh every two seconds until Ctrl-C.")
    private boolean watch;

    @Mixin private BrokerOptions broker = new BrokerOptions();

    @Spec private CommandSpec spec;

    @Override
    public Integer call() throws InterruptedException {
        try (ClusterStatusReader cluster =
                ClusterStatusReader.open(broker.awaitCluster("status"), COUNT_TIMEOUT)) {
            ClusterStatus status = cluster.read();
            show(status);
            while (watch && !spec.commandLine().getOut().checkError()) {
                Thread.sleep(POLL_INTERVAL);
                status = cluster.read();
                show(status);
            }
            return status.verdict().state().exitStatus();
        } catch (OperatorException | LogUnavailableException e) {
            HealthVerdict verdict = HealthVerdict.unreachable(String.valueOf(e.getMessage()));
            print(json ? StatusJson.of(verdict) + "\n" : StatusReport.text(verdict));
            return verdict.state().exitStatus();
        }
    }

    private void show(ClusterStatus status) {
        String text = json ? StatusJson.of(status) + "\n" : StatusReport.text(status);
        print(watch && !json ? CLEAR + text : text);
    }

    private void print(String text) {
        PrintWriter out = spec.commandLine().getOut();
        out.print(text);
        out.flush();
    }
}
