package io.cyxcloud.cli.log;

import io.cyxcloud.cli.options.BrokerOptions;
import io.cyxcloud.cli.status.CheckpointReport;
import io.cyxcloud.events.checkpoint.CheckpointEvent.CheckpointStatus;
import io.cyxcloud.events.log.KafkaAccess;
import io.cyxcloud.server.broker.BrokerLink;
import io.cyxcloud.server.checkpoint.CheckpointClient;
import io.cyxcloud.server.error.OperatorException;
import io.cyxcloud.server.status.StatusJson;
import java.io.PrintWriter;
import java.util.concurrent.Callable;
import org.apache.kafka.common.KafkaException;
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
    @Mixin private BrokerOptions broker;

    @Option(names = "--json", description = "Print JSON.")
    private boolean json;

    @Override
    public Integer call() throws InterruptedException {
        KafkaAccess kafka = BrokerLink.access(broker.awaitKafka("log"));
        try (CheckpointClient client = new CheckpointClient(kafka)) {
            CheckpointStatus status = client.status();
            print(spec, status, json);
            return status.failure().isEmpty() && status.alerts(System.currentTimeMillis()).isEmpty()
                    ? 0
                    : 1;
        } catch (KafkaException e) {
            throw new OperatorException("cannot reach the brokers: " + e.getMessage(), e);
        }
    }

    static void print(CommandSpec spec, CheckpointStatus status, boolean json) {
        PrintWriter out = spec.commandLine().getOut();
        out.print(
                json
                        ? StatusJson.of(status) + "\n"
                        : CheckpointReport.text(status, System.currentTimeMillis()));
        out.flush();
    }
}
