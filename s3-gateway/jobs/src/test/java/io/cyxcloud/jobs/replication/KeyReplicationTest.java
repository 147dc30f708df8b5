package io.cyxcloud.jobs.replication;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cyxcloud.events.bucket.BucketCommand.ConfigureBucket;
import io.cyxcloud.events.bucket.BucketSetting;
import io.cyxcloud.events.object.ObjectCommand.CommitObject;
import io.cyxcloud.events.object.ObjectCommand.ForKey;
import io.cyxcloud.events.object.ObjectCommand.PurgeObject;
import io.cyxcloud.events.value.Bytes;
import io.cyxcloud.events.value.CommandId;
import io.cyxcloud.events.value.RequestOrigin;
import io.cyxcloud.ingest.keys.FileKeyProvider;
import io.cyxcloud.ingest.keys.KeyRing;
import io.cyxcloud.jobs.MemoryGateway;
import io.cyxcloud.jobs.copy.RemoteBucket;
import io.cyxcloud.jobs.copy.core.ListedKeyVersion;
import io.cyxcloud.jobs.migration.BucketMigration;
import io.cyxcloud.jobs.migration.RunLedger;
import io.cyxcloud.jobs.migration.core.MigrationProgress;
import io.cyxcloud.jobs.migration.core.RunMode;
import io.cyxcloud.jobs.s3client.http.RawS3Client;
import io.cyxcloud.jobs.s3client.http.S3Request;
import io.cyxcloud.placement.api.Metadata;
import io.cyxcloud.placement.api.query.ObjectReply.ObjectRejected;
import io.cyxcloud.placement.api.query.Rejection;
import io.cyxcloud.placement.api.query.VersionsQuery;
import io.cyxcloud.placement.api.row.BucketRow;
import io.cyxcloud.placement.restore.RestoreStep;
import io.cyxcloud.placement.restore.Undeletion;
import io.cyxcloud.s3.S3Gateway;
import io.cyxcloud.s3.object.RequestedAttributes;
import io.cyxcloud.s3.protocol.core.S3Error;
import io.cyxcloud.s3.replication.core.ReplicationRules;
import io.cyxcloud.s3.request.ImportHeaders;
import io.cyxcloud.s3.request.ReadThrough;
import io.cyxcloud.s3.tagging.core.Tagging;
import io.cyxcloud.testkit.metadata.InMemoryPlacement;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Replicates one key between two buckets of a gateway over in-memory metadata. */
class KeyReplicationTest {
    private static final String FROM = "from";
    private static final String TO = "target";
    static final String RULES =
            """
            <ReplicationConfiguration><Role/><Rule><Priority>1</Priority><Status>Enabled</Status>
            <Filter/><DeleteMarkerReplication><Status>Enabled</Status></DeleteMarkerReplication>
            <ExistingObjectReplication><Status>Enabled</Status></ExistingObjectReplication>
            <Destination><Bucket>arn:aws:s3:::target</Bucket></Destination></Rule>
            </ReplicationConfiguration>\
            """;
    private static final byte[] ACLS =
            """
            <OwnershipControls><Rule><ObjectOwnership>ObjectWriter</ObjectOwnership></Rule>
            </OwnershipControls>\
            """
                    .getBytes(UTF_8);

    private final Metadata metadata = new InMemoryPlacement().metadata();
    private final RunLedger ledger = new RunLedger(FROM, MigrationProgress.START, _ -> {}, _ -> {});
    private final AtomicBoolean failsNextRead = new AtomicBoolean();
    private final List<ForKey> commands = new CopyOnWriteArrayList<>();
    private volatile boolean refusesCommits;
    private volatile Runnable afterPurgeCheck = () -> {};
    private ReplicationTarget target = new ReplicationTarget("first", TO, true);
    @AutoClose private S3Gateway gateway;
    @AutoClose private RawS3Client client;

    @BeforeEach
    void start(@TempDir Path directory) throws IOException {
        FileKeyProvider master = FileKeyProvider.open(directory.resolve("kek"));
        KeyRing keys =
                MemoryGateway.stub(
                        KeyRing.class, (_, method, arguments) -> method.invoke(master, arguments));
        ReadThrough failing =
                (_, _) -> {
                    if (failsNextRead.getAndSet(false)) {
                        throw S3Error.SERVICE_UNAVAILABLE.failure();
                    }
                    return Optional.empty();
                };
        gateway = MemoryGateway.start(recording(metadata), keys, failing);
        client = MemoryGateway.connect(gateway);
        for (String bucket : List.of(FROM, TO)) {
            client.call(S3Request.of("PUT", bucket, ""));
            setVersioning(bucket, "Enabled");
        }
    }

    @Test
    void replicatingInTheDirectionOfAMigrationDoublesNothing() throws IOException {
        put(FROM, "1");
        client.call(S3Request.of("DELETE", FROM, "k"));
        put(FROM, "1");
        put(FROM, "1");
        migrate();
        List<ListedKeyVersion> migrated = versions(TO);
        put(FROM, "2");
        addRules();

        replicate(Scope.DELIVERED);
        replicate(Scope.DELIVERED);

        assertThat(versions(TO)).hasSize(5);
        assertThat(versions(TO).stream().skip(1).map(ListedKeyVersion::id))
                .containsExactlyElementsOf(migrated.stream().map(ListedKeyVersion::id).toList());
        assertThat(exceptions()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anObjectWithTheSnowballMarkerIsNotUnpacked(boolean imports) throws IOException {
        target = new ReplicationTarget("other", TO, imports);
        addRules();
        String marker = RequestedAttributes.AUTO_EXTRACT;
        var headers =
                Map.of(
                        ImportHeaders.TIME,
                        "2020-01-01T00:00:00Z",
                        ImportHeaders.AFTER,
                        "none",
                        marker,
                        "true");
        client.call(S3Request.of("PUT", FROM, "k").withHeaders(headers), new byte[1024]);
        replicate(Scope.PENDING);
        replicate(Scope.DELIVERED);
        assertThat(versions(TO)).hasSize(1);
        assertThat(client.call(S3Request.of("HEAD", TO, "k")).has(marker)).isEqualTo(imports);
        assertThat(exceptions()).isEmpty();
    }

    @Test
    void theReplicaOfAnEqualVersionIsNoTwin() throws IOException {
        put(FROM, "1");
        put(FROM, "1");
        addRules();
        replicate(Scope.DELIVERED);
        client.call(S3Request.of("DELETE", TO, "k").with("versionId", versions(TO).getLast().id()));
        target = new ReplicationTarget("second", TO, true);

        replicate(Scope.DELIVERED);

        assertThat(versions(TO)).isEqualTo(versions(FROM));
    }

    @Test
    void aRetryDuringAResyncKeepsTheTagsOfTheTarget() throws IOException {
        addRules();
        put(FROM, "1");
        replicate(Scope.PENDING);
        tag(TO, "there");
        failsNextRead.set(true);

        assertThatThrownBy(() -> replicate(Scope.DELIVERED)).hasMessageContaining("HTTP 5");
        replicate(Scope.QUEUED);
        replicate(Scope.DELIVERED);

        assertThat(tags(TO)).contains("there");
        assertThat(exceptions()).containsExactly("its copy differs in the tags");
    }

    @Test
    void aTwinKeepsItsTagsUntilTheyChangeHere() throws IOException {
        put(FROM, "1");
        migrate();
        tag(TO, "there");
        addRules();

        replicate(Scope.DELIVERED);
        assertThat(tags(TO)).contains("there");
        assertThat(exceptions()).containsExactly("its copy differs in the tags");

        tag(FROM, "here");
        replicate(Scope.PENDING);
        assertThat(tags(TO)).contains("here");
        assertThat(exceptions()).isEmpty();
    }

    @Test
    void aTwinGetsTheTagsThatChangedBeforeTheReplication() throws IOException {
        put(FROM, "1");
        migrate();
        tag(FROM, "here");
        addRules();

        replicate(Scope.DELIVERED);

        assertThat(tags(TO)).contains("here");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aWriteAtAnotherStoreWithoutVersioningIsNotReplaced(boolean isMarker) throws IOException {
        target = new ReplicationTarget("other", TO, false);
        setVersioning(TO, "Suspended");
        put(TO, "there");
        List<ListedKeyVersion> before = versions(TO);
        addRules();
        client.call(S3Request.of(isMarker ? "DELETE" : "PUT", FROM, "k"));

        replicate(Scope.PENDING);
        assertThat(versions(TO)).isEqualTo(before);

        setVersioning(TO, "Enabled");
        replicate(Scope.QUEUED);
        assertThat(versions(TO)).hasSize(2);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void nothingOfAPurgedReplicaReachesTheLogAgain(boolean inParts) throws IOException {
        addRules();
        // An object with such an ETag is copied with a multipart upload.
        var imported =
                Map.of(
                        ImportHeaders.TIME, "2020-01-01T00:00:00Z",
                        ImportHeaders.AFTER, "none",
                        ImportHeaders.ETAG, inParts ? "e-2" : "e");
        client.call(S3Request.of("PUT", FROM, "k").withHeaders(imported), new byte[1]);
        put(TO, "1");
        assertThat(commands).isNotEmpty();
        var id = new CommandId(UUID.randomUUID());
        metadata.execute(
                new PurgeObject(
                        id,
                        row(TO).bucket(),
                        "k",
                        null,
                        "",
                        false,
                        RequestOrigin.UNKNOWN,
                        List.of()));
        commands.clear();

        replicate(Scope.DELIVERED);

        assertThat(commands).isEmpty();
        assertThat(exceptions()).singleElement().asString().contains("was purged");
    }

    @Test
    void aPurgeDuringTheUploadKeepsTheReplicaOutOfTheLog() throws IOException {
        addRules();
        put(FROM, "1");
        put(TO, "2"); // The same content in the same millisecond would be a twin.
        var id = new CommandId(UUID.randomUUID());
        var purge =
                new PurgeObject(
                        id,
                        row(TO).bucket(),
                        "k",
                        null,
                        "",
                        false,
                        RequestOrigin.UNKNOWN,
                        List.of());
        afterPurgeCheck = () -> metadata.execute(purge);
        commands.clear();

        replicate(Scope.PENDING);

        assertThat(commands).isEmpty();
        assertThat(exceptions()).singleElement().asString().contains("was purged");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aVersionWithOtherMetadataIsNoTwin(boolean keepsIds) throws IOException {
        target = new ReplicationTarget("other", TO, keepsIds);
        for (String bucket : List.of(FROM, TO)) {
            var headers = new HashMap<>(Map.of("x-amz-meta-side", bucket));
            headers.put(ImportHeaders.TIME, "2020-01-01T00:00:00Z");
            headers.put(ImportHeaders.AFTER, "none");
            client.call(S3Request.of("PUT", bucket, "k").withHeaders(headers), new byte[1]);
        }
        addRules();

        replicate(Scope.DELIVERED);

        // At CyxCloud, the two imports also compete for one position.
        assertThat(versions(TO)).hasSize(keepsIds ? 1 : 2);
        assertThat(exceptions()).hasSize(keepsIds ? 1 : 0);
    }

    @Test
    void aRefusedLateVersionLeavesTheNewestCopyAsItWas() throws IOException {
        target = new ReplicationTarget("other", TO, false);
        client.call(S3Request.of("PUT", TO, "").with("ownershipControls", ""), ACLS);
        put(FROM, "1");
        addRules();
        put(FROM, "2");
        replicate(Scope.PENDING);
        tag(TO, "there");
        S3Request acl = S3Request.of("PUT", TO, "k").with("acl", "");
        client.call(acl.withHeaders(Map.of("x-amz-acl", "public-read")));
        refusesCommits = true;

        replicate(Scope.EXISTING);

        assertThat(versions(TO)).hasSize(1);
        assertThat(tags(TO)).contains("there");
        assertThat(client.read(S3Request.of("GET", TO, "k").with("acl", "")))
                .asString(UTF_8)
                .contains("AllUsers");
        assertThat(exceptions()).singleElement().asString().contains("refused");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anUndeletedVersionKeepsTheTagsOfItsCopy(boolean keepsIds) throws IOException {
        target = new ReplicationTarget("other", TO, keepsIds);
        addRules();
        put(FROM, "1");
        replicate(Scope.PENDING);
        tag(TO, "there");
        String copy = versions(TO).getFirst().id();
        removeNewest(FROM);
        undelete();

        replicate(Scope.PENDING);

        assertThat(
                        client.read(
                                S3Request.of("GET", TO, "k")
                                        .with("tagging", "")
                                        .with("versionId", copy)))
                .asString(UTF_8)
                .contains("there");
        assertThat(versions(TO)).hasSize(keepsIds ? 1 : 2);
        assertThat(exceptions())
                .isEqualTo(keepsIds ? List.of("its copy differs in the tags") : List.of());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anUndeletedVersionIsSentAgainAndMayBeHiddenAtTheTarget(boolean isHidden)
            throws IOException {
        addRules();
        put(FROM, "1");
        replicate(Scope.PENDING);
        removeNewest(FROM);
        removeNewest(TO);
        if (isHidden) {
            put(TO, "2");
        }
        undelete();

        replicate(Scope.PENDING);

        assertThat(versions(TO).getLast().id()).isEqualTo(versions(FROM).getFirst().id());
        assertThat(exceptions()).hasSize(isHidden ? 1 : 0);
    }

    @ParameterizedTest
    @ValueSource(strings = {"PUT", "DELETE"})
    void anUndeletedOldVersionDoesNotStayCurrentAtAnotherStore(String later) throws IOException {
        target = new ReplicationTarget("other", TO, false);
        addRules();
        put(FROM, "1");
        client.call(S3Request.of(later, FROM, "k"));
        replicate(Scope.PENDING);
        List<ListedKeyVersion> before = versions(TO);
        client.call(
                S3Request.of("DELETE", FROM, "k").with("versionId", versions(FROM).getLast().id()));
        undelete();

        replicate(Scope.PENDING);

        assertThat(versions(TO).getFirst().etag()).isEqualTo(before.getFirst().etag());
        replicate(Scope.DELIVERED);
        assertThat(versions(TO))
                .extracting(ListedKeyVersion::id)
                .hasSize(4)
                .endsWith(before.getFirst().id(), before.getLast().id());
        assertThat(exceptions()).isEmpty();
    }

    @Test
    void anUndeletedVersionKeepsItsIdWhenItIsSentAgain() throws IOException {
        addRules();
        put(FROM, "1");
        List<ListedKeyVersion> original = versions(FROM);
        removeNewest(FROM);
        undelete();
        replicate(Scope.PENDING);
        removeNewest(TO);

        replicate(Scope.DELIVERED);

        assertThat(versions(FROM)).isEqualTo(original);
        assertThat(versions(TO)).isEqualTo(original);
    }

    @Test
    void aTenantsBucketIsATargetOnlyWithTheTenantsKey() throws IOException {
        addRules();
        put(FROM, "1");
        tag(FROM, "here");
        client.call(S3Request.of("DELETE", FROM, "k"));
        try (RawS3Client tenant = MemoryGateway.connectAsTenant(gateway);
                RawS3Client root = MemoryGateway.connect(gateway)) {
            client.call(S3Request.of("DELETE", TO, ""));
            tenant.call(S3Request.of("PUT", TO, ""));
            setVersioning(TO, "Enabled");
            RemoteBucket.current(root, TO).confineToRootsAccount();
            assertThatThrownBy(() -> root.call(S3Request.of("PUT", TO, "k")))
                    .hasMessageContaining("403");
            RemoteBucket.current(tenant, TO).confineToRootsAccount();

            replicate(Scope.DELIVERED, new RemoteBucket(tenant, TO, true, false));
            replicate(Scope.DELIVERED, new RemoteBucket(tenant, TO, true, false));
        }

        assertThat(versions(TO)).isEqualTo(versions(FROM));
        assertThat(exceptions()).isEmpty();
    }

    private void removeNewest(String bucket) throws IOException {
        String id = versions(bucket).getFirst().id();
        client.call(S3Request.of("DELETE", bucket, "k").with("versionId", id));
    }

    private void undelete() {
        var undeletion =
                new Undeletion(
                        metadata,
                        row(FROM),
                        Undeletion.Scope.since(metadata.history().fromMs(), true),
                        metadata.history().endsMs(),
                        RequestOrigin.UNKNOWN,
                        UUID::randomUUID,
                        (_, batch) -> batch.apply(_ -> Optional.empty()));
        assertThat(
                        undeletion.undo(
                                undeletion.changes("", "", 9).changes(),
                                (_, _, _, _) -> true,
                                false))
                .singleElement()
                .matches(RestoreStep::changes);
    }

    private void migrate() throws IOException {
        new BucketMigration(client, FROM, client, TO, RunMode.COPY, false, ledger).run();
    }

    private void addRules() {
        var _ =
                metadata.execute(
                        new ConfigureBucket(
                                new CommandId(UUID.randomUUID()),
                                FROM,
                                BucketSetting.REPLICATION,
                                Bytes.copyOf(RULES.getBytes(UTF_8)),
                                System.currentTimeMillis(),
                                row(FROM).bucket()));
        assertThat(metadata.rules(FROM).orElseThrow().replicated()).isTrue();
    }

    private void replicate(Scope scope) throws IOException {
        replicate(scope, remote(TO));
    }

    private void replicate(Scope scope, RemoteBucket to) throws IOException {
        var link =
                new KeyReplication.Link(
                        metadata,
                        row(FROM),
                        target,
                        metadata.setting(FROM, BucketSetting.REPLICATION).orElseThrow(),
                        ReplicationRules.parse(RULES.getBytes(UTF_8)),
                        remote(FROM),
                        to,
                        ledger);
        var _ = new KeyReplication(link, "k", scope).run(0);
    }

    private List<String> exceptions() {
        return metadata
                .versions(new VersionsQuery(row(FROM).bucket(), "", "", "", null, 100))
                .entries()
                .stream()
                .map(one -> KeyProgress.stateOf(one).difference())
                .filter(text -> !text.isEmpty())
                .toList();
    }

    private BucketRow row(String bucket) {
        return metadata.bucket(bucket).orElseThrow();
    }

    private RemoteBucket remote(String bucket) {
        return new RemoteBucket(client, bucket, true, false);
    }

    private List<ListedKeyVersion> versions(String bucket) throws IOException {
        return remote(bucket).versionsOf("k");
    }

    private void put(String bucket, String content) throws IOException {
        client.call(S3Request.of("PUT", bucket, "k"), content.getBytes(UTF_8));
    }

    private void tag(String bucket, String value) throws IOException {
        client.call(
                S3Request.of("PUT", bucket, "k").with("tagging", ""),
                Tagging.document(Map.of("t", value)).getBytes(UTF_8));
    }

    private String tags(String bucket) throws IOException {
        return new String(client.read(S3Request.of("GET", bucket, "k").with("tagging", "")), UTF_8);
    }

    /** Returns a view that records the commands about keys. */
    private Metadata recording(Metadata real) {
        return MemoryGateway.stub(
                Metadata.class,
                (_, method, arguments) -> {
                    if (arguments != null && arguments[0] instanceof ForKey command) {
                        commands.add(command);
                    }
                    if (refusesCommits
                            && arguments != null
                            && arguments[0] instanceof CommitObject) {
                        return new ObjectRejected(Rejection.INVALID_ARGUMENT, "refused");
                    }
                    Object result = method.invoke(real, arguments);
                    if (method.getName().equals("purgedMs")) {
                        afterPurgeCheck.run();
                    }
                    return result instanceof Metadata view ? recording(view) : result;
                });
    }

    private void setVersioning(String bucket, String status) throws IOException {
        client.call(
                S3Request.of("PUT", bucket, "").with("versioning", ""),
                "<VersioningConfiguration><Status>%s</Status></VersioningConfiguration>"
                        .formatted(status)
                        .getBytes(UTF_8));
    }
}
