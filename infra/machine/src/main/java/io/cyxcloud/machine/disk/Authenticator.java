package io.cyxcloud.machine.disk;

import io.cyxcloud.ingest.keys.SecretLock;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.List;
import java.util.Optional;

/**
 * Shows that a text comes from a holder of the {@link ClusterSecret}. Immutable.
 *
 * @param keys derived from the current secret, then from the previous one. The empty key stands for
 *     no secret, and its tag is empty.
 */
public record Authenticator(List<String> keys) {
    public static final Authenticator NONE = new Authenticator(List.of(""));

    public Authenticator {
        keys = List.copyOf(keys);
    }

    /** Returns a text's tag under each key. */
    public List<String> tags(String text) {
        return keys.stream().map(key -> tag(key, text)).toList();
    }

    /** Returns the first key that has made one of the tags. */
    public Optional<String> keyOf(List<String> tags, String text) {
        return keys.stream()
                .filter(key ->
                        tags.stream()
                                .anyMatch(tag ->
                                        MessageDigest.isEqual(
                                                tag(key, text).getBytes(StandardCharsets.UTF_8),
                                                tag.getBytes(StandardCharsets.UTF_8))))
                .findFirst();
    }

    public Authenticator withoutPrevious() {
        return new Authenticator(keys.subList(0, 1));
    }

    private static String tag(String key, String text) {
        return key.isEmpty() ? "" : SecretLock.hmac(key, text);
    }

    /** Omits the keys. */
    @Override
    public String toString() {
        return "authenticator";
    }
}
