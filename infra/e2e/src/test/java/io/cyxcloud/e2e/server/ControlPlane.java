package io.cyxcloud.e2e.server;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.cyxcloud.e2e.support.Shell;
import io.cyxcloud.events.json.Json;
import io.cyxcloud.server.machine.MachineOptions;
import io.cyxcloud.testkit.cluster.TestServer;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.awaitility.Awaitility;

/** A real etcd, API server and controller manager, from the PATH. For one thread. */
@SuppressWarnings("InlineFormatString") // Scripts read better as constants.
final class ControlPlane implements AutoCloseable {
    private static final String PREPARE =
            """
            cd $1
            openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=api -addext subjectAltName=IP:$2 -keyout key -out crt
            echo $4,admin,admin,system:masters >tokens
            cat >config <<END
            apiVersion: v1
            kind: Config
            current-context: test
            users: [{name: test, user: {token: $4}}]
            clusters: [{name: test, cluster: {server: "https://$2:$3", certificate-authority: crt}}]
            contexts: [{name: test, context: {cluster: test, user: test}}]
            END
            chmod 600 config
            """;
    private static final String ETCD =
            "etcd --listen-client-urls=%1$s --advertise-client-urls=%1$s --listen-peer-urls=http://127.0.0.1:0";
    private static final String API_SERVER =
            """
            kube-apiserver --etcd-servers=%s --bind-address=%s --secure-port=%d --tls-cert-file=crt
            --tls-private-key-file=key --token-auth-file=tokens --authorization-mode=RBAC
            --service-account-issuer=https://api --service-account-key-file=key
            --service-account-signing-key-file=key --service-cluster-ip-range=10.96.0.0/24
            """;
    private static final String CONTROLLERS =
            """
            kube-controller-manager --kubeconfig=config --secure-port=0 --leader-elect=false --root-ca-file=crt
            --controllers=statefulset,garbagecollector,pvc-protection,root-ca-cert-publisher,endpointslice
            """;

    final String address;
    final int port = MachineOptions.freePort();
    private final Path directory;
    private final List<Process> processes = new ArrayList<>();

    /** The API server listens on an address that the pods reach, and etcd on loopback. */
    ControlPlane(Path directory, String address) throws IOException {
        this.directory = Files.createDirectories(directory);
        this.address = address;
        Runtime.getRuntime().addShutdownHook(new Thread(this::close));
        Shell.script(PREPARE, directory, address, port, UUID.randomUUID());
        String etcd = "http://127.0.0.1:" + MachineOptions.freePort();
        start(ETCD.formatted(etcd));
        start(API_SERVER.formatted(etcd, address, port));
        Awaitility.await()
                .atMost(TestServer.WAIT_MAX)
                .pollInterval(Duration.ofSeconds(1))
                .failFast(() -> {
                    assertThat(processes)
                            .as(Files.readString(directory.resolve("log")))
                            .allMatch(Process::isAlive);
                })
                .untilAsserted(() -> run("kubectl get --raw /readyz"));
        start(CONTROLLERS);
    }

    /** Continues in a new namespace, which enforces the strictest Pod Security Standard. */
    void enter(String namespace) throws IOException {
        run("kubectl create namespace " + namespace);
        run("kubectl label ns " + namespace + " pod-security.kubernetes.io/enforce=restricted");
        run("kubectl config set-context --current --namespace " + namespace);
        run("kubectl wait --for=create --timeout=3m configmap/kube-root-ca.crt");
    }

    /** Runs a script with kubectl or helm, which must succeed, and returns its output. */
    String run(String script) throws IOException {
        return Shell.output(
                "env",
                "HOME=" + directory,
                "KUBECONFIG=" + directory.resolve("config"),
                "NO_PROXY=*",
                "sh",
                "-ec",
                script);
    }

    JsonNode get(String resource) throws IOException {
        return Json.MAPPER.readTree(run("kubectl get -o json " + resource));
    }

    /** Returns a value of a Secret, or an empty text. */
    String secret(String name, String key) throws IOException {
        JsonNode value = get("secret " + name).at("/data/" + key);
        return value.isMissingNode() ? "" : new String(value.binaryValue(), StandardCharsets.UTF_8);
    }

    private void start(String command) throws IOException {
        ProcessBuilder builder = new ProcessBuilder(command.strip().split("\\s+"));
        builder.environment().put("NO_PROXY", "*");
        processes.add(
                builder.directory(directory.toFile())
                        .redirectErrorStream(true)
                        .redirectOutput(
                                ProcessBuilder.Redirect.appendTo(directory.resolve("log").toFile()))
                        .start());
    }

    @Override
    public void close() {
        processes.forEach(process -> process.destroyForcibly().onExit().join());
    }
}
