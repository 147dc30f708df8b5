package io.cyxcloud.e2e.deploy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.marcnuri.helm.Helm;
import com.marcnuri.helm.LintResult;
import com.marcnuri.helm.TemplateCommand;
import io.cyxcloud.e2e.support.Shell;
import io.cyxcloud.runtime.config.ConfigLoader;
import io.cyxcloud.runtime.config.CyxConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Renders and lints the chart with Helm, without a Kubernetes cluster. */
class HelmChartTest {
    private static final Path CHART = Path.of("../dist/deploy", "helm");
    private static final Path EVERYTHING = Path.of("src/test/resources/helm/everything.yaml");
    private static final String NAME = "cyx-cyxcloud";
    private static final String POD = "/spec/template/spec";

    @TempDir private static Path copy;

    /** This library sends lookups to a real cluster, so the copy reads them from global.KIND. */
    @BeforeAll
    static void replaceLookups() throws IOException {
        Shell.script(
                "cp -r $1/. $2; sed -i -E \"$3\" $2/templates/*",
                CHART,
                copy,
                "s/lookup \"v1\" \"(\\w+)\"[^)]*/(.Values.global).\\1/");
    }

    @Test
    void passesHelmLint() {
        LintResult result = new Helm(CHART).lint().strict().call();
        assertThat(result.isFailed()).as("%s", result.getMessages()).isFalse();
    }

    @Test
    void theDefaultIsOneServerWithASecretThatCannotBeOverwritten() throws IOException {
        Manifests manifests = render(release(copy));
        JsonNode set = manifests.get("StatefulSet", NAME);
        assertThat(set.at("/spec/replicas").asInt()).isOne();
        assertThat(set.at(POD + "/containers/0/image").asText()).startsWith("cyxcloud:");
        assertThat(set.at(POD + "/enableServiceLinks").asText()).isEqualTo("false");
        assertThat(set.at(POD + "/volumes/0").toString()).contains("run", "Memory");
        assertThat(manifests.variables(NAME)).containsKey("CYXCLOUD_CLUSTER_SECRET_FILE");
        assertThat(manifests.named("PodDisruptionBudget")).isEmpty();
        JsonNode secret = manifests.get("Secret", NAME);
        assertThat(secret.at("/data/cluster-secret").binaryValue()).hasSize(48);
        assertThat(secret.path("immutable").asBoolean()).isTrue();
        for (JsonNode kept : List.of(secret, manifests.get("ConfigMap", NAME + "-founder"))) {
            assertThat(kept.findValuesAsText("helm.sh/resource-policy")).containsExactly("keep");
        }
    }

    @Test
    void settingsRestartThePodsButScalingDoesNot() throws IOException {
        assertThat(template(release(copy)))
                .isEqualTo(template(release(copy).set("replicas", 4)))
                .isNotEqualTo(template(release(copy).set("config.gateway.region", "eu-west-1")))
                .isNotEqualTo(template(release(copy).set("setup", "buckets:")));
    }

    @Test
    void everyFeatureReachesItsResource(@TempDir Path directory) throws IOException {
        Path chart =
                parent(
                        directory,
                        "[{name: cyxcloud, version: '>0.0.0-0'}]",
                        "cyxcloud:\n" + Files.readString(EVERYTHING).indent(2));
        assertThat(release(chart).call()).isEqualTo(release(chart).call());
        Manifests manifests = render(release(chart));
        assertThat(manifests.named("Secret")).isEmpty();
        JsonNode set = manifests.get("StatefulSet", NAME);
        assertThat(set.at("/spec/podManagementPolicy").asText()).isEqualTo("Parallel");
        assertThat(set.findValuesAsText("secretName")).containsExactly("cyx-own", "oidc", "tls");
        assertThat(set.findValuesAsText("storageClassName"))
                .containsExactly("slow", "slow", "fast");
        assertThat(set.at(POD + "/containers/0/command").toString())
                .contains("/data2", "--metadata-dir=/metadata");
        assertThat(set.at(POD + "/tolerations/0/key").asText()).isEqualTo("storage");
        assertThat(set.at(POD + "/imagePullSecrets/0/name").asText()).isEqualTo("pull");
        assertThat(set.findValuesAsText("topologyKey")).containsExactly("kubernetes.io/hostname");
        assertThat(manifests.get("PodDisruptionBudget", NAME).at("/spec/selector"))
                .isEqualTo(set.at("/spec/selector"));
        JsonNode peers = manifests.get("Service", NAME + "-peers");
        assertThat(peers.at("/spec/publishNotReadyAddresses").asBoolean()).isTrue();
        assertThat(manifests.get("ServiceMonitor", NAME).at("/spec/selector/matchLabels"))
                .isEqualTo(peers.at("/metadata/labels"));
        assertThat(manifests.get("Ingress", NAME + "-s3").toString()).contains("5g", "HTTPS");
        assertThat(manifests.get("Ingress", NAME + "-console").toString()).contains("cookie");

        JsonNode files = manifests.get("ConfigMap", NAME).get("data");
        assertThat(files.get("setup.yaml").asText()).contains("first:");
        Path file =
                Files.writeString(directory.resolve("config"), files.get("cyxcloud.yaml").asText());
        CyxConfig config =
                new ConfigLoader().file(file).environment(manifests.variables(NAME)).load();
        assertThat(config.gateway().console()).isEqualTo("https://console.example.com");
        assertThat(config.gateway().requestsPerSecondMax()).isEqualTo(1_000_000);
        assertThat(config.console().oidcClientSecretFile())
                .isEqualTo("/run/secrets/oidc/client-secret");
    }

    @Test
    void aliasesAreSeparateClustersThatShareTheGlobalValues(@TempDir Path directory)
            throws IOException {
        Path chart =
                parent(
                        directory,
                        "[{name: cyxcloud, version: '>0.0.0-0', alias: hotStore}, {name: cyxcloud, version: '>0.0.0-0', alias: cold}]",
                        """
                        global: {imageRegistry: registry.example.com, imagePullSecrets: [{name: all}], storageClass: any}
                        cold: {enabled: true, storage: {storageClass: "-"}}
                        """);
        Manifests manifests = render(release(chart));
        JsonNode hot = manifests.get("StatefulSet", "cyx-hotstore");
        JsonNode cold = manifests.get("StatefulSet", "cyx-cold");
        assertThat(hot.at("/spec/selector")).isNotEqualTo(cold.at("/spec/selector"));
        assertThat(hot.findPath("image").asText()).startsWith("registry.example.com/cyxcloud:");
        assertThat(hot.at(POD + "/imagePullSecrets/0/name").asText()).isEqualTo("all");
        assertThat(hot.findValuesAsText("storageClassName")).containsExactly("any");
        assertThat(cold.findValuesAsText("storageClassName")).containsExactly("");
    }

    @Test
    void existingVolumesKeepTheirSecretAndTheirServers() throws IOException {
        String claim = "global.PersistentVolumeClaim.items[0].metadata.name";
        assertRejected(claim, "data1-cyx-cyxcloud-1", "first drain and remove");
        assertRejected(claim, "data1-cyx-cyxcloud-0", "Restore the Secret");
        Manifests again =
                render(
                        release(copy)
                                .set(claim, "data1-cyx-cyxcloud-0")
                                .set("global.Secret.data.cluster-secret", "kept"));
        assertThat(again.get("Secret", NAME).at("/data/cluster-secret").asText()).isEqualTo("kept");
    }

    @Test
    void rejectsInvalidValues() {
        assertRejected("replicas", 2, "1, or 3 and more");
        assertRejected("podOptions.first", "--quiet", "name of a pod");
        assertRejected("replica", 3, "replica");
        assertRejected("storage.size", "much", "size");
        assertRejected("config.gateway.port", 80, "which the chart sets");
        assertRejected("oidc.existingSecret", "oidc", "needs config.console.oidcIssuer");
        assertRejected("ingress.s3.tlsSecret", "tls", "needs a host");
        assertRejected("fullnameOverride", "a".repeat(53), "at most 52");
    }

    private static void assertRejected(String key, Object value, String message) {
        assertThatThrownBy(() -> release(copy).set(key, value).call())
                .hasMessageContaining(message);
    }

    private static Path parent(Path directory, String dependencies, String values)
            throws IOException {
        Shell.script("mkdir $2/charts; cp -r $1 $2/charts/cyxcloud", copy, directory);
        Files.writeString(
                directory.resolve("Chart.yaml"),
                "{apiVersion: v2, name: shop, version: 1.0.0, dependencies: %s}"
                        .formatted(dependencies));
        Files.writeString(directory.resolve("values.yaml"), values);
        return directory;
    }

    private static TemplateCommand release(Path chart) {
        return new Helm(chart).template().withName("cyx").withNamespace("storage");
    }

    private static JsonNode template(TemplateCommand release) throws IOException {
        return render(release).get("StatefulSet", NAME).at("/spec/template");
    }

    private static Manifests render(TemplateCommand release) throws IOException {
        Manifests manifests = Manifests.parse(release.call());
        manifests.validate();
        return manifests;
    }
}
