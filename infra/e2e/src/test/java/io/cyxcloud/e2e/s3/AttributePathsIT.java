package io.cyxcloud.e2e.s3;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.cyxcloud.admin.identity.PolicyApi;
import io.cyxcloud.admin.identity.UserApi;
import io.cyxcloud.admin.replication.ReplicationApi;
import io.cyxcloud.e2e.operations.AdminSession;
import io.cyxcloud.e2e.support.AttributedObjects;
import io.cyxcloud.e2e.support.AttributedObjects.Sample;
import io.cyxcloud.events.identity.EntityKind;
import io.cyxcloud.events.object.Attribute;
import io.cyxcloud.events.object.AttributePath;
import io.cyxcloud.events.object.AttributeRule;
import io.cyxcloud.jobs.migration.BucketMigration;
import io.cyxcloud.jobs.migration.RunLedger;
import io.cyxcloud.jobs.migration.core.MigrationFinding;
import io.cyxcloud.jobs.migration.core.MigrationProgress;
import io.cyxcloud.jobs.migration.core.RunMode;
import io.cyxcloud.testkit.cluster.Commands;
import io.cyxcloud.testkit.cluster.SharedCluster;
import io.cyxcloud.testkit.cluster.TestCluster;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.core.async.AsyncRequestBody;
import software.amazon.awssdk.services.s3.S3AsyncClient;
import software.amazon.awssdk.services.s3.model.CopyObjectRequest;
import software.amazon.awssdk.services.s3.model.LifecycleRule;
import software.amazon.awssdk.services.s3.model.S3Object;
import software.amazon.awssdk.services.s3.model.Transition;

/**
 * Passes objects with every attribute through each path, and compares the results with the table in
 * {@link Attribute}. {@code SalvageIT} does so for salvage.
 */
@ExtendWith(SharedCluster.class)
class AttributePathsIT {
    private final TestCluster cluster;
    private final S3AsyncClient s3;
    private final AttributedObjects objects;
    private final String source = "attributes-" + UUID.randomUUID();
    private final String target = source + "-to";
    private final Map<Sample, Map<Attribute, Object>> written;

    AttributePathsIT(TestCluster cluster, S3AsyncClient s3) throws Exception {
        this.cluster = cluster;
        this.s3 = s3;
        this.objects = new AttributedObjects(cluster, secondUser());
        this.written = objects.create(source);
    }

    /** Root makes the copies, so only a tenant's samples show that a path resets the owner. */
    private AwsCredentialsProvider secondUser() throws Exception {
        String name = UUID.randomUUID().toString();
        try (AdminSession root = AdminSession.open(cluster)) {
            var _ = root.admin().call(UserApi.CREATE, new UserApi.NewUser(name, null, true));
            var policy = new PolicyApi.Binding(name, "administrator");
            var _ = root.admin().call(PolicyApi.of(EntityKind.USER).attach(), policy);
            var key =
                    root.admin()
                            .call(
                                    UserApi.CREATE_KEY,
                                    new UserApi.NewKey(name, null, null, null, null, null));
            var user =
                    StaticCredentialsProvider.create(
                            AwsBasicCredentials.create(key.accessKey(), key.secret()));
            await("the gateway to load the user's key")
                    .atMost(Duration.ofSeconds(30))
                    .ignoreExceptions()
                    .untilAsserted(() ->
                            s3.listBuckets(b ->
                                            b.overrideConfiguration(
                                                    o -> o.credentialsProvider(user)))
                                    .join());
            return user;
        }
    }

    @AfterEach
    void close() {
        objects.close();
    }

    @Test
    void copyObject() {
        objects.createBucket(target);
        written.forEach((sample, attributes) -> {
            var copy =
                    CopyObjectRequest.builder()
                            .sourceBucket(source)
                            .sourceKey(sample.name())
                            .destinationBucket(target)
                            .destinationKey(sample.name());
            if (sample == Sample.CUSTOMER_KEY) {
                copy.copySourceSSECustomerAlgorithm("AES256")
                        .copySourceSSECustomerKey(AttributedObjects.CUSTOMER_KEY)
                        .copySourceSSECustomerKeyMD5(AttributedObjects.CUSTOMER_KEY_MD5);
            }
            s3.copyObject(copy.build()).join();

            // A copy with another key is written again, in one part.
            Set<Attribute> recomputed =
                    sample == Sample.EVENT_HOLD
                            ? Set.of()
                            : Set.of(Attribute.ETAG, Attribute.CHECKSUMS, Attribute.PARTS);
            AttributedObjects.assertCarried(
                    one ->
                            recomputed.contains(one)
                                    ? AttributeRule.RESET
                                    : AttributePath.COPY_OBJECT.rule(one),
                    attributes,
                    objects.read(target, sample));
        });
    }

    @Test
    void timeRestore() {
        Instant then = Instant.ofEpochMilli(objects.markTime());
        overwrite();

        run("bucket", "restore", source, "--to", then.toString());

        objects.assertCarried(AttributePath.RESTORE, written, source);
    }

    @Test
    void snapshotRestore() {
        run("bucket", "snapshot", "create", source, "then");
        overwrite();

        run("bucket", "restore", source, "--to", "then");

        objects.assertCarried(AttributePath.RESTORE, written, source);
    }

    @Test
    void fork() {
        run("bucket", "fork", source, target);
        objects.assertCarried(AttributePath.FORK, written, target);

        overwrite();
        objects.assertCarried(AttributePath.FORK, written, target);
    }

    @Test
    void transition() {
        LifecycleRule rule =
                LifecycleRule.builder()
                        .status("Enabled")
                        .filter(f -> f.prefix(""))
                        .transitions(Transition.builder().days(1).storageClass("GLACIER").build())
                        .build();

        s3.putBucketLifecycleConfiguration(
                        b -> b.bucket(source).lifecycleConfiguration(c -> c.rules(rule)))
                .join();

        await().atMost(Duration.ofMinutes(2))
                .untilAsserted(() ->
                        assertThat(s3.listObjectsV2(b -> b.bucket(source)).join().contents())
                                .extracting(S3Object::storageClassAsString)
                                .containsOnly("GLACIER"));
        objects.assertCarried(AttributePath.TRANSITION, written, source);
    }

    @Test
    void cpAndMv() {
        objects.createBucket(target);
        for (AttributePath path : List.of(AttributePath.CP, AttributePath.MV)) {
            assertThat(
                            Commands.output(
                                    1,
                                    path.name().toLowerCase(Locale.ROOT),
                                    "-r",
                                    "s3://" + source,
                                    "s3://" + target,
                                    cluster.option()))
                    .contains("2 of 3", "SSE-C");
            objects.assertCarried(path, written, target);
        }
        assertThat(s3.listObjectsV2(b -> b.bucket(source)).join().contents())
                .extracting(S3Object::key)
                .containsExactly(Sample.CUSTOMER_KEY.name());
    }

    @Test
    void migrate() throws Exception {
        objects.createBucket(target);
        try (AdminSession root = AdminSession.open(cluster)) {
            for (RunMode mode : List.of(RunMode.COPY, RunMode.VERIFY_METADATA)) {
                RunLedger ledger = new RunLedger(target, MigrationProgress.START, _ -> {}, _ -> {});
                new BucketMigration(root.s3(), source, root.s3(), target, mode, false, ledger)
                        .run();
                assertThat(ledger.progress().findings())
                        .filteredOn(one -> one.level() == MigrationFinding.Level.PROBLEM)
                        .extracting(MigrationFinding::key)
                        .containsExactlyInAnyOrder(
                                Sample.EVENT_HOLD.name(), Sample.CUSTOMER_KEY.name());
            }
        }
        // A migration takes the times from a listing, which has whole seconds.
        written.values()
                .forEach(one ->
                        one.computeIfPresent(
                                Attribute.MODIFIED, (_, ms) -> (long) ms / 1_000 * 1_000));
        objects.assertCarried(AttributePath.MIGRATE, written, target);
    }

    @Test
    void replicate() throws Exception {
        objects.createBucket(target);
        try (AdminSession root = AdminSession.open(cluster)) {
            root.admin()
                    .call(
                            ReplicationApi.ADD,
                            new ReplicationApi.AddTarget(source, root.store(), target, false));
            await().atMost(Duration.ofMinutes(2))
                    .untilAsserted(() ->
                            assertThat(
                                            Stream.of(Sample.KMS_KEY, Sample.EVENT_HOLD)
                                                    .map(sample ->
                                                            s3.headObject(b ->
                                                                            b.bucket(source)
                                                                                    .key(
                                                                                            sample
                                                                                                    .name()))
                                                                    .join()
                                                                    .replicationStatusAsString()))
                                    .containsExactly("COMPLETED", "FAILED"));
            root.admin().call(ReplicationApi.REMOVE, new ReplicationApi.TargetName(source));
        }
        objects.assertCarried(AttributePath.REPLICATE, written, target);
    }

    private void overwrite() {
        for (Sample sample : Sample.values()) {
            s3.putObject(
                            b -> b.bucket(source).key(sample.name()),
                            AsyncRequestBody.fromString("later"))
                    .join();
        }
    }

    private void run(String... arguments) {
        Commands.output(
                Stream.concat(
                                Stream.of(arguments),
                                Stream.of("--data", cluster.directory().toString()))
                        .toArray(String[]::new));
    }
}
