package io.cyxcloud.jobs.replication;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.cyxcloud.events.bucket.BucketCommand;
import io.cyxcloud.events.bucket.BucketCommand.ConfigureBucket;
import io.cyxcloud.events.bucket.BucketSetting;
import io.cyxcloud.events.job.JobKind;
import io.cyxcloud.events.job.JobRow;
import io.cyxcloud.events.job.JobSpec;
import io.cyxcloud.events.job.JobState;
import io.cyxcloud.events.json.Json;
import io.cyxcloud.events.topic.RecordKeys;
import io.cyxcloud.events.value.BucketId;
import io.cyxcloud.events.value.Bytes;
import io.cyxcloud.events.value.CommandId;
import io.cyxcloud.ingest.keys.FileKeyProvider;
import io.cyxcloud.ingest.keys.KeyRing;
import io.cyxcloud.jobs.MemoryGateway;
import io.cyxcloud.jobs.copy.RemoteBucket;
import io.cyxcloud.jobs.copy.core.ListedKeyVersion;
import io.cyxcloud.jobs.engine.JobEngine;
import io.cyxcloud.jobs.engine.JobStore;
import io.cyxcloud.jobs.engine.JobType;
import io.cyxcloud.jobs.replication.ReplicationProgress.State;
import io.cyxcloud.jobs.replication.ReplicationTarget.Scan;
import io.cyxcloud.jobs.s3client.http.RawS3Client;
import io.cyxcloud.jobs.s3client.http.S3Request;
import io.cyxcloud.placement.api.Metadata;
import io.cyxcloud.placement.client.RoutedMetadata;
import io.cyxcloud.runtime.pki.RootCredentials;
import io.cyxcloud.s3.S3Gateway;
import io.cyxcloud.s3.request.ReadThrough;
import io.cyxcloud.testkit.metadata.GrowingPlacement;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs two workers. The target only appends, so it shows a repeated or reordered version. */
class ReplicationJobTest {
    private static final String FROM = "from";
    private static final String TO = "target";
    private static final String ID = JobKind.REPLICATION.id(FROM);
    private static final BucketId BUCKET = new BucketId(new UUID(7, 0));
    private static final int PAGE_VERSIONS = 10;
    private static final List<String> KEYS = IntStream.range(0, 20).mapToObj(i -> "k" + i).toList();

    private final GrowingPlacement growth = new GrowingPlacement();
    private final Metadata metadata = new RoutedMetadata(growth, growth, GrowingPlacement.DEADLINE);
    private final JobStore store = new JobStore(metadata);
    private final JobEngine first = engine("first");
    private final JobEngine second = engine("second");
    @AutoClose private S3Gateway gateway;
    @AutoClose private RawS3Client client;

    /** Leaves a comparison that has been divided after its first page. */
    @BeforeEach
    void divide(@TempDir Path directory) throws IOException {
        FileKeyProvider master = FileKeyProvider.open(directory.resolve("kek"));
        KeyRing keys =
                MemoryGateway.stub(
                        KeyRing.class, (_, method, arguments) -> method.invoke(master, arguments));
        gateway = MemoryGateway.start(metadata, keys, ReadThrough.NONE);
        client = MemoryGateway.connect(gateway);
        metadata.execute(
                new BucketCommand.CreateBucket(
                        command(), FROM, BUCKET, RootCredentials.OWNER_ID, "", 0));
        client.call(S3Request.of("PUT", TO, ""));
        for (String bucket : List.of(FROM, TO)) {
            client.call(
                    S3Request.of("PUT", bucket, "").with("versioning", ""),
                    "<VersioningConfiguration><Status>Enabled</Status></VersioningConfiguration>"
                            .getBytes(UTF_8));
        }
        putAll("1");
        putAll("2");
        Bytes rules = Bytes.copyOf(KeyReplicationTest.RULES.getBytes(UTF_8));
        metadata.execute(
                new ConfigureBucket(command(), FROM, BucketSetting.REPLICATION, rules, 1, BUCKET));
        String target = Json.text(new ReplicationTarget("other", TO, false));
        store.start(
                JobRow.of(
                        new JobSpec(
                                ID,
                                JobKind.REPLICATION,
                                FROM,
                                BUCKET,
                                "",
                                "",
                                "",
                                0,
                                target,
                                false)));
        first.poll();
        await().atMost(Duration.ofMinutes(2)).until(() -> shares().size() == 2);
    }

    @AfterEach
    void stop() {
        first.close();
        second.close();
    }

    @Test
    void aBusyBucketUsesBothWorkersUntilItHasCaughtUp() throws IOException {
        List.of(first, second, first).forEach(JobEngine::poll);
        assertThat(shares())
                .map(job -> job.lease().owner().split("#", 2)[0])
                .containsExactlyInAnyOrder("first", "second");
        putAll("3");

        pollUntil(() -> !progress().hasWork());
        assertReplicated();
        pollUntil(() -> shares().isEmpty());

        store.update(ID, job -> job.withState(JobState.PAUSED));
        pollUntil(() -> job().lease().owner().isEmpty());
        putAll("4");
        store.update(ID, job -> job.withState(JobState.RUNNING));
        pollUntil(() -> !shares().isEmpty());
        pollUntil(() -> !progress().hasWork());
        assertReplicated();
    }

    @Test
    void theKeysOfASilentWorkerWaitForItsLease() throws IOException {
        store.update(ID + "/1", job -> job.withLease(job.lease().next("silent")));
        pollUntil(() -> Scan.of(shares().getFirst()).done());
        awaitSave();
        assertThat(progress().state()).isEqualTo(State.COMPARING);
        List<List<String>> sent = etags(TO);
        assertThat(sent).isNotEqualTo(etags(FROM));

        store.update(ID, job -> job.withRate(1L << 30));
        pollUntil(() -> shares().size() == 1 && job().lease().epoch() == 3);
        awaitSave();
        assertThat(etags(TO)).isEqualTo(sent);

        store.update(ID + "/1", job -> job.withLease(job.lease().released()));
        pollUntil(() -> !progress().hasWork());
        assertReplicated();
        assertThat(shares()).isEmpty();
    }

    @Test
    void runningSharesFollowTheirKeysToNewPartitions() throws IOException {
        store.update(ID + "/1", job -> job.withLease(job.lease().next("silent")));
        pollUntil(() -> Scan.of(shares().getFirst()).done());
        putAll("3");
        growth.begin(GrowingPlacement.STEP_COUNT, 0);
        putAll("4");
        store.update(ID + "/1", job -> job.withLease(job.lease().released()));

        pollUntil(() -> !progress().hasWork());
        assertThat(metadata.objectPartitions()).isEqualTo(4);
        assertReplicated();
    }

    @Test
    void aShareSkipsTheOtherKeysOfAParentThatHasYetToSwitch() throws IOException {
        Share quarter = new Share(Share.runOf(job()), 0, 4);
        store.update(ID + "/1", job -> job.withLease(job.lease().next("silent")));
        store.start(quarter.job(job().spec(), Scan.of(shares().getFirst())));
        putAll("3");
        List<List<String>> before = etags(TO);
        pollUntil(() -> Scan.of(shares().getFirst()).done());

        List<List<String>> after = etags(TO);
        assertThat(IntStream.range(0, KEYS.size()).filter(i -> !after.get(i).equals(before.get(i))))
                .isNotEmpty()
                .allMatch(i -> quarter.has(BUCKET, KEYS.get(i)));
    }

    @Test
    void sharesEndWithTheirTarget() {
        store.remove(ID);
        pollUntil(() -> shares().isEmpty());
    }

    @Test
    void aKeyKeepsItsShareWhenThePartitionsGrow() {
        for (int count : new int[] {2, 17, 36, 64}) {
            List<Share> shares = Share.divide(job(), count);
            for (String key : KEYS) {
                int child = RecordKeys.partition(RecordKeys.ofObject(BUCKET, key), 3 * count);
                assertThat(shares)
                        .filteredOn(
                                share -> share.partitions(3 * count).anyMatch(one -> one == child))
                        .singleElement()
                        .matches(share -> share.has(BUCKET, key));
            }
        }
    }

    private JobEngine engine(String name) {
        JobType type =
                ReplicationJob.type(
                        metadata,
                        () -> name.equals("first") ? 0.125 : 1,
                        _ -> new ReplicationJob.Clients(client, MemoryGateway.connect(gateway)),
                        PAGE_VERSIONS);
        JobType idle = JobType.continuous(_ -> false, type.opener());
        return new JobEngine(metadata, name, kind -> kind.isBuiltIn() ? idle : type, () -> 0);
    }

    private void pollUntil(Callable<Boolean> condition) {
        await().atMost(Duration.ofMinutes(2))
                .until(() -> {
                    first.poll();
                    second.poll();
                    return condition.call();
                });
    }

    private void awaitSave() {
        CommandId revision = job().revision();
        pollUntil(() -> !job().revision().equals(revision));
    }

    private void putAll(String content) throws IOException {
        for (String key : KEYS) {
            client.call(S3Request.of("PUT", FROM, key), content.getBytes(UTF_8));
        }
    }

    private void assertReplicated() throws IOException {
        assertThat(etags(TO)).isEqualTo(etags(FROM));
    }

    private List<List<String>> etags(String bucket) throws IOException {
        List<List<String>> byKey = new ArrayList<>();
        for (String key : KEYS) {
            byKey.add(
                    new RemoteBucket(client, bucket, true, false)
                            .versionsOf(key).stream().map(ListedKeyVersion::etag).toList());
        }
        return byKey;
    }

    private ReplicationProgress progress() {
        return ReplicationProgress.read(metadata, job());
    }

    private JobRow job() {
        return metadata.job(ID).orElseThrow();
    }

    private List<JobRow> shares() {
        return store.list(ID + "/").toList();
    }

    private static CommandId command() {
        return new CommandId(UUID.randomUUID());
    }
}
