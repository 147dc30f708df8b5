package io.cyxcloud.jobs.copy;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cyxcloud.events.object.AttributePath;
import io.cyxcloud.ingest.keys.FileKeyProvider;
import io.cyxcloud.ingest.keys.KeyRing;
import io.cyxcloud.jobs.MemoryGateway;
import io.cyxcloud.jobs.s3client.http.RawS3Client;
import io.cyxcloud.jobs.s3client.http.S3Request;
import io.cyxcloud.s3.S3Gateway;
import io.cyxcloud.s3.object.AttributeValue;
import io.cyxcloud.s3.tagging.core.Tagging;
import io.cyxcloud.testkit.metadata.InMemoryPlacement;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks the condition with which {@code mv} deletes its source at CyxCloud. */
class VersionReaderTest {
    private static final String BUCKET = "bucket";

    @Test
    void theTagCoversTheAttributesForACallerWhoMayNotReadThemAll(@TempDir Path directory)
            throws IOException {
        FileKeyProvider master = FileKeyProvider.open(directory.resolve("kek"));
        KeyRing keys =
                MemoryGateway.stub(
                        KeyRing.class, (_, method, arguments) -> method.invoke(master, arguments));
        try (S3Gateway gateway =
                        MemoryGateway.start(
                                new InMemoryPlacement().metadata(),
                                keys,
                                (_, _) -> Optional.empty());
                RawS3Client client = MemoryGateway.connectAsTenant(gateway)) {
            client.call(S3Request.of("PUT", BUCKET, ""));
            client.call(request("PUT"), new byte[1]);
            var all = Map.of("x-amz-object-attributes", AttributeValue.NAME);
            S3Request value = request("GET").with("attributes", "").withHeaders(all);
            assertThatThrownBy(() -> client.read(value)).hasMessageContaining("403");

            S3Request beforeOverwrite = deletion(client);
            client.call(request("PUT"), new byte[1]);
            assertThatThrownBy(() -> client.call(beforeOverwrite)).hasMessageContaining("412");

            S3Request beforeTagging = deletion(client);
            client.call(
                    request("PUT").with("tagging", ""),
                    Tagging.document(Map.of("t", "1")).getBytes(UTF_8));
            assertThatThrownBy(() -> client.call(beforeTagging)).hasMessageContaining("412");

            client.call(deletion(client));
            assertThat(RemoteBucket.current(client, BUCKET).head("k")).isNull();
        }
    }

    private static S3Request deletion(RawS3Client client) throws IOException {
        RemoteVersion read =
                VersionReader.read(
                        RemoteBucket.current(client, BUCKET), "k", AttributePath.MV::keeps);
        return request("DELETE").withHeaders(Map.of("if-match", '"' + read.entityTag() + '"'));
    }

    private static S3Request request(String method) {
        return S3Request.of(method, BUCKET, "k");
    }
}
