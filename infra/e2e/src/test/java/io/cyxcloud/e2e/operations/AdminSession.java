package io.cyxcloud.e2e.operations;

import io.cyxcloud.admin.HttpAdminClient;
import io.cyxcloud.admin.api.AdminClient;
import io.cyxcloud.jobs.copy.RemoteBucket;
import io.cyxcloud.jobs.copy.core.ListedKeyVersion;
import io.cyxcloud.jobs.migration.RemoteStore;
import io.cyxcloud.jobs.s3client.http.RawS3Client;
import io.cyxcloud.jobs.s3client.http.S3Request;
import io.cyxcloud.runtime.pki.RootCredentials;
import io.cyxcloud.s3.auth.core.RequestSigner;
import io.cyxcloud.s3.protocol.core.Headers;
import io.cyxcloud.s3.protocol.core.XmlWriter;
import io.cyxcloud.testkit.cluster.TestCluster;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.awaitility.Awaitility;
import org.awaitility.core.ThrowingRunnable;

/** The admin API and a blocking S3 client of a cluster, as root. */
public record AdminSession(AdminClient admin, RemoteStore store, RawS3Client s3)
        implements AutoCloseable {
    public static AdminSession open(TestCluster cluster) throws InterruptedException {
        RootCredentials root = cluster.root();
        var signer =
                new RequestSigner(
                        root.accessKey(),
                        root.secret(),
                        null,
                        "us-east-1",
                        HttpAdminClient.SERVICE);
        return open(cluster, HttpAdminClient.connect(cluster.endpoint(), () -> signer));
    }

    public static AdminSession open(TestCluster cluster, AdminClient admin) {
        RootCredentials root = cluster.root();
        var store =
                new RemoteStore(
                        cluster.endpoint().toString(),
                        "us-east-1",
                        root.accessKey(),
                        root.secret(),
                        null,
                        null);
        return new AdminSession(admin, store, store.open());
    }

    static void eventually(ThrowingRunnable assertion) {
        Awaitility.await()
                .atMost(Duration.ofMinutes(2))
                .ignoreExceptions()
                .untilAsserted(assertion);
    }

    Headers put(String bucket, String key, String text) throws IOException {
        return s3.call(S3Request.of("PUT", bucket, key), text.getBytes(StandardCharsets.UTF_8));
    }

    void set(String bucket, String key, String subresource, String document) throws IOException {
        s3.call(
                S3Request.of("PUT", bucket, key).with(subresource, ""),
                document.getBytes(StandardCharsets.UTF_8));
    }

    String get(String bucket, String key) throws IOException {
        return new String(s3.read(S3Request.of("GET", bucket, key)), StandardCharsets.UTF_8);
    }

    String get(String bucket, String key, String subresource) throws IOException {
        return new String(
                s3.read(S3Request.of("GET", bucket, key).with(subresource, "")),
                StandardCharsets.UTF_8);
    }

    void setVersioning(String name, String status) throws IOException {
        set(
                name,
                "",
                "versioning",
                XmlWriter.document("VersioningConfiguration").text("Status", status).finish());
    }

    void delete(String bucket, String key) throws IOException {
        s3.call(S3Request.of("DELETE", bucket, key));
    }

    List<ListedKeyVersion> versions(String bucket) throws IOException {
        return new RemoteBucket(s3, bucket, true, false).page("", Map.of(), 1_000).versions();
    }

    /** Writes an object as a multipart upload of one part. */
    void putInParts(String bucket, String key, String text) throws IOException {
        String id =
                s3.readXml(S3Request.of("POST", bucket, key).with("uploads", ""))
                        .childText("UploadId");
        String etag =
                s3.call(
                                S3Request.of("PUT", bucket, key)
                                        .with("uploadId", id)
                                        .with("partNumber", "1"),
                                text.getBytes(StandardCharsets.UTF_8))
                        .first("etag");
        s3.call(
                S3Request.of("POST", bucket, key).with("uploadId", id),
                "<CompleteMultipartUpload><Part><PartNumber>1</PartNumber><ETag>%s</ETag></Part></CompleteMultipartUpload>"
                        .formatted(etag)
                        .getBytes(StandardCharsets.UTF_8));
    }

    @Override
    public void close() {
        s3.close();
        admin.close();
    }
}
