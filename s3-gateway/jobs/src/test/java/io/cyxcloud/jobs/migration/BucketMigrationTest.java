package io.cyxcloud.jobs.migration;

import static io.cyxcloud.jobs.migration.FakeMinio.BUCKET;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cyxcloud.events.bucket.BucketCommand.UndeleteBucket;
import io.cyxcloud.events.job.JobKind;
import io.cyxcloud.events.job.JobLease;
import io.cyxcloud.events.job.JobRow;
import io.cyxcloud.events.job.JobSpec;
import io.cyxcloud.events.job.JobState;
import io.cyxcloud.events.json.Json;
import io.cyxcloud.events.object.ObjectCommand.PurgeObject;
import io.cyxcloud.events.value.BucketId;
import io.cyxcloud.events.value.CommandId;
import io.cyxcloud.events.value.RequestOrigin;
import io.cyxcloud.ingest.keys.FileKeyProvider;
import io.cyxcloud.ingest.keys.KeyRing;
import io.cyxcloud.jobs.MemoryGateway;
import io.cyxcloud.jobs.copy.RemoteBucket;
import io.cyxcloud.jobs.copy.VersionCopier;
import io.cyxcloud.jobs.copy.core.ListedKeyVersion;
import io.cyxcloud.jobs.engine.JobSecrets;
import io.cyxcloud.jobs.engine.JobStore;
import io.cyxcloud.jobs.migration.core.MigrationFinding;
import io.cyxcloud.jobs.migration.core.MigrationProgress;
import io.cyxcloud.jobs.migration.core.RunMode;
import io.cyxcloud.jobs.s3client.http.RawS3Client;
import io.cyxcloud.jobs.s3client.http.RejectedRequestException;
import io.cyxcloud.jobs.s3client.http.S3Request;
import io.cyxcloud.placement.api.Metadata;
import io.cyxcloud.placement.api.row.BucketRow;
import io.cyxcloud.placement.client.QuotaDocument;
import io.cyxcloud.s3.S3Gateway;
import io.cyxcloud.s3.request.ImportHeaders;
import io.cyxcloud.s3.request.ReadThrough;
import io.cyxcloud.testkit.metadata.InMemoryPlacement;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Migrates into a gateway over in-memory metadata. All objects are small enough to be inline. */
class BucketMigrationTest {
    private static final String JOB = JobKind.MIGRATION.id(BUCKET);
    private static final String POLICY =
            """
            {"Statement": [{"Effect": "Deny", "Principal": {"AWS": ["*"]},
              "Action": ["s3:RestoreObject"], "Resource": ["arn:aws:s3:::live/*"]}]}
            """;
    private static final String ENCRYPTION =
            """
            <ServerSideEncryptionConfiguration><Rule><ApplyServerSideEncryptionByDefault>
            <SSEAlgorithm>aws:kms</SSEAlgorithm><KMSMasterKeyID>arn:aws:kms:%s</KMSMasterKeyID>
            </ApplyServerSideEncryptionByDefault></Rule></ServerSideEncryptionConfiguration>\
            """;

    private final Metadata metadata = new InMemoryPlacement().metadata();
    private final JobStore jobs = new JobStore(metadata);
    private final List<MigrationFinding> findings = new CopyOnWriteArrayList<>();
    private KeyRing keys;
    private BucketId bucket;
    @AutoClose private FakeMinio minio;
    @AutoClose private ReadThroughSources sources;
    @AutoClose private S3Gateway gateway;
    @AutoClose private RawS3Client client;

    @BeforeEach
    void start(@TempDir Path directory) throws IOException {
        FileKeyProvider master = FileKeyProvider.open(directory.resolve("kek"));
        keys =
                MemoryGateway.stub(
                        KeyRing.class,
                        (_, method, arguments) ->
                                method.getName().equals("named")
                                        ? arguments[0].equals("known")
                                                ? master
                                                : master.named((String) arguments[0], "")
                                        : method.invoke(master, arguments));
        minio = new FakeMinio();
        sources = new ReadThroughSources(metadata, new JobSecrets(keys), this::connect);
        gateway = MemoryGateway.start(metadata, keys, (_, row) -> attached(row));
        client = connect();
        client.call(S3Request.of("PUT", BUCKET, ""));
        bucket = metadata.bucket(BUCKET).orElseThrow().bucket();
    }

    @Test
    void afterTheFirstCopiesAnObjectTakesTwoRequests() throws IOException {
        putFirstCopies();
        minio.put("last", "content");
        minio.tag("last", "kept");

        assertThat(problems(RunMode.COPY)).isEmpty();

        assertThat(minio.requestsFor("last")).containsExactly("GET [tagging]", "GET []");
        assertThat(problems(RunMode.VERIFY_CONTENT)).isEmpty();
    }

    @Test
    void aCopyNeverGetsTheTagsOfALaterWrite() throws IOException {
        putFirstCopies();
        minio.put("last", "private");
        minio.beforeTagging(() -> {
            if (minio.requestsFor("last").contains("GET [tagging]")) {
                minio.put("last", "public");
                minio.tag("last", "public");
            }
        });

        assertThat(problems(RunMode.COPY)).containsOnlyKeys("last");

        assertThat(status(request("HEAD", "last"))).isEqualTo(404);
    }

    @Test
    void aGetThatNeedsACustomerKeyIsExplained() throws IOException {
        putFirstCopies();
        minio.put("sse-c", "content");

        assertThat(problems(RunMode.COPY).get("sse-c")).contains("customer key");
    }

    @Test
    void ofTwoVersionsThatListAlikeTheSourcesIsNeverDeleted() throws IOException {
        minio.put("k", "same");
        ListedKeyVersion version;
        try (RawS3Client from = minio.store().open()) {
            version = RemoteBucket.current(from, BUCKET).versionsOf("k").getFirst();
        }
        RemoteBucket.current(client, BUCKET).setVersioning("Enabled");
        String after = "none";
        for (String type : List.of("text/deleted", "text/x")) {
            S3Request put =
                    request("PUT", "k")
                            .withHeaders(Map.of("content-type", type))
                            .withHeaders(
                                    VersionCopier.importHeaders(
                                            version, ImportHeaders.AFTER, after));
            after =
                    client.call(put, "same".getBytes(UTF_8)).first("x-amz-version-id")
                            + " "
                            + version.etag();
        }

        assertThat(run(RunMode.COPY)).anyMatch(problem -> problem.text().contains("more often"));

        assertThat(client.call(request("HEAD", "k")).first("content-type")).isEqualTo("text/x");
    }

    /** Puts more keys than are copied at once, so that the kind of store is known after them. */
    private void putFirstCopies() {
        IntStream.range(0, 40).forEach(number -> minio.put("first-" + number, "content"));
    }

    @Test
    void aKeyFollowsTheSourceAfterARefusedWrite() throws IOException {
        minio.put("k", "old");
        attach();
        assertThat(status(request("PUT", "k").withHeaders(Map.of("if-none-match", "*"))))
                .isEqualTo(412);
        minio.put("k", "new");

        assertThat(read("k")).isEqualTo("new");
        assertThat(problems(RunMode.COPY)).isEmpty();
        assertThat(problems(RunMode.VERIFY_CONTENT)).isEmpty();
    }

    @ParameterizedTest
    @EnumSource(RunMode.class)
    void everyRunReportsTheKeysThatChangedOnBothSides(RunMode mode) throws IOException {
        List.of("tagged", "replaced", "deleted", "retagged", "only-here", "same", "both-deleted")
                .forEach(key -> minio.put(key, "old"));
        minio.tag("only-here", "kept");
        attach();
        client.call(request("DELETE", "tagged").with("tagging", ""));
        client.call(request("DELETE", "both-deleted"));
        for (String key : List.of("replaced", "deleted", "retagged", "only-here", "same", "new")) {
            write(key, "here");
        }
        assertThat(problems(mode)).isEmpty();

        List.of("tagged", "replaced", "new").forEach(key -> minio.put(key, "there"));
        List.of("deleted", "both-deleted").forEach(minio::delete);
        minio.tag("retagged", "there");
        minio.put("same", "here");

        assertThat(problems(mode))
                .containsOnlyKeys("tagged", "replaced", "new", "deleted", "retagged")
                .allSatisfy((_, text) -> assertThat(text).contains("both sides"));
        assertThat(read("replaced")).isEqualTo("here");
    }

    @ParameterizedTest
    @CsvSource({"FINISHED,true", "CANCELLED,false"})
    void claimsOutliveADetachmentButNotACancellation(JobState last, boolean remains)
            throws IOException {
        minio.put("k", "old");
        attach();
        client.call(request("DELETE", "k"));
        jobs.update(JOB, job -> new Migration(job).detached(last));
        Migration.releaseCancelledClaims(metadata, BUCKET);

        assertThat(metadata.isClaimed(bucket, "k")).isEqualTo(remains);
        assertThat(problems(RunMode.COPY)).isEmpty();
        assertThat(status(request("GET", "k"))).isEqualTo(remains ? 404 : 200);
    }

    @Test
    void aCancellationAlsoReleasesTheClaimsOfAnUndeletedBucket() throws IOException {
        minio.put("k", "old");
        attach();
        jobs.update(JOB, job -> job.withLease(new JobLease("", 7, 0)));
        client.call(request("DELETE", "k"));
        jobs.update(JOB, job -> new Migration(job).detached(JobState.FINISHED));
        client.call(request("DELETE", ""));
        var deletion = metadata.deletedBucketsNamed(BUCKET).getFirst().deletion();
        var id = new CommandId(UUID.randomUUID());
        var _ =
                metadata.execute(
                        new UndeleteBucket(
                                id, BUCKET, bucket, deletion, 0, 0, RequestOrigin.UNKNOWN));
        assertThat(metadata.job(JOB)).isEmpty();
        assertThat(metadata.isClaimed(bucket, "k")).isTrue();

        attach();
        assertThat(metadata.job(JOB).orElseThrow().lease().epoch()).isGreaterThan(7);
        jobs.update(JOB, job -> new Migration(job).detached(JobState.CANCELLED));
        Migration.releaseCancelledClaims(metadata, BUCKET);

        assertThat(metadata.isClaimed(bucket, "k")).isFalse();
    }

    @Test
    void aNameThatTheSourceRejectsIsAbsentThere() throws IOException {
        attach();
        assertThat(status(request("GET", "a//b"))).isEqualTo(404);
        write("a//b", "here");

        assertThat(read("a//b")).isEqualTo("here");
        assertThat(client.read(request("GET", "").with("prefix", "a//")))
                .asString(UTF_8)
                .contains("<Key>a//b<");
        assertThat(problems(RunMode.VERIFY_CONTENT)).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"b/../x,b/z c", "b/.,b/z c", "./,a b/- b/z c"})
    void aListingContinuesAfterANameThatTheSourceRejects(String after, String expected)
            throws IOException {
        List.of("a", "b/-", "b/z", "c").forEach(key -> minio.put(key, "old"));
        attach();
        var list = request("GET", "").with("list-type", "2").with("start-after", after);

        assertThat(client.readXml(list).all("Contents").stream().map(one -> one.childText("Key")))
                .containsExactly(expected.split(" ", 0));
    }

    @Test
    void onlyAFailureThatMayPassIsUnavailable() throws IOException {
        attach();
        assertThat(status(request("GET", "sse-c"))).isEqualTo(409);
        assertThat(status(request("DELETE", "sse-c"))).isEqualTo(409);
        minio.failWith(403);
        for (S3Request one :
                List.of(request("GET", "k"), request("PUT", "k"), request("GET", ""))) {
            assertThat(status(one)).isEqualTo(409);
        }
        minio.failWith(404);
        assertThat(status(request("GET", "k"))).isEqualTo(409);
        minio.failWith(500);
        assertThat(status(request("GET", "k"))).isEqualTo(503);
    }

    @Test
    void withAFullQuotaTheSourceServesReadsAndAChangeNamesTheQuota() throws IOException {
        minio.put("k", "larger than the quota");
        LocalBucket.of(metadata, keys, BUCKET).limitSize(5);
        attach();

        assertThat(read("k")).isEqualTo("larger than the quota");
        for (S3Request one :
                List.of(
                        request("PUT", "k"),
                        request("DELETE", "k"),
                        request("GET", "k").with("tagging", ""))) {
            assertThatThrownBy(() -> client.call(one))
                    .hasMessageStartingWith("HTTP 403 QuotaExceeded");
        }
    }

    @Test
    void nothingBringsAPurgedVersionBack() throws IOException {
        minio.put("k", "purged");
        assertThat(problems(RunMode.COPY)).isEmpty();
        purge("k");

        assertThat(problems(RunMode.COPY).get("k")).contains("purged");
        assertThat(problems(RunMode.VERIFY_METADATA).get("k")).contains("purged");
        var old = Map.of(ImportHeaders.TIME, "2020-01-01T00:00:00Z", ImportHeaders.AFTER, "none");
        assertThat(status(request("PUT", "k").withHeaders(old))).isEqualTo(400);
        assertThat(status(request("GET", "k"))).isEqualTo(404);
        attach();
        assertThat(status(request("GET", "k"))).isEqualTo(404);
        write("k", "new");
    }

    @Test
    void aReadThroughListsNoPurgedVersion() throws IOException {
        List.of("d/k", "k", "other", "rewritten").forEach(key -> minio.put(key, "old"));
        assertThat(problems(RunMode.COPY)).isEmpty();
        List.of("d/k", "k", "rewritten").forEach(this::purge);
        write("rewritten", "longer");
        attach();

        assertThat(client.readXml(request("GET", "")).all("Contents"))
                .map(one -> one.childText("Key") + " " + one.childText("Size"))
                .containsExactly("other 3", "rewritten 6");
    }

    @Test
    void aWithheldVersionDoesNotDeleteWhatWasWrittenAfterThePurge() throws IOException {
        minio.put("k", "purged");
        assertThat(problems(RunMode.COPY)).isEmpty();
        purge("k");
        write("k", "new");

        assertThat(problems(RunMode.COPY).get("k")).contains("purged");
        assertThat(read("k")).isEqualTo("new");
        attach();
        client.call(request("DELETE", "k").with("tagging", ""));
        assertThat(read("k")).isEqualTo("new");
    }

    @Test
    void aPurgeKeepsAClaimButNoDigestOfTheContent() throws IOException {
        minio.put("k", "purged");
        attach();
        client.call(request("DELETE", "k").with("tagging", ""));
        jobs.update(JOB, job -> new Migration(job).detached(JobState.FINISHED));
        purge("k");

        assertThat(LocalBucket.of(metadata, keys, BUCKET).claims("").entries())
                .singleElement()
                .satisfies(claim -> assertThat(claim.etag()).isEmpty());
        assertThat(problems(RunMode.COPY)).containsOnlyKeys("k");
        assertThat(status(request("GET", "k"))).isEqualTo(404);
        minio.delete("k");
        assertThat(problems(RunMode.COPY)).isEmpty();
    }

    @Test
    void copiesTheQuotaOrSaysThatItCannotBeRead() throws IOException {
        assertThat(problems(RunMode.COPY)).isEmpty();
        assertThat(findings).anyMatch(one -> one.text().contains("admin:GetBucketQuota"));

        minio.set("quota", "{\"quota\":2097152,\"size\":0,\"quotatype\":\"hard\"}");
        assertThat(problems(RunMode.VERIFY_METADATA).get("")).contains("quota setting is missing");
        assertThat(problems(RunMode.COPY)).isEmpty();
        assertThat(QuotaDocument.read(metadata, BUCKET).sizeBytesMax()).isEqualTo(2 << 20);
        minio.set("quota", "{\"quota\":0,\"size\":1}");
        assertThat(problems(RunMode.COPY).get("")).contains("a different one");
    }

    @ParameterizedTest
    @CsvSource({"MinIO, XMinio, true", "nginx, XMinio, true", "AmazonS3, '', false"})
    void translatesThePolicyOfMinioEvenBehindAProxy(String server, String codes, boolean translated)
            throws IOException {
        minio.disguise(server, codes);
        minio.set("policy", POLICY);
        assertThat(problems(RunMode.COPY)).isEmpty();
        assertThat(policyHere().contains("aws:PrincipalType")).isEqualTo(translated);
    }

    @Test
    void leavesThePolicyOfAnUnknownStoreToTheOperator() throws IOException {
        minio.disguise("nginx", "");
        minio.set("policy", POLICY);
        assertThat(problems(RunMode.DRY_RUN).get("")).contains("software is unknown");
        assertThat(problems(RunMode.COPY).get("")).contains("software is unknown");
        assertThatThrownBy(this::policyHere).hasMessageContaining("NoSuchBucketPolicy");

        var _ = client.call(request("PUT", "").with("policy", ""), POLICY.getBytes(UTF_8));
        assertThat(problems(RunMode.COPY)).isEmpty();
    }

    private String policyHere() throws IOException {
        return new String(client.read(request("GET", "").with("policy", "")), UTF_8);
    }

    @Test
    void copiesTheDefaultEncryptionBeforeTheObjectsIfItsKeyExists() throws IOException {
        minio.set("encryption", ENCRYPTION.formatted("unknown"));
        assertThat(problems(RunMode.COPY).get("")).contains("create the encryption key unknown");

        minio.set("encryption", ENCRYPTION.formatted("known"));
        minio.put("k", "secret");
        assertThat(problems(RunMode.COPY)).isEmpty();
        assertThat(problems(RunMode.VERIFY_CONTENT)).isEmpty();
        assertThat(
                        client.call(request("HEAD", "k"))
                                .first("x-amz-server-side-encryption-aws-kms-key-id"))
                .isEqualTo("known");
    }

    @Test
    void copiesTheLifecycleWithoutMiniosOwnElement() throws IOException {
        minio.set(
                "lifecycle",
                """
                <LifecycleConfiguration><Rule><ID>r</ID><Status>Enabled</Status>
                <Filter><Prefix></Prefix></Filter><Expiration><Days>3</Days>
                <ExpiredObjectAllVersions>true</ExpiredObjectAllVersions></Expiration></Rule>
                </LifecycleConfiguration>\
                """);
        for (RunMode mode : List.of(RunMode.COPY, RunMode.VERIFY_METADATA)) {
            assertThat(problems(mode).get("")).contains("ExpiredObjectAllVersions");
        }
        assertThat(client.read(request("GET", "").with("lifecycle", "")))
                .asString(UTF_8)
                .contains("<Days>3<");
    }

    /** Runs over the bucket, and returns the only problem of each key. */
    private Map<String, String> problems(RunMode mode) throws IOException {
        return run(mode).collect(Collectors.toMap(MigrationFinding::key, MigrationFinding::text));
    }

    /** Runs a migration, and returns its problems. */
    private Stream<MigrationFinding> run(RunMode mode) throws IOException {
        findings.clear();
        var ledger = new RunLedger(BUCKET, MigrationProgress.START, findings::add, _ -> {});
        ledger.target(LocalBucket.of(metadata, keys, BUCKET));
        String access = ledger.readsThrough() ? ReadThrough.BACKFILL : ReadThrough.LOCAL;
        try (RawS3Client from = minio.store().open();
                RawS3Client to = connect().sending(ReadThrough.HEADER, access)) {
            new BucketMigration(from, BUCKET, to, BUCKET, mode, mode == RunMode.COPY, ledger).run();
        }
        return findings.stream().filter(one -> one.level() == MigrationFinding.Level.PROBLEM);
    }

    private void purge(String key) {
        var id = new CommandId(UUID.randomUUID());
        metadata.execute(
                new PurgeObject(
                        id, bucket, key, null, "me", false, RequestOrigin.UNKNOWN, List.of()));
    }

    private void attach() {
        String plan = Json.text(new Migration.Plan(minio.store().endpoint(), RunMode.COPY, true));
        var spec = new JobSpec(JOB, JobKind.MIGRATION, BUCKET, bucket, "", "", "", 0, plan, true);
        JobRow job = Migration.first(metadata, JobRow.of(spec), 1_000);
        jobs.start(new JobSecrets(keys).encrypt(job, minio.store()));
    }

    /** Bypasses the cache of buckets without a source. */
    private Optional<ReadThrough.Source> attached(BucketRow row) {
        return Migration.attached(metadata, BUCKET)
                .map(migration -> new AttachedSource(sources, metadata, row, migration));
    }

    private RawS3Client connect() {
        return MemoryGateway.connect(gateway);
    }

    private static S3Request request(String method, String key) {
        return S3Request.of(method, BUCKET, key);
    }

    private int status(S3Request request) throws IOException {
        try {
            client.call(request);
            return 200;
        } catch (RejectedRequestException e) {
            return e.status();
        }
    }

    private String read(String key) throws IOException {
        return new String(client.read(request("GET", key)), UTF_8);
    }

    private void write(String key, String content) throws IOException {
        client.call(request("PUT", key), content.getBytes(UTF_8));
    }
}
