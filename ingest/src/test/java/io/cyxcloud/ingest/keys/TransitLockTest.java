package io.cyxcloud.ingest.keys;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.cyxcloud.events.json.Json;
import io.cyxcloud.events.value.WrappedKey;
import io.cyxcloud.ingest.crypto.DataKey;
import io.cyxcloud.ingest.error.IngestException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests against a stub of the Vault HTTP API. */
class TransitLockTest {

    @TempDir private Path directory;
    private final Map<String, String> plaintexts = new ConcurrentHashMap<>();
    private HttpServer vault;
    private URI engine;
    private Path token;

    @BeforeEach
    void start() throws IOException {
        vault = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        vault.createContext("/v1/transit/", this::respond);
        vault.start();
        engine = URI.create("http://127.0.0.1:" + vault.getAddress().getPort() + "/v1/transit");
        token = Files.writeString(directory.resolve("token"), "s.good\n");
    }

    @AfterEach
    void stop() {
        vault.stop(0);
    }

    private void respond(HttpExchange exchange) throws IOException {
        JsonNode request = Json.MAPPER.readTree(exchange.getRequestBody());
        boolean allowed = "s.good".equals(exchange.getRequestHeaders().getFirst("X-Vault-Token"));
        Object response =
                !allowed
                        ? Map.of("errors", new String[] {"permission denied"})
                        : switch (exchange.getRequestURI().getPath()) {
                            case "/v1/transit/encrypt/cluster" ->
                                    data(
                                            "ciphertext",
                                            encrypted(request.path("plaintext").asText()));
                            case "/v1/transit/decrypt/cluster" ->
                                    data(
                                            "plaintext",
                                            plaintexts.getOrDefault(
                                                    request.path("ciphertext").asText(), ""));
                            default -> Map.of("errors", new String[] {"encryption key not found"});
                        };
        byte[] body = Json.MAPPER.writeValueAsBytes(response);
        exchange.sendResponseHeaders(allowed ? 200 : 403, body.length);
        exchange.getResponseBody().write(body);
        exchange.close();
    }

    private static Map<String, Object> data(String field, String value) {
        return Map.of("data", Map.of(field, value));
    }

    private String encrypted(String plaintext) {
        assertThat(Base64.getDecoder().decode(plaintext)).hasSize(32);
        String ciphertext = "vault:v1:" + plaintexts.size();
        plaintexts.put(ciphertext, plaintext);
        return ciphertext;
    }

    @Test
    void vaultLockedKeyFileOpensOnlyWhileVaultAllowsIt() throws IOException {
        Path passphrase = directory.resolve("passphrase");
        TransitLock.generate(engine, "cluster", token).write(passphrase);
        assertThat(Files.readString(passphrase))
                .isEqualTo("transit %s cluster %s vault:v1:0\n".formatted(engine, token));
        Path file = directory.resolve("kek");
        WrappedKey wrapped = FileKeyProvider.open(file, passphrase).wrap(DataKey.generate());
        FileKeyProvider.open(file, passphrase).unwrap(wrapped).close();

        Files.writeString(token, "s.revoked");
        assertThatThrownBy(() -> FileKeyProvider.open(file, passphrase))
                .isInstanceOf(IngestException.class)
                .hasMessageContaining("permission denied");
        vault.stop(0);
        assertThatThrownBy(() -> FileKeyProvider.open(file, passphrase))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("does not respond");
        assertThatThrownBy(() -> FileKeyProvider.open(file))
                .isInstanceOf(IngestException.class)
                .hasMessageContaining("is locked");
    }

    @Test
    void reportsMalformedTransitFile() throws IOException {
        Path passphrase = directory.resolve("passphrase");
        new TransitLock(engine, "cluster", token, "a b").write(passphrase);
        assertThatThrownBy(() -> FileKeyProvider.open(directory.resolve("kek"), passphrase))
                .isInstanceOf(IngestException.class)
                .hasMessageContaining("expected transit ENGINE KEY TOKEN-FILE CIPHERTEXT");
    }
}
