package io.cyxcloud.e2e.history;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cyxcloud.admin.HttpAdminClient;
import io.cyxcloud.admin.api.AdminClient;
import io.cyxcloud.admin.history.UndeleteApi;
import io.cyxcloud.admin.identity.UserApi;
import io.cyxcloud.admin.job.JobApi;
import io.cyxcloud.cli.options.AdminJobs;
import io.cyxcloud.events.job.JobState;
import io.cyxcloud.s3.auth.core.RequestSigner;
import io.cyxcloud.testkit.cluster.Commands;
import io.cyxcloud.testkit.cluster.SharedCluster;
import io.cyxcloud.testkit.cluster.TestBucketClient;
import io.cyxcloud.testkit.cluster.TestCluster;
import java.util.List;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import software.amazon.awssdk.core.async.AsyncResponseTransformer;
import software.amazon.awssdk.services.s3.S3AsyncClient;
import software.amazon.awssdk.services.s3.model.BucketVersioningStatus;
import software.amazon.awssdk.services.s3.model.ListObjectVersionsResponse;
import software.amazon.awssdk.services.s3.model.Tag;

/** Tests {@code cyxcloud undelete} and its endpoints. */
@ExtendWith(SharedCluster.class)
class UndeleteIT {
    private final TestCluster cluster;
    private final TestBucketClient objects;
    private final S3AsyncClient s3;
    private final String bucket;
    private final String location;

    UndeleteIT(TestCluster cluster, TestBucketClient objects) {
        this.cluster = cluster;
        this.objects = objects;
        this.s3 = objects.client();
        this.bucket = objects.name();
        this.location = "s3://" + bucket;
    }

    @Test
    void undoesRemovalOfAVersionedBucketExceptForAPurgedKey() {
        s3.putBucketVersioning(b ->
                        b.bucket(bucket)
                                .versioningConfiguration(
                                        v -> v.status(BucketVersioningStatus.ENABLED)))
                .join();
        Tag tag = Tag.builder().key("team").value("red").build();
        s3.putBucketTagging(b -> b.bucket(bucket).tagging(t -> t.tagSet(tag))).join();
        byte[] large = TestBucketClient.content(2_000_000);
        String oldId = objects.put("kept", large).versionId();
        objects.put("kept", 100);
        objects.put("hidden", 100);
        objects.delete("hidden");
        List<String> before = versions();
        objects.put("secret", 100);

        assertThat(run(0, "rb", "--force", location)).contains("cyxcloud undelete " + location);
        assertThat(run(0, "undelete")).contains(bucket);
        run(0, "object", "purge", bucket, "secret", "--yes");
        assertThat(run(0, "undelete", "--dry-run", location)).contains("restore kept");
        objects.createBucket();
        assertThat(run(1, "undelete", location)).contains("another bucket now has the name");
        run(0, "rb", location);
        String firstId =
                run(0, "undelete")
                        .lines()
                        .filter(line -> line.endsWith(" " + bucket))
                        .toList()
                        .getLast()
                        .split(" +", -1)[1];
        assertThat(run(0, "undelete", "--dry-run", location))
                .contains("cyxcloud undelete --bucket-id " + firstId + " " + location);

        assertThat(run(0, "undelete", "--bucket-id", firstId, location))
                .contains(
                        "undeleted the bucket",
                        "restore kept, version " + oldId,
                        "still deleted: 1. To undelete them, run: cyxcloud undelete --recursive");
        assertThat(versions()).isEqualTo(before);
        assertThat(s3.getBucketTagging(b -> b.bucket(bucket)).join().tagSet()).containsExactly(tag);
        assertThat(
                        s3.getObject(
                                        b -> b.bucket(bucket).key("kept").versionId(oldId),
                                        AsyncResponseTransformer.toBytes())
                                .join()
                                .asByteArray())
                .isEqualTo(large);
        run(0, "undelete", "--recursive", location);
        assertThat(objects.keys()).containsExactly("hidden", "kept");
    }

    @Test
    void printsTheCommandThatRetriesWhatWasSkipped() {
        objects.put("key", 100);
        objects.delete("key");
        String deny =
                "{\"Statement\":{\"Effect\":\"Deny\",\"Principal\":\"*\",\"Action\":\"s3:PutObject\",\"Resource\":\"arn:aws:s3:::%s/*\"}}"
                        .formatted(bucket);
        s3.putBucketPolicy(b -> b.bucket(bucket).policy(deny)).join();
        String output = run(1, "undelete", location);
        assertThat(output).doesNotContain("--recursive");
        s3.deleteBucketPolicy(b -> b.bucket(bucket)).join();

        String advice = output.split("then run: cyxcloud ", -1)[1].lines().toList().getFirst();
        run(0, advice.split(" ", -1));

        assertThat(objects.keys()).containsExactly("key");
    }

    @Test
    void aRemovalThatCannotSucceedDeletesNothing() {
        objects.put("kept", 100);
        run(0, "bucket", "snapshot", "create", bucket, "one");
        assertThat(run(1, "rb", "--force", location)).contains("has snapshots");
        run(0, "bucket", "snapshot", "delete", bucket, "one", "--yes");
        String deny =
                "{\"Statement\":{\"Effect\":\"Deny\",\"Principal\":\"*\",\"Action\":\"s3:DeleteObject\",\"Resource\":\"arn:aws:s3:::%s/*\"}}"
                        .formatted(bucket);
        s3.putBucketPolicy(b -> b.bucket(bucket).policy(deny)).join();

        assertThat(run(1, "rb", "--force", location)).contains("could not be deleted", "undelete");

        assertThat(objects.keys()).containsExactly("kept");
        s3.deleteBucketPolicy(b -> b.bucket(bucket)).join();
    }

    @Test
    void readWriteUserUndoesOnlyDeletionsSinceItHasAccess() throws Exception {
        objects.put("docs/earlier", 100);
        objects.delete("docs/earlier");
        String secret = "a-chosen-secret";
        run(0, "user", "create", bucket, "--policy", "read-write:" + bucket);
        try (AdminClient admin = connect(cluster.root().accessKey(), cluster.root().secret());
                AdminClient user = connect(bucket, secret)) {
            var _ =
                    admin.call(
                            UserApi.CREATE_KEY,
                            new UserApi.NewKey(bucket, bucket, secret, null, null, null));
            var list = new UndeleteApi.KeysRequest(bucket, null, null, null);
            Awaitility.await()
                    .ignoreExceptions()
                    .until(() -> user.call(UndeleteApi.KEYS, list).keys().isEmpty());
            for (String key : List.of("docs/again", "docs/gone")) {
                objects.put(key, 100);
                objects.delete(key);
            }
            objects.put("docs/again", 200);
            objects.put("docs/new", 200);

            assertThat(user.call(UndeleteApi.KEYS, list).keys())
                    .extracting(UndeleteApi.Key::key)
                    .containsExactly("docs/gone");
            var request =
                    new UndeleteApi.Request(bucket, null, "docs/", 1L, null, null, false, false);
            JobApi.Job job = user.call(UndeleteApi.UNDELETE, request).job();
            assertThat(AdminJobs.follow(user, job, _ -> {}).state()).isEqualTo(JobState.FINISHED);
            assertThat(objects.keys()).containsExactly("docs/again", "docs/gone", "docs/new");
            assertThat(objects.get("docs/again")).hasSize(200);
            assertThat(run(0, "undelete", "--dry-run", location + "/docs/earlier"))
                    .contains("restore docs/earlier");

            run(0, "rb", "--force", location);
            var whole = new UndeleteApi.Request(bucket, null, null, null, null, null, false, false);
            assertThatThrownBy(() -> user.call(UndeleteApi.UNDELETE, whole))
                    .hasMessageContaining("that you may undelete");
            run(0, "undelete", location);
            assertThat(objects.keys()).contains("docs/again", "docs/gone", "docs/new");
        }
    }

    private AdminClient connect(String accessKey, String secret) throws InterruptedException {
        var signer =
                new RequestSigner(accessKey, secret, null, "us-east-1", HttpAdminClient.SERVICE);
        return HttpAdminClient.connect(cluster.endpoint(), () -> signer);
    }

    private List<String> versions() {
        ListObjectVersionsResponse page = s3.listObjectVersions(b -> b.bucket(bucket)).join();
        return Stream.concat(page.versions().stream(), page.deleteMarkers().stream())
                .map(Object::toString)
                .toList();
    }

    private String run(int exitCode, String... arguments) {
        return Commands.output(
                exitCode,
                Stream.concat(
                                Stream.of(arguments),
                                Stream.of("--data", cluster.directory().toString()))
                        .toArray(String[]::new));
    }
}
