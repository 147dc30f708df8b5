package io.cyxcloud.e2e.deploy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.marcnuri.helm.Helm;
import com.marcnuri.helm.LintResult;
import com.marcnuri.helm.TemplateCommand;
import io.cyxcloud.runtime.config.ConfigKey;
import io.cyxcloud.runtime.config.CyxConfig;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Renders and lints the chart with Helm, without a Kubernetes cluster. */
class HelmChartTest {
    private static final Path CHART = Path.of("../dist/deploy", "helm");
    private static final int ROLES = 7;

    private static TemplateCommand release() {
        return new Helm(CHART).template().withName("cyx").withNamespace("storage");
    }

    @Test
    void passesHelmLint() {
        LintResult result = new Helm(CHART).lint().strict().call();
        assertThat(result.isFailed()).as("%s", result.getMessages()).isFalse();
    }

    @Test
    void manifestsMatchKubernetesSchemas() throws IOException {
        Manifests manifests = Manifests.parse(release().call());
        manifests.validate();
        assertThat(manifests.named("StatefulSet"))
                .containsExactly(
                        "cyx-broker",
                        "cyx-metadata",
                        "cyx-disk-dc1",
                        "cyx-disk-dc2",
                        "cyx-disk-dc3",
                        "cyx-disk-dc4",
                        "cyx-repair",
                        "cyx-gateway",
                        "cyx-worker",
                        "cyx-console");
        assertThat(manifests.named("PodDisruptionBudget")).hasSize(ROLES);
        assertThat(manifests.variables("cyx-disk-dc3"))
                .containsEntry("CYXCLOUD_MACHINE_DATACENTER", "dc3")
                .containsEntry(
                        "CYXCLOUD_MACHINE_ADDRESS", "$(POD).cyx-disk.storage.svc.cluster.local")
                .containsEntry(
                        "CYXCLOUD_KAFKA_BOOTSTRAP_SERVERS",
                        "cyx-broker-1.cyx-broker.storage.svc.cluster.local:9092,"
                                + "cyx-broker-2.cyx-broker.storage.svc.cluster.local:9092,"
                                + "cyx-broker-3.cyx-broker.storage.svc.cluster.local:9092");
    }

    @Test
    void everyVariableIsAKnownSetting() throws IOException {
        Manifests manifests =
                Manifests.parse(release().set("environment.CYXCLOUD_NET_TRANSPORT", "tcp").call());
        for (String set : manifests.named("StatefulSet")) {
            Map<String, String> variables = manifests.variables(set);
            assertThat(variables).containsEntry("CYXCLOUD_NET_TRANSPORT", "tcp");
            assertThat(variables.keySet())
                    .filteredOn(name -> !name.equals("POD"))
                    .isSubsetOf(
                            ConfigKey.of(CyxConfig.class).stream()
                                    .map(ConfigKey::environmentVariable)
                                    .toList());
        }
    }

    @Test
    void externalKafkaReplacesBrokers() throws IOException {
        assertThatThrownBy(() -> release().set("broker.replicas", 0).call())
                .hasMessageContaining("kafka.bootstrapServers");
        Manifests manifests =
                Manifests.parse(
                        release()
                                .set("broker.replicas", 0)
                                .set("kafka.bootstrapServers", "kafka:9092")
                                .call());
        manifests.validate();
        assertThat(manifests.named("StatefulSet")).doesNotContain("cyx-broker");
        assertThat(manifests.variables("cyx-repair"))
                .containsEntry("CYXCLOUD_KAFKA_BOOTSTRAP_SERVERS", "kafka:9092");
    }

    @Test
    void everyRelayHasItsOwnService() throws IOException {
        assertThat(release().call()).doesNotContain("relay");
        Manifests manifests = Manifests.parse(release().set("relay.replicas", 2).call());
        manifests.validate();
        assertThat(manifests.named("PodDisruptionBudget")).contains("cyx-relay");
        for (String name : List.of("cyx-relay-0", "cyx-relay-1")) {
            JsonNode service = manifests.get("Service", name).get("spec");
            assertThat(service.at("/ports/0/port").asInt()).isEqualTo(7201);
            assertThat(service.at("/selector/statefulset.kubernetes.io~1pod-name").asText())
                    .isEqualTo(name);
        }
    }

    @Test
    void beginsANewClusterOnlyOnRequest() {
        assertThat(release().call()).doesNotContain("--new-cluster");
        assertThat(release().set("newCluster", true).call()).contains("--new-cluster");
    }

    @Test
    void rejectsInvalidValues() {
        assertThatThrownBy(() -> release().set("disk.storage", "much").call())
                .hasMessageContaining("storage");
        assertThatThrownBy(() -> release().set("gatewy.replicas", 3).call())
                .hasMessageContaining("gatewy");
    }

    @Test
    void generatedSecretsContainEveryPodCertificate(@TempDir Path directory) throws Exception {
        Manifests secrets = Manifests.parse(SecretsScript.run(directory, "cyx"));
        secrets.validate();
        Manifests manifests = Manifests.parse(release().set("relay.replicas", 1).call());
        for (String set : manifests.named("StatefulSet")) {
            JsonNode pod = manifests.get("StatefulSet", set).at("/spec/template/spec");
            String secret = secretOf(pod);
            String holder = pod.at("/initContainers/0/command/1").asText();
            int replicas = manifests.get("StatefulSet", set).at("/spec/replicas").asInt();
            TreeSet<String> has = new TreeSet<>();
            secrets.get("Secret", secret).get("data").fieldNames().forEachRemaining(has::add);
            assertThat(has).as(secret).contains("ca.crt").doesNotContain("ca.key");
            int first = manifests.get("StatefulSet", set).at("/spec/ordinals/start").asInt(0);
            for (int i = first; i < first + replicas; i++) {
                String name = "%s-%s-%d".formatted(holder, set, i);
                assertThat(has).as(secret).containsAll(List.of(name + ".crt", name + ".key"));
            }
        }
        JsonNode job = manifests.get("Job", manifests.named("Job").getFirst());
        assertThat(
                        secrets.get("Secret", secretOf(job.at("/spec/template/spec")))
                                .get("data")
                                .fieldNames())
                .toIterable()
                .containsExactly("ca.crt", "operator-admin.crt", "operator-admin.key");
        assertThat(SecretsScript.mount(directory, secrets.get("Secret", "cyx-gateway"), "gateway"))
                .containsExactly(
                        "credentials",
                        "keys/master.key",
                        "pki/ca.crt",
                        "pki/gateway-cyx-gateway-1.crt",
                        "pki/gateway-cyx-gateway-1.key");
        assertThat(secrets.get("Secret", "cyx-metadata").get("data").has("master.key")).isTrue();
        assertThat(secrets.get("Secret", "cyx-worker").get("data").has("master.key")).isTrue();
        assertThat(secrets.get("Secret", "cyx-console").get("data").has("master.key")).isTrue();
        assertThat(secrets.get("Secret", "cyx-disk").get("data").has("master.key")).isFalse();
    }

    private static String secretOf(JsonNode pod) {
        for (JsonNode volume : pod.get("volumes")) {
            if (volume.has("secret")) {
                return volume.at("/secret/secretName").asText();
            }
        }
        throw new AssertionError("no secret in " + pod);
    }
}
