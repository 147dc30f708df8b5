package io.cyxcloud.s3;

import static io.cyxcloud.s3.LoopbackGateway.rejected;
import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.s3.http.Probes;
import io.cyxcloud.s3.policy.core.AccountId;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.http.ContentStreamProvider;
import software.amazon.awssdk.http.SdkHttpMethod;
import software.amazon.awssdk.http.SdkHttpRequest;
import software.amazon.awssdk.http.auth.aws.signer.AwsV4HttpSigner;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.Tag;

/** S3 Control's tagging calls, and the other bucket settings that Terraform uses. */
class ResourceTagsIT {
    private static final String ANN = "a".repeat(64);
    private static final String TAGS = "/v20180820/tags/arn%3Aaws%3As3%3A%3A%3Atagged";

    private LoopbackGateway gateway;
    private S3Client s3;

    @BeforeEach
    void start(@TempDir Path directory) throws IOException {
        gateway = new LoopbackGateway(directory);
        s3 = gateway.addUser("ann", ANN);
        Tag tag = Tag.builder().key("a").value("1").build();
        assertThat(
                        s3.createBucket(b ->
                                        b.bucket("tagged")
                                                .createBucketConfiguration(c -> c.tags(tag)))
                                .bucketArn())
                .isEqualTo("arn:aws:s3:::tagged");
    }

    @AfterEach
    void stop() {
        gateway.close();
    }

    @Test
    void slowDownSaysWhenToRetry(@TempDir Path directory) throws IOException {
        gateway.close();
        gateway =
                new LoopbackGateway(
                        directory,
                        Probes.NONE,
                        config -> ConfigChanges.apply(config, Map.of("requestsPerSecondMax", 1)),
                        _ -> {});
        s3 = gateway.addUser("ann", ANN);
        assertThat(
                        Stream.generate(() -> control("ann", "GET", TAGS, ""))
                                .limit(1_000)
                                .filter(response -> response.contains("SlowDown"))
                                .findFirst()
                                .orElseThrow())
                .contains("x-amz-retry-after: 1000");
    }

    /** Sends a request with the account id in its host name, and returns the whole response. */
    private String control(String user, String method, String target, String body) {
        String account = AccountId.of(ANN);
        SdkHttpRequest request =
                SdkHttpRequest.builder()
                        .method(SdkHttpMethod.fromValue(method))
                        .uri(URI.create("http://" + account + ".localhost" + target))
                        .putHeader("x-amz-account-id", account)
                        .putHeader("Content-Length", Integer.toString(body.length()))
                        .build();
        SdkHttpRequest signed =
                AwsV4HttpSigner.create()
                        .sign(r ->
                                r.identity(AwsBasicCredentials.create(user, "secret"))
                                        .request(request)
                                        .payload(ContentStreamProvider.fromUtf8String(body))
                                        .putProperty(AwsV4HttpSigner.SERVICE_SIGNING_NAME, "s3")
                                        .putProperty(AwsV4HttpSigner.REGION_NAME, "us-east-1")
                                        .putProperty(AwsV4HttpSigner.DOUBLE_URL_ENCODE, false))
                        .request();
        StringBuilder text = new StringBuilder(method + " " + target + " HTTP/1.1\r\n");
        signed.forEachHeader(
                (name, values) -> text.append(name + ": " + values.getFirst() + "\r\n"));
        text.append("Connection: close\r\n\r\n").append(body);
        URI endpoint = gateway.url("/");
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), endpoint.getPort())) {
            socket.setSoTimeout(60_000);
            socket.getOutputStream().write(text.toString().getBytes(StandardCharsets.UTF_8));
            return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private String tag(String user, Stream<String> keys) {
        String tags =
                keys.map(key -> "<Tag><Key>" + key + "</Key><Value>v</Value></Tag>")
                        .collect(Collectors.joining());
        return control(
                user,
                "POST",
                TAGS,
                "<TagResourceRequest><Tags>" + tags + "</Tags></TagResourceRequest>");
    }

    private List<String> stored() {
        return s3.getBucketTagging(b -> b.bucket("tagged")).tagSet().stream()
                .map(tag -> tag.key() + "=" + tag.value())
                .toList();
    }

    @Test
    void tagsAreListedAddedAndRemovedByKey() {
        assertThat(control("ann", "GET", TAGS, ""))
                .contains(
                        "<Tags><Tag><Key>a</Key><Value>1</Value></Tag></Tags></ListTagsForResourceResult>");
        assertThat(tag("ann", Stream.of("b", "c"))).startsWith("HTTP/1.1 204");
        assertThat(stored()).containsExactly("a=1", "b=v", "c=v");
        assertThat(control("ann", "DELETE", TAGS + "?tagKeys=a&tagKeys=c&tagKeys=x", ""))
                .startsWith("HTTP/1.1 204");
        assertThat(stored()).containsExactly("b=v");
        assertThat(tag("ann", IntStream.range(0, 50).mapToObj(i -> "n" + i)))
                .contains("TooManyTags");
        assertThat(tag("ann", Stream.of("aws:x"))).contains("InvalidTag");

        assertThat(control("ann", "DELETE", TAGS + "?tagKeys=b", "")).startsWith("HTTP/1.1 204");
        assertThat(control("ann", "GET", TAGS, "")).contains("<Tags></Tags>");
        rejected(404, "NoSuchTagSet", this::stored);
    }

    @Test
    void concurrentChangesAreAllKept() {
        assertThat(
                        IntStream.range(0, 8)
                                .boxed()
                                .gather(
                                        Gatherers.mapConcurrent(
                                                8, i -> tag("ann", Stream.of("n" + i)))))
                .allMatch(response -> response.startsWith("HTTP/1.1 204"));
        assertThat(stored()).hasSize(9);
    }

    @Test
    void eachCallNeedsItsOwnAction() {
        gateway.addUser("ben", "b".repeat(64));
        assertThat(control("ben", "GET", TAGS, ""))
                .contains("<ErrorResponse><Error><Code>AccessDenied</Code>");
        String policy =
                """
                {"Statement": {"Effect": "Allow", "Principal": "*", "Resource": "arn:aws:s3:::tagged",
                 "Action": ["s3:ListTagsForResource", "s3:TagResource"]}}
                """;
        s3.putBucketPolicy(b -> b.bucket("tagged").policy(policy));
        assertThat(control("ben", "GET", TAGS, "")).startsWith("HTTP/1.1 200");
        assertThat(tag("ben", Stream.of("b"))).startsWith("HTTP/1.1 204");
        assertThat(control("ben", "DELETE", TAGS + "?tagKeys=a", "")).startsWith("HTTP/1.1 403");
    }

    @Test
    void conditionsSeeTheKeysThatAreSetOrRemoved() {
        gateway.addUser("ben", "b".repeat(64));
        String policy =
                """
                {"Statement": {"Effect": "Allow", "Principal": "*", "Resource": "arn:aws:s3:::tagged",
                 "Action": ["s3:TagResource", "s3:UntagResource"],
                 "Condition": {"ForAllValues:StringEquals": {"aws:TagKeys": "b"}}}}
                """;
        s3.putBucketPolicy(b -> b.bucket("tagged").policy(policy));
        assertThat(tag("ben", Stream.of("b"))).startsWith("HTTP/1.1 204");
        assertThat(tag("ben", Stream.of("b", "c"))).startsWith("HTTP/1.1 403");
        assertThat(control("ben", "DELETE", TAGS + "?tagKeys=b&tagKeys=a", ""))
                .startsWith("HTTP/1.1 403");
        assertThat(control("ben", "DELETE", TAGS + "?tagKeys=b", "")).startsWith("HTTP/1.1 204");
        assertThat(stored()).containsExactly("a=1");
    }

    @Test
    void otherResourcesAndOperationsAreRejected() {
        assertThat(control("ann", "GET", TAGS + "-not", ""))
                .startsWith("HTTP/1.1 404")
                .contains("NoSuchResource");
        assertThat(control("ann", "GET", "/v20180820/accesspoint", "")).startsWith("HTTP/1.1 501");
        assertThat(control("ann", "PUT", TAGS, "")).startsWith("HTTP/1.1 501");
        assertThat(control("ann", "DELETE", TAGS, "")).startsWith("HTTP/1.1 400");
    }

    @Test
    void abacStaysDisabled() {
        s3.putBucketAbac(b -> b.bucket("tagged").abacStatus(s -> s.status("Disabled")));
        rejected(
                501,
                "NotImplemented",
                () ->
                        s3.putBucketAbac(
                                b -> b.bucket("tagged").abacStatus(s -> s.status("Enabled"))));
        assertThat(s3.getBucketAbac(b -> b.bucket("tagged")).abacStatus().statusAsString())
                .isEqualTo("Disabled");
    }

    @Test
    void onlyAnAccountCreatesNamesInItsNamespace() {
        String name = "logs-" + AccountId.of(ANN) + "-us-east-1-an";
        S3Client ben = gateway.addUser("ben", "b".repeat(64));
        for (String namespace : List.of("global", "account-regional")) {
            rejected(
                    400,
                    "InvalidBucketNamespace",
                    () -> ben.createBucket(b -> b.bucket(name).bucketNamespace(namespace)));
        }
        s3.createBucket(b -> b.bucket(name).bucketNamespace("account-regional"));
        s3.createBucket(b -> b.bucket("plain").bucketNamespace("global"));
    }
}
