package io.cyxcloud.s3;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cyxcloud.events.bucket.BucketCommand;
import io.cyxcloud.events.bucket.BucketSetting;
import io.cyxcloud.events.checksum.MessageDigests;
import io.cyxcloud.events.value.BucketId;
import io.cyxcloud.events.value.Bytes;
import io.cyxcloud.events.value.CommandId;
import io.cyxcloud.events.value.RequestOrigin;
import io.cyxcloud.placement.api.Metadata;
import io.cyxcloud.s3.dispatch.S3Dispatcher;
import io.cyxcloud.s3.protocol.core.Addressing;
import io.cyxcloud.s3.protocol.core.Headers;
import io.cyxcloud.s3.protocol.core.Peer;
import io.cyxcloud.s3.protocol.core.RequestHead;
import io.cyxcloud.s3.protocol.core.S3Error;
import io.cyxcloud.s3.protocol.core.S3Exception;
import io.cyxcloud.s3.request.Reply;
import io.cyxcloud.s3.request.RequestContext;
import io.cyxcloud.testkit.metadata.InMemoryPlacement;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Counts the policy evaluations of each kind of request. The sender is not the bucket's owner. */
class PolicyEvaluationCountTest {
    private static final String POLICY =
            """
            {"Statement": [{"Effect": "Allow", "Principal": "*", "Action": "s3:*",
              "Resource": ["arn:aws:s3:::open", "arn:aws:s3:::open/k*"]}]}
            """;

    private final InMemoryPlacement placement = new InMemoryPlacement();
    private final Metadata otherGateway = placement.metadata();
    private S3Dispatcher gateway;
    private S3Dispatcher otherDispatcher;
    private RequestContext context = new RequestContext("id");

    @BeforeEach
    void start(@TempDir Path directory) throws IOException {
        Addressing addressing = new Addressing(List.of("localhost"), List.of());
        Path masterKey = directory.resolve("kek");
        gateway =
                TestGateways.dispatcher(
                        addressing, MemoryBackend.of(placement.metadata(), masterKey, false));
        otherDispatcher =
                TestGateways.dispatcher(
                        addressing, MemoryBackend.of(otherGateway, masterKey, false));
        createBucket(POLICY);
        evaluations("PUT", "/open/k");
    }

    @Test
    void aWriteOrListingIsEvaluatedOnce() throws IOException {
        assertThat(evaluations("PUT", "/open/k")).isEqualTo(1);
        assertThat(evaluations("GET", "/open?list-type=2&fetch-owner=true")).isEqualTo(1);
        assertThat(evaluations("GET", "/open?versioning")).isEqualTo(1);
        assertThat(evaluations("DELETE", "/open/k")).isEqualTo(1);
    }

    @Test
    void aReadIsEvaluatedBeforeAndAfterTheLookup() throws IOException {
        assertThat(evaluations("GET", "/open/k")).isEqualTo(2);
        assertThat(evaluations("HEAD", "/open/k")).isEqualTo(2);
    }

    @Test
    void aCopyIsEvaluatedAsAWriteAndARead() throws IOException {
        Map<String, String> headers =
                new TreeMap<>(Map.of("host", "localhost", "x-amz-copy-source", "open/k"));
        ProbedGateway.sign(
                "PUT", "/open/k2", headers, System.currentTimeMillis(), MemoryBackend.USER);
        assertThat(evaluations(gateway, "PUT", "/open/k2", headers, "")).isEqualTo(3);
    }

    @Test
    void eachKeyOfDeleteObjectsIsEvaluatedOnce() throws IOException {
        String body = "<Delete>" + "<Object><Key>k</Key></Object>".repeat(5) + "</Delete>";
        String md5 =
                Base64.getEncoder()
                        .encodeToString(MessageDigests.md5().digest(body.getBytes(UTF_8)));
        Map<String, String> headers = Map.of("host", "localhost", "content-md5", md5);
        assertThat(evaluations(gateway, "POST", "/open?delete", headers, body)).isEqualTo(5);
    }

    @Test
    void deleteObjectsReportsEachKeyOfSeveralBatches() throws IOException {
        String objects =
                "<Object><Key>denied</Key></Object><Object><Key>k</Key><ETag>x</ETag></Object><Object><Key>k2</Key></Object>";
        String body = "<Delete>" + objects.repeat(100) + "</Delete>";
        String md5 =
                Base64.getEncoder()
                        .encodeToString(MessageDigests.md5().digest(body.getBytes(UTF_8)));
        var head =
                RequestHead.of(
                        "POST",
                        "/open?delete",
                        Headers.of(Map.of("host", "localhost", "content-md5", md5)));
        var reply =
                (Reply.Document)
                        gateway.dispatch(
                                head,
                                MemoryBackend.body(body),
                                new Peer("10.0.0.1", true),
                                context);
        assertThat(reply.text().replaceAll("<Message>.*?</Message>|<.*?>|\\s", ""))
                .isEqualTo("deniedAccessDeniedkPreconditionFailedk2".repeat(100));
    }

    @Test
    void aDeniedRequestIsEvaluatedOnce() {
        assertDenied("PUT", "/open/other");
        assertThat(context.policyEvaluations()).isEqualTo(1);
    }

    /**
     * The gateway still caches the first bucket and its policy, and the lookup follows the name.
     */
    @Test
    void aReadThatReachesARecreatedBucketIsEvaluatedAgain() throws IOException {
        evaluations("DELETE", "/open/k");
        otherGateway.deleteBucket("open", RequestOrigin.UNKNOWN);
        createBucket(POLICY.replace("s3:*", "s3:PutObject"));
        evaluations(otherDispatcher, "PUT", "/open/k", Map.of("host", "localhost"), "secret");
        assertDenied("GET", "/open/k");
    }

    private void createBucket(String policy) {
        BucketId bucket = new BucketId(UUID.randomUUID());
        otherGateway.execute(new BucketCommand.CreateBucket(command(), "open", bucket, "o", "", 0));
        Bytes document = Bytes.copyOf(policy.getBytes(UTF_8));
        otherGateway.execute(
                new BucketCommand.ConfigureBucket(
                        command(), "open", BucketSetting.POLICY, document, 0, bucket));
    }

    private static CommandId command() {
        return new CommandId(UUID.randomUUID());
    }

    private void assertDenied(String method, String target) {
        assertThatThrownBy(() -> evaluations(method, target))
                .isInstanceOfSatisfying(
                        S3Exception.class,
                        e -> assertThat(e.error()).isEqualTo(S3Error.ACCESS_DENIED));
    }

    private int evaluations(String method, String target) throws IOException {
        return evaluations(gateway, method, target, Map.of("host", "localhost"), "");
    }

    private int evaluations(
            S3Dispatcher dispatcher,
            String method,
            String target,
            Map<String, String> headers,
            String body)
            throws IOException {
        context = new RequestContext("id");
        RequestHead head = RequestHead.of(method, target, Headers.of(headers));
        var reply =
                dispatcher.dispatch(
                        head, MemoryBackend.body(body), new Peer("10.0.0.1", true), context);
        assertThat(reply.status()).isBetween(200, 204);
        return context.policyEvaluations();
    }
}
