package io.cyxcloud.testkit.cluster;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.cyxcloud.cli.dev.DevCluster;
import io.cyxcloud.cli.dev.DevPorts;
import io.cyxcloud.events.log.KafkaAccess;
import io.cyxcloud.placement.client.ClusterView;
import io.cyxcloud.server.broker.BrokerLink;
import io.cyxcloud.server.config.ConfigLoader;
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
 * A complete cluster for tests, on free ports. A real broker runs in a child process; 14 storage
 * nodes, metadata, repair and a gateway run in this process. To restart it, {@link #close} it and
 * start another one in the same directory. With {@code -Pcontainers} the whole cluster runs in a
 * container, and tests that stop individual roles are skipped.
 */
public final class TestCluster implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(TestCluster.class);

    /** After a kill, a single metadata process takes half a minute to publish membership again. */
    private static final Duration MEMBERSHIP_TIMEOUT = Duration.ofSeconds(90);

    /**
     * Shared by all test clients, because a separate event loop group takes two seconds to stop.
     * With several threads, the connection pool of SDK 2.59.7 can lose a request.
     */
    private static final SdkEventLoopGroup CLIENT_LOOPS =
            SdkEventLoopGroup.builder().numberOfThreads(1).build();

    private static final List<String> PORT_KEYS =
            List.of("gateway.port", "broker.port", "broker.controllerPort", "placement.port");
    private static final int NODE_PORT_COUNT = 20;

    private final Path directory;
    private final DevCluster cluster;
    private final @Nullable GenericContainer<?> container;
    private final ClusterView view;

    private TestCluster(
            Path directory, DevCluster cluster, @Nullable GenericContainer<?> container) {
        this.directory = directory;
        this.cluster = cluster;
        this.container = container;
        this.view = new ClusterView(kafka());
    }

    /** Starts a cluster and returns once it accepts writes. */
    public static TestCluster start(Path directory, String... settings) throws Exception {
        List<String> flags =
                new ArrayList<>(
                        List.of(
                                "dev.dataDir=" + directory,
                                "gateway.port=0",
                                "broker.port=0",
                                "broker.controllerPort=0",
                                "placement.port=0",
                                "dev.nodePort=0",
                                "console.port=0",
                                "dev.console=false",
                                // The broker does not live long enough for optimizing compilation
                                // to pay off.
                                "dev.javaFlags=-XX:TieredStopAtLevel=1",
                                "dev.nodeCapacity=4GiB",
                                // Bodies stay where a test put them, unless it deletes from a pack.
                                "ingest.packAfter=1d",
                                // The only shards are those that a test writes.
                                "log.checkpoints=false",
                                "ingest.packEvery=2s",
                                "ingest.bytesInFlightMax=64MiB"));
        if (DevPorts.read(directory).isEmpty()) { // A restart uses the saved ports.
            for (String key : PORT_KEYS) {
                flags.add(key + "=" + TestPorts.next());
            }
            flags.add("dev.nodePort=" + TestPorts.next(NODE_PORT_COUNT));
        }
        flags.addAll(List.of(settings));
        DevCluster cluster = DevCluster.prepare(new ConfigLoader().flags(flags), LOG::warn);
        if (DevContainer.isEnabled()) {
            cluster.close(); // The assigned ports are saved in the directory.
            return new TestCluster(directory, cluster, DevContainer.start(directory, flags));
        }
        try {
            cluster.start();
            return new TestCluster(directory, cluster, null);
        } catch (Exception e) {
            cluster.close();
            throw e;
        }
    }

    /**
     * Returns the underlying cluster, for stopping and starting roles and finding their
     * directories.
     */
    public DevCluster roles() {
        assumeTrue(container == null, "roles in a container cannot be controlled");
        return cluster;
    }

    /** Returns the cluster's data directory, which commands take as {@code --data}. */
    public Path directory() {
        return directory;
    }

    /** Returns the connection settings for the brokers, with the operator's permissions. */
    public KafkaAccess kafka() {
        return BrokerLink.access(cluster.operatorConfig().load().kafka());
    }

    public URI endpoint() {
        return URI.create("http://127.0.0.1:" + cluster.ports().gateway());
    }

    public StaticCredentialsProvider credentials() {
        return StaticCredentialsProvider.create(
                AwsBasicCredentials.create(
                        cluster.credentials().accessKey(), cluster.credentials().secret()));
    }

    /** Returns a path-style AWS SDK client on Netty. The caller must close it. */
    public S3AsyncClient client() {
        return client(endpoint());
    }

    /** Returns a client for a gateway at another address. */
    public S3AsyncClient client(URI at) {
        return S3AsyncClient.builder()
                .httpClientBuilder(httpClient())
                .endpointOverride(at)
                .region(Region.US_EAST_1)
                .credentialsProvider(credentials())
                .forcePathStyle(true)
                .build();
    }

    /** Returns the HTTP client builder for AWS SDK clients. */
    public static NettyNioAsyncHttpClient.Builder httpClient() {
        return NettyNioAsyncHttpClient.builder().eventLoopGroup(CLIENT_LOOPS);
    }

    /** Returns whether a loopback port accepts connections. */
    public static boolean isListening(int port) {
        try (Socket _ = new Socket(InetAddress.getLoopbackAddress(), port)) {
            return true;
        } catch (IOException e) {
            return false;
        }
    }

    /** Returns the node ids, such as dc1-n1. */
    public List<String> nodeNames() {
        return cluster.nodeNames();
    }

    /** Stops a node without waiting for the cluster to detect it. */
    public void stopNode(String name) throws Exception {
        roles().stop(name);
    }

    public void startNode(String name) throws Exception {
        roles().start(name);
    }

    /** Waits until the cluster map has exactly {@code count} healthy nodes. */
    public void awaitHealthy(int count) {
        Awaitility.await("healthy nodes")
                .atMost(MEMBERSHIP_TIMEOUT)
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
