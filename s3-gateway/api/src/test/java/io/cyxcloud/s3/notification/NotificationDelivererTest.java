package io.cyxcloud.s3.notification;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import com.sun.net.httpserver.HttpServer;
import io.cyxcloud.events.log.RestartBackoff;
import io.cyxcloud.events.notification.EventType;
import io.cyxcloud.events.notification.ObjectNotification;
import io.cyxcloud.events.object.Encryption;
import io.cyxcloud.events.object.ObjectAttributes;
import io.cyxcloud.events.value.Bytes;
import io.cyxcloud.events.value.RequestOrigin;
import io.cyxcloud.s3.notification.core.NotificationFormatter;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class NotificationDelivererTest {
    private static ObjectNotification notification(String key, long sequencer) {
        return new ObjectNotification(
                "hook",
                "1",
                EventType.OBJECT_CREATED_PUT,
                "b",
                "me",
                key,
                null,
                1L,
                "e",
                sequencer,
                0,
                null,
                null,
                null,
                null,
                RequestOrigin.UNKNOWN,
                null);
    }

    /** Every third request fails. Nothing is lost, and each key's notifications stay in order. */
    @Test
    void retriesFailingWebhookInOrder() throws Exception {
        List<String> delivered = Collections.synchronizedList(new ArrayList<>());
        AtomicInteger requestCount = new AtomicInteger();
        HttpServer server =
                HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext(
                "/",
                exchange -> {
                    String body =
                            new String(
                                    exchange.getRequestBody().readAllBytes(),
                                    StandardCharsets.UTF_8);
                    boolean fails = requestCount.incrementAndGet() % 3 == 0;
                    if (!fails) {
                        delivered.add(body);
                    }
                    exchange.sendResponseHeaders(fails ? 500 : 204, -1);
                    exchange.close();
                });
        server.start();
        URI uri = URI.create("http://127.0.0.1:" + server.getAddress().getPort() + "/");
        List<ObjectNotification> batch = new ArrayList<>();
        for (int i = 0; i < 6; i++) {
            batch.add(notification("a", i));
            batch.add(notification("b", i));
        }
        try (WebhookTarget webhook = new WebhookTarget(new TargetAddress.Webhook(uri, ""));
                RestartBackoff backoff = new RestartBackoff("test");
                NotificationDeliverer deliveries =
                        new NotificationDeliverer(
                                webhook,
                                one -> NotificationFormatter.message(one, "us-east-1"),
                                backoff)) {
            deliveries.deliver(batch);
        } finally {
            server.stop(0);
        }
        assertThat(delivered).hasSize(batch.size());
        for (String key : List.of("a", "b")) {
            assertThat(
                            delivered.stream()
                                    .filter(m -> m.contains("\"key\":\"" + key + "\""))
                                    .toList())
                    .hasSize(6)
                    .isSorted();
        }
    }

    @Test
    void parsesWebhookAndTopicAddresses() {
        assertThat(TargetAddress.parse("a", "http://u:p@h", ""))
                .isEqualTo(new TargetAddress.Webhook(URI.create("http://u:p@h"), "Basic dTpw"));
        assertThat(TargetAddress.parse("a", "https://h/x?y=z", ""))
                .isEqualTo(new TargetAddress.Webhook(URI.create("https://h/x?y=z"), ""));
        assertThat(TargetAddress.parse("a", "kafka:uploads", ""))
                .isEqualTo(new TargetAddress.KafkaTopic("uploads"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "kafka:cyx.object-commands",
                "kafka:cyx-audit",
                "kafka:__consumer_offsets",
                "ftp://h",
                "x"
            })
    void rejectsInvalidOrReservedAddresses(String text) {
        assertThatIllegalArgumentException().isThrownBy(() -> TargetAddress.parse("a", text, ""));
    }

    @Test
    void omitsTheMetadataOfObjectsWithACustomerKey() {
        var plain = ObjectAttributes.DEFAULT.withMetadata(Map.of(), Map.of("a", "b"));
        var key = new Encryption.CustomerKeyEncryption(Bytes.EMPTY, Bytes.EMPTY);
        assertThat(TargetMessages.shown(plain)).containsKey("X-Amz-Meta-A");
        assertThat(TargetMessages.shown(plain.withEncryption(key))).isEmpty();
    }
}
