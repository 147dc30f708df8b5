package io.cyxcloud.infra.e2e;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.cyxcloud.events.log.KafkaAccess;
import io.cyxcloud.infra.config.ConfigLoader;
import io.cyxcloud.infra.dev.DevCluster;
import io.cyxcloud.placement.client.ClusterView;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.awaitility.Awaitility;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.testcontainers.containers.GenericContainer;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.http.nio.netty.NettyNioAsyncHttpClient;
import software.amazon.awssdk.http.nio.netty.SdkEventLoopGroup;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3AsyncClient;

/**
 * A whole cluster for tests, on free ports: a real broker in a process of its own, 14 storage
 * nodes, metadata, repair and a gateway in this process. What it stores is in the folder: start
 * another one there after {@link #close} to restart it. With {@code -Pcontainers} all of it is in a
 * container, and tests that stop parts of it are skipped.
 */
public final class TestCluster implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(TestCluster.class);

    /** A lone metadata process that was killed takes half a minute to tell of nodes again. */
    private static final Duration MEMBERSHIP_MAX = Duration.ofSeconds(90);

    /** Of the clients of all tests: one of their own takes two seconds to stop. */
    private static final SdkEventLoopGroup CLIENT_LOOPS = SdkEventLoopGroup.builder().build();

    private final DevCluster cluster;
    private final @Nullable GenericContainer<?> container;
    private final ClusterView view;

    private TestCluster(DevCluster cluster, @Nullable GenericContainer<?> container) {
        this.cluster = cluster;
        this.container = container;
        this.view = new ClusterView(KafkaAccess.of(cluster.ports().bootstrapServers()));
    }

    /** Starts a cluster, and returns when it takes objects. */
    public static TestCluster start(Path folder, String... settings) throws Exception {
        List<String> flags =
                new ArrayList<>(
                        List.of(
                                "dev.dataDir=" + folder,
                                "gateway.port=0",
                                "broker.port=0",
                                "broker.controllerPort=0",
                                "placement.port=0",
                                "dev.nodePort=0",
                                "console.port=0",
                                "dev.console=false",
                                // of the broker, which ends before more would pay
                                "dev.javaFlags=-XX:TieredStopAtLevel=1",
                                "dev.nodeCapacity=4GiB",
                                "ingest.bytesInFlightMax=64MiB"));
        flags.addAll(List.of(settings));
        DevCluster cluster = DevCluster.prepare(new ConfigLoader().flags(flags), LOG::warn);
        if (DevContainer.isWanted()) {
            cluster.close(); // what it settled is in the folder
            return new TestCluster(cluster, DevContainer.start(folder, flags));
        }
        try {
            cluster.start();
            return new TestCluster(cluster, null);
        } catch (Exception e) {
            cluster.close();
            throw e;
        }
    }

    /** The cluster itself: stop and start roles by name, find folders. */
    public DevCluster roles() {
        assumeTrue(container == null, "roles in a container are out of reach");
        return cluster;
    }

    public URI endpoint() {
        return URI.create("http://127.0.0.1:" + cluster.ports().gateway());
    }

    public StaticCredentialsProvider credentials() {
        return StaticCredentialsProvider.create(
                AwsBasicCredentials.create(
                        cluster.credentials().accessKey(), cluster.credentials().secret()));
    }

    /** A client of the AWS SDK on Netty, path style; the caller closes it. */
    public S3AsyncClient client() {
        return client(endpoint());
    }

    /** Of a gateway at another address. */
    public S3AsyncClient client(URI at) {
        return S3AsyncClient.builder()
                .httpClientBuilder(httpClient())
                .endpointOverride(at)
                .region(Region.US_EAST_1)
                .credentialsProvider(credentials())
                .forcePathStyle(true)
                .build();
    }

    /** What clients of the AWS SDK speak HTTP with. */
    static NettyNioAsyncHttpClient.Builder httpClient() {
        return NettyNioAsyncHttpClient.builder().eventLoopGroup(CLIENT_LOOPS);
    }

    /** Whether anything does, on loopback. */
    static boolean listens(int port) {
        try (Socket _ = new Socket(InetAddress.getLoopbackAddress(), port)) {
            return true;
        } catch (IOException e) {
            return false;
        }
    }

    /** Node ids: dc1-n1 and so on. */
    public List<String> nodeNames() {
        return cluster.nodeNames();
    }

    /** Stops a node and does not wait until the others notice. */
    public void stopNode(String name) throws Exception {
        roles().stop(name);
    }

    public void startNode(String name) throws Exception {
        roles().start(name);
    }

    /** Waits until the cluster map has exactly so many healthy nodes. */
    public void awaitHealthy(int count) {
        Awaitility.await("healthy nodes")
                .atMost(MEMBERSHIP_MAX)
                .until(() -> view.map().healthyCount() == count);
    }

    @Override
    public void close() throws IOException {
        view.close();
        if (container == null) {
            cluster.close();
        } else {
            container.stop();
        }
    }
}
