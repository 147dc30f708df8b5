package io.cyxcloud.e2e.server;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.cyxcloud.e2e.support.Shell;
import io.cyxcloud.runtime.process.DirectoryTree;
import io.cyxcloud.testkit.cluster.TestServer;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import org.awaitility.Awaitility;

/**
 * Stands in for the kubelet and the cluster's DNS: runs a namespace's pods, as the API server has
 * them, in {@link Container}s, and reports their readiness. Each pod gets a new address. It acts
 * only during {@link #await}, and restarts no container. For one thread.
 */
@SuppressWarnings("InlineFormatString") // Scripts read better as constants.
final class PodRunner implements AutoCloseable {
    private static final String SERVER = "/spec/containers/0";
    private static final String STATUS =
            """
            kubectl patch pod %s --subresource=status --patch '{"status": {"phase": "Running", "podIP": "%s",
              "conditions": [{"type": "Ready", "status": "%s"}]}}'
            """;

    private record Pod(JsonNode manifest, Container container) {}

    /** The names of the pods that must not start, as if their nodes were down. */
    final Set<String> held = new HashSet<>();

    /** The names of the pods whose containers may exit. */
    final Set<String> mayExit = new HashSet<>();

    private final Map<String, Pod> pods = new TreeMap<>();
    private final Set<Pod> started = new HashSet<>();
    private final Set<Pod> ready = new HashSet<>();
    private final ControlPlane api;
    private final ContainerImage image;
    private final MachineNetwork network;
    private final Path directory;

    /** The kubelet keeps secrets in memory. A server warns if they share a drive with its data. */
    private final Path secrets = Files.createTempDirectory(Path.of("/dev/shm"), "pod-secrets");

    PodRunner(ControlPlane api, ContainerImage image, MachineNetwork network, Path directory)
            throws IOException {
        this.api = api;
        this.image = image;
        this.network = network;
        this.directory = directory;
    }

    Container container(String name) {
        return requireNonNull(pods.get(name)).container();
    }

    int readyCount() {
        return ready.size();
    }

    void await(String what, Callable<Boolean> condition) {
        TestServer.report("waiting for " + what);
        Awaitility.await(what)
                .atMost(TestServer.WAIT_MAX.multipliedBy(2))
                .pollInSameThread()
                .pollInterval(Duration.ofSeconds(2))
                .until(() -> {
                    reconcile();
                    return condition.call();
                });
    }

    void awaitReady(int count) {
        await(count + " ready pods", () -> ready.size() == count);
    }

    void awaitOutput(String name, String text) {
        await(text, () -> pods.containsKey(name) && container(name).output().contains(text));
    }

    /** Kills all containers, as a power cut does. */
    void killAll() throws IOException {
        for (Pod pod : pods.values()) {
            pod.container().close();
        }
        pods.clear();
        ready.clear();
    }

    @Override
    public void close() throws IOException {
        killAll();
        DirectoryTree.delete(secrets);
    }

    private void reconcile() throws IOException, InterruptedException {
        JsonNode wanted = api.get("pods").get("items");
        for (Pod pod : List.copyOf(pods.values())) {
            if (!wanted.findValues("uid").contains(pod.manifest().at("/metadata/uid"))) {
                stop(pod);
            }
        }
        for (JsonNode manifest : wanted) {
            String name = name(manifest);
            if (pods.containsKey(name)) {
                probe(pods.get(name));
            } else if (!held.contains(name)) {
                Pod pod = new Pod(manifest, create(manifest));
                pods.put(name, pod);
                pod.container().start();
                report(pod, false);
            }
        }
        publishNames();
    }

    private void stop(Pod pod) throws IOException, InterruptedException {
        pods.remove(name(pod.manifest()));
        ready.remove(pod);
        try (Container container = pod.container()) {
            if (!mayExit.contains(name(pod.manifest()))) {
                assertThat(passes(pod, "/lifecycle/preStop")).isTrue();
                assertThat(container.stop("TERM")).isZero();
            }
        }
    }

    private void probe(Pod pod) throws IOException, InterruptedException {
        String name = name(pod.manifest());
        if (!started.contains(pod) && passes(pod, "/startupProbe")) {
            started.add(pod);
        }
        if (!mayExit.contains(name)) {
            assertThat(pod.container().isRunning()).as("%s runs", name).isTrue();
            assertThat(!started.contains(pod) || passes(pod, "/livenessProbe"))
                    .as("%s is alive", name)
                    .isTrue();
        }
        boolean isReady = started.contains(pod) && passes(pod, "/readinessProbe");
        if (isReady ? ready.add(pod) : ready.remove(pod)) {
            report(pod, isReady);
        }
    }

    private void report(Pod pod, boolean isReady) throws IOException {
        String name = name(pod.manifest());
        TestServer.report(name + (isReady ? " is ready" : " is not ready"));
        api.run(
                STATUS.formatted(
                        name, pod.container().url(0).getHost(), isReady ? "True" : "False"));
    }

    private static boolean passes(Pod pod, String pointer)
            throws IOException, InterruptedException {
        JsonNode probe = pod.manifest().at(SERVER + pointer);
        if (probe.has("exec")) {
            return pod.container().run(words(probe.at("/exec/command"))) == 0;
        }
        JsonNode port = named(pod.manifest().at(SERVER + "/ports"), probe.at("/httpGet/port"));
        URI url =
                pod.container()
                        .url(port.get("containerPort").asInt())
                        .resolve(probe.at("/httpGet/path").asText());
        var connection = (HttpURLConnection) url.toURL().openConnection(Proxy.NO_PROXY);
        connection.setReadTimeout((int) TestServer.WAIT_MAX.toMillis());
        try {
            return connection.getResponseCode() == 200;
        } catch (IOException e) {
            return false;
        } finally {
            connection.disconnect();
        }
    }

    private void publishNames() throws IOException {
        StringBuilder hosts = new StringBuilder();
        for (JsonNode slice :
                api.get("endpointslices -l service.kubernetes.io/headless").get("items")) {
            for (JsonNode endpoint : slice.path("endpoints")) {
                if (endpoint.at("/conditions/ready").asBoolean()) {
                    hosts.append(
                            "%s %s.%s.svc\n"
                                    .formatted(
                                            endpoint.at("/addresses/0").asText(),
                                            slice.findPath("kubernetes.io/service-name").asText(),
                                            slice.at("/metadata/namespace").asText()));
                }
            }
        }
        for (Pod pod : pods.values()) {
            Shell.script(
                    "{ head -n 2 $1; echo \"$2\"; } >$1.new; mv $1.new $1",
                    pod.container().path("/etc/hosts"),
                    hosts);
        }
    }

    private Container create(JsonNode pod) throws IOException {
        Path home = directory.resolve(pod.at("/metadata/uid").asText());
        Container container = new Container(home.resolve(name(pod)), image, network);
        container.setVariable("RESOLV_MULTI", "on"); // all addresses of a name, as from DNS
        container.setVariable("KUBERNETES_SERVICE_HOST", api.address);
        container.setVariable("KUBERNETES_SERVICE_PORT", String.valueOf(api.port));
        container.setVariable("CYXCLOUD_JAVA_OPTS", "-XX:TieredStopAtLevel=1");
        for (JsonNode variable : pod.at(SERVER + "/env")) {
            container.setVariable(variable.get("name").asText(), value(pod, variable));
        }
        JsonNode user = pod.at("/spec/securityContext");
        for (JsonNode mount : pod.at(SERVER + "/volumeMounts")) {
            JsonNode volume = named(pod.at("/spec/volumes"), mount.get("name"));
            String target = mount.get("mountPath").asText();
            if (volume.at("/emptyDir/medium").asText().equals("Memory")) {
                container.mount(
                        "tmpfs", "tmpfs", target, "mode=3777", "gid=" + user.get("fsGroup"));
            } else {
                Path parent = volume.has("secret") ? secrets.resolve(home.getFileName()) : home;
                Path source = prepare(pod, volume, parent.resolve(mount.get("name").asText()));
                // Some storage drivers apply fsGroup at every mount, whatever the pod's policy.
                Shell.script(
                        "chgrp -R $2 $1; chmod -R g+rwX $1; find $1 -type d -exec chmod g+s {} +",
                        source,
                        user.get("fsGroup"));
                container.bind(source, target, mount.path("readOnly").asBoolean() ? "ro" : "rw");
            }
        }
        String memory = pod.at(SERVER + "/resources/limits/memory").asText();
        container.limitMemory(Long.parseLong(memory.replace("Gi", "")) << 30);
        container.runRestricted(
                image.config().get("WorkingDir").asText(),
                words(pod.at(SERVER + "/command")),
                user.get("runAsUser").asInt(),
                user.get("runAsGroup").asInt());
        return container;
    }

    private String value(JsonNode pod, JsonNode variable) throws IOException {
        if (variable.has("value")) {
            return variable.get("value").asText();
        }
        JsonNode secret = variable.findPath("secretKeyRef");
        return secret.isMissingNode()
                ? pod.at("/" + variable.findPath("fieldPath").asText().replace('.', '/')).asText()
                : api.secret(secret.get("name").asText(), secret.get("key").asText());
    }

    /** Returns the directory of a volume, which is {@code fresh} unless it has a claim. */
    private Path prepare(JsonNode pod, JsonNode volume, Path fresh) throws IOException {
        if (volume.has("persistentVolumeClaim")) {
            JsonNode claim = api.get("pvc " + volume.findPath("claimName").asText());
            Path kept = directory.resolve(claim.at("/metadata/uid").asText());
            Files.createDirectories(kept.resolve("lost+found"));
            return kept;
        }
        Files.createDirectories(fresh);
        for (JsonNode map : volume.findValues("configMap")) {
            for (var file : api.get("configmap " + map.get("name")).get("data").properties()) {
                Files.writeString(fresh.resolve(file.getKey()), file.getValue().asText());
            }
        }
        for (JsonNode token : volume.findValues("serviceAccountToken")) {
            Files.writeString(
                    fresh.resolve(token.get("path").asText()),
                    api.run("kubectl create token " + pod.at("/spec/serviceAccountName")));
        }
        for (JsonNode item : volume.at("/secret/items")) {
            Files.writeString(
                    fresh.resolve(item.get("path").asText()),
                    api.secret(volume.at("/secret/secretName").asText(), item.get("key").asText()));
        }
        return fresh;
    }

    private static JsonNode named(JsonNode list, JsonNode name) {
        return list.valueStream()
                .filter(one -> one.get("name").equals(name))
                .findAny()
                .orElseThrow();
    }

    private static String name(JsonNode manifest) {
        return manifest.at("/metadata/name").asText();
    }

    private static List<String> words(JsonNode list) {
        return list.valueStream().map(JsonNode::asText).toList();
    }
}
