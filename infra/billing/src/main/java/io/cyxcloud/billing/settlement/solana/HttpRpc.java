package io.cyxcloud.billing.settlement.solana;

import com.fasterxml.jackson.databind.JsonNode;
import io.cyxcloud.events.json.Json;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/** A Solana JSON-RPC client over HTTP. Thread-safe. */
public final class HttpRpc implements SolanaRpc, AutoCloseable {
    private static final Duration RESPONSE_TIMEOUT = Duration.ofSeconds(20);
    private static final int OK = 200;

    private final URI endpoint;
    private final HttpClient client =
            HttpClient.newBuilder().connectTimeout(Duration.ofSeconds(5)).build();

    public HttpRpc(URI endpoint) {
        this.endpoint = endpoint;
    }

    @Override
    public JsonNode call(String method, List<?> parameters)
            throws IOException, InterruptedException {
        byte[] request =
                Json.MAPPER.writeValueAsBytes(
                        Map.of("jsonrpc", "2.0", "id", 1, "method", method, "params", parameters));
        HttpResponse<byte[]> response =
                client.send(
                        HttpRequest.newBuilder(endpoint)
                                .timeout(RESPONSE_TIMEOUT)
                                .header("content-type", "application/json")
                                .POST(BodyPublishers.ofByteArray(request))
                                .build(),
                        BodyHandlers.ofByteArray());
        if (response.statusCode() != OK) {
            throw new IOException(endpoint.getHost() + " returned HTTP " + response.statusCode());
        }
        JsonNode json = Json.MAPPER.readTree(response.body());
        if (json.hasNonNull("error")) {
            throw new IOException(method + ": " + json.at("/error/message").asText());
        }
        if (!json.has("result")) {
            throw new IOException(endpoint.getHost() + " did not return a JSON-RPC response");
        }
        return json.get("result");
    }

    @Override
    public void close() {
        client.close();
    }
}
