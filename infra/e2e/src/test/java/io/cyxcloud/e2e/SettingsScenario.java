package io.cyxcloud.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import org.jspecify.annotations.Nullable;

import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.core.async.AsyncRequestBody;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3AsyncClient;
import software.amazon.awssdk.services.s3.S3Configuration;
import software.amazon.awssdk.services.s3.model.BucketAccelerateStatus;
import software.amazon.awssdk.services.s3.model.BucketCannedACL;
import software.amazon.awssdk.services.s3.model.CORSRule;
import software.amazon.awssdk.services.s3.model.CompletedPart;
import software.amazon.awssdk.services.s3.model.GetObjectAttributesResponse;
import software.amazon.awssdk.services.s3.model.ObjectAttributes;
import software.amazon.awssdk.services.s3.model.ObjectOwnership;
import software.amazon.awssdk.services.s3.model.Payer;
import software.amazon.awssdk.services.s3.model.PublicAccessBlockConfiguration;
import software.amazon.awssdk.services.s3.model.ServerSideEncryption;
import software.amazon.awssdk.services.s3.model.ServerSideEncryptionRule;
import software.amazon.awssdk.services.s3.presigner.S3Presigner;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.List;

/** Tests bucket settings and object attributes through the SDK, and CORS as a browser uses it. */
final class SettingsScenario {
    private static final String ORIGIN = "https://app.example.com";

    private final S3AsyncClient s3;
    private final String bucket;

    SettingsScenario(S3AsyncClient s3, String bucket) {
        this.s3 = s3;
        this.bucket = bucket;
        s3.createBucket(b -> b.bucket(bucket)).join();
    }

    void protection() {
        assertRejected(404, this::algorithm);
        encrypt("AES256");
        assertThat(algorithm()).isEqualTo(ServerSideEncryption.AES256);
        assertRejected(501, () -> encrypt("aws:kms:dsse"));

        assertRejected(404, () -> s3.getPublicAccessBlock(b -> b.bucket(bucket)).join());
        s3.putPublicAccessBlock(b ->
                        b.bucket(bucket)
                                .publicAccessBlockConfiguration(
                                        c -> c.blockPublicAcls(true).restrictPublicBuckets(true)))
                .join();
        PublicAccessBlockConfiguration block =
                s3.getPublicAccessBlock(b -> b.bucket(bucket))
                        .join()
                        .publicAccessBlockConfiguration();
        assertThat(block.blockPublicAcls()).isTrue();
        assertThat(block.ignorePublicAcls()).isFalse();
        s3.deletePublicAccessBlock(b -> b.bucket(bucket)).join();
        assertRejected(404, () -> s3.getPublicAccessBlock(b -> b.bucket(bucket)).join());

        assertThat(
                        s3.getBucketOwnershipControls(b -> b.bucket(bucket))
                                .join()
                                .ownershipControls()
                                .rules())
                .extracting(rule -> rule.objectOwnership())
                .containsExactly(ObjectOwnership.BUCKET_OWNER_ENFORCED);
        assertRejected(
                400,
                () ->
                        s3.putBucketAcl(b -> b.bucket(bucket).acl(BucketCannedACL.PUBLIC_READ))
                                .join());
        assertRejected(
                400,
                () ->
                        s3.putBucketAcl(b ->
                                        b.bucket(bucket)
                                                .accessControlPolicy(p ->
                                                        p.owner(o -> o.id("root"))
                                                                .grants(List.of())))
                                .join());
    }

    /**
     * Checks that unsupported features are reported as disabled, can be set to disabled, and cannot
     * be enabled.
     */
    void unsupportedFeatures() {
        assertThat(s3.getBucketRequestPayment(b -> b.bucket(bucket)).join().payer())
                .isEqualTo(Payer.BUCKET_OWNER);
        setPayer(Payer.BUCKET_OWNER);
        assertRejected(501, () -> setPayer(Payer.REQUESTER));
        assertThat(s3.getBucketAccelerateConfiguration(b -> b.bucket(bucket)).join().status())
                .isNull();
        accelerate(BucketAccelerateStatus.SUSPENDED);
        assertRejected(501, () -> accelerate(BucketAccelerateStatus.ENABLED));
    }

    private void setPayer(Payer payer) {
        s3.putBucketRequestPayment(
                        b -> b.bucket(bucket).requestPaymentConfiguration(c -> c.payer(payer)))
                .join();
    }

    private void accelerate(BucketAccelerateStatus status) {
        s3.putBucketAccelerateConfiguration(
                        b -> b.bucket(bucket).accelerateConfiguration(c -> c.status(status)))
                .join();
    }

    /** Requests website pages as a browser does, with the bucket in the host name. */
    void website(URI endpoint) throws IOException {
        s3.putBucketWebsite(b ->
                        b.bucket(bucket)
                                .websiteConfiguration(c ->
                                        c.indexDocument(i -> i.suffix("index.html"))
                                                .errorDocument(e -> e.key("oops.html"))))
                .join();
        s3.putBucketPolicy(b ->
                        b.bucket(bucket)
                                .policy(
                                        """
                                        {"Statement": [{"Effect": "Allow", "Principal": "*",
                                         "Action": ["s3:GetObject", "s3:ListBucket"],
                                         "Resource": ["arn:aws:s3:::%1$s", "arn:aws:s3:::%1$s/*"]}]}
                                        """
                                                .formatted(bucket)))
                .join();
        for (String page : List.of("docs/index.html", "oops.html")) {
            s3.putObject(
                            b -> b.bucket(bucket).key(page).contentType("text/html"),
                            AsyncRequestBody.fromString("<p>" + page))
                    .join();
        }
        try (RawConnection browser = new RawConnection(endpoint)) {
            RawConnection.RawResponse page = visit(browser, "/docs/");
            assertThat(page.status()).isEqualTo(200);
            assertThat(page.headers()).containsIgnoringCase("\r\ncontent-type: text/html\r\n");
            assertThat(page.body()).isEqualTo("<p>docs/index.html");
            RawConnection.RawResponse directory = visit(browser, "/docs");
            assertThat(directory.status()).isEqualTo(302);
            assertThat(directory.headers()).containsIgnoringCase("\r\nlocation: /docs/\r\n");
            RawConnection.RawResponse missing = visit(browser, "/none");
            assertThat(missing.status()).isEqualTo(404);
            assertThat(missing.body()).isEqualTo("<p>oops.html");
        }
    }

    private RawConnection.RawResponse visit(RawConnection browser, String path) throws IOException {
        browser.send(
                "GET %s HTTP/1.1\r\nHost: %s.web.localhost:9000\r\n\r\n".formatted(path, bucket));
        return java.util.Objects.requireNonNull(browser.readResponse(false, 10_000));
    }

    void attributes() {
        s3.putObject(b -> b.bucket(bucket).key("small"), AsyncRequestBody.fromBytes(new byte[7]))
                .join();
        GetObjectAttributesResponse small = attributes("small");
        assertThat(small.objectSize()).isEqualTo(7);
        assertThat(small.eTag()).hasSize(32);
        assertThat(small.checksum().checksumCRC32()).isNotNull();
        assertThat(small.objectParts()).isNull();
        assertThat(small.lastModified()).isNotNull();

        twoParts("parts");
        GetObjectAttributesResponse parts = attributes("parts");
        assertThat(parts.objectParts().totalPartsCount()).isEqualTo(2);
        assertThat(parts.objectParts().isTruncated()).isTrue();
        assertThat(parts.objectParts().nextPartNumberMarker()).isEqualTo(1);
        assertThat(parts.objectParts().parts())
                .extracting(part -> part.size())
                .containsExactly(5L << 20);
        assertRejected(404, () -> attributes("none"));
    }

    void cors(URI endpoint, AwsCredentialsProvider credentials)
            throws IOException, InterruptedException {
        try (HttpClient browser = HttpClient.newHttpClient()) {
            URI object = endpoint.resolve("/" + bucket + "/page");
            assertRejected(404, () -> s3.getBucketCors(b -> b.bucket(bucket)).join());
            assertThat(preflight(browser, object, "PUT").statusCode()).isEqualTo(403);

            CORSRule rule =
                    CORSRule.builder()
                            .allowedOrigins("https://*.example.com")
                            .allowedMethods("GET", "PUT")
                            .allowedHeaders("content-*")
                            .exposeHeaders("ETag")
                            .maxAgeSeconds(60)
                            .build();
            s3.putBucketCors(b -> b.bucket(bucket).corsConfiguration(c -> c.corsRules(rule)))
                    .join();
            assertThat(s3.getBucketCors(b -> b.bucket(bucket)).join().corsRules())
                    .containsExactly(rule);

            HttpResponse<String> allowed = preflight(browser, object, "PUT");
            assertThat(allowed.statusCode()).isEqualTo(200);
            assertThat(header(allowed, "Access-Control-Allow-Origin")).isEqualTo(ORIGIN);
            assertThat(header(allowed, "Access-Control-Allow-Headers")).isEqualTo("content-type");
            assertThat(header(allowed, "Access-Control-Max-Age")).isEqualTo("60");
            assertThat(preflight(browser, object, "DELETE").statusCode()).isEqualTo(403);

            URI signed = signed(endpoint, credentials, "page");
            HttpResponse<String> missing =
                    get(browser, signed); // Error responses need CORS headers too.
            assertThat(missing.statusCode()).isEqualTo(404);
            assertThat(header(missing, "Access-Control-Allow-Origin")).isEqualTo(ORIGIN);
            s3.putObject(b -> b.bucket(bucket).key("page"), AsyncRequestBody.fromString("hello"))
                    .join();
            HttpResponse<String> found = get(browser, signed);
            assertThat(found.body()).isEqualTo("hello");
            assertThat(header(found, "Access-Control-Expose-Headers")).isEqualTo("ETag");

            s3.deleteBucketCors(b -> b.bucket(bucket)).join();
            assertThat(preflight(browser, object, "PUT").statusCode()).isEqualTo(403);
            assertThat(header(get(browser, signed), "Access-Control-Allow-Origin")).isNull();
        }
    }

    private void encrypt(String algorithm) {
        ServerSideEncryptionRule rule =
                ServerSideEncryptionRule.builder()
                        .applyServerSideEncryptionByDefault(d -> d.sseAlgorithm(algorithm))
                        .build();
        s3.putBucketEncryption(b ->
                        b.bucket(bucket)
                                .serverSideEncryptionConfiguration(c -> c.rules(List.of(rule))))
                .join();
    }

    private ServerSideEncryption algorithm() {
        return s3.getBucketEncryption(b -> b.bucket(bucket))
                .join()
                .serverSideEncryptionConfiguration()
                .rules()
                .getFirst()
                .applyServerSideEncryptionByDefault()
                .sseAlgorithm();
    }

    private GetObjectAttributesResponse attributes(String key) {
        return s3.getObjectAttributes(b ->
                        b.bucket(bucket)
                                .key(key)
                                .maxParts(1)
                                .objectAttributes(
                                        ObjectAttributes.E_TAG,
                                        ObjectAttributes.CHECKSUM,
                                        ObjectAttributes.OBJECT_PARTS,
                                        ObjectAttributes.OBJECT_SIZE))
                .join();
    }

    private void twoParts(String key) {
        String id = s3.createMultipartUpload(b -> b.bucket(bucket).key(key)).join().uploadId();
        List<CompletedPart> done =
                List.of(
                        part(key, id, 1, 5 << 20),
                        part(key, id, 2, 3)); // The last part may be small.
        s3.completeMultipartUpload(b ->
                        b.bucket(bucket).key(key).uploadId(id).multipartUpload(m -> m.parts(done)))
                .join();
    }

    private CompletedPart part(String key, String id, int number, int size) {
        String etag =
                s3.uploadPart(
                                b -> b.bucket(bucket).key(key).uploadId(id).partNumber(number),
                                AsyncRequestBody.fromBytes(new byte[size]))
                        .join()
                        .eTag();
        return CompletedPart.builder().partNumber(number).eTag(etag).build();
    }

    private URI signed(URI endpoint, AwsCredentialsProvider credentials, String key) {
        try (S3Presigner presigner =
                S3Presigner.builder()
                        .endpointOverride(endpoint)
                        .region(Region.US_EAST_1)
                        .credentialsProvider(credentials)
                        .serviceConfiguration(
                                S3Configuration.builder().pathStyleAccessEnabled(true).build())
                        .build()) {
            return URI.create(
                    presigner
                            .presignGetObject(p ->
                                    p.signatureDuration(Duration.ofMinutes(5))
                                            .getObjectRequest(g -> g.bucket(bucket).key(key)))
                            .url()
                            .toString());
        }
    }

    private static HttpResponse<String> preflight(HttpClient browser, URI object, String method)
            throws IOException, InterruptedException {
        return browser.send(
                HttpRequest.newBuilder(object)
                        .method("OPTIONS", BodyPublishers.noBody())
                        .header("Origin", ORIGIN)
                        .header("Access-Control-Request-Method", method)
                        .header("Access-Control-Request-Headers", "content-type")
                        .build(),
                BodyHandlers.ofString());
    }

    private static HttpResponse<String> get(HttpClient browser, URI uri)
            throws IOException, InterruptedException {
        return browser.send(
                HttpRequest.newBuilder(uri).header("Origin", ORIGIN).build(),
                BodyHandlers.ofString());
    }

    private static @Nullable String header(HttpResponse<String> response, String name) {
        return response.headers().firstValue(name).orElse(null);
    }

    private static void assertRejected(int status, Runnable call) {
        assertThat(TestBucketClient.rejection(call).statusCode()).isEqualTo(status);
    }
}
