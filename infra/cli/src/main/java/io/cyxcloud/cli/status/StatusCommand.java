package io.cyxcloud.cli.status;

import io.cyxcloud.cli.options.AdminOptions;
import io.cyxcloud.cli.status.StatusSocket.Output;
import io.cyxcloud.events.log.LogUnavailableException;
import io.cyxcloud.server.admin.AdminService;
import io.cyxcloud.server.admin.api.AdminClient;
import io.cyxcloud.server.admin.api.None;
import io.cyxcloud.server.admin.cluster.ClusterApi;
import io.cyxcloud.server.config.CyxConfig;
import io.cyxcloud.server.error.OperatorException;
import io.cyxcloud.server.machine.run.Machine;
import io.cyxcloud.server.status.StatusJson;
import io.cyxcloud.server.status.StatusReport;
import io.cyxcloud.server.status.core.HealthVerdict;
import java.io.IOException;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Callable;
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

    private static final String CLEAR = "\033[H\033[2J";

    @Option(names = "--json", description = "Print one JSON object, or one per line with --watch.")
    private boolean json;

    @Option(names = "--watch", description = "Refresh every two seconds until Ctrl-C.")
    private boolean watch;

    @Mixin private AdminOptions options = new AdminOptions();

    @Spec private CommandSpec spec;

    /** Responds to this command on a server's machine, until the result is closed. */
    public static AutoCloseable serve(Machine machine) {
        try {
            return StatusSocket.serve(
                    machine.runDirectory().statusSocket(),
                    json -> read(machine.operatorConfig().load(), json));
        } catch (IOException e) {
            LoggerFactory.getLogger(StatusCommand.class)
                    .info("'cyxcloud status' will connect to the brokers itself: {}", e.toString());
            return () -> {};
        }
    }

    private static Output read(CyxConfig config, boolean json)
            throws IOException, InterruptedException {
        try (AdminClient client = AdminService.local(config)) {
            return read(client, json);
        }
    }

    private static Output read(AdminClient client, boolean json)
            throws IOException, InterruptedException {
        ClusterApi.StatusText status = client.call(ClusterApi.STATUS_REPORT, None.VALUE);
        return new Output(status.exitStatus(), json ? status.status() + "\n" : status.report());
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        try {
            Optional<Output> served = watch ? Optional.empty() : requestFromServer();
            if (served.isEmpty()) {
                return readCluster();
            }
            print(served.get().text());
            return served.get().exitStatus();
        } catch (OperatorException | LogUnavailableException e) {
            HealthVerdict verdict = HealthVerdict.unreachable(String.valueOf(e.getMessage()));
            print(json ? StatusJson.of(verdict) + "\n" : StatusReport.text(verdict));
            return verdict.state().exitStatus();
        }
    }

    private Optional<Output> requestFromServer() {
        if (options.remote().isPresent() || options.cluster().hasOverrides()) {
            return Optional.empty();
        }
        return options.cluster()
                .server()
                .flatMap(server ->
                        StatusSocket.request(
                                server.run().statusSocket(), json, StatusSocket.GREETING_TIMEOUT));
    }

    private int readCluster() throws IOException, InterruptedException {
        try (AdminClient client = options.open("status")) {
            while (true) {
                Output status = read(client, json);
                print(watch && !json ? CLEAR + status.text() : status.text());
                if (!watch || spec.commandLine().getOut().checkError()) {
                    return status.exitStatus();
                }
                Thread.sleep(POLL_INTERVAL);
            }
        }
    }

    private void print(String text) {
        PrintWriter out = spec.commandLine().getOut();
        out.print(text);
        out.flush();
    }
}
