package io.cyxcloud.e2e.billing;

import static io.cyxcloud.testkit.cluster.TestBucketClient.content;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.cyxcloud.events.json.Json;
import io.cyxcloud.testkit.cluster.Commands;
import io.cyxcloud.testkit.cluster.SharedCluster;
import io.cyxcloud.testkit.cluster.TestBucketClient;
import io.cyxcloud.testkit.cluster.TestCluster;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Tests {@code cyxcloud usage}. */
@ExtendWith(SharedCluster.class)
class UsageIT {
    private final TestCluster cluster;
    private final TestBucketClient objects;

    UsageIT(TestCluster cluster, TestBucketClient objects) {
        this.cluster = cluster;
        this.objects = objects;
    }

    @Test
    void reportsUsage() {
        byte[] body = content(8_000_000);
        objects.put("used", body);
        objects.get("used");
        Awaitility.await()
                .atMost(Duration.ofSeconds(60))
                .untilAsserted(() -> {
                    JsonNode root = usage("--tenant", "root").getFirst();
                    assertThat(root.path("byteHours").asLong()).isPositive();
                    assertThat(root.path("requestCount").asLong()).isPositive();
                    assertThat(root.path("egressBytes").asLong())
                            .isGreaterThanOrEqualTo(body.length);
                    List<JsonNode> disks =
                            usage().stream()
                                    .filter(line -> line.path("kind").asText().equals("DISK"))
                                    .toList();
                    assertThat(disks).hasSizeGreaterThanOrEqualTo(14);
                    assertThat(disks).allMatch(disk -> disk.path("byteHours").asLong() > 0);
                    long sent =
                            disks.stream()
                                    .mapToLong(disk -> disk.path("egressBytes").asLong())
                                    .sum();
                    assertThat(sent).isGreaterThanOrEqualTo(body.length);
                });
    }

    @Test
    void anUnknownAccountIsAnErrorAndAnIdleOneIsNot() {
        var _ = Commands.output("user", "create", "usage-member", cluster.option());
        var _ = Commands.output("user", "create", "usage-idle", "--tenant", cluster.option());
        Awaitility.await()
                .atMost(Duration.ofSeconds(60))
                .untilAsserted(
                        () -> assertThat(report(0, "--tenant=usage-idle")).contains("total"));
        assertThat(report(0, "--tenant=root")).contains("total");
        assertThat(report(0, "--disk=m1-d1")).contains("total");

        assertThat(report(1, "--tenant=usage-member")).contains("--tenant root");
        assertThat(report(1, "--tenant=nobody")).contains("no tenant").doesNotContain("total");
        assertThat(report(1, "--disk=m9-d9")).contains("no disk").doesNotContain("total");
    }

    private String report(int exitCode, String account) {
        return Commands.output(exitCode, "usage", "--month=2020-01", account, cluster.option());
    }

    /** Returns today's usage of tenants and disks. */
    private List<JsonNode> usage(String... account) throws IOException {
        List<String> arguments = new ArrayList<>(List.of("usage", "--open", "--json", "--data"));
        arguments.add(cluster.directory().toString());
        arguments.addAll(List.of(account));
        List<JsonNode> lines = new ArrayList<>();
        for (String line : Commands.output(arguments.toArray(String[]::new)).lines().toList()) {
            lines.add(Json.MAPPER.readTree(line));
        }
        return lines;
    }
}
