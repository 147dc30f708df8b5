package io.cyxcloud.e2e.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import io.cyxcloud.e2e.support.Shell;
import io.cyxcloud.runtime.pki.RootCredentials;
import io.cyxcloud.testkit.cluster.TestServer;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Installs the chart in a real control plane, and runs its pods from the image. Needs what {@link
 * DeploymentIT} needs, and the programs that {@code .ci/long kubernetes} installs.
 */
@Tag("faults")
@Tag("long")
@SuppressWarnings("InlineFormatString") // Scripts read better as constants.
class KubernetesIT {
    private static final String CHART = "../dist/deploy/helm";
    private static final String HELM = "helm upgrade --install cyxcloud " + CHART;
    private static final String EVERYTHING =
            HELM
                    + " -f src/test/resources/helm/everything.yaml --set podOptions.cyxcloud-1=--bucket=second";
    private static final String REPLICAS =
            HELM + " --set-literal 'setup=buckets: {first: }' --set replicas=";
    private static final String SECRETS =
            """
            cd $HOME
            kubectl create secret generic cyxcloud-own --from-literal cluster-secret=$(openssl rand -hex 32) \\
              --from-literal join-secret=$(openssl rand -hex 32) \\
              --from-literal root-access-key=admin --from-literal root-secret-key=$(openssl rand -hex 20)
            kubectl create secret generic oidc --from-literal client-secret=$(openssl rand -hex 20)
            openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=s3 -addext subjectAltName=DNS:s3.example.com \\
              -keyout tls.key -out tls.crt
            kubectl create secret tls tls --cert tls.crt --key tls.key
            """;
    private static final String NEW_SECRET =
            """
            kubectl patch secret cyxcloud-own -p 'stringData: {cluster-secret: %s, cluster-secret-previous: "%s"}'
            """;

    @TempDir private static Path directory;
    private static ContainerImage image;
    private static MachineNetwork network;
    private static ControlPlane api;

    @BeforeAll
    static void start() throws IOException {
        image =
                ContainerImage.unpack(
                        DeploymentIT.find(DeploymentIT.release(directory), "*-image-*"),
                        directory.resolve("image"));
        network = new MachineNetwork();
        api = new ControlPlane(directory.resolve("api"), network.testAddress());
        api.run("kubectl apply -f src/test/resources/helm/service-monitors.yaml");
    }

    @AfterAll
    static void stop() throws IOException {
        try (var _ = network;
                var _ = api) {
            Shell.run("rm", "-rf", directory.resolve("image").toString());
        }
    }

    @Test
    void secretsOutliveUpgradesAndMistakes() throws IOException {
        api.enter("upgrades");
        assertThat(api.run(REPLICAS + 4)).contains("BACK UP THE CLUSTER SECRET");
        api.run("kubectl wait --for=create --timeout=3m pvc/data1-cyxcloud-3");
        api.run("kubectl patch cm cyxcloud-founder -p 'immutable: true\ndata: {founder: x}'");
        List<JsonNode> kept = keptData();
        api.run("helm package --version 9.0.0 --app-version 9.0.0 -d $HOME " + CHART);
        api.run(
                "helm upgrade cyxcloud $HOME/cyxcloud-9.0.0.tgz --reuse-values --set podLabels.a=b");
        api.run("helm rollback cyxcloud");
        assertRefused(REPLICAS + 3, "first drain and remove");
        assertRefused(REPLICAS + "4,storage.disks=2", "Forbidden");
        api.run("kubectl delete statefulset cyxcloud");
        api.run(REPLICAS + "4,storage.disks=2");
        assertRefused(
                "helm template cyxcloud " + CHART + " -s templates/state.yaml | kubectl apply -f -",
                "immutable");
        api.run("helm uninstall cyxcloud");
        assertRefused(HELM, "first drain and remove");
        api.run(REPLICAS + 4);
        assertThat(keptData()).isEqualTo(kept);
        api.run("helm uninstall cyxcloud; kubectl delete secret cyxcloud");
        assertRefused(REPLICAS + 4, "Restore the Secret");
        api.run("kubectl delete pvc,secret,configmap -l cyxcloud/cluster=cyxcloud");
        api.run(HELM);
        assertThat(keptData()).hasSize(1).doesNotContainAnyElementsOf(kept);
    }

    @Test
    void oneServerGrowsAndSurvivesALostVolume() throws Exception {
        api.enter("growth");
        try (PodRunner pods = new PodRunner(api, image, network, directory)) {
            api.run(REPLICAS + 1);
            var root =
                    new RootCredentials(
                            api.secret("cyxcloud", "root-access-key"),
                            api.secret("cyxcloud", "root-secret-key"));
            pods.awaitReady(1);
            DeploymentIT.write(endpoint(pods, 0), root, "one");

            api.run(REPLICAS + 3);
            pods.awaitReady(3);
            DeploymentIT.write(endpoint(pods, 2), root, "three");
            awaitRedundancy(pods);

            // All nodes fail. The first returns alone, without its volume.
            pods.killAll();
            pods.held.addAll(List.of("cyxcloud-1", "cyxcloud-2"));
            api.run("kubectl delete pvc data1-cyxcloud-0; kubectl delete pods --all --wait=false");
            pods.awaitOutput("cyxcloud-0", "waiting to join");
            pods.held.remove("cyxcloud-1");
            pods.awaitOutput("cyxcloud-1", "metrics on");
            assertThat(pods.readyCount()).isZero();
            pods.held.clear();
            pods.awaitOutput("cyxcloud-0", "no response from m1.");
            pods.awaitReady(2);
            DeploymentIT.verify(endpoint(pods, 1), root, "one");
            cyxcloud(pods, "machine remove --lost m1 --yes");
            pods.awaitReady(3);
            awaitRedundancy(pods);

            api.run(REPLICAS + 4);
            pods.awaitReady(4);
            DeploymentIT.write(endpoint(pods, 3), root, "four");
            pods.mayExit.add("cyxcloud-3");
            cyxcloud(pods, "machine drain m5");
            cyxcloud(pods, "machine remove m5");
            pods.awaitReady(3);
            api.run("kubectl delete pvc data1-cyxcloud-3 --wait=false");
            api.run(REPLICAS + 3);
            pods.awaitReady(3);
            for (String prefix : List.of("one", "three", "four")) {
                DeploymentIT.verify(endpoint(pods, 0), root, prefix);
            }
        }
    }

    @Test
    void threeServersStartAtOnceAndUpgradeInTurn() throws Exception {
        api.enter("everything");
        api.run(SECRETS);
        try (PodRunner pods = new PodRunner(api, image, network, directory)) {
            api.run(EVERYTHING);
            pods.awaitReady(3);
            cyxcloud(pods, "cp /bin/bash s3://first/copy && cyxcloud ls s3://second");
            awaitRedundancy(pods);

            Container last = pods.container("cyxcloud-0");
            api.run(
                    NEW_SECRET.formatted(
                            UUID.randomUUID(), api.secret("cyxcloud-own", "cluster-secret")));
            api.run(EVERYTHING + " --set config.gateway.signatureV2=false");
            pods.await(
                    "the upgrade",
                    () -> pods.readyCount() == 3 && pods.container("cyxcloud-0") != last);
            cyxcloud(pods, "cp s3://first/copy /tmp/copy && cmp /tmp/copy /bin/bash");
            assertThat(cyxcloud(pods, "status || true")).contains("the keys on every disk");
            assertThat(pods.container("cyxcloud-0").exec("curl", "-fk", "https://localhost:9001"))
                    .contains("<html");
        }
    }

    private static void awaitRedundancy(PodRunner pods) {
        pods.await(
                "a healthy cluster",
                () -> {
                    String status = cyxcloud(pods, "status || true");
                    TestServer.report(status);
                    return status.contains("HEALTHY")
                            && status.contains("Service and all acknowledged writes survive")
                            && status.contains("any 1 machine");
                });
    }

    private static String cyxcloud(PodRunner pods, String arguments)
            throws IOException, InterruptedException {
        return pods.container("cyxcloud-1").exec("sh", "-c", "cyxcloud " + arguments);
    }

    private static URI endpoint(PodRunner pods, int ordinal) {
        return pods.container("cyxcloud-" + ordinal).url(9_000);
    }

    private static List<JsonNode> keptData() throws IOException {
        return api.get("secret/cyxcloud configmap/cyxcloud-founder").findValues("data");
    }

    private static void assertRefused(String script, String message) {
        assertThatThrownBy(() -> api.run(script)).hasMessageContaining(message);
    }
}
