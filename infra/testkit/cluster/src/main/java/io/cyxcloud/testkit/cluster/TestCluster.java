package io.cyxcloud.testkit.cluster;

import io.cyxcloud.events.log.KafkaAccess;
import io.cyxcloud.placement.client.ClusterView;
import io.cyxcloud.runtime.config.ConfigLoader;
import io.cyxcloud.runtime.log.BrokerLink;
import io.cyxcloud.runtime.pki.RootCredentials;
import io.cyxcloud.runtime.pki.SecretsDirectory;
import io.cyxcloud.shardstore.protocol.PeerRole;
import java.io.Closeable;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.awaitility.Awaitility;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.http.nio.netty.NettyNioAsyncHttpClient;
import software.amazon.awssdk.http.nio.netty.SdkEventLoopGroup;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3AsyncClient;

/**
 * A running cluster for tests, on free ports: normally a {@link MachineCluster}, otherwise {@link
 * SeparateRoles}. To restart it, close it and start another one in the same directory.
 */
public abstract sealed class TestCluster implements Closeable
        permits MachineCluster, SeparateRoles {

    /** After a kill, a single metadata process takes half a minute to publish membership again. */
    private static final Duration MEMBERSHIP_TIMEOUT = Duration.ofSeconds(90);

    /**
     * Shared by all test clients, because a separate event loop group takes two seconds to stop.
     * With several threads, the connection pool of SDK 2.59.7 can lose a request.
     */
    private static final SdkEventLoopGroup CLIENT_LOOPS =
            SdkEventLoopGroup.builder().numberOfThreads(1).build();

    private final Path directory;

    TestCluster(Path directory) {
        this.directory = directory;
    }

    /** Returns the settings of all test clusters, overridden by KEY=VALUE pairs. */
    static ConfigLoader settings(String... overrides) {
        return new ConfigLoader()
                .flags(
                        List.of(
                                "disk.capacity=4GiB",
                                "kafka.waitMax=3m",
                                // Features must work across partitions, although a server starts
                                // with one.
                                "kafka.partitions=4",
                                // Bodies stay where a test put them, unless it deletes from a pack.
                                "ingest.packAfter=1d",
                                // The only shards are those that a test writes.
                                "log.checkpoints=false",
                                "ingest.packEvery=2s",
                                "ingest.bytesInFlightMax=64MiB"))
                .flags(List.of(overrides));
    }

    /** Returns the directory with the cluster's log, state and shards. */
    public Path directory() {
        return directory;
    }

    /** Returns the argument with which a command selects this cluster. */
    public abstract String option();

    /** Returns new settings with which a process of this role connects. */
    public abstract ConfigLoader configuration(PeerRole role);

    public abstract URI endpoint();

    public abstract SecretsDirectory secrets();

    public abstract List<String> diskNames();

    /** Returns the directory of a disk's shards. */
    public abstract Path diskDirectory(String name);

    /** Returns the connection settings for the brokers, with the operator's permissions. */
    public KafkaAccess kafka() {
        return BrokerLink.access(configuration(PeerRole.OPERATOR).load().kafka());
    }

    public RootCredentials root() {
        return RootCredentials.read(secrets().credentials());
    }

    public StaticCredentialsProvider credentials() {
        RootCredentials root = root();
        return StaticCredentialsProvider.create(
                AwsBasicCredentials.create(root.accessKey(), root.secret()));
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
        return isListening(InetAddress.getLoopbackAddress().getHostAddress(), port);
    }

    static boolean isListening(String host, int port) {
        try (Socket _ = new Socket(host, port)) {
            return true;
        } catch (IOException e) {
            return false;
        }
    }

    /** Waits until the cluster map has exactly {@code count} healthy disks. */
    public void awaitHealthy(int count) {
        try (ClusterView view = new ClusterView(kafka())) {
            Awaitility.await("healthy disks")
                    .atMost(MEMBERSHIP_TIMEOUT)
                    .until(() -> view.map().healthyCount() == count);
        }
    }
}
