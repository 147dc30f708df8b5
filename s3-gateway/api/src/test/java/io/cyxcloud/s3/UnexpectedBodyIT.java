package io.cyxcloud.s3;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.services.s3.S3Client;

/** A write that has no body rejects one even if there is no Content-Length. */
class UnexpectedBodyIT {
    @Test
    void aChunkedBodyIsRejectedUnlessItIsEmpty(@TempDir Path directory) throws Exception {
        try (LoopbackGateway gateway = new LoopbackGateway(directory)) {
            S3Client s3 = gateway.client();
            s3.createBucket(b -> b.bucket("bucket"));
            s3.putObject(b -> b.bucket("bucket").key("source"), RequestBody.fromString("source"));
            s3.putObject(b -> b.bucket("bucket").key("k"), RequestBody.fromString("old"));
            URI copy =
                    gateway.presignPut(
                            "/bucket/k",
                            r -> r.putRawQueryParameter("x-amz-copy-source", "bucket/source"));

            assertThat(putChunked(copy, "new").body()).contains("<Code>UnexpectedContent</Code>");
            assertThat(content(s3)).isEqualTo("old");

            assertThat(putChunked(copy, "").statusCode()).isEqualTo(200);
            assertThat(content(s3)).isEqualTo("source");
        }
    }

    private static HttpResponse<String> putChunked(URI url, String body) throws Exception {
        byte[] bytes = body.getBytes(StandardCharsets.UTF_8);
        return LoopbackGateway.send(
                HttpRequest.newBuilder(url)
                        .PUT(BodyPublishers.ofInputStream(() -> new ByteArrayInputStream(bytes)))
                        .build());
    }

    private static String content(S3Client s3) {
        return s3.getObjectAsBytes(b -> b.bucket("bucket").key("k")).asUtf8String();
    }
}
