package io.cyxcloud.cli.migrate;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.cyxcloud.admin.api.Endpoint;
import io.cyxcloud.admin.job.JobApi;
import io.cyxcloud.cli.CyxCloud;
import io.cyxcloud.events.job.JobState;
import io.cyxcloud.events.json.Json;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

/** Runs against an admin API that returns one job. */
class JobCommandTest {
    private static final String ID = "restore/photos";
    private static final List<String> KEY_PAIR = List.of("aws.accessKeyId", "aws.secretAccessKey");

    private final StringWriter out = new StringWriter();
    private final StringWriter err = new StringWriter();
    private HttpServer server;

    @BeforeEach
    void start() throws IOException {
        KEY_PAIR.forEach(name -> System.setProperty(name, "test"));
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext(Endpoint.DISCOVERY_PATH, call -> respond(call, new byte[0]));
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

    private int cancel(JobState state) throws IOException {
        var job =
                new JobApi.Job(
                        ID, "RESTORE", "", "root", state, "", false, 0, 0, 0, 0, 0, "", null);
        byte[] body = Json.MAPPER.writeValueAsBytes(job);
        server.createContext(Endpoint.PREFIX + JobApi.CANCEL.path(), call -> respond(call, body));
        String[] arguments = {
            "job", "cancel", ID, "--endpoint=http://127.0.0.1:" + server.getAddress().getPort()
        };
        CommandLine line = CyxCloud.commandLineFor(arguments);
        line.setOut(new PrintWriter(out, true));
        line.setErr(new PrintWriter(err, true));
        return line.execute(arguments);
    }

    private static void respond(HttpExchange call, byte[] body) throws IOException {
        try (call) {
            if (body.length == 0) {
                call.sendResponseHeaders(204, -1);
            } else {
                call.sendResponseHeaders(200, body.length);
                call.getResponseBody().write(body);
            }
        }
    }
}
