package io.cyxcloud.s3;

import static io.cyxcloud.s3.LoopbackGateway.ROOT;
import static io.cyxcloud.s3.LoopbackGateway.rejected;
import static io.cyxcloud.s3.LoopbackGateway.send;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cyxcloud.events.checksum.MessageDigests;
import io.cyxcloud.s3.auth.core.AmzDate;
import io.cyxcloud.s3.auth.core.Authentication;
import io.cyxcloud.s3.auth.core.Authenticator;
import io.cyxcloud.s3.auth.core.CanonicalRequest;
import io.cyxcloud.s3.auth.core.Credential;
import io.cyxcloud.s3.auth.core.Credentials;
import io.cyxcloud.s3.auth.core.PayloadMode;
import io.cyxcloud.s3.auth.core.RootOnly;
import io.cyxcloud.s3.auth.core.SigV2;
import io.cyxcloud.s3.auth.core.SigV4;
import io.cyxcloud.s3.auth.core.SigningScope;
import io.cyxcloud.s3.post.core.PostFields;
import io.cyxcloud.s3.post.core.PostSignature;
import io.cyxcloud.s3.protocol.core.Addressing;
import io.cyxcloud.s3.protocol.core.Headers;
import io.cyxcloud.s3.protocol.core.HttpDate;
import io.cyxcloud.s3.protocol.core.Regions;
import io.cyxcloud.s3.protocol.core.RequestHead;
import io.cyxcloud.s3.protocol.core.UriCodec;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.http.SdkHttpMethod;
import software.amazon.awssdk.http.SdkHttpRequest;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3Client;

/** The signatures that clients send with their default settings, and the ways to forbid them. */
class SignaturesIT {
    private static final String BUCKET = "signed";
    private static final String USER_ID = "a".repeat(64);
    private static final Credential USER = Credential.user("ann", "secret", USER_ID, "ann", "ann");

    private LoopbackGateway gateway;
    private S3Client s3;

    @BeforeEach
    void start(@TempDir Path directory) throws IOException {
        gateway = new LoopbackGateway(directory);
        s3 = gateway.addUser(USER.accessKey(), USER_ID);
        s3.createBucket(b -> b.bucket(BUCKET));
        s3.putObject(b -> b.bucket(BUCKET).key("k"), RequestBody.fromString("body"));
    }

    @AfterEach
    void stop() {
        gateway.close();
    }

    private HttpRequest.Builder v2Url(String method, String target, String signed, String body) {
        long expires = Instant.now().getEpochSecond() + 600;
        String signature = SigV2.sign(USER, method + "\n\n\n" + expires + "\n" + signed);
        String query =
                "AWSAccessKeyId=ann&Expires=%d&Signature=%s"
                        .formatted(expires, UriCodec.encode(signature));
        return HttpRequest.newBuilder(
                        gateway.url(target + (target.contains("?") ? "&" : "?") + query))
                .method(method, BodyPublishers.ofString(body));
    }

    private HttpRequest v2Get(String path) {
        String date = HttpDate.format(System.currentTimeMillis());
        String signature = SigV2.sign(USER, "GET\n\n\n\nx-amz-date:" + date + "\n" + path);
        return HttpRequest.newBuilder(gateway.url(path))
                .header("x-amz-date", date)
                .header("Authorization", "AWS ann:" + signature)
                .build();
    }

    /** Returns a PUT that does not list x-amz-content-sha256 among its signed headers. */
    private HttpRequest.Builder v4Put(String region, String signedBody, String sentBody) {
        URI url = gateway.url("/signed/k");
        String date = AmzDate.format(System.currentTimeMillis());
        SigningScope scope = new SigningScope(date.substring(0, 8), region, "s3");
        Headers headers = Headers.of(Map.of("host", url.getAuthority(), "x-amz-date", date));
        String canonical =
                CanonicalRequest.of(
                        RequestHead.of("PUT", url.getPath(), headers),
                        List.of("host", "x-amz-date"),
                        MessageDigests.sha256Hex(signedBody));
        String signature =
                scope.key(USER.secretKey())
                        .sign(CanonicalRequest.stringToSign(canonical, date, scope));
        return HttpRequest.newBuilder(url)
                .header("x-amz-date", date)
                .header("x-amz-content-sha256", MessageDigests.sha256Hex(signedBody))
                .header(
                        "Authorization",
                        "AWS4-HMAC-SHA256 Credential=ann/%s,SignedHeaders=host;x-amz-date,Signature=%s"
                                .formatted(scope.text(), signature))
                .PUT(BodyPublishers.ofString(sentBody));
    }

    @Test
    void anyRegionIsAcceptedInHeadersAndForms() throws Exception {
        for (String region : List.of("", "auto", "eu-west-3", "US")) {
            assertThat(send(v4Put(region, "x", "x").build()).statusCode())
                    .as(region)
                    .isEqualTo(200);
            PostFields form = v4Form(region);
            Credentials keys = new RootOnly(ROOT);
            assertThat(new PostSignature(Regions.of("here"), true).authenticate(form, keys, 0))
                    .isInstanceOf(Authentication.Signed.class);
            PostSignature strict = new PostSignature(new Regions("here", Map.of(), true), true);
            assertThatThrownBy(() -> strict.authenticate(form, keys, 0))
                    .hasMessageContaining("/here/");
        }
    }

    @Test
    void aVersion4FormHasASigningTime() {
        Authentication form =
                new PostSignature(Regions.of("here"), true)
                        .authenticate(v4Form("here"), new RootOnly(ROOT), 0);
        assertThat(((Authentication.Signed) form).method().signedAtMs())
                .isEqualTo(Instant.parse("2026-01-01T00:00:00Z").toEpochMilli());
    }

    private static PostFields v4Form(String region) {
        SigningScope scope = new SigningScope("20260101", region, "s3");
        PostFields.Builder form = new PostFields.Builder();
        form.add("policy", "e30=");
        form.add("x-amz-algorithm", SigV4.ALGORITHM);
        form.add("x-amz-credential", ROOT.accessKey() + "/" + scope.text());
        form.add("x-amz-date", "20260101T000000Z");
        form.add("x-amz-signature", scope.key(ROOT.secretKey()).sign("e30="));
        return form.build("");
    }

    @Test
    void anSdkForAnotherRegionCreatesBucketsAndSignsChunks() {
        try (S3Client paris =
                S3Client.builder()
                        .endpointOverride(gateway.url("/"))
                        .region(Region.EU_WEST_3)
                        .forcePathStyle(true)
                        .credentialsProvider(
                                StaticCredentialsProvider.create(
                                        AwsBasicCredentials.create("ann", "secret")))
                        .build()) {
            paris.createBucket(b ->
                    b.bucket("paris")
                            .createBucketConfiguration(c -> c.locationConstraint("eu-west-3")));
            paris.putObject(b -> b.bucket("paris").key("k"), RequestBody.fromString("chunked"));
            assertThat(paris.headBucket(b -> b.bucket("paris")).bucketRegion())
                    .isEqualTo("us-east-1");
            rejected(
                    400,
                    "InvalidLocationConstraint",
                    () ->
                            paris.createBucket(b ->
                                    b.bucket("ohio")
                                            .createBucketConfiguration(
                                                    c -> c.locationConstraint("us-east-2"))));
        }
    }

    @Test
    void aPayloadHashOutsideSignedHeadersStillProtectsTheBody() throws Exception {
        assertThat(send(v4Put("us-east-1", "x", "y").build()).body())
                .contains("XAmzContentSHA256Mismatch");
        HttpRequest replaced =
                v4Put("us-east-1", "x", "y")
                        .setHeader("x-amz-content-sha256", PayloadMode.UNSIGNED)
                        .build();
        assertThat(send(replaced).body()).contains("SignatureDoesNotMatch");

        HttpRequest.Builder url =
                HttpRequest.newBuilder(gateway.presignPut("/signed/k", _ -> {}))
                        .header("x-amz-content-sha256", MessageDigests.sha256Hex("x"));
        assertThat(send(url.PUT(BodyPublishers.ofString("x")).build()).statusCode()).isEqualTo(200);
        assertThat(send(url.PUT(BodyPublishers.ofString("y")).build()).body())
                .contains("XAmzContentSHA256Mismatch");
    }

    @Test
    void aHashAddedToAUrlDoesNotCountAsSigned() throws Exception {
        deny("s3:x-amz-content-sha256", PayloadMode.UNSIGNED);
        assertThat(send(v4Put("us-east-1", "x", "x").build()).statusCode()).isEqualTo(200);
        SdkHttpRequest put =
                SdkHttpRequest.builder()
                        .method(SdkHttpMethod.PUT)
                        .uri(gateway.url("/signed/k"))
                        .build();
        HttpRequest added =
                HttpRequest.newBuilder(LoopbackGateway.presign(put, USER))
                        .header("x-amz-content-sha256", MessageDigests.sha256Hex("y"))
                        .PUT(BodyPublishers.ofString("y"))
                        .build();
        assertThat(send(added).body()).contains("<Code>AccessDenied</Code>");
    }

    @Test
    void version2WritesReadsAndLists() throws Exception {
        HttpRequest put =
                v2Url("PUT", "/signed/new?x-amz-meta-a=b", "x-amz-meta-a:b\n/signed/new", "text")
                        .build();
        assertThat(send(put).statusCode()).isEqualTo(200);
        HttpResponse<String> read = send(v2Get("/signed/new"));
        assertThat(read.body()).isEqualTo("text");
        assertThat(read.headers().firstValue("x-amz-meta-a")).hasValue("b");
        assertThat(read.headers().firstValue("Expires")).isEmpty();

        String typed = "/signed/new?response-content-type=text/csv";
        assertThat(
                        send(v2Url("GET", typed, typed, "").build())
                                .headers()
                                .firstValue("Content-Type"))
                .hasValue("text/csv");
        assertThat(
                        send(v2Url("GET", "/signed?list-type=2&prefix=n", "/signed/", "").build())
                                .body())
                .contains("<KeyCount>1</KeyCount>");
        assertThat(send(v2Url("GET", "/signed/new?attributes", "/signed/new", "").build()).body())
                .contains("SignatureDoesNotMatch");
    }

    @Test
    void policiesSeeTheVersionAndThePlaceOfASignature() throws Exception {
        deny("s3:signatureversion", "AWS");
        assertThat(send(v2Get("/signed/k")).statusCode()).isEqualTo(403);
        assertThat(send(v2Url("GET", "/signed/k", "/signed/k", "").build()).statusCode())
                .isEqualTo(403);
        assertThat(s3.getObjectAsBytes(b -> b.bucket(BUCKET).key("k")).asUtf8String())
                .isEqualTo("body");

        deny("s3:authType", "REST-QUERY-STRING");
        assertThat(send(v2Get("/signed/k")).statusCode()).isEqualTo(200);
        assertThat(send(v2Url("GET", "/signed/k", "/signed/k", "").build()).statusCode())
                .isEqualTo(403);

        deny("s3:signatureversion", "AWS4-HMAC-SHA256");
        assertThat(send(v2Get("/signed/k")).statusCode()).isEqualTo(200);
        LoopbackGateway.denied(() -> s3.getObjectAsBytes(b -> b.bucket(BUCKET).key("k")));
    }

    private void deny(String key, String value) {
        String policy =
                """
                {"Statement": {"Effect": "Deny", "Principal": "*", "Action": "s3:*Object",
                 "Resource": "arn:aws:s3:::signed/*", "Condition": {"StringEquals": {"%s": "%s"}}}}
                """
                        .formatted(key, value);
        s3.putBucketPolicy(b -> b.bucket(BUCKET).policy(policy));
    }

    @Test
    void theOperatorCanForbidVersion2Everywhere() {
        Regions regions = Regions.of("us-east-1");
        Credentials keys = new RootOnly(ROOT);
        for (RequestHead head :
                List.of(
                        RequestHead.of("GET", "/", Headers.of(Map.of("authorization", "AWS a:b"))),
                        RequestHead.of(
                                "GET",
                                "/?AWSAccessKeyId=a&Signature=b&Expires=1",
                                Headers.of(Map.of())))) {
            assertThatThrownBy(() ->
                            new Authenticator(regions, false)
                                    .authenticate(
                                            head, new Addressing.Resource(null, null), keys, 0))
                    .hasMessageContaining("Please use AWS4-HMAC-SHA256");
        }
        PostFields.Builder form = new PostFields.Builder();
        form.add("AWSAccessKeyId", "a");
        assertThatThrownBy(() ->
                        new PostSignature(regions, false).authenticate(form.build(""), keys, 0))
                .hasMessageContaining("Please use AWS4-HMAC-SHA256");
    }
}
