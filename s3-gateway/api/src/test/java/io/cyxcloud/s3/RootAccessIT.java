package io.cyxcloud.s3;

import static io.cyxcloud.s3.LoopbackGateway.denied;
import static io.cyxcloud.s3.LoopbackGateway.rejected;
import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.events.bucket.BucketCommand.ConfigureBucket;
import io.cyxcloud.events.bucket.BucketSetting;
import io.cyxcloud.events.value.Bytes;
import io.cyxcloud.events.value.CommandId;
import io.cyxcloud.placement.api.Metadata;
import io.cyxcloud.s3.auth.RequestAuthorizer;
import io.cyxcloud.s3.request.ReadThrough;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpRequest;
import java.nio.file.Path;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.http.SdkHttpMethod;
import software.amazon.awssdk.http.SdkHttpRequest;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.ObjectIdentifier;
import software.amazon.awssdk.services.s3.model.S3Error;

/** Tests what binds the root key, and the cluster's own work that signs with it. */
class RootAccessIT {
    private static final String BUCKET = "guarded";
    private static final String INTERNAL = RequestAuthorizer.INTERNAL_HEADER;

    @TempDir private Path directory;
    private LoopbackGateway gateway;
    private S3Client root;

    @BeforeEach
    void start() throws IOException {
        gateway = new LoopbackGateway(directory);
        root = gateway.client();
        root.createBucket(b -> b.bucket(BUCKET));
    }

    @AfterEach
    void stop() {
        gateway.close();
    }

    private void put(String key) {
        root.putObject(b -> b.bucket(BUCKET).key(key).tagging("name=" + key), RequestBody.empty());
    }

    private void deny(String action, String suffix, String more) {
        String policy =
                "{'Statement':{'Effect':'Deny','Principal':'*','Action':'%s','Resource':'arn:aws:s3:::%s%s'%s}}"
                        .formatted(action, BUCKET, suffix, more);
        root.putBucketPolicy(b -> b.bucket(BUCKET).policy(policy.replace('\'', '"')));
    }

    private void copy(String from, String to) {
        root.copyObject(b ->
                b.sourceBucket(BUCKET)
                        .sourceKey(from)
                        .destinationBucket(BUCKET)
                        .destinationKey(to));
    }

    @Test
    void aDenyBindsRootOnEveryPath() {
        put("kept");
        put("free");
        deny("s3:*", "/kept", "");
        denied(() -> root.deleteObject(b -> b.bucket(BUCKET).key("kept")));
        denied(() -> root.createMultipartUpload(b -> b.bucket(BUCKET).key("kept")));
        denied(() -> put("kept"));
        denied(() -> copy("kept", "other"));
        denied(() -> copy("free", "kept"));
        var kept = ObjectIdentifier.builder().key("kept").build();
        var free = ObjectIdentifier.builder().key("free").build();
        assertThat(
                        root.deleteObjects(b -> b.bucket(BUCKET).delete(d -> d.objects(kept, free)))
                                .errors())
                .extracting(S3Error::key)
                .containsExactly("kept");

        deny(
                "s3:GetObject",
                "/*",
                ",'Condition':{'StringEquals':{'s3:ExistingObjectTag/name':'kept'}}");
        put("free");
        root.getObjectAsBytes(b -> b.bucket(BUCKET).key("free"));
        denied(() -> root.getObjectAsBytes(b -> b.bucket(BUCKET).key("kept")));
    }

    @Test
    void rootControlsAPolicyThatDeniesEverything() {
        deny("s3:*", "*", "");
        denied(() -> root.listObjectsV2(b -> b.bucket(BUCKET)));
        assertThat(root.getBucketPolicy(b -> b.bucket(BUCKET)).policy()).contains("Deny");
        deny("*", "*", "");
        root.deleteBucketPolicy(b -> b.bucket(BUCKET));
        put("k");
    }

    @Test
    void rootControlsAPolicyThatCannotBeParsed() {
        Metadata metadata = gateway.placement().metadata();
        var _ =
                metadata.execute(
                        new ConfigureBucket(
                                new CommandId(UUID.randomUUID()),
                                BUCKET,
                                BucketSetting.POLICY,
                                Bytes.copyOf(new byte[] {'?'}),
                                1,
                                metadata.bucket(BUCKET).orElseThrow().bucket()));
        rejected(400, "MalformedPolicy", () -> put("k"));
        assertThat(root.getBucketPolicy(b -> b.bucket(BUCKET)).policy()).isEqualTo("?");
        root.deleteBucketPolicy(b -> b.bucket(BUCKET));
        put("k");
    }

    @Test
    void onlyRootsSignedInternalRequestsPassADeny() throws Exception {
        deny("s3:*", "*", "");
        assertThat(status("PUT", INTERNAL, "true")).isEqualTo(200);
        assertThat(status("GET", INTERNAL, "true")).isEqualTo(200);
        assertThat(status("GET", INTERNAL, "false")).isEqualTo(403);
        assertThat(status("GET", ReadThrough.HEADER, ReadThrough.LOCAL)).isEqualTo(403);
        URI url = gateway.url("/guarded/k?" + INTERNAL + "=true");
        var link = SdkHttpRequest.builder().method(SdkHttpMethod.GET).uri(url).build();
        var request = HttpRequest.newBuilder(LoopbackGateway.presign(link)).build();
        assertThat(LoopbackGateway.send(request).statusCode()).as("a link").isEqualTo(403);

        S3Client tenant = gateway.addUser("tom", "f".repeat(64));
        denied(() ->
                tenant.listBuckets(
                        b -> b.overrideConfiguration(o -> o.putHeader(INTERNAL, "true"))));
    }

    @Test
    void aMigrationDoesNotReachABucketThatATenantHasCreatedAgain() throws Exception {
        String[] migration = {INTERNAL, "true", ReadThrough.HEADER, ReadThrough.LOCAL};
        assertThat(status("GET", migration)).isEqualTo(404);
        root.deleteBucket(b -> b.bucket(BUCKET));
        gateway.addUser("tom", "f".repeat(64)).createBucket(b -> b.bucket(BUCKET));
        assertThat(status("PUT", migration)).isEqualTo(403);
        assertThat(status("PUT")).isEqualTo(200);
    }

    private int status(String method, String... headers) throws Exception {
        return gateway.sendSigned(method, "/guarded/k", "", headers).statusCode();
    }
}
