package io.cyxcloud.s3;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cyxcloud.events.access.AccessRecord;
import io.cyxcloud.ingest.InlineBodies;
import io.cyxcloud.ingest.keys.FileKeyProvider;
import io.cyxcloud.s3.auth.core.Credential;
import io.cyxcloud.s3.auth.core.RootOnly;
import io.cyxcloud.s3.config.GatewayConfig;
import io.cyxcloud.testkit.metadata.InMemoryPlacement;
import java.net.HttpURLConnection;
import java.net.URI;
import java.net.http.HttpRequest;
import java.nio.file.Path;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.NoSuchKeyException;
import software.amazon.awssdk.services.s3.model.ObjectIdentifier;

/** Tests the access records that a gateway reports, over real sockets. */
class RequestListenerTest {
    private static final Credential ROOT = Credential.root("CYXKEY", "cyx/secret+", "root", "root");
    private static final int SIZE = 100_000;
    private static final String BUCKET = "bucket";

    @TempDir Path dir;
    private final BlockingQueue<AccessRecord> records = new LinkedBlockingQueue<>();

    @SuppressWarnings("NullAway.Init")
    private S3Gateway gateway;

    @SuppressWarnings("NullAway.Init")
    private S3Client s3;

    @BeforeEach
    void start() throws Exception {
        MemoryStreams streams = new MemoryStreams();
        gateway =
                TestGateways.start(
                        GatewayConfig.of("127.0.0.1", 0, ROOT),
                        new RootOnly(ROOT),
                        new InMemoryPlacement().metadata(),
                        streams,
                        streams,
                        new InlineBodies(FileKeyProvider.open(dir.resolve("kek"))),
                        records::add);
        s3 =
                S3Client.builder()
                        .endpointOverride(URI.create("http://127.0.0.1:" + gateway.port()))
                        .region(Region.US_EAST_1)
                        .forcePathStyle(true)
                        .credentialsProvider(
                                StaticCredentialsProvider.create(
                                        AwsBasicCredentials.create(
                                                ROOT.accessKey(), ROOT.secretKey())))
                        .build();
        s3.createBucket(b -> b.bucket(BUCKET));
        assertThat(next().operation()).isEqualTo("create_bucket");
    }

    @AfterEach
    void stop() {
        s3.close();
        gateway.close();
    }

    @Test
    void reportsSuccessfulRequestsWithByteCounts() throws InterruptedException {
        s3.putObject(b -> b.bucket(BUCKET).key("k"), RequestBody.fromBytes(new byte[SIZE]));
        AccessRecord put = next();
        assertThat(put.operation()).isEqualTo("put_object");
        assertThat(put.status()).isEqualTo(200);
        assertThat(put.bytesIn()).isGreaterThanOrEqualTo(SIZE);
        assertThat(put.durationUs()).isPositive();
        s3.getObjectAsBytes(b -> b.bucket(BUCKET).key("k"));
        AccessRecord get = next();
        assertThat(get.operation()).isEqualTo("get_object");
        assertThat(get.bytesOut()).isEqualTo(SIZE);
        assertThat(get.errorCode()).isEmpty();
        assertThat(get.requester()).isEqualTo("root");
        assertThat(get.responseIncomplete()).isFalse();
    }

    @Test
    void reportsRejectionsWithErrorCode() throws Exception {
        assertThatThrownBy(() -> s3.getObjectAsBytes(b -> b.bucket(BUCKET).key("none")))
                .isInstanceOf(NoSuchKeyException.class);
        AccessRecord missing = next();
        assertThat(missing.operation()).isEqualTo("get_object");
        assertThat(missing.errorCode()).isEqualTo("NoSuchKey");
        assertThat(missing.status()).isEqualTo(404);
        HttpURLConnection unknown =
                (HttpURLConnection)
                        URI.create("http://127.0.0.1:" + gateway.port() + "/" + BUCKET + "?torrent")
                                .toURL()
                                .openConnection();
        unknown.setRequestMethod("DELETE");
        assertThat(unknown.getResponseCode()).isEqualTo(501);
        AccessRecord rejected = next();
        assertThat(rejected.operation()).isEmpty();
        assertThat(rejected.bucket()).isEqualTo(BUCKET);
        assertThat(rejected.requester()).isEmpty();
        assertThat(rejected.errorCode()).isEqualTo("NotImplemented");
    }

    @Test
    void recordsTheCauseOfADenialButDoesNotSendIt() throws Exception {
        s3.putObject(b -> b.bucket(BUCKET).key("k").tagging("a=b"), RequestBody.empty());
        assertThat(next().denial()).isEmpty();
        String policy =
                """
                {"Statement": [
                  {"Effect": "Deny", "Principal": "*", "Action": "s3:DeleteObject",
                   "Resource": "arn:aws:s3:::bucket/*"},
                  {"Sid": "Tagged", "Effect": "Deny", "Principal": "*", "Action": "s3:GetObject",
                   "Resource": "arn:aws:s3:::bucket/*",
                   "Condition": {"StringEquals": {"s3:ExistingObjectTag/a": "b"}}}]}
                """;
        s3.putBucketPolicy(b -> b.bucket(BUCKET).policy(policy));
        assertThat(next().user()).isEqualTo("root");

        assertThatThrownBy(() -> s3.getObjectAsBytes(b -> b.bucket(BUCKET).key("k")))
                .hasMessageNotContaining("Tagged");
        assertThat(next().denial())
                .isEqualTo(
                        "Statement 2 (Tagged) of the bucket policy denies it. Needs s3:GetObject on arn:aws:s3:::bucket/k");

        var key = ObjectIdentifier.builder().key("k").build();
        s3.deleteObjects(b -> b.bucket(BUCKET).delete(d -> d.objects(key)));
        AccessRecord bulk = next();
        assertThat(bulk.denial()).startsWith("Statement 1 of the bucket policy");
        assertThat(bulk.hasFailed()).isTrue();

        assertThatThrownBy(() ->
                        s3.headBucket(b -> b.bucket(BUCKET).expectedBucketOwner("111111111111")))
                .hasMessageContaining("403");
        assertThat(next().denial()).contains("another bucket owner");

        URI listing = URI.create("http://127.0.0.1:" + gateway.port() + "/" + BUCKET);
        assertThat(LoopbackGateway.send(HttpRequest.newBuilder(listing).build()).body())
                .contains("AccessDenied")
                .doesNotContain("policy");
        AccessRecord anonymous = next();
        assertThat(anonymous.user()).isEqualTo("anonymous");
        assertThat(anonymous.denial()).startsWith("No policy allows it. Needs s3:ListBucket");
    }

    private AccessRecord next() throws InterruptedException {
        AccessRecord report = records.poll(30, TimeUnit.SECONDS);
        assertThat(report).isNotNull();
        return report;
    }
}
