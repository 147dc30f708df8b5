package io.cyxcloud.s3;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cyxcloud.events.bucket.BucketCommand;
import io.cyxcloud.events.bucket.BucketSetting;
import io.cyxcloud.events.object.ObjectCommand.AnnounceWrite;
import io.cyxcloud.events.object.ObjectCommand.ReleaseClaims;
import io.cyxcloud.events.object.ObjectCommand.TagObject;
import io.cyxcloud.events.object.ObjectVersion;
import io.cyxcloud.events.value.BucketId;
import io.cyxcloud.events.value.Bytes;
import io.cyxcloud.events.value.CommandId;
import io.cyxcloud.events.value.Quota;
import io.cyxcloud.events.value.RequestOrigin;
import io.cyxcloud.ingest.api.BodySink;
import io.cyxcloud.placement.api.FoundVersion;
import io.cyxcloud.placement.api.Metadata;
import io.cyxcloud.placement.api.query.ListQuery;
import io.cyxcloud.placement.api.query.ListedObject;
import io.cyxcloud.placement.api.query.ObjectPage;
import io.cyxcloud.placement.api.query.ObjectReply;
import io.cyxcloud.placement.api.query.UploadsQuery;
import io.cyxcloud.placement.client.QuotaDocument;
import io.cyxcloud.s3.dispatch.S3Dispatcher;
import io.cyxcloud.s3.protocol.core.Addressing;
import io.cyxcloud.s3.protocol.core.Headers;
import io.cyxcloud.s3.protocol.core.Peer;
import io.cyxcloud.s3.protocol.core.RequestHead;
import io.cyxcloud.s3.protocol.core.S3Exception;
import io.cyxcloud.s3.request.Backend;
import io.cyxcloud.s3.request.ReadThrough;
import io.cyxcloud.s3.request.RequestContext;
import io.cyxcloud.testkit.RecordCopy;
import io.cyxcloud.testkit.metadata.InMemoryPlacement;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks which requests start a copy from a migration's source. The sender is not the owner. */
class ReadThroughTest implements ReadThrough.Source {
    private static final String POLICY =
            """
            {"Statement": [
              {"Effect": "Allow", "Principal": "*", "Action": "s3:*",
               "Resource": ["arn:aws:s3:::live", "arn:aws:s3:::live/*"]},
              {"Effect": "Deny", "Principal": "*", "Action": "s3:PutObjectTagging",
               "Resource": "arn:aws:s3:::live/untagged"},
              {"Effect": "Deny", "Principal": "*", "Action": "s3:ListBucket",
               "Resource": "arn:aws:s3:::live"},
              {"Effect": "Deny", "Principal": "*", "Resource": "arn:aws:s3:::live/*",
               "Action": "s3:UpdateObjectEncryption",
               "Condition": {"StringEquals": {"s3:x-amz-server-side-encryption-aws-kms-key-id": "denied"}}},
              {"Effect": "Deny", "Principal": "*", "Resource": "arn:aws:s3:::live/*",
               "Action": ["s3:GetObject", "s3:GetObjectVersion", "s3:GetObjectAcl",
                          "s3:GetObjectTagging", "s3:DeleteObjectTagging"],
               "Condition": {"StringEquals": {"s3:ExistingObjectTag/kind": "secret"}}}]}
            """;

    private final Metadata metadata = new InMemoryPlacement().metadata();
    private final BucketId bucket = new BucketId(UUID.randomUUID());
    private final List<String> pulled = new ArrayList<>();
    private final List<String> asked = new ArrayList<>();
    private S3Dispatcher gateway;
    private String body = "";
    private boolean isSigned = true;

    @BeforeEach
    void start(@TempDir Path directory) throws IOException {
        Addressing addressing = new Addressing(List.of("localhost"), List.of());
        Backend backend = MemoryBackend.of(metadata, directory.resolve("kek"), false);
        metadata.execute(
                new BucketCommand.CreateBucket(backend.commandId(), "live", bucket, "o", "", 0));
        Bytes policy = Bytes.copyOf(POLICY.getBytes(UTF_8));
        metadata.execute(
                new BucketCommand.ConfigureBucket(
                        backend.commandId(), "live", BucketSetting.POLICY, policy, 0, bucket));
        gateway = TestGateways.dispatcher(addressing, backend);
        status("PUT", "source/secret", Map.of("x-amz-tagging", "kind=secret"));
        status("PUT", "source/plain", Map.of());
        status("PUT", "source/tagged", Map.of("x-amz-tagging", "kind=open"));
        status("PUT", "plain", Map.of());
        ReadThrough attached = (_, _) -> Optional.of(this);
        gateway =
                TestGateways.dispatcher(
                        addressing, RecordCopy.with(backend, "readThrough", attached));
    }

    @ParameterizedTest
    @CsvSource({
        "GET,tagging",
        "GET,acl",
        "GET,partNumber=1",
        "GET,versionId=null",
        "DELETE,tagging"
    })
    void onlyAnAllowedRequestPulls(String method, String query) throws IOException {
        assertThat(status(method, "secret?" + query, Map.of())).isEqualTo(403);
        assertThat(pulled).isEmpty();
        assertThat(status(method, "plain?" + query, Map.of())).isBetween(200, 206);
        assertThat(pulled).containsOnly("plain");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "secret",
                "secret?partNumber=1",
                "secret?versionId=null",
                "secret?tagging",
                "deleted?partNumber=1",
                "deleted?versionId=null",
                "plain?versionId=AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA"
            })
    void aDeniedAnonymousReadPullsNothing(String target) throws IOException {
        isSigned = false;
        assertThat(status("GET", target, Map.of())).isEqualTo(403);
        assertThat(pulled).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"plain", "tagged", "plain?partNumber=1", "plain?acl", "x?versionId=null"})
    void aReadThatOnlyAnAclCouldAllowDoesNotAskTheSource(String target) throws IOException {
        Bytes controls =
                Bytes.copyOf(
                        "<OwnershipControls><Rule><ObjectOwnership>ObjectWriter</ObjectOwnership></Rule></OwnershipControls>"
                                .getBytes(UTF_8));
        metadata.execute(
                new BucketCommand.ConfigureBucket(
                        id(), "live", BucketSetting.OWNERSHIP_CONTROLS, controls, 0, bucket));
        metadata.execute(
                new BucketCommand.ConfigureBucket(
                        id(), "live", BucketSetting.POLICY, null, 0, bucket));
        isSigned = false;
        assertThat(status("GET", target, Map.of())).isEqualTo(403);
        assertThat(asked).isEmpty();
        assertThat(pulled).isEmpty();
    }

    @Test
    void aCopyThatMayNotCarryTheTagsPullsNothing() throws IOException {
        assertThat(status("PUT", "untagged", Map.of("x-amz-copy-source", "live/tagged")))
                .isEqualTo(403);
        assertThat(pulled).isEmpty();
        assertThat(status("PUT", "untagged", Map.of("x-amz-copy-source", "live/plain")))
                .isEqualTo(200);
    }

    @Test
    void anEncryptionUpdatePullsOnlyOnceItsDocumentIsAllowed() throws IOException {
        body =
                "<ObjectEncryption><SSE-KMS><KMSKeyArn>denied</KMSKeyArn></SSE-KMS></ObjectEncryption>";
        assertThat(status("PUT", "plain?encryption", Map.of())).isEqualTo(403);
        assertThat(pulled).isEmpty();
        body = body.replace("denied", "absent");
        assertThatThrownBy(() -> status("PUT", "plain?encryption", Map.of()))
                .hasMessage("key absent does not exist");
        assertThat(pulled).containsExactly("plain");
    }

    @ParameterizedTest
    @CsvSource({"POST,plain?uploads,", "PUT,plain?acl,", "PUT,plain,", "PUT,copy,live/plain"})
    void aWriteWithABlockedAclPullsNothing(String method, String target, @Nullable String source)
            throws IOException {
        configure(
                BucketSetting.OWNERSHIP_CONTROLS,
                "<OwnershipControls><Rule><ObjectOwnership>ObjectWriter</ObjectOwnership></Rule></OwnershipControls>");
        configure(
                BucketSetting.PUBLIC_ACCESS_BLOCK,
                "<PublicAccessBlockConfiguration><BlockPublicAcls>true</BlockPublicAcls></PublicAccessBlockConfiguration>");
        Map<String, String> headers = new TreeMap<>(Map.of("x-amz-acl", "public-read"));
        if (source != null) {
            headers.put("x-amz-copy-source", source);
        }
        assertThat(status(method, target, headers)).isEqualTo(403);
        assertThat(pulled).isEmpty();

        headers.put("x-amz-acl", "private");
        assertThat(status(method, target, headers)).isNotEqualTo(403);
        assertThat(pulled).contains("plain");
    }

    @Test
    void anUploadThatTheQuotaKeepsFromCompletingPullsNothingMore() throws IOException {
        assertThat(status("POST", "plain?uploads", Map.of())).isEqualTo(200);
        assertThat(pulled).containsExactly("plain");
        Bytes full = QuotaDocument.of(new Quota(0, 1, 0));
        metadata.execute(
                new BucketCommand.ConfigureBucket(
                        id(), "live", BucketSetting.QUOTA, full, 0, bucket));
        var uploads = metadata.uploads(new UploadsQuery(bucket, "", "", "", null, 1));
        body =
                "<CompleteMultipartUpload><Part><PartNumber>1</PartNumber><ETag>e</ETag></Part></CompleteMultipartUpload>";
        String target = "plain?uploadId=" + uploads.entries().getFirst().upload();
        assertThat(status("POST", target, Map.of())).isEqualTo(403);
        assertThat(pulled).containsExactly("plain");
    }

    private void configure(BucketSetting setting, String xml) {
        Bytes document = Bytes.copyOf(xml.getBytes(UTF_8));
        metadata.execute(
                new BucketCommand.ConfigureBucket(id(), "live", setting, document, 0, bucket));
    }

    @Test
    void aMissingKeyThatIsReportedAsDeniedIsNotPulled() throws IOException {
        assertThat(status("GET", "deleted?tagging", Map.of())).isEqualTo(403);
        assertThat(status("PUT", "copy", Map.of("x-amz-copy-source", "live/deleted")))
                .isEqualTo(403);
        assertThat(pulled).isEmpty();
    }

    @Test
    void aDeniedCopyPullsNeitherKey() throws IOException {
        assertThat(status("PUT", "copy", Map.of("x-amz-copy-source", "live/secret")))
                .isEqualTo(403);
        assertThat(pulled).isEmpty();
        assertThat(status("PUT", "copy", Map.of("x-amz-copy-source", "live/plain"))).isEqualTo(200);
        assertThat(pulled).containsExactly("plain", "copy");
    }

    @ParameterizedTest
    @CsvSource({"PUT,200", "DELETE,204"})
    void writesPullAKeyOnce(String method, int expected) throws IOException {
        assertThat(status(method, "plain", Map.of())).isEqualTo(expected);
        assertThat(status(method, "plain", Map.of())).isEqualTo(expected);
        assertThat(pulled).containsExactly("plain");
    }

    @Test
    void onlyASuccessfulWriteClaimsItsKey() throws IOException {
        assertThat(status("PUT", "plain", Map.of("if-none-match", "*"))).isEqualTo(412);
        assertThat(status("PUT", "plain", Map.of("if-match", "other"))).isEqualTo(412);
        assertThat(status("DELETE", "plain", Map.of("if-match", "other"))).isEqualTo(412);
        assertThat(status("PUT", "absent", Map.of("if-match", "other"))).isEqualTo(403);
        assertThat(status("DELETE", "secret?tagging", Map.of())).isEqualTo(403);
        assertThat(status("GET", "plain?tagging", Map.of())).isEqualTo(200);
        assertThat(claimed()).isEmpty();

        assertThat(status("DELETE", "plain?tagging", Map.of())).isEqualTo(204);
        assertThat(status("DELETE", "absent", Map.of())).isEqualTo(204);
        assertThat(status("PUT", "new", Map.of("if-none-match", "*"))).isEqualTo(200);
        assertThat(claimed()).containsExactly("absent", "new", "plain");
    }

    @Test
    void aClaimRejectsAWriteThatTheMigrationAnnouncedEarlier() throws IOException {
        var tag = new TagObject(id(), bucket, "plain", null, Map.of(), 0, RequestOrigin.UNKNOWN);
        metadata.execute(
                new AnnounceWrite(id(), bucket, "plain", tag.commandId(), false, 1, tag.origin()));
        assertThat(status("PUT", "plain", Map.of())).isEqualTo(200);
        assertThat(metadata.execute(tag)).isInstanceOf(ObjectReply.ObjectRejected.class);
    }

    @Test
    void aLateReleaseLeavesTheClaimsOfALaterMigration() throws IOException {
        assertThat(status("PUT", "plain", Map.of())).isEqualTo(200);
        metadata.releaseClaims(new ReleaseClaims(id(), bucket, epoch() - 1));
        assertThat(claimed()).containsExactly("plain");
        metadata.releaseClaims(new ReleaseClaims(id(), bucket, epoch()));
        assertThat(claimed()).isEmpty();
    }

    private static CommandId id() {
        return new CommandId(UUID.randomUUID());
    }

    private List<String> claimed() {
        return metadata.claims(new ListQuery(bucket, "", "", "", 10)).entries().stream()
                .map(ListedObject::key)
                .toList();
    }

    private int status(String method, String key, Map<String, String> extra) throws IOException {
        String target = "/live/" + key;
        Map<String, String> headers = new TreeMap<>(extra);
        headers.put("host", "localhost");
        headers.put("content-length", String.valueOf(body.length()));
        if (isSigned) {
            ProbedGateway.sign(
                    method, target, headers, System.currentTimeMillis(), MemoryBackend.USER);
        }
        RequestHead head = RequestHead.of(method, target, Headers.of(headers));
        Peer peer = new Peer("10.0.0.1", true);
        try {
            return gateway.dispatch(head, MemoryBackend.body(body), peer, new RequestContext("id"))
                    .status();
        } catch (S3Exception e) {
            return e.error().status();
        }
    }

    @Override
    public FoundVersion find(String key) {
        asked.add(key);
        return metadata.find(bucket, "source/" + key, null);
    }

    @Override
    public void pull(String key) {
        pulled.add(key);
    }

    @Override
    public long epoch() {
        return 1;
    }

    @Override
    public boolean isCopied() {
        return false;
    }

    @Override
    public void read(String key, ObjectVersion version, long offset, long length, BodySink sink) {
        throw new UnsupportedOperationException();
    }

    @Override
    public ObjectPage list(ListQuery query) {
        throw new UnsupportedOperationException();
    }
}
