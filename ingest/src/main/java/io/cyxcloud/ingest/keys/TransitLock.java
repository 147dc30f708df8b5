package io.cyxcloud.ingest.keys;

import com.fasterxml.jackson.databind.JsonNode;
import io.cyxcloud.events.json.Json;
import io.cyxcloud.ingest.error.IngestException;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Arrays;
import java.util.Base64;
import java.util.Map;

/**
 * A passphrase encrypted by the transit engine of HashiCorp Vault or a compatible service. The file
 * contains {@code transit ENGINE KEY TOKEN-FILE CIPHERTEXT}. The file alone reveals nothing, and
 * Vault controls who may decrypt it. The token is read on every call, because Vault agents renew
 * it.
 *
 * @param engine the engine's mount URL, such as {@code https://vault:8200/v1/transit}
 * @param key the name of the transit key
 * @param token the file that contains the Vault token
 * @param ciphertext the ciphertext returned by the engine
 */
public record TransitLock(URI engine, String key, Path token, String ciphertext) {
    private static final String PREFIX = "transit ";
    private static final int FIELD_COUNT = 5;
    private static final int SECRET_BYTES = 32;
    private static final int OK = 200;
    private static final Duration RESPONSE_TIMEOUT = Duration.ofSeconds(10);

    /** Generates a random passphrase, which is never displayed, and encrypts it with Vault. */
    public static TransitLock generate(URI engine, String key, Path token) throws IOException {
        byte[] secret = new byte[SECRET_BYTES];
        new SecureRandom().nextBytes(secret);
        TransitLock client = new TransitLock(engine, key, token, "");
        String plaintext = Base64.getEncoder().encodeToString(secret);
        return new TransitLock(
                engine, key, token, client.call("encrypt", "plaintext", plaintext, "ciphertext"));
    }

    /** Writes a file with mode 600 that is used in place of a passphrase file. */
    public void write(Path file) throws IOException {
        SecretFile.createOnce(file, this + "\n");
    }

    /** Returns whether the content of a passphrase file is a transit lock. */
    static boolean isTransitLock(byte[] content) {
        byte[] prefix = PREFIX.getBytes(StandardCharsets.US_ASCII);
        return content.length > prefix.length
                && Arrays.equals(content, 0, prefix.length, prefix, 0, prefix.length);
    }

    static TransitLock parse(Path file, byte[] content) {
        String[] fields = new String(content, StandardCharsets.UTF_8).split(" ", -1);
        if (fields.length != FIELD_COUNT) {
            throw failure(file + ": expected transit ENGINE KEY TOKEN-FILE CIPHERTEXT");
        }
        return new TransitLock(URI.create(fields[1]), fields[2], Path.of(fields[3]), fields[4]);
    }

    /** Decrypts the passphrase with Vault. */
    byte[] decrypt() throws IOException {
        String plaintext = call("decrypt", "ciphertext", ciphertext, "plaintext");
        return plaintext.getBytes(StandardCharsets.US_ASCII); // the generated secret in base64
    }

    private String call(String operation, String field, String value, String responseField)
            throws IOException {
        HttpRequest request =
                HttpRequest.newBuilder(URI.create(engine + "/" + operation + "/" + key))
                        .timeout(RESPONSE_TIMEOUT)
                        .header("x-vault-token", Files.readString(token).strip())
                        .header("content-type", "application/json")
                        .POST(
                                BodyPublishers.ofByteArray(
                                        Json.MAPPER.writeValueAsBytes(Map.of(field, value))))
                        .build();
        try (HttpClient client = HttpClient.newBuilder().connectTimeout(RESPONSE_TIMEOUT).build()) {
            HttpResponse<byte[]> response = client.send(request, BodyHandlers.ofByteArray());
            JsonNode json = Json.MAPPER.readTree(response.body());
            String found = json.path("data").path(responseField).asText();
            if (response.statusCode() != OK || found.isEmpty()) {
                throw failure(
                        "%s failed to %s with key %s: %d %s"
                                .formatted(
                                        engine,
                                        operation,
                                        key,
                                        response.statusCode(),
                                        json.path("errors")));
            }
            return found;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw failure("interrupted while waiting for " + engine);
        } catch (IOException e) {
            throw new IOException(engine + " does not respond: " + e.getMessage(), e);
        }
    }

    private static IngestException failure(String message) {
        return new IngestException(IngestException.Kind.KEY, message);
    }

    /** Returns the file representation, which is not secret. */
    @Override
    public String toString() {
        return PREFIX + engine + " " + key + " " + token + " " + ciphertext;
    }
}
