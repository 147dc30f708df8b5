package io.cyxcloud.cli.status;

import io.cyxcloud.cli.options.AdminOptions;
import io.cyxcloud.cli.status.StatusSocket.Output;
import io.cyxcloud.events.log.LogUnavailableException;
import io.cyxcloud.server.admin.api.AdminClient;
import io.cyxcloud.server.admin.api.None;
import io.cyxcloud.server.admin.cluster.ClusterApi;
import io.cyxcloud.server.admin.cluster.ClusterRoutes;
import io.cyxcloud.server.error.OperatorException;
import io.cyxcloud.server.machine.run.LocalServer;
import io.cyxcloud.server.machine.run.Machine;
import io.cyxcloud.server.status.ClusterStatusReader;
import io.cyxcloud.server.status.StatusJson;
import io.cyxcloud.server.status.StatusReport;
import io.cyxcloud.server.status.core.HealthVerdict;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;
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

    /** Exceeds {@link ClusterStatusReader#RESPONSE_TIME}, and leaves a second to start the JVM. */
    private static final Duration SERVER_TIMEOUT = Duration.ofMillis(3_800);

    private static final String CLEAR = "\033[H\033[2J";

    @Option(names = "--json", description = "Print one JSON object, or one per line with --watch.")
    private boolean json;

    @Option(names = "--watch", description = "Refresh every two seconds until Ctrl-C.")
    private boolean watch;

    @Mixin private AdminOptions options = new AdminOptions();

    @Spec private CommandSpec spec;

    private @Nullable AdminClient client;

    /** Responds to this command on a server's machine, until the result is closed. */
    public static AutoCloseable serve(Machine machine) {
        try {
            return StatusSocket.serve(
                    machine.runDirectory().statusSocket(),
                    json ->
                            output(
                                    ClusterRoutes.report(
                                            machine.status(ClusterStatusReader.RESPONSE_TIME)),
                                    json));
        } catch (IOException e) {
            LoggerFactory.getLogger(StatusCommand.class)
                    .info("'cyxcloud status' will connect to the brokers itself: {}", e.toString());
            return () -> {};
        }
    }

    private static Output output(ClusterApi.StatusText status, boolean json) {
        return new Output(status.exitStatus(), json ? status.status() + "\n" : status.report());
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        try {
            while (true) {
                Output status = read();
                print(watch && !json ? CLEAR + status.text() : status.text());
                if (!watch || spec.commandLine().getOut().checkError()) {
                    return status.exitStatus();
                }
                Thread.sleep(POLL_INTERVAL);
            }
        } finally {
            if (client != null) {
                client.close();
                client = null;
            }
        }
    }

    private Output read() throws IOException, InterruptedException {
        try {
            Optional<Output> served = requestFromServer();
            if (served.isPresent()) {
                return served.get();
            }
            if (client == null) {
                client = options.open("status");
            }
            return output(client.call(ClusterApi.STATUS_REPORT, None.VALUE), json);
        } catch (OperatorException | LogUnavailableException e) {
            HealthVerdict verdict = HealthVerdict.unreachable(String.valueOf(e.getMessage()));
            return new Output(
                    verdict.state().exitStatus(),
                    json ? StatusJson.of(verdict) + "\n" : StatusReport.text(verdict));
        }
    }

    private Optional<Output> requestFromServer() {
        if (options.remote().isPresent() || options.cluster().hasOverrides()) {
            return Optional.empty();
        }
        return options.cluster().server().flatMap(this::request);
    }

    private Optional<Output> request(LocalServer server) {
        Path socket = server.run().statusSocket();
        if (!Files.exists(socket)) {
            return Optional.empty();
        }
        Optional<Output> output = StatusSocket.request(socket, json, SERVER_TIMEOUT);
        if (output.isEmpty()) {
            throw new OperatorException(
                    "machine %s (process %d) does not respond: it is paused, overloaded or stopping"
                            .formatted(server.info().machine().name(), server.info().pid()));
        }
        return output;
    }

    private void print(String text) {
        PrintWriter out = spec.commandLine().getOut();
        out.print(text);
        out.flush();
    }
}
