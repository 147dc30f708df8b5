package io.cyxcloud.jobs.notification;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cyxcloud.s3.notification.TargetAddress;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class MinioWebhooksTest {
    private final List<String> warnings = new ArrayList<>();

    private Map<String, TargetAddress> read(String... variables) {
        return MinioWebhooks.read(
                Stream.of(variables)
                        .map(one -> one.split("=", 2))
                        .collect(
                                Collectors.toMap(
                                        pair -> "MINIO_NOTIFY_WEBHOOK_" + pair[0],
                                        pair -> pair[1])),
                warnings::add);
    }

    @Test
    void readsTheEnabledTargets() {
        assertThat(
                        read(
                                "ENABLE=on",
                                "ENDPOINT=http://a",
                                "ENABLE_my_B=true",
                                "ENDPOINT_my_B=http://b",
                                "AUTH_TOKEN_my_B=t",
                                "ENABLE_C=off",
                                "ENDPOINT_C=http://c",
                                "ENDPOINT_D=http://d"))
                .isEqualTo(
                        Map.of(
                                "_",
                                new TargetAddress.Webhook(URI.create("http://a"), ""),
                                "my_B",
                                new TargetAddress.Webhook(URI.create("http://b"), "t")));
        assertThat(warnings).singleElement().asString().contains("ENABLE_D=on");
    }

    @Test
    void namesTheInvalidVariable() {
        assertThatThrownBy(() -> read("ENABLE_A=maybe")).hasMessageContaining("ENABLE_A");
        assertThatThrownBy(() -> read("ENABLE_A=on")).hasMessageContaining("ENDPOINT_A");
    }
}
