package io.cyxcloud.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.cyxcloud.admin.api.Endpoint;
import io.cyxcloud.admin.api.None;
import io.cyxcloud.admin.cluster.ClusterApi;
import io.cyxcloud.admin.history.HistoryApi;
import io.cyxcloud.admin.job.JobApi;
import io.cyxcloud.admin.purge.PurgeApi;
import io.cyxcloud.cli.options.AdminJobs;
import io.cyxcloud.cli.options.AdminOptions;
import io.cyxcloud.events.job.JobState;
import io.cyxcloud.events.json.Json;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

/** Runs against an admin API with fixed responses. */
class AdminCommandsTest {
    private static final String ID = "restore/photos";
    private static final List<String> KEY_PAIR = List.of("aws.accessKeyId", "aws.secretAccessKey");

    private final StringWriter out = new StringWriter();
    private final StringWriter err = new StringWriter();
    private HttpServer server;

    @BeforeEach
    void start() throws IOException {
        KEY_PAIR.forEach(name -> System.setProperty(name, "test"));
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext(Endpoint.DISCOVERY_PATH, call -> respond(call, 204, new byte[0]));
        server.start();
    }

    @AfterEach
    void stop() {
        server.stop(0);
        KEY_PAIR.forEach(System::clearProperty);
    }

    @ParameterizedTest
    @CsvSource({"FINISHED, finished", "FAILED, failed"})
    void cancelFailsIfTheJobHasEnded(JobState state, String word) throws IOException {
        assertThat(cancel(state)).isOne();
        assertThat(err.toString()).contains("nothing was cancelled", ID + ": " + word);
        assertThat(out.toString()).isEmpty();
    }

    @Test
    void cancelSucceedsIfTheJobIsCancelled() throws IOException {
        assertThat(cancel(JobState.CANCELLED)).as("%s", err).isZero();
        assertThat(out.toString()).contains(ID + ": cancelled");
    }

    @Test
    void aJobIsFollowedThroughAnOutage() throws Exception {
        serve(JobApi.OUTPUT, new JobApi.Output(job(JobState.FINISHED), List.of()), 503);
        var options = CommandLine.populateCommand(new AdminOptions(), endpointOption());
        try (var client = options.open("job")) {
            assertThat(AdminJobs.follow(client, job(JobState.RUNNING), _ -> {}).state())
                    .isEqualTo(JobState.FINISHED);
        }
    }

    @Test
    void aDrainIsFollowedThroughOutages() throws IOException {
        var member = new ClusterApi.MemberState(List.of("m1-d1"), true, false);
        serve(ClusterApi.DRAIN_MACHINE, member);
        serve(
                ClusterApi.DISK,
                new ClusterApi.DiskDetail(
                        Json.MAPPER.createObjectNode(),
                        "",
                        ClusterApi.DrainState.REMOVED,
                        true,
                        "",
                        ""),
                503);
        serve(ClusterApi.MACHINE, member, 503);
        assertThat(run("machine drain m1")).as("%s", err).isZero();
        assertThat(err.toString()).contains("waiting up to 5 minutes", "responds again");
    }

    @ParameterizedTest
    @CsvSource({"purges --wait", "trim-history --keep=0s --yes"})
    void aRejectionEndsAWaitButAnOutageDoesNot(String command) throws IOException {
        serve(PurgeApi.COMPLETION, None.VALUE, 503, 403);
        serve(HistoryApi.WINDOW, new HistoryApi.Window(0, 0));
        serve(HistoryApi.TRIM, new HistoryApi.Window(0, 0));
        serve(HistoryApi.SPACE, new HistoryApi.Space(0, 0, 0, 1), 200, 503, 403);
        assertThat(run(command)).isOne();
        assertThat(err.toString())
                .containsSubsequence("waiting up to 5 minutes", "HTTP 503", "HTTP 403");
    }

    @Test
    void aTraceReportsDroppedRequestsAndItsEnd() {
        byte[] body =
                "data: {\"bucket\":\"photos\"}\n\ndata: {\"dropped\":3}\n\n"
                        .getBytes(StandardCharsets.UTF_8);
        server.createContext(
                Endpoint.PREFIX + "/trace",
                call ->
                        respond(
                                call,
                                call.getRequestURI().getQuery().contains("durationMsMin=2000")
                                        ? 200
                                        : 400,
                                body));
        assertThat(run("trace --min-duration 2s")).isOne();
        assertThat(out.toString()).contains("photos");
        assertThat(err.toString()).contains("Requests not shown: 3", "ended the stream");
    }

    private static JobApi.Job job(JobState state) {
        return new JobApi.Job(
                ID, "RESTORE", "", "root", state, "", false, 0, 0, 0, 0, 0, "", null, null);
    }

    private int cancel(JobState state) throws IOException {
        serve(JobApi.CANCEL, job(state));
        return run("job cancel " + ID);
    }

    private void serve(Endpoint<?, ?> endpoint, Record response, int... firstStatuses)
            throws IOException {
        byte[] body = Json.MAPPER.writeValueAsBytes(response);
        var statuses = IntStream.of(firstStatuses).iterator();
        server.createContext(
                Endpoint.PREFIX + endpoint.path(),
                call -> respond(call, statuses.hasNext() ? statuses.nextInt() : 200, body));
    }

    private String endpointOption() {
        return "--endpoint=http://127.0.0.1:" + server.getAddress().getPort();
    }

    private int run(String command) {
        String[] arguments = (command + " " + endpointOption()).split(" ", -1);
        CommandLine line = CyxCloud.commandLineFor(arguments);
        line.setOut(new PrintWriter(out, true));
        line.setErr(new PrintWriter(err, true));
        return line.execute(arguments);
    }

    private static void respond(HttpExchange call, int status, byte[] body) throws IOException {
        try (call) {
            if (status != 200) {
                call.sendResponseHeaders(status, -1);
            } else {
                call.sendResponseHeaders(200, body.length);
                call.getResponseBody().write(body);
            }
        }
    }
}
