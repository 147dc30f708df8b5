package io.cyxcloud.s3.notification;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import com.sun.net.httpserver.HttpServer;
import io.cyxcloud.events.log.FaultPauses;
import io.cyxcloud.events.notification.EventType;
import io.cyxcloud.events.notification.ObjectNotification;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DeliveriesTest {
    private static ObjectNotification told(String key, long sequencer) {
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
                0);
    }

    /**
 * Every third request fails. Nothing is lost, and each key's notifications stay in order.
 */
    @Test
    void aWebhookThatFailsGetsEverythingInOrder() throws Exception {
        List<String> taken = Collections.synchronizedList(new ArrayList<>());
        AtomicInteger asked = new AtomicInteger();
        HttpServer server =
                HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext(
                "/",
                exchange -> {
                    String body =
                            new String(
                                    exchange.getRequestBody().readAllBytes(),
                                    StandardCharsets.UTF_8);
                    boolean fails = asked.incrementAndGet() % 3 == 0;
                    if (!fails) {
                        taken.add(body);
                    }
                    exchange.sendResponseHeaders(fails ? 500 : 204, -1);
                    exchange.close();
                });
        server.start();
        URI uri = URI.create("http://127.0.0.1:" + server.getAddress().getPort() + "/");
        List<ObjectNotification> batch = new ArrayList<>();
        for (int i = 0; i < 6; i++) {
            batch.add(told("a", i));
            batch.add(told("b", i));
        }
        try (WebhookTarget webhook = new WebhookTarget(uri);
                FaultPauses pauses = new FaultPauses("test");
                Deliveries deliveries = new Deliveries(webhook, "us-east-1", pauses)) {
            deliveries.deliver(batch);
        } finally {
            server.stop(0);
        }
        assertThat(taken).hasSize(batch.size());
        for (String key : List.of("a", "b")) {
            assertThat(taken.stream().filter(m -> m.contains("\"key\":\"" + key + "\"")).toList())
                    .hasSize(6)
                    .isSorted();
        }
    }

    @Test
    void addressesAreWebhooksAndTopics() {
        assertThat(TargetAddress.parse("https://h/x?y=z"))
                .isEqualTo(new TargetAddress.Webhook(URI.create("https://h/x?y=z")));
        assertThat(TargetAddress.parse("kafka:uploads"))
                .isEqualTo(new TargetAddress.KafkaTopic("uploads"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"kafka:cyx.object-commands", "kafka:__consumer_offsets", "ftp://h", "x"})
    void othersAreRefused(String text) {
        assertThatIllegalArgumentException().isThrownBy(() -> TargetAddress.parse(text));
    }
}
