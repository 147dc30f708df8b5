package io.cyxcloud.cli.status;

import io.cyxcloud.admin.api.AdminClient;
import io.cyxcloud.admin.api.None;
import io.cyxcloud.admin.cluster.ClusterApi;
import io.cyxcloud.admin.cluster.ClusterRoutes;
import io.cyxcloud.admin.status.ClusterStatusReader;
import io.cyxcloud.admin.status.StatusJson;
import io.cyxcloud.admin.status.StatusReport;
import io.cyxcloud.admin.status.StatusSource;
import io.cyxcloud.admin.status.core.HealthVerdict;
import io.cyxcloud.cli.options.AdminOptions;
import io.cyxcloud.cli.options.Terminal;
import io.cyxcloud.cli.status.StatusSocket.Output;
import io.cyxcloud.events.log.LogUnavailableException;
import io.cyxcloud.runtime.error.OperatorException;
import io.cyxcloud.server.machine.LocalServer;
import io.cyxcloud.server.machine.Machine;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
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
            "Exit code: 0 if nothing has failed and all data has the redundancy that its disks allow;",
            "1 if all data is readable, but some is degraded or another fault is listed;",
            "2 if some data is unreadable, writes are impossible, or the cluster is unreachable.",
            "Redundancy is computed from the shard acknowledgements in the log."
        })
@SuppressWarnings("NullAway.Init") // picocli sets the field
public final class StatusCommand implements Callable<Integer> {
    private static final Duration POLL_INTERVAL = Duration.ofSeconds(2);

    /** With {@link #TRANSFER_TIME} and the JVM's exit, this makes 5 s from the launch. */
    private static final long WAIT_END_MS = 3_700;

    /** With less, a busy but healthy server would report that it knows nothing. */
    private static final long WAIT_MS_MIN = 1_500;

    private static final Duration TRANSFER_TIME = Duration.ofSeconds(1);

    private static final String CLEAR = "\033[H\033[2J";

    @Option(names = "--json", description = "Print one JSON object, or one per line with --watch.")
    private boolean json;

    @Option(names = "--watch", description = "Refresh every two seconds until Ctrl-C.")
    private boolean watch;

    @Option(
            names = "--timeout",
            paramLabel = "SECONDS",
            description =
                    "Time limit if no server on this machine provides the status. Default: 5 with an endpoint, otherwise 30.")
    private @Nullable Integer timeoutSeconds;

    @Mixin private AdminOptions options = new AdminOptions();

    @Spec private CommandSpec spec;

    private @Nullable StatusSource<Output> api;

    /** Unix ms; 0 if it is unknown, or after the first request. */
    private long launchedMs = Long.getLong("cyxcloud.launchedUs", 0) / 1_000;

    /** Responds to this command on a server's machine, until the result is closed. */
    public static AutoCloseable serve(Machine machine) {
        try {
            StatusSocket socket =
                    StatusSocket.serve(
                            machine.runDirectory().statusSocket(),
                            (json, wait) ->
                                    output(ClusterRoutes.report(machine.status(wait)), json));
            machine.onRestoration(socket::listenIfMissing);
            return socket;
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
    public Integer call() throws Exception {
        try {
            while (true) {
                Output status = read();
                Terminal.write(spec, watch && !json ? CLEAR + status.text() : status.text());
                if (!watch || spec.commandLine().getOut().checkError()) {
                    return status.exitStatus();
                }
                Thread.sleep(POLL_INTERVAL);
            }
        } finally {
            if (api != null) {
                api.close();
                api = null;
            }
        }
    }

    private Output read() throws Exception {
        try {
            Optional<Output> served = requestFromServer();
            return served.isPresent() ? served.get() : requestFromApi();
        } catch (OperatorException | LogUnavailableException | IOException e) {
            HealthVerdict verdict = HealthVerdict.unreachable(String.valueOf(e.getMessage()));
            return new Output(
                    verdict.state().exitStatus(),
                    json ? StatusJson.of(verdict) + "\n" : StatusReport.text(verdict));
        }
    }

    private Output requestFromApi() throws Exception {
        boolean isRemote = options.remote().isPresent();
        if (api == null) {
            api = new StatusSource<>(Duration.ZERO, this::connect);
        }
        int seconds = timeoutSeconds != null ? timeoutSeconds : isRemote ? 5 : 30;
        try {
            return api.start().get(seconds, TimeUnit.SECONDS);
        } catch (TimeoutException e) {
            throw new OperatorException(
                    "the cluster did not respond within " + seconds + " s (--timeout)", e);
        } catch (ExecutionException e) {
            throw e.getCause() instanceof Exception cause ? cause : e;
        }
    }

    private StatusSource.Connection<Output> connect() throws InterruptedException {
        AdminClient client = options.open("status");
        return new StatusSource.Connection<>(
                () -> output(client.call(ClusterApi.STATUS_REPORT, None.VALUE), json),
                client::close);
    }

    /** Returns how long the server may wait, once the command has taken some time to start. */
    static Duration serverWait(long elapsedMs) {
        return Duration.ofMillis(
                Math.clamp(
                        WAIT_END_MS - elapsedMs,
                        WAIT_MS_MIN,
                        ClusterStatusReader.RESPONSE_TIME.toMillis()));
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
        Duration wait = serverWait(launchedMs == 0 ? 0 : System.currentTimeMillis() - launchedMs);
        launchedMs = 0;
        Optional<Output> output =
                StatusSocket.request(socket, json, wait, wait.plus(TRANSFER_TIME));
        if (output.isEmpty()) {
            throw new OperatorException(
                    "machine %s (process %d) does not respond: it is paused, overloaded or stopping"
                            .formatted(server.info().machine().name(), server.info().pid()));
        }
        return output;
    }
}
