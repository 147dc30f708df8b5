package io.cyxcloud.e2e.access;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.testkit.cluster.SharedCluster;
import io.cyxcloud.testkit.cluster.TestBucketClient;
import io.cyxcloud.testkit.cluster.TestCluster;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.util.List;
import org.awaitility.Awaitility;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import software.amazon.awssdk.core.async.AsyncRequestBody;
import software.amazon.awssdk.services.s3.S3AsyncClient;
import software.amazon.awssdk.services.s3.model.Tag;

/** An as-of read must pass a policy with the object's past tags and with its latest tags. */
@ExtendWith(SharedCluster.class)
class AsOfAuthorizationIT {
    private static final String POLICY =
            """
            {"Statement": [
              {"Effect": "Allow", "Principal": "*", "Action": [%s], "Resource": "arn:aws:s3:::*"},
              {"Effect": "Deny", "Principal": "*", "Action": "s3:Get*", "Resource": "arn:aws:s3:::*",
               "Condition": {"StringEquals": {"s3:ExistingObjectTag/class": "secret"}}}]}
            """;

    @AutoClose private final HttpClient anonymous = HttpClient.newHttpClient();
    private final S3AsyncClient owner;
    private final URI endpoint;
    private final String bucket;

    AsOfAuthorizationIT(TestCluster cluster, TestBucketClient objects) {
        this.owner = objects.client();
        this.endpoint = cluster.endpoint();
        this.bucket = objects.name();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void pastAndLatestTagsMustBothPassThePolicy(boolean versioned) throws Exception {

        if (versioned) {
            owner.putBucketVersioning(
                            b -> b.bucket(bucket).versioningConfiguration(v -> v.status("Enabled")))
                    .join();
        }
        List.of("deleted", "retagged", "replaced", "retagged-deleted")
                .forEach(key -> put(key, "open"));
        put("declassified", "secret");
        String noncurrent = put("noncurrent", "open");
        long thenMs = System.currentTimeMillis();
        Awaitility.await().until(() -> System.currentTimeMillis() > thenMs);
        delete("deleted");
        tag("retagged", null, "secret");
        put("replaced", "secret");
        tag("retagged-deleted", null, "secret");
        delete("retagged-deleted");
        tag("declassified", null, "open");
        if (versioned) {
            put("noncurrent", "open");
        }
        tag("noncurrent", noncurrent, "secret");

        allow("\"s3:Get*\"");
        assertReads("deleted", thenMs, 403);
        allow("\"s3:Get*\", \"cyx:GetObjectAsOf\"");
        assertReads("deleted", thenMs, 200);
        for (String key :
                List.of("retagged", "replaced", "retagged-deleted", "declassified", "noncurrent")) {
            assertReads(key, thenMs, 403);
        }
        tag("retagged", null, "open");
        assertReads("retagged", thenMs, 200);
    }

    private void assertReads(String key, long timeMs, int status) throws Exception {
        for (String form :
                List.of("GET ", "HEAD ", "GET &tagging", "GET &acl", "GET &attributes")) {
            int blank = form.indexOf(' ');
            HttpRequest.Builder request =
                    HttpRequest.newBuilder(
                                    endpoint.resolve(
                                            "/"
                                                    + bucket
                                                    + "/"
                                                    + key
                                                    + "?asOf="
                                                    + timeMs
                                                    + form.substring(blank + 1)))
                            .method(form.substring(0, blank), BodyPublishers.noBody());
            if (form.endsWith("attributes")) {
                request.header("x-amz-object-attributes", "ETag");
            }
            assertThat(anonymous.send(request.build(), BodyHandlers.discarding()).statusCode())
                    .as("%s/%s: %s", bucket, key, form)
                    .isEqualTo(status);
        }
    }

    private void allow(String actions) {
        owner.putBucketPolicy(b -> b.bucket(bucket).policy(POLICY.replace("%s", actions))).join();
    }

    /** Returns the version id; null in a bucket without versioning. */
    private @Nullable String put(String key, String value) {
        return owner.putObject(
                        b -> b.bucket(bucket).key(key).tagging("class=" + value),
                        AsyncRequestBody.fromString(key))
                .join()
                .versionId();
    }

    private void tag(String key, @Nullable String version, String value) {
        Tag tag = Tag.builder().key("class").value(value).build();
        owner.putObjectTagging(b ->
                        b.bucket(bucket).key(key).versionId(version).tagging(t -> t.tagSet(tag)))
                .join();
    }

    private void delete(String key) {
        owner.deleteObject(b -> b.bucket(bucket).key(key)).join();
    }
}
