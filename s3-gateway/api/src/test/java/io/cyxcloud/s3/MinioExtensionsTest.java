package io.cyxcloud.s3;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.events.notification.EventType;
import io.cyxcloud.events.notification.ObjectNotification;
import io.cyxcloud.events.value.RequestOrigin;
import io.cyxcloud.placement.api.Metadata;
import io.cyxcloud.s3.http.Probes;
import io.cyxcloud.s3.notification.TargetMessages;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Covers listings with metadata, ignored ACLs and forced deletes on an in-memory gateway. */
class MinioExtensionsTest {
    private static final String PUBLIC = "x-amz-acl: public-read";

    @TempDir private Path directory;
    @AutoClose private LoopbackGateway gateway;
    private RawHttp http;

    @BeforeEach
    void start() throws IOException {
        gateway =
                new LoopbackGateway(
                        directory,
                        Probes.NONE,
                        base -> ConfigChanges.apply(base, Map.of("ignorePublicAcls", true)),
                        _ -> {});
        http = new RawHttp(gateway);
        http.signed("PUT /bucket", "", "x-amz-bucket-object-lock-enabled: true");
    }

    /** Each statement is an effect, an action, a resource and an optional condition. */
    private void policy(String... statements) {
        String all =
                Stream.of(statements)
                        .map(one -> one.split(" ", -1))
                        .map(words ->
                                "{'Principal':'*','Effect':'%s','Action':'s3:%s','Resource':'arn:aws:s3:::%s'%s}"
                                        .formatted(
                                                words[0],
                                                words[1],
                                                words[2],
                                                words.length > 3 ? ",'Condition':" + words[3] : ""))
                        .collect(Collectors.joining(",", "{'Statement':[", "]}"));
        assertThat(http.signed("PUT /bucket?policy", all.replace('\'', '"')).body()).isEmpty();
    }

    private RawHttp.Response anonymous(String line, String header) {
        return http.send(line + " HTTP/1.0\r\nContent-Length: 0\r\n" + header + "\r\n\r\n");
    }

    @ParameterizedTest
    @CsvSource({"list-type=1,GetObject", "list-type=2,GetObject", "versions,GetObjectVersion"})
    void listingsShowWhatTheSenderMayRead(String listing, String read) {
        for (String key : List.of("m", "t", "mt", "none", "m-denied")) {
            http.signed(
                    "PUT /bucket/" + key, "", "x-amz-meta-of: " + key, "x-amz-tagging: of=" + key);
        }
        policy(
                "Allow ListBucket* bucket",
                "Allow " + read + " bucket/m*",
                "Allow " + read + "Tagging bucket/*t",
                "Deny "
                        + read
                        + " bucket/* {'StringEquals':{'s3:ExistingObjectTag/of':'m-denied'}}");
        String body = anonymous("GET /bucket?metadata=true&" + listing, "Accept: */*").body();
        assertThat(
                        Pattern.compile("<(X-Amz-Meta-Of|UserTags)>([^<]*)")
                                .matcher(body)
                                .results()
                                .map(found -> found.group(2)))
                .containsExactly("m", "mt", "of=mt", "of=t");
        assertThat(http.signed("GET /bucket?" + listing, "").body()).doesNotContain("<User");
    }

    @Test
    void eachVersionHasItsOwnMetadataInValidXml() {
        http.signed("PUT /bucket/k", "", "x-amz-meta-v: <1>", "x-amz-meta-a!b: hidden");
        http.signed("PUT /bucket/k", "", "x-amz-meta-v: 2");
        http.signed("DELETE /bucket/k", "");
        assertThat(
                        http.signed("GET /bucket?versions&metadata=true", "")
                                .xml("ListVersionsResult")
                                .all("Version"))
                .extracting(one -> one.all("UserMetadata").getFirst().childText("X-Amz-Meta-V"))
                .containsExactly("2", "<1>");
    }

    @ParameterizedTest
    @ValueSource(strings = {"BucketOwnerEnforced", "ObjectWriter"})
    void anIgnoredAclLeavesTheObjectPrivate(String ownership) {
        http.signed("PUT /other", "", "x-amz-object-ownership: " + ownership);
        assertThat(http.signed("PUT /other/k", "", PUBLIC).status()).isEqualTo(200);
        assertThat(
                        http.signed("PUT /other/copy", "", PUBLIC, "x-amz-copy-source: other/k")
                                .status())
                .isEqualTo(200);
        assertThat(http.signed("POST /other/k?uploads", "", PUBLIC).status()).isEqualTo(200);
        assertThat(anonymous("GET /other/k", "Accept: */*").status()).isEqualTo(403);
        assertThat(anonymous("GET /other/copy", "Accept: */*").status()).isEqualTo(403);
        assertThat(anonymous("PUT /other/k?acl", PUBLIC).status()).isEqualTo(403);
    }

    @Test
    void anIgnoredAclNeedsNoAllowButObeysADeny() {
        policy("Allow PutObject bucket/*", "Deny PutObjectAcl bucket/denied");
        assertThat(anonymous("PUT /bucket/k", PUBLIC).status()).isEqualTo(200);
        assertThat(anonymous("PUT /bucket/denied", PUBLIC).status()).isEqualTo(403);
        assertThat(http.signed("PUT /bucket/k?acl", "", PUBLIC).status()).isEqualTo(400);
    }

    @Test
    void theErrorNamesTheSetting() {
        var put = new Probe("PUT", "/empty/k", Map.of("x-amz-acl", "public-read"), "");
        assertThat(new ProbedGateway(directory.resolve("other")).probe(put).response())
                .contains("AccessControlListNotSupported", "gateway.ignorePublicAcls");
    }

    @Test
    void aCountOfVersionsNeedsDays() {
        String rules =
                """
                <LifecycleConfiguration><Rule><Status>Enabled</Status><Filter/>
                <NoncurrentVersionExpiration><NewerNoncurrentVersions>3</NewerNoncurrentVersions>
                </NoncurrentVersionExpiration></Rule></LifecycleConfiguration>
                """;
        assertThat(http.signed("PUT /bucket?lifecycle", rules).body())
                .contains("needs NoncurrentDays");
    }

    @ParameterizedTest
    @CsvSource({"PUT /bucket,200,409", "DELETE /bucket?replication,204,200"})
    void minioClientsGetTheStatusThatTheyExpect(String line, int standard, int minio) {
        assertThat(http.signed(line, "").status()).isEqualTo(standard);
        assertThat(http.signed(line, "", "user-agent: MinIO (linux; amd64) minio-go/v7").status())
                .isEqualTo(minio);
    }

    @Test
    void forceDeletesNoObjects() {
        http.signed("PUT /bucket/k", "");
        assertThat(http.signed("DELETE /bucket", "", "x-minio-force-delete: true").body())
                .contains("BucketNotEmpty", "x-minio-force-delete");
    }

    @Test
    void theHeadersOfAResponseCanBeSentBack() {
        http.signed("PUT /bucket/k", "", "x-amz-storage-class: GLACIER", "x-amz-tagging: a=b");
        String[] echoed =
                http.signed("GET /bucket/k", "").headers().entrySet().stream()
                        .map(header -> header.getKey() + ": " + header.getValue())
                        .filter(header -> header.startsWith("x-amz-"))
                        .toArray(String[]::new);
        assertThat(String.join(" ", echoed))
                .contains("x-amz-request-id", "x-amz-id-2", "x-amz-restore");
        assertThat(http.signed("PUT /bucket/k", "new", echoed).body()).isEmpty();
    }

    @Test
    void aMessageHasTheMetadataOfItsOwnWriteAndAccount() throws IOException {
        Metadata metadata = gateway.placement().metadata();
        http.signed("PUT /bucket/k", "", "x-amz-meta-of: first");
        var bucket = metadata.bucket("bucket").orElseThrow();
        var row = metadata.object(bucket.bucket(), "k").orElseThrow();
        http.signed("PUT /bucket/k", "", "x-amz-meta-of: second");
        Function<String, ObjectNotification> event =
                owner ->
                        new ObjectNotification(
                                "hook",
                                "1",
                                EventType.OBJECT_CREATED_PUT,
                                "bucket",
                                owner,
                                "k",
                                row.name().text(),
                                0L,
                                row.version().etag(),
                                0,
                                row.sinceMs(),
                                null,
                                null,
                                null,
                                null,
                                RequestOrigin.UNKNOWN,
                                Map.of());
        var messages = new TargetMessages(metadata, "us-east-1");

        assertThat(messages.format(event.apply(bucket.owner())))
                .contains("\"X-Amz-Meta-Of\":\"first\"");
        assertThat(messages.format(event.apply("earlier owner")))
                .contains("EventName")
                .doesNotContain("userMetadata");
    }
}
