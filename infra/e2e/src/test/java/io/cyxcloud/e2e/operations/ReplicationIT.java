package io.cyxcloud.e2e.operations;

import static io.cyxcloud.e2e.operations.AdminSession.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cyxcloud.admin.api.None;
import io.cyxcloud.admin.cluster.ClusterApi;
import io.cyxcloud.admin.job.JobApi;
import io.cyxcloud.admin.replication.ReplicationApi;
import io.cyxcloud.cli.options.AdminJobs;
import io.cyxcloud.events.job.JobKind;
import io.cyxcloud.events.value.VersionName;
import io.cyxcloud.jobs.copy.VersionCopier;
import io.cyxcloud.jobs.copy.core.ListedKeyVersion;
import io.cyxcloud.jobs.migration.BucketMigration;
import io.cyxcloud.jobs.migration.RemoteStore;
import io.cyxcloud.jobs.migration.RunLedger;
import io.cyxcloud.jobs.migration.core.MigrationProgress;
import io.cyxcloud.jobs.migration.core.RunMode;
import io.cyxcloud.jobs.replication.ReplicationProgress;
import io.cyxcloud.jobs.s3client.http.S3Request;
import io.cyxcloud.placement.api.query.ExceptedVersion;
import io.cyxcloud.s3.request.ImportHeaders;
import io.cyxcloud.s3.tagging.core.Tagging;
import io.cyxcloud.testkit.cluster.SharedCluster;
import io.cyxcloud.testkit.cluster.TestBucketClient;
import io.cyxcloud.testkit.cluster.TestCluster;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Replicates between two buckets of one cluster. The client checks use two clusters, and MinIO. */
@ExtendWith(SharedCluster.class)
class ReplicationIT {
    private static final String ACLS =
            "<OwnershipControls><Rule><ObjectOwnership>ObjectWriter</ObjectOwnership></Rule></OwnershipControls>";

    private final AdminSession root;
    private final String bucket;
    private final String other;

    ReplicationIT(TestCluster cluster, TestBucketClient objects) throws Exception {
        this.root = AdminSession.open(cluster);
        this.bucket = objects.name();
        this.other = bucket + "-to";
        root.put(other, "", "");
    }

    @AfterEach
    void close() {
        root.close();
    }

    @Test
    void twoBucketsConvergeWithTheSameIdsTimesAndOrder() throws Exception {
        root.put(bucket, "k", "null version");
        assertThatThrownBy(() -> add(bucket, other, false))
                .hasMessageContaining("enable versioning");
        enableVersioning();
        assertThatThrownBy(() -> add(bucket, bucket, false)).hasMessageContaining("its own target");
        for (String side : List.of(bucket, other, bucket, other)) {
            root.putInParts(side, "k", side);
            root.delete(side, "k");
            root.put(side, "k", side);
        }
        add(bucket, other, false);
        add(other, bucket, false);
        root.put(bucket, "new", "n");
        awaitBoth();
        assertThat(root.versions(other)).hasSize(14).isEqualTo(root.versions(bucket));
        for (ListedKeyVersion one :
                root.versions(other).stream().filter(version -> !version.marker()).toList()) {
            assertThat(
                            root.s3()
                                    .read(
                                            S3Request.of("GET", other, one.key())
                                                    .with("versionId", one.id())))
                    .isEqualTo(
                            root.s3()
                                    .read(
                                            S3Request.of("GET", bucket, one.key())
                                                    .with("versionId", one.id())));
        }
        assertThat(Arrays.asList(status(bucket, "new"), status(other, "new")))
                .containsExactly("COMPLETED", "REPLICA");
        assertThatThrownBy(() -> root.setVersioning(bucket, "Suspended"))
                .hasMessageContaining("InvalidBucketState");

        root.set(bucket, "new", "tagging", Tagging.document(Map.of("a", "later")));
        for (ListedKeyVersion one : root.versions(other).subList(0, 13)) {
            root.s3().call(S3Request.of("DELETE", other, one.key()).with("versionId", one.id()));
        }
        awaitBoth();
        assertThat(root.get(other, "new", "tagging")).contains("later");
        root.admin().call(ReplicationApi.RESYNC, new ReplicationApi.Resync(bucket, true));
        awaitBoth();
        assertThat(root.versions(other))
                .as("after a resync")
                .hasSize(14)
                .isEqualTo(root.versions(bucket));
        remove(bucket);
        remove(other);
    }

    @Test
    void rulesSelectVersionsAndAFailureHoldsTheRecoveryPoint() throws Exception {
        enableVersioning();
        root.put(bucket, "in/existing", "");
        String rule =
                "<Rule><Priority>%d</Priority><Status>Enabled</Status><Filter>%s</Filter><DeleteMarkerReplication><Status>Disabled</Status></DeleteMarkerReplication><Destination><Bucket>arn:aws:s3:::"
                        + other
                        + "</Bucket></Destination></Rule>";
        String rules =
                "<ReplicationConfiguration><Role/>"
                        + rule.formatted(1, "<Prefix>in/</Prefix>")
                        + rule.formatted(2, "<Tag><Key>a</Key><Value>b</Value></Tag>")
                        + "</ReplicationConfiguration>";
        assertThatThrownBy(() -> root.set(bucket, "", "replication", rules))
                .hasMessageContaining("An operator must register");
        add(bucket, other, true);
        Map.of(
                        rules.replace("Disabled", "Enabled"),
                        "cannot replicate delete markers",
                        rules.replace(">2<", ">1<"),
                        "different priorities",
                        rules.replaceFirst(other, "third"),
                        "same destination",
                        rules.replace("Enabled", "On"),
                        "MalformedXML")
                .forEach((invalid, error) ->
                        assertThatThrownBy(() -> root.set(bucket, "", "replication", invalid))
                                .hasMessageContaining(error));
        root.set(bucket, "", "replication", rules);
        assertThat(root.get(bucket, "", "replication")).isEqualTo(rules);
        for (String key : List.of("in/new", "out", "tagged")) {
            root.put(bucket, key, "");
        }
        root.delete(bucket, "in/new");
        root.set(bucket, "tagged", "tagging", Tagging.document(Map.of("a", "b")));
        await(bucket);
        assertThat(root.versions(other))
                .extracting(ListedKeyVersion::key)
                .containsExactly("in/new", "tagged");
        assertThat(status(bucket, "out")).isNull();

        root.setVersioning(other, "Suspended");
        root.put(bucket, "in/late", "1");
        long acknowledgedMs = System.currentTimeMillis();
        eventually(() -> assertThat(status(bucket, "in/late")).isEqualTo("FAILED"));
        root.put(bucket, "in/late", "2");
        assertThat(status(bucket, "in/late")).isEqualTo("PENDING");
        assertThat(progress(bucket).recoveryPointMs()).isBetween(1L, acknowledgedMs);
        eventually(() ->
                assertThat(progress(bucket).describe())
                        .contains("2 versions pending", "1 failed", "versioning must be enabled"));
        root.setVersioning(other, "Enabled");
        await(bucket);
        assertThat(root.get(other, "in/late")).isEqualTo("2");
        root.s3().call(S3Request.of("DELETE", bucket, "").with("replication", ""));
        assertThat(progress(bucket).recoveryPointMs()).isZero();
        remove(bucket);
    }

    @Test
    void grantsAndAnnotationsFollowTheirOriginal() throws Exception {

        enableVersioning();
        root.set(bucket, "", "ownershipControls", ACLS);
        root.put(bucket, "k", "content");
        add(bucket, other, false);
        await(bucket);

        root.s3().call(annotation("PUT"), new byte[] {'a'});
        await(bucket);
        assertThat(root.get(other, "k", "annotation")).contains(">note<");
        setAcl("public-read");
        eventually(() ->
                assertThat(status(bucket, "k"))
                        .as("without ACLs at the target")
                        .isEqualTo("FAILED"));
        root.set(other, "", "ownershipControls", ACLS);
        await(bucket);
        assertThat(root.get(other, "k", "acl")).contains("AllUsers");

        // An interrupted resync leaves the content without its grants.
        ListedKeyVersion copy = root.versions(other).getFirst();
        var name = (VersionName.ExactVersion) VersionName.parse(String.valueOf(copy.id()));
        root.s3().call(S3Request.of("DELETE", other, "k").with("versionId", copy.id()));
        root.s3()
                .call(
                        S3Request.of("PUT", other, "k")
                                .withHeaders(
                                        VersionCopier.importHeaders(
                                                copy,
                                                ImportHeaders.REPLICA,
                                                name.sequence() + " " + copy.id())),
                        "content".getBytes(StandardCharsets.UTF_8));
        root.admin().call(ReplicationApi.RESYNC, new ReplicationApi.Resync(bucket, false));
        await(bucket);
        assertThat(root.get(other, "k", "acl")).contains("AllUsers");

        setAcl("private");
        root.s3().call(annotation("DELETE"));
        await(bucket);
        assertThat(root.get(other, "k", "acl")).doesNotContain("AllUsers");
        assertThat(root.get(other, "k", "annotation")).doesNotContain(">note<");
        remove(bucket);
    }

    @Test
    void anotherStoreRejectsLateWritesAndItsLossesAreExceptions() throws Exception {
        enableVersioning();
        root.set(bucket, "", "ownershipControls", ACLS);
        root.put(bucket, "k", "1");
        root.put(bucket, "k", "2");
        setAcl("public-read");
        root.delete(bucket, "k");
        root.put(bucket, "k", "3");
        List<S3Request> writes = new CopyOnWriteArrayList<>();
        S3Relay.Hook hook =
                request -> {
                    if (!request.method().equals("HEAD") && request.query().isEmpty()) {
                        writes.add(request);
                    }
                    // This store has no conditions for one key.
                    return request.key().equals("plain")
                                    && request.headers().containsKey("if-none-match")
                            ? request.with("unimplemented", "")
                            : request;
                };
        try (S3Relay relay = new S3Relay(root.s3(), hook)) {
            add(relay);
            eventually(() -> assertThat(status(bucket, "k")).isEqualTo("COMPLETED"));
            await(bucket);
            assertThat(exceptions()).as("without ACLs at the target").hasSize(1);
            assertThat(writes)
                    .extracting(S3Request::method)
                    .containsExactly("PUT", "PUT", "DELETE", "PUT");
            List<String> bodies = List.of("1", "2", "");
            for (int i = 0; i < bodies.size(); i++) {
                S3Request late = writes.get(i);
                byte[] body = bodies.get(i).getBytes(StandardCharsets.UTF_8);
                assertThatThrownBy(() -> root.s3().call(late, body)).hasMessageContaining("412");
            }
            root.set(other, "", "ownershipControls", ACLS);
            setAcl("public-read");
            root.put(bucket, "plain", "p");
            await(bucket);
            List<ListedKeyVersion> copies = root.versions(other);
            assertThat(copies).as("a retry writes no second copy").hasSize(5);

            root.s3()
                    .call(S3Request.of("DELETE", other, "k").with("versionId", copies.get(3).id()));
            root.admin().call(ReplicationApi.RESYNC, new ReplicationApi.Resync(bucket, false));
            await(bucket);
            assertThat(root.get(other, "k")).isEqualTo("3");
            assertThat(root.get(other, "k", "acl")).contains("AllUsers");
            assertThat(
                            root.s3()
                                    .read(
                                            S3Request.of("GET", other, "k")
                                                    .with("acl", "")
                                                    .with("versionId", copies.getFirst().id())))
                    .asString(StandardCharsets.UTF_8)
                    .as("a copy that no revocation would reach")
                    .doesNotContain("AllUsers");
            assertThat(exceptions()).isEmpty();

            removeMarkerAfterItsCopy("plain");
            assertThat(root.get(other, "plain")).isEqualTo("p");
            remove(bucket);
        }
    }

    @Test
    void whatDiffersAtTheTargetIsReportedAndNotUndone() throws Exception {
        enableVersioning();
        for (String key : List.of("deleted", "lost", "tagged", "undeleted", "written")) {
            root.put(bucket, key, "1");
        }
        add(bucket, other, false);
        await(bucket);
        removeMarkerAfterItsCopy("undeleted");
        removeNewest(other, "lost");
        root.set(bucket, "lost", "tagging", Tagging.document(Map.of("a", "b")));
        await(bucket);
        assertThat(exceptions()).containsExactly("lost", "undeleted");
        assertThat(root.versions(other)).extracting(ListedKeyVersion::key).doesNotContain("lost");
        eventually(() ->
                assertThat(root.admin().call(ClusterApi.STATUS_REPORT, None.VALUE).report())
                        .contains("the replication of " + bucket + " has 2 exceptions"));

        root.delete(other, "deleted");
        root.set(other, "tagged", "tagging", Tagging.document(Map.of("a", "b")));
        root.put(other, "written", "2");
        removeNewest(other, "undeleted");
        root.admin().call(ReplicationApi.RESYNC, new ReplicationApi.Resync(bucket, false));
        await(bucket);
        assertThat(exceptions()).containsExactly("deleted", "tagged", "written");
        assertThat(root.get(other, "written")).isEqualTo("2");
        root.put(bucket, "deleted", "3");
        assertThat(exceptions()).containsExactly("tagged", "written");
        remove(bucket);
    }

    @Test
    void replicatingBackToTheSourceOfAMigrationDoublesNothing() throws Exception {
        enableVersioning();
        root.put(other, "k", "1");
        root.delete(other, "k");
        root.put(other, "k", "1");
        var ledger = new RunLedger(bucket, MigrationProgress.START, _ -> {}, _ -> {});
        new BucketMigration(root.s3(), other, root.s3(), bucket, RunMode.COPY, false, ledger).run();
        assertThat(root.versions(bucket)).hasSize(3);
        List<ListedKeyVersion> before = root.versions(other);
        add(bucket, other, false);
        await(bucket);
        assertThat(root.versions(other)).isEqualTo(before);
        assertThat(exceptions()).isEmpty();

        // The replica of a lost version must not become the current one.
        root.s3().call(S3Request.of("DELETE", other, "k").with("versionId", before.get(1).id()));
        root.admin().call(ReplicationApi.RESYNC, new ReplicationApi.Resync(bucket, false));
        await(bucket);
        assertThat(root.versions(other)).hasSize(3).startsWith(before.getFirst());
        assertThat(exceptions()).isEmpty();
        remove(bucket);
    }

    private void removeMarkerAfterItsCopy(String key) throws IOException {
        root.delete(bucket, key);
        await(bucket);
        removeNewest(bucket, key);
        await(bucket);
    }

    private void removeNewest(String name, String key) throws IOException {
        String id =
                root.versions(name).stream()
                        .filter(one -> one.key().equals(key))
                        .findFirst()
                        .orElseThrow()
                        .id();
        root.s3().call(S3Request.of("DELETE", name, key).with("versionId", id));
    }

    private List<String> exceptions() throws Exception {
        return progress(bucket).exceptions().stream().map(ExceptedVersion::key).toList();
    }

    private S3Request annotation(String method) {
        return S3Request.of(method, bucket, "k")
                .with("annotation", "")
                .with("annotationName", "note");
    }

    private void setAcl(String canned) throws IOException {
        root.s3()
                .call(
                        S3Request.of("PUT", bucket, "k")
                                .with("acl", "")
                                .withHeaders(Map.of("x-amz-acl", canned)));
    }

    private void enableVersioning() throws IOException {
        root.setVersioning(bucket, "Enabled");
        root.setVersioning(other, "Enabled");
    }

    private void add(String from, String to, boolean withoutRules) throws Exception {
        root.admin()
                .call(
                        ReplicationApi.ADD,
                        new ReplicationApi.AddTarget(from, root.store(), to, withoutRules));
    }

    private void add(S3Relay relay) throws Exception {
        var store =
                new RemoteStore(
                        relay.endpoint().toString(), "us-east-1", "key", "secret", null, null);
        root.admin()
                .call(
                        ReplicationApi.ADD,
                        new ReplicationApi.AddTarget(bucket, store, other, false));
    }

    private void remove(String name) throws Exception {
        root.admin().call(ReplicationApi.REMOVE, new ReplicationApi.TargetName(name));
    }

    private @Nullable String status(String name, String key) throws IOException {
        return root.s3().call(S3Request.of("HEAD", name, key)).first("x-amz-replication-status");
    }

    private ReplicationProgress progress(String name) throws Exception {
        return AdminJobs.result(
                root.admin()
                        .call(
                                JobApi.LIST,
                                new JobApi.JobsRequest(JobKind.REPLICATION.id(name), null))
                        .jobs()
                        .getFirst(),
                ReplicationProgress.class);
    }

    private void awaitBoth() {
        await(bucket);
        await(other);
    }

    private void await(String name) {
        long nowMs = System.currentTimeMillis();
        eventually(() -> assertThat(progress(name)).matches(one -> one.recoveryPointMs() > nowMs));
    }
}
