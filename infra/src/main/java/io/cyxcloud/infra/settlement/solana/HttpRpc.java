package io.cyxcloud.infra.settlement.solana;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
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

/**
 * A Solana JSON-RPC client over HTTP. Thread-safe.
 */
public final class HttpRpc implements SolanaRpc, AutoCloseable {
    private static final Duration ANSWER_MAX = Duration.ofSeconds(20);
    private static final int OK = 200;
    private static final ObjectMapper JSON = new ObjectMapper();

    private final URI endpoint;
    private final HttpClient client =
            HttpClient.newBuilder().connectTimeout(Duration.ofSeconds(5)).build();

    public HttpRpc(URI endpoint) {
        this.endpoint = endpoint;
    }

    @Override
    public JsonNode ask(String method, List<?> parameters)
            throws IOException, InterruptedException {
        byte[] question =
                JSON.writeValueAsBytes(
                        Map.of("jsonrpc", "2.0", "id", 1, "method", method, "params", parameters));
        HttpResponse<byte[]> answer =
                client.send(
                        HttpRequest.newBuilder(endpoint)
                                .timeout(ANSWER_MAX)
                                .header("content-type", "application/json")
                                .POST(BodyPublishers.ofByteArray(question))
                                .build(),
                        BodyHandlers.ofByteArray());
        if (answer.statusCode() != OK) {
            throw new IOException(endpoint.getHost() + " returned HTTP " + answer.statusCode());
        }
        JsonNode said = JSON.readTree(answer.body());
        if (said.hasNonNull("error")) {
            throw new IOException(method + ": " + said.at("/error/message").asText());
        }
        if (!said.has("result")) {
            throw new IOException(endpoint.getHost() + " did not return a JSON-RPC response");
        }
        return said.get("result");
    }

    @Override
    public void close() {
        client.close();
    }
}
