package io.cyxcloud.admin;

import io.cyxcloud.admin.api.AdminClient;
import io.cyxcloud.admin.api.AdminException;
import io.cyxcloud.admin.api.Documents;
import io.cyxcloud.admin.api.Endpoint;
import io.cyxcloud.admin.api.EventStream;
import io.cyxcloud.events.checksum.MessageDigests;
import io.cyxcloud.events.json.Json;
import io.cyxcloud.jobs.s3client.http.TlsFailures;
import io.cyxcloud.runtime.error.OperatorException;
import io.cyxcloud.s3.auth.core.RequestSigner;
import io.cyxcloud.s3.protocol.core.Hashes;
import io.cyxcloud.s3.protocol.core.Headers;
import io.cyxcloud.s3.protocol.core.RequestHead;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.net.ConnectException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;

/**
 * Calls the admin API over HTTP, and signs each request with an access key. Blocking and
 * thread-safe.
 */
public final class HttpAdminClient implements AdminClient {
    /** The service name in the credential scope of signatures. */
    public static final String SERVICE = "admin";

    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(10);

    /** Longer than any handler waits for the cluster. Longer work is a job. */
    private static final Duration RESPONSE_TIMEOUT = Duration.ofMinutes(3);

    private final HttpClient http;
    private final String base;
    private final Supplier<RequestSigner> signer;

    private HttpAdminClient(HttpClient http, String base, Supplier<RequestSigner> signer) {
        this.http = http;
        this.base = base;
        this.signer = signer;
    }

    /**
     * Finds the API.
     *
     * @param endpoint the URL of a console, or of an S3 endpoint that knows its console
     * @param signer called for each request, so that temporary credentials can be renewed
     * @throws OperatorException if the endpoint does not lead to an admin API
     */
    public static HttpAdminClient connect(URI endpoint, Supplier<RequestSigner> signer)
            throws InterruptedException {
        return connect(HttpClient.newBuilder(), endpoint, signer);
    }

    /** Finds the API in the same way, and trusts the authorities of a TLS context. */
    public static HttpAdminClient connect(
            URI endpoint, SSLContext tls, Supplier<RequestSigner> signer)
            throws InterruptedException {
        return connect(HttpClient.newBuilder().sslContext(tls), endpoint, signer);
    }

    private static HttpAdminClient connect(
            HttpClient.Builder builder, URI endpoint, Supplier<RequestSigner> signer)
            throws InterruptedException {
        HttpClient http =
                builder.version(HttpClient.Version.HTTP_1_1)
                        .connectTimeout(CONNECT_TIMEOUT)
                        .build();
        try {
            return new HttpAdminClient(http, discover(http, endpoint), signer);
        } catch (RuntimeException | InterruptedException e) {
            http.shutdownNow();
            throw e;
        }
    }

    private static String discover(HttpClient http, URI endpoint) throws InterruptedException {
        String given = endpoint.toString().replaceFirst("/+$", "");
        HttpResponse<byte[]> response =
                send(
                        http,
                        HttpRequest.newBuilder(URI.create(given + Endpoint.DISCOVERY_PATH))
                                .timeout(CONNECT_TIMEOUT)
                                .build());
        if (response.statusCode() == 204) {
            return given;
        }
        String console =
                response.headers()
                        .firstValue("Location")
                        .filter(_ -> response.statusCode() == 307)
                        .orElseThrow(() ->
                                new OperatorException(
                                        "%s does not lead to an admin API. Use the console's URL as the endpoint, or set gateway.console on the gateways"
                                                .formatted(given)));
        if (given.startsWith("https:") && !console.startsWith("https:")) {
            throw new OperatorException(
                    "%s uses TLS, but its console %s does not. To use the console anyway, give its URL as the endpoint"
                            .formatted(given, console));
        }
        return console.replaceFirst("/+$", "");
    }

    @Override
    public <Q extends Record, R> R call(Endpoint<Q, R> endpoint, Q request)
            throws IOException, InterruptedException {
        HttpResponse<byte[]> response = send(http, signed(endpoint, request));
        if (response.statusCode() != 200) {
            throw new AdminException(response.statusCode(), error(response, response.body()));
        }
        return Documents.fromResponse(endpoint.response(), response.body());
    }

    /**
     * Passes server-sent events to a sink, until it returns false or the server ends the stream.
     *
     * @param onOpen runs once the server has subscribed
     */
    public <Q extends Record> void follow(
            Endpoint<Q, EventStream> endpoint, Q request, Runnable onOpen, Predicate<String> sink)
            throws IOException, InterruptedException {
        HttpResponse<InputStream> response =
                http.send(signed(endpoint, request), HttpResponse.BodyHandlers.ofInputStream());
        try (BufferedReader lines =
                new BufferedReader(
                        new InputStreamReader(response.body(), StandardCharsets.UTF_8))) {
            if (response.statusCode() != 200) {
                throw new AdminException(
                        response.statusCode(), error(response, response.body().readAllBytes()));
            }

            onOpen.run();
            for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                if (line.startsWith("data:")
                        && !sink.test(line.substring("data:".length()).strip())) {
                    return;
                }
            }
        }
        throw AdminException.unavailable("the console ended the stream; run the command again");
    }

    private <Q extends Record> HttpRequest signed(Endpoint<Q, ?> endpoint, Q request)
            throws IOException {
        boolean reads = endpoint.method() == Endpoint.Method.GET;
        String query = reads ? Documents.toQuery(request) : "";
        byte[] body = reads ? new byte[0] : Json.MAPPER.writeValueAsBytes(request);
        // A proxy may serve the console below a path, which the console does not see.
        String target = Endpoint.PREFIX + endpoint.path() + (query.isEmpty() ? "" : "?" + query);
        URI uri = URI.create(base + target);
        HttpRequest.Builder builder = HttpRequest.newBuilder(uri).timeout(RESPONSE_TIMEOUT);
        if (!reads) {
            builder.header("Content-Type", "application/json")
                    .POST(HttpRequest.BodyPublishers.ofByteArray(body));
        }
        RequestHead head =
                RequestHead.of(
                        endpoint.method().name(), target, Headers.of(Map.of("host", host(uri))));
        signer.get()
                .sign(
                        head,
                        Hashes.hex(MessageDigests.sha256().digest(body)),
                        System.currentTimeMillis())
                .forEach(builder::header);
        return builder.build();
    }

    /** Returns the Host header that the JDK sends, which omits a default port. */
    private static String host(URI uri) {
        int standard = uri.getScheme().equals("https") ? 443 : 80;
        return uri.getHost()
                + (uri.getPort() < 0 || uri.getPort() == standard ? "" : ":" + uri.getPort());
    }

    private static HttpResponse<byte[]> send(HttpClient http, HttpRequest request)
            throws InterruptedException {
        try {
            return http.send(request, HttpResponse.BodyHandlers.ofByteArray());
        } catch (IOException e) {
            String origin = request.uri().getScheme() + "://" + host(request.uri());
            Optional<String> tls = TlsFailures.explain(e);
            if (tls.isPresent()) {
                throw AdminException.unavailable(origin + ": " + tls.get());
            }
            throw AdminException.unavailable(
                    e instanceof ConnectException
                            ? "cannot connect to %s; check the endpoint and that the server is running"
                                    .formatted(origin)
                            : "no response from %s (%s); a requested change may still be applied%s"
                                    .formatted(
                                            origin, e, TlsFailures.adviceIfClosed(request.uri())));
        }
    }

    private static String error(HttpResponse<?> response, byte[] body) {
        String unexplained = "%s returned HTTP %d".formatted(response.uri(), response.statusCode());
        try {
            return Json.MAPPER.readTree(body).path("error").asText(unexplained);
        } catch (IOException e) {
            return unexplained;
        }
    }

    @Override
    public void close() {
        http.shutdownNow();
    }
}
