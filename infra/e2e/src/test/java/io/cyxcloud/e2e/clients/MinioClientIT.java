package io.cyxcloud.e2e.clients;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.testkit.cluster.SharedCluster;
import io.cyxcloud.testkit.cluster.TestBucketClient;
import io.cyxcloud.testkit.cluster.TestCluster;
import io.minio.ComposeObjectArgs;
import io.minio.GetObjectArgs;
import io.minio.ListObjectsArgs;
import io.minio.MakeBucketArgs;
import io.minio.MinioClient;
import io.minio.PutObjectArgs;
import io.minio.RemoveBucketArgs;
import io.minio.RemoveObjectsArgs;
import io.minio.Result;
import io.minio.SourceObject;
import io.minio.messages.DeleteRequest;
import io.minio.messages.Item;
import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import software.amazon.awssdk.auth.credentials.AwsCredentials;

/** Tests MinIO's Java client: uploads of unknown length, composed objects and listings. */
@ExtendWith(SharedCluster.class)
class MinioClientIT {
    private static final String BUCKET = "minio";
    private static final long PART_BYTES = 5 << 20;

    private final URI endpoint;
    private final AwsCredentials credentials;

    MinioClientIT(TestCluster cluster) {
        this.endpoint = cluster.endpoint();
        this.credentials = cluster.credentials().resolveCredentials();
    }

    @Test
    void uploadsComposesListsAndRemoves() throws Exception {
        MinioClient client =
                MinioClient.builder()
                        .endpoint(endpoint.toString())
                        .region("us-east-1")
                        .credentials(credentials.accessKeyId(), credentials.secretAccessKey())
                        .build();
        try {
            client.makeBucket(MakeBucketArgs.builder().bucket(BUCKET).build());
            byte[] small = put(client, "a/\u00fc +%", 100_000);
            byte[] large = put(client, "a/parts", 12 << 20);
            put(client, "empty", 0);
            client.composeObject(
                    ComposeObjectArgs.builder()
                            .bucket(BUCKET)
                            .object("both")
                            .sources(sources("a/parts", "a/\u00fc +%"))
                            .build());
            assertThat(get(client, "both")).startsWith(large).endsWith(small);
            List<String> names = names(client);
            assertThat(names).containsExactly("a/parts", "a/\u00fc +%", "both", "empty");
            assertThat(
                            client.removeObjects(
                                    RemoveObjectsArgs.builder()
                                            .bucket(BUCKET)
                                            .objects(
                                                    names.stream()
                                                            .map(DeleteRequest.Object::new)
                                                            .toList())
                                            .build()))
                    .isEmpty();
            client.removeBucket(RemoveBucketArgs.builder().bucket(BUCKET).build());
        } finally {
            client.close();
        }
    }

    private static byte[] put(MinioClient client, String key, int size) throws Exception {
        byte[] content = TestBucketClient.content(key, size);
        client.putObject(
                PutObjectArgs.builder().bucket(BUCKET).object(key).stream(
                                new ByteArrayInputStream(content), -1L, PART_BYTES)
                        .build());
        assertThat(get(client, key)).isEqualTo(content);
        return content;
    }

    private static byte[] get(MinioClient client, String key) throws Exception {
        try (InputStream in =
                client.getObject(GetObjectArgs.builder().bucket(BUCKET).object(key).build())) {
            return in.readAllBytes();
        }
    }

    /** Returns a mutable list, because the client modifies it. */
    private static List<SourceObject> sources(String... keys) {
        List<SourceObject> sources = new ArrayList<>();
        for (String key : keys) {
            sources.add(SourceObject.builder().bucket(BUCKET).object(key).build());
        }
        return sources;
    }

    private static List<String> names(MinioClient client) throws Exception {
        List<String> names = new ArrayList<>();
        for (Result<Item> item :
                client.listObjects(
                        ListObjectsArgs.builder().bucket(BUCKET).recursive(true).build())) {
            names.add(item.get().objectName());
        }
        return names;
    }
}
