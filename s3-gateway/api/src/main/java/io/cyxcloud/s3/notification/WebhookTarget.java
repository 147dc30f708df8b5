package io.cyxcloud.s3.notification;

import io.cyxcloud.events.notification.ObjectNotification;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;

/** POSTs each message to a URL. Any 2xx response counts as delivered. */
final class WebhookTarget implements NotificationSink {
    private static final Duration CONNECT_MAX = Duration.ofSeconds(5);
    private static final Duration RESPONSE_MAX = Duration.ofSeconds(30);

    private final URI uri;
    private final HttpClient client =
            HttpClient.newBuilder()
                    .version(HttpClient.Version.HTTP_1_1)
                    .connectTimeout(CONNECT_MAX)
                    .build();

    WebhookTarget(URI uri) {
        this.uri = uri;
    }

    @Override
    public void deliver(ObjectNotification notification, String message)
            throws IOException, InterruptedException {
        HttpRequest request =
                HttpRequest.newBuilder(uri)
                        .timeout(RESPONSE_MAX)
                        .header("Content-Type", "application/json")
                        .POST(BodyPublishers.ofString(message))
                        .build();
        HttpResponse<Void> response = client.send(request, BodyHandlers.discarding());
        if (response.statusCode() / 100 != 2) {
            throw new IOException("the webhook returned HTTP " + response.statusCode());
        }
    }

    @Override
    public void close() {
        client.shutdownNow();
    }
}
