package io.cyxcloud.e2e.support;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.cyxcloud.admin.api.Endpoint;
import io.cyxcloud.events.json.Json;
import io.cyxcloud.runtime.pki.RootCredentials;
import io.cyxcloud.testkit.cluster.MachineCluster;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;

/** A signed-in client of the console's API. */
public final class ConsoleClient implements AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private final HttpClient client = HttpClient.newHttpClient();
    private final URI console;

    private String cookie = "";

    public ConsoleClient(MachineCluster cluster) throws IOException, InterruptedException {
        this(cluster.console(), cluster.root());
    }

    public ConsoleClient(URI console, RootCredentials credentials)
            throws IOException, InterruptedException {
        this.console = console;
        String pair =
                Json.MAPPER
                        .createObjectNode()
                        .put("accessKey", credentials.accessKey())
                        .put("secret", credentials.secret())
                        .toString();
        String set =
                client.send(
                                request("/sign-in")
                                        .header("Content-Type", "application/json")
                                        .POST(BodyPublishers.ofString(pair))
                                        .build(),
                                BodyHandlers.discarding())
                        .headers()
                        .firstValue("Set-Cookie")
                        .orElseThrow();
        cookie = set.substring(0, set.indexOf(';'));
    }

    public JsonNode getJson(String path) throws IOException, InterruptedException {
        var response = client.send(request(path).build(), BodyHandlers.ofString());
        assertThat(response.statusCode()).as(path + ": " + response.body()).isEqualTo(200);
        return Json.MAPPER.readTree(response.body());
    }

    /** Sends a request with the session's CSRF token. Header names and values alternate. */
    public HttpResponse<byte[]> send(String method, String path, byte[] body, String... headers)
            throws IOException, InterruptedException {
        HttpRequest.Builder request =
                request(path)
                        .version(HttpClient.Version.HTTP_1_1)
                        .header("X-Cyx-Csrf", getJson("/session").required("csrfToken").asText())
                        .method(method, BodyPublishers.ofByteArray(body));
        return client.send(
                (headers.length == 0 ? request : request.headers(headers)).build(),
                BodyHandlers.ofByteArray());
    }

    /** Opens a stream of server-sent events. The caller must close it. */
    public InputStream stream(String path) throws IOException, InterruptedException {
        return client.send(request(path).build(), BodyHandlers.ofInputStream()).body();
    }

    private HttpRequest.Builder request(String path) {
        return HttpRequest.newBuilder(
                        console.resolve(path.startsWith("/") ? path : Endpoint.PREFIX + "/" + path))
                .timeout(TIMEOUT)
                .header("Cookie", cookie);
    }

    @Override
    public void close() {
        client.shutdownNow();
    }
}
