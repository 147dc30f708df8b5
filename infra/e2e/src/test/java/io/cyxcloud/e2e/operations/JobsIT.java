package io.cyxcloud.e2e.operations;

import static io.cyxcloud.e2e.operations.AdminSession.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cyxcloud.admin.AdminService;
import io.cyxcloud.admin.api.AdminClient;
import io.cyxcloud.admin.api.AdminCluster;
import io.cyxcloud.admin.api.Caller;
import io.cyxcloud.admin.api.None;
import io.cyxcloud.admin.history.HistoryApi;
import io.cyxcloud.admin.identity.UserApi;
import io.cyxcloud.admin.job.JobApi;
import io.cyxcloud.admin.keys.KeyApi;
import io.cyxcloud.admin.keys.KeyNeeds;
import io.cyxcloud.admin.keys.KeyRewrap;
import io.cyxcloud.admin.migration.MigrationApi;
import io.cyxcloud.admin.replication.ReplicationApi;
import io.cyxcloud.admin.snapshot.SnapshotApi;
import io.cyxcloud.cli.options.AdminJobs;
import io.cyxcloud.e2e.support.Shell;
import io.cyxcloud.events.job.JobKind;
import io.cyxcloud.events.job.JobProgress;
import io.cyxcloud.events.job.JobRow;
import io.cyxcloud.events.job.JobState;
import io.cyxcloud.events.json.Json;
import io.cyxcloud.events.object.ObjectBody;
import io.cyxcloud.events.object.ObjectVersion;
import io.cyxcloud.events.thread.ParallelKeys;
import io.cyxcloud.events.value.BucketId;
import io.cyxcloud.ingest.keys.KeySet;
import io.cyxcloud.jobs.copy.core.ListedKeyVersion;
import io.cyxcloud.jobs.engine.BuiltInJob;
import io.cyxcloud.jobs.engine.JobStore;
import io.cyxcloud.jobs.migration.Migration;
import io.cyxcloud.jobs.replication.ReplicationProgress;
import io.cyxcloud.jobs.s3client.http.S3Request;
import io.cyxcloud.jobs.snapshot.SnapshotSchedule;
import io.cyxcloud.runtime.config.CyxConfig;
import io.cyxcloud.runtime.context.CloseableStack;
import io.cyxcloud.s3.auth.core.Credential;
import io.cyxcloud.shardstore.protocol.PeerRole;
import io.cyxcloud.testkit.cluster.CommandProcess;
import io.cyxcloud.testkit.cluster.Commands;
import io.cyxcloud.testkit.cluster.MachineCluster;
import io.cyxcloud.testkit.cluster.SeparateRoles;
import io.cyxcloud.testkit.cluster.TestCluster;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Runs one job of each kind in a cluster without a console. Their first worker is killed, the
 * second is paused, and the third finishes them. The jobs share these faults, because each takeover
 * waits for a lease. A server is the other store.
 *
 * <p>Built-in jobs have no rate. The first two workers store GLACIER in a class that does not fit
 * the cluster, so they cannot finish packing and transitions. The owner of the inventory job keeps
 * it for some minutes after each report.
 */
@Tag("faults")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@SuppressWarnings("NullAway.Init")
class JobsIT {
    /** At the jobs' rates, each key takes a second. */
    private static final List<String> KEYS =
            IntStream.range(100, 220).mapToObj(i -> "k" + i).toList();

    private static final int BYTE_RATE = 256 << 10;
    private static final String PACK_NOW = "ingest.packAfter=0s";
    private static final String UNFIT_CLASS = "gateway.storageClasses=GLACIER=GEO";
    private static final String LAST_REPORT = "after-pause";
    private static final String SECRET = "a-chosen-secret";

    private final CloseableStack opened = new CloseableStack();
    private final Map<JobKind, String> ids = new EnumMap<>(JobKind.class);
    private final Map<JobKind, JobRow> atPause = new EnumMap<>(JobKind.class);
    private final Map<JobKind, JobRow> atWaking = new EnumMap<>(JobKind.class);
    private SeparateRoles cluster;
    private AdminSession own;
    private AdminSession other;
    private AdminService service;
    private JobStore store;
    private CommandProcess former;
    private String revokedRestore;

    @BeforeAll
    void killOneWorkerAndPauseTheNext(@TempDir Path directory) throws Exception {
        cluster =
                opened.add(
                        SeparateRoles.start(
                                directory.resolve("data"),
                                SeparateRoles.Layout.ofRunning(1, 1),
                                "log.checkpoints=true",
                                "kafka.partitions=2"));
        CyxConfig config =
                cluster.configuration(PeerRole.OPERATOR)
                        .set("console.gateway", cluster.endpoint().toString(), "test")
                        .load();
        AdminCluster local = opened.add(AdminCluster.local(config));
        service = AdminService.of(local);
        store = new JobStore(local.metadata());
        own = opened.add(AdminSession.open(cluster, AdminService.local(config)));
        TestCluster second =
                opened.add(
                        MachineCluster.start(directory.resolve("other"), 1, "kafka.partitions=1"));
        other = opened.add(AdminSession.open(second));
        for (JobKind kind : JobKind.RUNNABLE) {
            ids.put(kind, start(kind, bucket(kind)));
            if (hasRate(kind)) {
                command("throttle", id(kind), kind.copiesBytes() ? "256KiB" : "1");
            }
        }

        cluster.startProcess("worker", PACK_NOW, UNFIT_CLASS);
        awaitOwner("worker#");
        for (JobKind kind : JobKind.RUNNABLE) {
            eventually(() -> assertThat(hasAdvanced(kind)).as("%s", kind).isTrue());
        }
        cluster.stop("worker");
        interruptShortSteps("after-kill");

        former = cluster.startProcess("worker-2", PACK_NOW, UNFIT_CLASS);
        awaitOwner("worker-2#");
        Shell.signal("STOP", former.handle());
        JobKind.RUNNABLE.forEach(kind -> atPause.put(kind, job(kind)));
        interruptShortSteps(LAST_REPORT);

        cluster.startProcess("worker", PACK_NOW);
        JobKind.RUNNABLE.stream()
                .filter(JobsIT::hasRate)
                .forEach(kind -> command("throttle", id(kind), "0"));
        for (JobKind kind : JobKind.RUNNABLE) {
            eventually(() -> assertComplete(kind));
        }
        for (JobKind kind : JobKind.RUNNABLE) {
            destination(kind).delete(bucket(kind), KEYS.getLast());
            atWaking.put(kind, job(kind));
        }
        // The owner remembers this report. The former one does not, and would write it again.
        for (String key : lastReportKeys()) {
            own.delete(bucket(JobKind.INVENTORY), key);
        }
        Shell.signal("CONT", former.handle());
    }

    @AfterAll
    void close() {
        opened.close();
    }

    /** Runs first: another test pauses and resumes a job, which any worker may then take. */
    @Order(1)
    @ParameterizedTest
    @EnumSource(names = "NOTIFICATION", mode = EnumSource.Mode.EXCLUDE) // It only stores a target.
    void finishesAndItsFormerOwnerCannotWrite(JobKind kind) throws Exception {
        former.await(() -> former.output().contains("the job " + id(kind)));
        if (kind != JobKind.INVENTORY) { // Its last report was deleted.
            assertComplete(kind);
        }
        assertTakenOver(kind);
        assertThatThrownBy(() -> destination(kind).get(bucket(kind), KEYS.getLast()))
                .hasMessageContaining("NoSuchKey");
        switch (kind) {
            case SCHEDULE ->
                    assertThat(
                                    own.admin()
                                            .call(
                                                    SnapshotApi.LIST,
                                                    new SnapshotApi.SnapshotsRequest(
                                                            bucket(kind), true))
                                            .entries())
                            .hasSize(1);
            case REWRAP -> {
                KeyNeeds needs =
                        AdminJobs.run(
                                        own.admin(),
                                        KeyApi.USES,
                                        new None(),
                                        KeyApi.Uses.class,
                                        _ -> {})
                                .uses()
                                .getFirst()
                                .needs();
                assertThat(needs.secretCount()).isZero();
                assertThat(
                                JobStore.cursor(job(kind), KeyRewrap.Position.class)
                                        .orElseThrow()
                                        .failureCount())
                        .isZero();
                BucketId bucket = store.metadata().bucket(bucket(kind)).orElseThrow().bucket();
                List<String> retired =
                        Json.parse(job(kind).spec().parameters(), KeyRewrap.Plan.class).versions();
                for (String key : KEYS.subList(0, KEYS.size() - 1)) {
                    assertThat(
                                    store.metadata()
                                            .object(bucket, key)
                                            .orElseThrow()
                                            .version()
                                            .body()
                                            .dataKeys())
                            .isNotEmpty()
                            .noneMatch(one -> retired.contains(one.kekId()));
                }
            }
            case MIGRATION, REPLICATION, RESTORE ->
                    assertThat(destination(kind).versions(bucket(kind)))
                            .extracting(ListedKeyVersion::key)
                            .filteredOn(key -> !key.equals(KEYS.getLast()))
                            .isEqualTo(KEYS.subList(0, KEYS.size() - 1));
            case PACKING, TRANSITIONS ->
                    assertThat(own.get(bucket(kind), KEYS.getFirst())).isEqualTo(KEYS.getFirst());
            case NOTIFICATION -> throw new AssertionError(kind);
            case INVENTORY -> {
                assertThat(job(kind).progress().problem()).isEmpty();
                assertThat(reportCount()).isEqualTo(2);
                assertThat(lastReportKeys()).isEmpty();
            }
        }
        if (hasRate(kind)) {
            ParallelKeys.forEach(
                    KEYS.subList(0, KEYS.size() - 1),
                    key ->
                            assertThat(
                                            destination(kind)
                                                    .get(bucket(kind), key)
                                                    .equals(content(kind, key)))
                                    .as(key)
                                    .isTrue());
        }
    }

    @Test
    void aRestoreEndsWithItsCallersKey() {
        assertThat(command(revokedRestore)).contains("failed", "key is no longer valid");
    }

    @Test
    void aUserSeesAndControlsOnlyItsOwnJobs() throws Exception {
        Caller user = user(SECRET);
        assertThat(service.call(user, JobApi.LIST, () -> new JobApi.JobsRequest(null, null)).jobs())
                .extracting(JobApi.Job::id)
                .containsExactlyInAnyOrder(id(JobKind.RESTORE), revokedRestore);
        String id = id(JobKind.REPLICATION);
        assertThatThrownBy(() ->
                        service.call(
                                user, JobApi.UPDATE, () -> new JobApi.JobUpdate(id, true, null)))
                .hasMessageContaining("no job");
        assertThat(store.list("").toList().toString())
                .doesNotContain(SECRET, other.store().secret());
        assertThat(command("pause", id)).contains("paused");
        assertThat(command("resume", id)).doesNotContain("paused");
    }

    @Test
    void builtInJobsAreListedButCannotBeStopped() {
        assertThat(command()).contains("packing: ", "transitions: ", "inventory: ");
        String id = id(JobKind.PACKING);
        assertThatThrownBy(
                        () -> own.admin().call(JobApi.UPDATE, new JobApi.JobUpdate(id, true, null)))
                .hasMessageContaining("built in");
        assertThatThrownBy(() -> own.admin().call(JobApi.CANCEL, new JobApi.JobId(id)))
                .hasMessageContaining("built in");
    }

    /** Prepares a job's bucket, starts it, and returns its id. */
    private String start(JobKind kind, String bucket) throws Exception {
        own.put(bucket, "", "");
        if (kind.copiesBytes()) {
            other.put(bucket, "", "");
            own.setVersioning(bucket, "Enabled");
            other.setVersioning(bucket, "Enabled");
        }
        if (hasRate(kind)) {
            ParallelKeys.forEach(
                    KEYS,
                    key ->
                            (kind == JobKind.MIGRATION ? other : own)
                                    .put(bucket, key, content(kind, key)));
        }
        AdminClient admin = own.admin();
        return switch (kind) {
            case MIGRATION ->
                    admin.call(
                                    MigrationApi.START,
                                    new MigrationApi.StartRequest(
                                            other.store(), bucket, false, 0, false, null))
                            .id();
            case REPLICATION ->
                    admin.call(
                                    ReplicationApi.ADD,
                                    new ReplicationApi.AddTarget(
                                            bucket, other.store(), bucket, false))
                            .id();
            case SCHEDULE -> {
                admin.call(
                        SnapshotApi.SCHEDULE,
                        new SnapshotApi.ScheduleRequest(
                                bucket, new SnapshotSchedule(50_000_000, 2, 0)));
                yield kind.id(bucket);
            }
            case RESTORE -> startRestore(bucket);
            case REWRAP -> {
                Commands.output("log", "checkpoint", cluster.option());
                admin.call(KeyApi.ROTATE, new KeyApi.Rotation(KeySet.MASTER, 0, true));
                yield admin.call(KeyApi.REWRAP, new None()).id();
            }
            case PACKING -> {
                own.s3()
                        .call(
                                S3Request.of("PUT", bucket, KEYS.getFirst())
                                        .withHeaders(Map.of("x-amz-storage-class", "GLACIER")),
                                KEYS.getFirst().getBytes(StandardCharsets.UTF_8));
                yield kind.id(bucket);
            }
            case TRANSITIONS -> {
                own.put(bucket, KEYS.getFirst(), KEYS.getFirst());
                own.set(
                        bucket,
                        "",
                        "lifecycle",
                        """
                        <LifecycleConfiguration><Rule><Status>Enabled</Status>
                        <Filter><ObjectSizeGreaterThan>1</ObjectSizeGreaterThan></Filter>
                        <Transition><Date>2020-01-01T00:00:00Z</Date>
                        <StorageClass>GLACIER</StorageClass></Transition></Rule></LifecycleConfiguration>
                        """);
                yield kind.id(bucket);
            }
            case NOTIFICATION -> throw new AssertionError(kind);
            case INVENTORY -> {
                addInventory("first");
                yield kind.id(bucket);
            }
        };
    }

    private void addInventory(String id) throws IOException {
        String bucket = bucket(JobKind.INVENTORY);
        own.s3()
                .call(
                        S3Request.of("PUT", bucket, "").with("inventory", "").with("id", id),
                        """
                        <InventoryConfiguration><Id>%s</Id><IsEnabled>true</IsEnabled>
                        <Destination><S3BucketDestination><Bucket>arn:aws:s3:::%s</Bucket>
                        <Format>CSV</Format></S3BucketDestination></Destination>
                        <IncludedObjectVersions>Current</IncludedObjectVersions>
                        <Schedule><Frequency>Weekly</Frequency></Schedule></InventoryConfiguration>
                        """
                                .formatted(id, bucket)
                                .getBytes(StandardCharsets.UTF_8));
    }

    /** Restores as a user, and again with a key that has since been replaced. */
    private String startRestore(String bucket) throws Exception {
        var request =
                new HistoryApi.RestoreRequest(
                        bucket, null, null, "" + System.currentTimeMillis(), 0, false, true);
        own.admin().call(UserApi.CREATE, new UserApi.NewUser("user", null, false));
        own.admin()
                .call(
                        UserApi.CREATE_KEY,
                        new UserApi.NewKey("user", "user", SECRET, null, null, null));
        String policy =
                "{'Statement':[{'Effect':'Allow','Principal':'*','Action':['s3:*','cyx:GetObjectAsOf','cyx:ListBucketAsOf'],'Resource':['ARN','ARN/*']}]}";
        own.set(
                bucket,
                "",
                "policy",
                policy.replace("ARN", "arn:aws:s3:::" + bucket).replace('\'', '"'));
        ParallelKeys.forEach(KEYS, key -> own.delete(bucket, key));
        revokedRestore =
                service.call(user("an-earlier-secret"), HistoryApi.RESTORE, () -> request).id();
        return service.call(user(SECRET), HistoryApi.RESTORE, () -> request).id();
    }

    /**
     * The steps of schedules and built-in jobs are too short to hit, so this undoes the save that
     * follows them. It also leaves a report to the next owner.
     */
    private void interruptShortSteps(String report) throws IOException {
        for (JobKind kind : JobKind.RUNNABLE) {
            if (!hasRate(kind)) {
                store.update(id(kind), job -> job.withProgress(JobProgress.startingAt("")));
            }
        }
        addInventory(report);
    }

    private void awaitOwner(String worker) {
        eventually(() ->
                assertThat(JobKind.RUNNABLE.stream().map(this::job))
                        .allMatch(job ->
                                job.lease().owner().startsWith(worker)
                                        && !job.progress().cursor().isEmpty()
                                        && job.progress().problem().isEmpty()));
    }

    /** Checks that a job left the paused worker, which has not saved its old lease or cursor. */
    private void assertTakenOver(JobKind kind) {
        JobRow before = Objects.requireNonNull(atWaking.get(kind));
        long formerEpoch = Objects.requireNonNull(atPause.get(kind)).lease().epoch();
        assertThat(before.lease().epoch()).isGreaterThanOrEqualTo(3).isGreaterThan(formerEpoch);
        assertThat(before.lease().owner()).doesNotContain("worker-2");

        JobRow after = job(kind);
        assertThat(after.lease().epoch()).isGreaterThanOrEqualTo(before.lease().epoch());
        // Any worker may take the packing job for new work, but only in a new epoch.
        if (kind != JobKind.PACKING || after.lease().epoch() == before.lease().epoch()) {
            assertThat(after.lease().owner()).doesNotContain("worker-2");
        }
        if (kind.isBuiltIn()) {
            assertThat(BuiltInJob.Position.of(after).count())
                    .isGreaterThanOrEqualTo(BuiltInJob.Position.of(before).count());
        }
    }

    private void assertComplete(JobKind kind) throws IOException {
        JobRow job = job(kind);
        long reportCount = kind == JobKind.INVENTORY ? reportCount() : 0;
        assertThat(job)
                .matches(_ ->
                        switch (kind) {
                            case MIGRATION -> new Migration(job).hasCopiedAll();
                            case REPLICATION ->
                                    ReplicationProgress.read(store.metadata(), job)
                                                    .recoveryPointMs()
                                            > job.spec().startedMs();
                            case SCHEDULE -> job.progress().count() == 1;
                            case RESTORE ->
                                    job.state() == JobState.FINISHED
                                            && job.progress().summary().endsWith(" 0 skipped");
                            case REWRAP -> job.state() == JobState.FINISHED;
                            case PACKING -> firstVersion(kind).body() instanceof ObjectBody.Packed;
                            case TRANSITIONS ->
                                    firstVersion(kind)
                                            .attributes()
                                            .storageClass()
                                            .equals("GLACIER");
                            case NOTIFICATION -> throw new AssertionError(kind);
                            case INVENTORY -> reportCount == 3;
                        });
    }

    private ObjectVersion firstVersion(JobKind kind) {
        BucketId bucket = store.metadata().bucket(bucket(kind)).orElseThrow().bucket();
        return store.metadata().object(bucket, KEYS.getFirst()).orElseThrow().version();
    }

    /** Counts the configurations that have a complete report. */
    private long reportCount() throws IOException {
        return own.versions(bucket(JobKind.INVENTORY)).stream()
                .map(ListedKeyVersion::key)
                .filter(key -> key.endsWith("manifest.checksum"))
                .map(key -> key.split("/", 3)[1])
                .distinct()
                .count();
    }

    private List<String> lastReportKeys() throws IOException {
        return own.versions(bucket(JobKind.INVENTORY)).stream()
                .map(ListedKeyVersion::key)
                .filter(key -> key.contains("/" + LAST_REPORT + "/"))
                .toList();
    }

    private static boolean hasRate(JobKind kind) {
        return kind != JobKind.SCHEDULE && !kind.isBuiltIn();
    }

    private static Caller user(String secret) {
        Caller operator = Caller.operator();
        return new Caller(
                Credential.user("user", secret, "user", "user", "user"),
                Caller.Origin.ACCESS_KEY,
                operator.peer(),
                operator.head(),
                "id",
                operator.nowMs(),
                UnaryOperator.identity());
    }

    private String command(String... arguments) {
        return Commands.output(
                Stream.of(List.of("job"), List.of(arguments), List.of(cluster.option()))
                        .flatMap(List::stream)
                        .toArray(String[]::new));
    }

    private AdminSession destination(JobKind kind) {
        return kind == JobKind.REPLICATION ? other : own;
    }

    private static String content(JobKind kind, String key) {
        return key.repeat(
                kind.copiesBytes() && !key.equals(KEYS.getFirst()) ? BYTE_RATE / key.length() : 1);
    }

    private static String bucket(JobKind kind) {
        return "jobs-" + kind.name().toLowerCase(Locale.ROOT);
    }

    private String id(JobKind kind) {
        return Objects.requireNonNull(ids.get(kind));
    }

    private JobRow job(JobKind kind) {
        return store.metadata().job(id(kind)).orElseThrow();
    }

    private boolean hasAdvanced(JobKind kind) throws IOException {
        JobProgress progress = job(kind).progress();
        return switch (kind) {
            case MIGRATION, REPLICATION -> !destination(kind).versions(bucket(kind)).isEmpty();
            case NOTIFICATION -> throw new AssertionError(kind);
            case SCHEDULE, RESTORE, INVENTORY -> progress.count() > 0;
            case PACKING, TRANSITIONS -> BuiltInJob.Position.of(job(kind)).restMs() > 0;
            case REWRAP -> progress.summary().matches(".* [1-9] secrets.*");
        };
    }
}
