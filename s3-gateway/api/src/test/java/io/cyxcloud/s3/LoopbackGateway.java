package io.cyxcloud.s3;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cyxcloud.ingest.InlineBodies;
import io.cyxcloud.ingest.keys.FileKeyProvider;
import io.cyxcloud.s3.auth.core.Credential;
import io.cyxcloud.s3.config.GatewayConfig;
import io.cyxcloud.s3.dispatch.WriteLimiter;
import io.cyxcloud.s3.http.Probes;
import io.cyxcloud.s3.notification.Listeners;
import io.cyxcloud.s3.policy.core.IdentityPolicies;
import io.cyxcloud.s3.request.ReadThrough;
import io.cyxcloud.s3.request.RequestListener;
import io.cyxcloud.testkit.metadata.InMemoryPlacement;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.awscore.retry.AwsRetryStrategy;
import software.amazon.awssdk.http.SdkHttpMethod;
import software.amazon.awssdk.http.SdkHttpRequest;
import software.amazon.awssdk.http.auth.aws.signer.AwsV4FamilyHttpSigner.AuthLocation;
import software.amazon.awssdk.http.auth.aws.signer.AwsV4HttpSigner;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.S3Exception;

/** A gateway on a loopback port over in-memory storage, with clients for it. */
final class LoopbackGateway implements AutoCloseable {
    static final Credential ROOT = Credential.root("CYXKEY", "secret", "root", "root");
    private static final HttpClient HTTP =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    private final InMemoryPlacement placement = new InMemoryPlacement();
    private final MemoryCredentials credentials = new MemoryCredentials(ROOT);
    private final List<S3Client> clients = new ArrayList<>();
    private final S3Gateway gateway;
    private final URI endpoint;
    private final S3Client s3;

    LoopbackGateway(Path directory) throws IOException {
        this(directory, Probes.NONE);
    }

    LoopbackGateway(Path directory, Probes probes) throws IOException {
        this(directory, probes, UnaryOperator.identity(), _ -> {});
    }

    LoopbackGateway(
            Path directory,
            Probes probes,
            UnaryOperator<GatewayConfig> settings,
            RequestListener listener)
            throws IOException {
        MemoryStreams streams = new MemoryStreams();
        InlineBodies inline = new InlineBodies(FileKeyProvider.open(directory.resolve("kek")));
        gateway =
                S3Gateway.start(
                        settings.apply(GatewayConfig.of("127.0.0.1", 0, ROOT)),
                        credentials,
                        placement.metadata(),
                        streams,
                        streams,
                        inline,
                        null,
                        listener,
                        null,
                        probes,
                        WriteLimiter.NONE,
                        ReadThrough.NONE);
        endpoint = URI.create("http://127.0.0.1:" + gateway.port());
        s3 = client(ROOT);
    }

    /**
     * Adds a tenant whose access key is its name. Returns a client that is closed with the gateway.
     */
    S3Client addUser(String name, String ownerId) {
        Credential user = Credential.user(name, "secret", ownerId, name, name);
        credentials.put(user);
        return client(user);
    }

    /** Makes a user a member of an account. */
    void setAccount(String user, String account) {
        credentials.put(credentials.find(user).orElseThrow().inAccount(account));
    }

    /** Replaces the identity policies of a user. */
    void setPolicies(String user, IdentityPolicies policies) {
        credentials.put(credentials.find(user).orElseThrow().with(policies));
    }

    Listeners listeners() {
        return gateway.listeners();
    }

    int requestsInFlight() {
        return gateway.requestsInFlight();
    }

    MemoryCredentials credentials() {
        return credentials;
    }

    void enableObjectLock(String bucket) {
        s3.putBucketVersioning(
                b -> b.bucket(bucket).versioningConfiguration(v -> v.status("Enabled")));
        s3.putObjectLockConfiguration(
                b -> b.bucket(bucket).objectLockConfiguration(c -> c.objectLockEnabled("Enabled")));
    }

    /** Returns the metadata service, for changes that bypass this gateway. */
    InMemoryPlacement placement() {
        return placement;
    }

    private S3Client client(Credential key) {
        S3Client client =
                S3Client.builder()
                        .endpointOverride(endpoint)
                        .region(Region.US_EAST_1)
                        .forcePathStyle(true)
                        .overrideConfiguration(o -> o.retryStrategy(AwsRetryStrategy.doNotRetry()))
                        .credentialsProvider(
                                StaticCredentialsProvider.create(
                                        AwsBasicCredentials.create(
                                                key.accessKey(), key.secretKey())))
                        .build();
        clients.add(client);
        return client;
    }

    /** Returns a client that signs with the root key. */
    S3Client client() {
        return s3;
    }

    URI url(String target) {
        return endpoint.resolve(target);
    }

    /** Returns a presigned PUT URL with arbitrary query parameters and signed headers. */
    URI presignPut(String path, Consumer<SdkHttpRequest.Builder> members) {
        SdkHttpRequest.Builder request =
                SdkHttpRequest.builder().method(SdkHttpMethod.PUT).uri(endpoint.resolve(path));
        members.accept(request);
        return presign(request.build());
    }

    /** Returns the URL of a request, presigned with the root key. */
    static URI presign(SdkHttpRequest request) {
        return presign(request, ROOT);
    }

    static URI presign(SdkHttpRequest request, Credential key) {
        return AwsV4HttpSigner.create()
                .sign(r ->
                        r.identity(AwsBasicCredentials.create(key.accessKey(), key.secretKey()))
                                .request(request)
                                .putProperty(AwsV4HttpSigner.SERVICE_SIGNING_NAME, "s3")
                                .putProperty(AwsV4HttpSigner.REGION_NAME, "us-east-1")
                                .putProperty(
                                        AwsV4HttpSigner.AUTH_LOCATION, AuthLocation.QUERY_STRING)
                                .putProperty(AwsV4HttpSigner.PAYLOAD_SIGNING_ENABLED, false)
                                .putProperty(
                                        AwsV4HttpSigner.EXPIRATION_DURATION,
                                        Duration.ofMinutes(10)))
                .request()
                .getUri();
    }

    /**
     * Sends a request that is signed with the root key.
     *
     * @param headers lower-case names and their values, alternating
     */
    HttpResponse<String> sendSigned(String method, String target, String body, String... headers)
            throws IOException, InterruptedException {
        Map<String, String> signed = new TreeMap<>(Map.of("host", endpoint.getAuthority()));
        for (int i = 0; i < headers.length; i += 2) {
            signed.put(headers[i], headers[i + 1]);
        }
        ProbedGateway.sign(method, target, signed, System.currentTimeMillis(), ROOT);
        signed.remove("host");
        HttpRequest.Builder request = HttpRequest.newBuilder(url(target));
        signed.forEach(request::header);
        return send(request.method(method, HttpRequest.BodyPublishers.ofString(body)).build());
    }

    static HttpResponse<String> send(HttpRequest request) throws IOException, InterruptedException {
        return HTTP.send(request, BodyHandlers.ofString());
    }

    static void denied(ThrowingCallable call) {
        rejected(403, "AccessDenied", call);
    }

    static void rejected(int status, String code, ThrowingCallable call) {
        assertThatThrownBy(call)
                .isInstanceOfSatisfying(
                        S3Exception.class,
                        e -> {
                            assertThat(e.statusCode()).isEqualTo(status);
                            assertThat(e.awsErrorDetails().errorCode()).isEqualTo(code);
                        });
    }

    @Override
    public void close() {
        clients.forEach(S3Client::close);
        gateway.close();
    }
}
