package io.cyxcloud.s3;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.http.HttpRequest;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.services.s3.S3Client;

/** Verifies that a version denied by its id cannot be read by timestamp either. */
class AsOfVersionIdIT {
    private static final String POLICY =
            """
            {"Statement": [
              {"Effect": "Allow", "Principal": "*", "Action": ["s3:Get*", "cyx:GetObjectAsOf"],
               "Resource": "arn:aws:s3:::*"},
              {"Effect": "Deny", "Principal": "*", "Action": "s3:GetObjectVersion*",
               "Resource": "arn:aws:s3:::*", "Condition": {"StringEquals": {"s3:VersionId": "%s"}}}]}
            """;

    @Test
    void aDenyOnTheVersionIdAppliesToAsOfReads(@TempDir Path directory) throws Exception {
        try (LoopbackGateway gateway = new LoopbackGateway(directory)) {
            S3Client s3 = gateway.client();
            s3.createBucket(b -> b.bucket("bucket"));
            s3.putObject(b -> b.bucket("bucket").key("k"), RequestBody.fromString("x"));

            s3.putBucketPolicy(b -> b.bucket("bucket").policy(POLICY.replace("%s", "other")));
            assertReads(gateway, 200);

            s3.putBucketPolicy(b -> b.bucket("bucket").policy(POLICY.replace("%s", "null")));
            assertReads(gateway, 403);
        }
    }

    private static void assertReads(LoopbackGateway gateway, int status) throws Exception {
        String asOf = "asOf=" + System.currentTimeMillis();
        for (String query : new String[] {"versionId=null", asOf, asOf + "&tagging"}) {
            HttpRequest read = HttpRequest.newBuilder(gateway.url("/bucket/k?" + query)).build();
            assertThat(LoopbackGateway.send(read).statusCode()).as(query).isEqualTo(status);
        }
    }
}
