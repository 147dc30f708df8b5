package io.cyxcloud.s3.notification;

import java.net.URI;
import java.util.regex.Pattern;

/** The address of a notification target. */
public sealed interface TargetAddress {
    /** Receives each message as the body of a POST. */
    record Webhook(URI uri) implements TargetAddress {}

    /** A topic in the Kafka cluster that holds the event log. */
    record KafkaTopic(String name) implements TargetAddress {}

    /**
     * Matches the topics of an event log with any topic prefix. Client-controlled records there
     * would break that cluster, and our brokers deny these names to the notifications role.
     */
    Pattern RESERVED = Pattern.compile("cyx[.-]");

    Pattern TOPIC = Pattern.compile("[a-zA-Z0-9._-]{1,249}");

    /**
     * Parses {@code http://HOST...}, {@code https://HOST...} or {@code kafka:TOPIC}.
     *
     * @throws IllegalArgumentException if the text has another form or names a reserved topic
     */
    static TargetAddress parse(String text) {
        URI uri = URI.create(text);
        String scheme = uri.getScheme() == null ? "" : uri.getScheme();
        if ((scheme.equals("http") || scheme.equals("https")) && uri.getHost() != null) {
            return new Webhook(uri);
        }
        String topic = uri.isOpaque() ? uri.getSchemeSpecificPart() : "";
        if (!scheme.equals("kafka") || !TOPIC.matcher(topic).matches()) {
            throw new IllegalArgumentException(
                    text + ": expected http://HOST/PATH, https://HOST/PATH or kafka:TOPIC");
        }
        if (RESERVED.matcher(topic).find() || topic.startsWith("_")) {
            throw new IllegalArgumentException(
                    topic + " is reserved for internal use; choose another topic");
        }
        return new KafkaTopic(topic);
    }
}
