package io.cyxcloud.admin.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.cyxcloud.admin.status.core.ClusterStatus;
import io.cyxcloud.admin.status.core.HealthVerdict;
import io.cyxcloud.runtime.config.Yaml;
import io.cyxcloud.runtime.metrics.DeployedQuery;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;

class AlertRuleTest {
    @Test
    void namesAndRunbooksAreThoseOfThePrometheusRules() throws IOException {
        Map<String, String> shipped = new HashMap<>();
        for (JsonNode group :
                Yaml.MAPPER
                        .readTree(DeployedQuery.DIRECTORY.resolve("prometheus/alerts.yml").toFile())
                        .path("groups")) {
            for (JsonNode rule : group.path("rules")) {
                shipped.put(
                        rule.path("alert").asText(),
                        rule.at("/labels/severity").asText()
                                + rule.at("/annotations/runbook").asText());
            }
        }
        for (AlertRule rule : AlertRule.values()) {
            assertThat(shipped).containsEntry(rule.alert, rule.severity + rule.runbook);
        }
    }

    @Test
    void anUnreachableClusterIsAnAlert() {
        assertThat(
                        AlertRule.active(
                                ClusterStatus.unknown(0, HealthVerdict.unreachable("no brokers"))))
                .extracting(AlertRule.Active::name)
                .containsExactly("CyxCloudUnavailable");
    }
}
