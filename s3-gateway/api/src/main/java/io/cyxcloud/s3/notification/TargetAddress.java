package io.cyxcloud.s3.notification;

import io.cyxcloud.events.job.JobKind;
import io.cyxcloud.events.net.HttpUrl;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.regex.Pattern;

/** The address of a notification target. */
public sealed interface TargetAddress {
    /**
     * Receives each message as the body of a POST.
     *
     * @param authToken a bearer token, or a scheme and its credentials; empty for none
     */
    record Webhook(URI uri, String authToken) implements TargetAddress {
        /** Omits the token, the path and the query, which can be secret. */
        @Override
        public String toString() {
            return uri.getScheme()
                    + "://"
                    + uri.getHost()
                    + (uri.getPort() < 0 ? "" : ":" + uri.getPort());
        }
    }

    /** A topic in the Kafka cluster that holds the event log. */
    record KafkaTopic(String name) implements TargetAddress {
        @Override
        public String toString() {
            return "kafka:" + name;
        }
    }

    /** The ids of the job rows that store managed targets are this text and the target's name. */
    String ROW_PREFIX = JobKind.NOTIFICATION.id("") + "/";

    int LENGTH_MAX = 8_192;

    /**
     * Matches the topics of an event log with any topic prefix. Client-controlled records there
     * would break that cluster, and our brokers deny these names to the notifications role.
     */
    Pattern RESERVED = Pattern.compile("cyx[.-]");

    Pattern TOPIC = Pattern.compile("[a-zA-Z0-9._-]{1,249}");

    /**
     * Parses {@code http://HOST...}, {@code https://HOST...} or {@code kafka:TOPIC}.
     *
     * @param authToken empty for none
     * @throws IllegalArgumentException if an argument is invalid or the topic is reserved
     */
    static TargetAddress parse(String name, String text, String authToken) {
        if (!name.matches("[a-zA-Z0-9_-]{1,80}")) {
            throw new IllegalArgumentException(
                    "invalid name '%s': expected up to 80 letters, digits, hyphens and underscores"
                            .formatted(name));
        }
        if (text.length() + authToken.length() > LENGTH_MAX || !authToken.matches("[ -~]*")) {
            throw new IllegalArgumentException(
                    "expected up to "
                            + LENGTH_MAX
                            + " printable ASCII characters in the address and the token");
        }
        URI uri = URI.create(text);
        if (HttpUrl.parse(text).isPresent()) {
            String user = uri.getUserInfo();
            return new Webhook(
                    uri,
                    user == null || !authToken.isEmpty()
                            ? authToken.strip()
                            : "Basic "
                                    + Base64.getEncoder()
                                            .encodeToString(user.getBytes(StandardCharsets.UTF_8)));
        }
        String topic = uri.isOpaque() ? uri.getSchemeSpecificPart() : "";
        if (!"kafka".equals(uri.getScheme()) || !TOPIC.matcher(topic).matches()) {
            throw new IllegalArgumentException(
                    text + ": expected http://HOST/PATH, https://HOST/PATH or kafka:TOPIC");
        }
        if (RESERVED.matcher(topic).find() || topic.startsWith("_")) {
            throw new IllegalArgumentException(
                    topic + " is reserved for internal use; choose another topic");
        }
        if (!authToken.isEmpty()) {
            throw new IllegalArgumentException("only a webhook can have a token");
        }
        return new KafkaTopic(topic);
    }
}
