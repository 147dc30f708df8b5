package io.cyxcloud.cli.log;

import io.cyxcloud.cli.options.AdminOptions;
import io.cyxcloud.server.admin.api.AdminClient;
import io.cyxcloud.server.admin.api.None;
import io.cyxcloud.server.admin.cluster.ClusterApi;
import io.cyxcloud.server.error.OperatorException;
import java.io.IOException;
import java.time.Duration;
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
    private static final Duration POLL_INTERVAL = Duration.ofMillis(200);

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
        try (AdminClient client = options.open("log")) {
            long earlierMs =
                    client.call(ClusterApi.LOG, None.VALUE).log().path("reportedMs").asLong();
            if (earlierMs == 0) {
                progress("waiting for a metadata instance that runs with log.checkpoints=true");
            }
            long endNs = System.nanoTime() + Duration.ofSeconds(timeoutSeconds).toNanos();
            long request =
                    client.call(ClusterApi.CHECKPOINT, new ClusterApi.Checkpoint(truncate))
                            .request();
            String reason =
                    "no metadata instance has responded; check that one runs with log.checkpoints=true";
            while (System.nanoTime() - endNs < 0) {
                ClusterApi.LogStatus status = client.call(ClusterApi.LOG, None.VALUE);
                if (status.requestsDoneBefore() > request) {
                    LogStatusCommand.print(spec, status, json);
                    return 0;
                }
                if (status.log().path("reportedMs").asLong() != earlierMs) {
                    String activity = status.log().path("activity").asText();
                    String failure = status.log().path("failure").asText();
                    progress(activity.isEmpty() ? failure : activity);
                    reason = failure.isEmpty() ? "it is still in progress" : failure;
                }
                Thread.sleep(POLL_INTERVAL);
            }
            throw new OperatorException(
                    "the checkpoint did not finish within %d s: %s. The request stays in effect; see 'cyxcloud log status'"
                            .formatted(timeoutSeconds, reason));
        }
    }

    private void progress(String line) {
        if (!line.isEmpty() && !line.equals(lastProgress)) {
            lastProgress = line;
            spec.commandLine().getErr().println(line);
            spec.commandLine().getErr().flush();
        }
    }
}
