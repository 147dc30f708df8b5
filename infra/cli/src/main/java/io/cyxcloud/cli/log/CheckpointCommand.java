package io.cyxcloud.cli.log;

import io.cyxcloud.cli.options.BrokerOptions;
import io.cyxcloud.events.checkpoint.CheckpointEvent.CheckpointStatus;
import io.cyxcloud.events.log.KafkaAccess;
import io.cyxcloud.events.log.LogUnavailableException;
import io.cyxcloud.server.broker.BrokerLink;
import io.cyxcloud.server.checkpoint.CheckpointClient;
import io.cyxcloud.server.error.OperatorException;
import java.time.Duration;
import java.util.concurrent.Callable;
import org.apache.kafka.common.KafkaException;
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
    @Mixin private BrokerOptions broker;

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
    public Integer call() throws InterruptedException {
        KafkaAccess kafka = BrokerLink.access(broker.awaitKafka("log"));
        try (CheckpointClient client = new CheckpointClient(kafka)) {
            if (client.status().atMs() == 0) {
                progress("waiting for a metadata instance that runs with log.checkpoints=true");
            }
            CheckpointStatus status =
                    client.request(
                            truncate,
                            Duration.ofSeconds(timeoutSeconds),
                            one ->
                                    progress(
                                            one.activity().isEmpty()
                                                    ? one.failure()
                                                    : one.activity()));
            LogStatusCommand.print(spec, status, json);
            return 0;
        } catch (LogUnavailableException | KafkaException e) {
            throw new OperatorException("cannot reach the brokers: " + e.getMessage(), e);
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
