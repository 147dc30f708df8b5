package io.cyxcloud.s3.notification;

import java.io.IOException;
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

    private final TargetAddress.Webhook webhook;
    private final HttpClient client =
            HttpClient.newBuilder()
                    .version(HttpClient.Version.HTTP_1_1)
                    .connectTimeout(CONNECT_MAX)
                    .build();

    WebhookTarget(TargetAddress.Webhook webhook) {
        this.webhook = webhook;
    }

    @Override
    public void deliver(String key, String message) throws IOException, InterruptedException {
        HttpRequest.Builder request =
                HttpRequest.newBuilder(webhook.uri())
                        .timeout(RESPONSE_MAX)
                        .header("Content-Type", "application/json")
                        .POST(BodyPublishers.ofString(message));
        String token = webhook.authToken();
        if (!token.isEmpty()) {
            request.header("Authorization", token.contains(" ") ? token : "Bearer " + token);
        }
        HttpResponse<Void> response = client.send(request.build(), BodyHandlers.discarding());
        if (response.statusCode() / 100 != 2) {
            throw new IOException("the webhook returned HTTP " + response.statusCode());
        }
    }

    @Override
    public void close() {
        client.shutdownNow();
    }
}
