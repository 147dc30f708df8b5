package io.cyxcloud.placement.model;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.events.bucket.BucketRules;
import io.cyxcloud.events.bucket.BucketVersioning;
import io.cyxcloud.events.bucket.Lifecycle;
import io.cyxcloud.events.bucket.LifecycleFilter;
import io.cyxcloud.events.bucket.LifecycleRule;
import io.cyxcloud.events.bucket.TransitionMinimum;
import io.cyxcloud.events.object.ObjectAttributes;
import io.cyxcloud.events.object.ObjectCommand.ApplyBucketRules;
import io.cyxcloud.events.object.ObjectCommand.CommitObject;
import io.cyxcloud.events.object.ObjectCommand.DeleteObject;
import io.cyxcloud.events.object.ObjectCommand.ExpireVersion;
import io.cyxcloud.events.object.ObjectCommand.RecordReplication;
import io.cyxcloud.events.object.ObjectCommand.TagObject;
import io.cyxcloud.events.object.ObjectContent;
import io.cyxcloud.events.object.ObjectIdentity;
import io.cyxcloud.events.object.ObjectVersion;
import io.cyxcloud.events.object.ReplicaOrigin;
import io.cyxcloud.events.object.WriteCondition;
import io.cyxcloud.events.object.WriteCondition.Always;
import io.cyxcloud.events.value.Bytes;
import io.cyxcloud.events.value.CurrentAtTarget;
import io.cyxcloud.events.value.ReplicationState;
import io.cyxcloud.events.value.ReplicationStatus;
import io.cyxcloud.events.value.RequestOrigin;
import io.cyxcloud.events.value.VersionId;
import io.cyxcloud.events.value.VersionName;
import io.cyxcloud.events.value.VersionName.ExactVersion;
import io.cyxcloud.placement.api.query.ListedVersion;
import io.cyxcloud.placement.api.query.MetadataQuery.FindUnreplicated;
import io.cyxcloud.placement.api.query.MetadataResponse.UnreplicatedResponse;
import io.cyxcloud.placement.api.query.ObjectReply;
import io.cyxcloud.placement.api.query.Rejection;
import io.cyxcloud.placement.api.query.Unreplicated;
import io.cyxcloud.placement.api.query.VersionsQuery;
import io.cyxcloud.placement.api.row.ObjectRow;
import io.cyxcloud.testkit.Seeds;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.UUID;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the queue from which the recovery point follows, and the placement of replicas. */
final class ReplicationQueueTest {
    static final Lifecycle EXPIRES_NONCURRENT =
            new Lifecycle(
                    List.of(
                            new LifecycleRule(
                                    "r",
                                    true,
                                    LifecycleFilter.ofPrefix(null),
                                    false,
                                    null,
                                    1,
                                    0,
                                    0,
                                    List.of(),
                                    List.of())),
                    TransitionMinimum.ALL_STORAGE_CLASSES_128K,
                    1_000);

    private final PackFixture at;

    ReplicationQueueTest(@TempDir Path directory) {
        at = new PackFixture(directory);
        at.broadcast(() ->
                new ApplyBucketRules(
                        at.command(),
                        at.bucket,
                        new BucketRules(1, BucketVersioning.ENABLED, false, null, true),
                        EXPIRES_NONCURRENT,
                        null));
    }

    @Test
    void aVersionStaysQueuedBeyondTheHistoryAndItsExpiration() {
        at.putPack("k");
        long writtenMs = at.nowMs;
        ObjectRow first = at.current("k");
        at.delete("k");
        at.advance(600);
        at.objects.forEach(FoldTask::restart);
        at.metadata.execute(new ExpireVersion(at.command(), at.bucket, "k", first.name()));
        assertThat(queued()).containsExactly(writtenMs, writtenMs + 1);

        complete(first);
        at.metadata.execute(new ExpireVersion(at.command(), at.bucket, "k", first.name()));
        assertThat(at.metadata.find(at.bucket, "k", first.name()).row()).isNull();
        assertThat(queued()).containsExactly(writtenMs + 1);
    }

    @Test
    void aChangeDuringTheCopyKeepsTheVersionQueued() {
        at.putPack("k");
        ObjectRow sent = at.current("k");
        at.metadata.execute(
                new TagObject(at.command(), at.bucket, "k", null, Map.of("a", "b"), at.nowMs));
        complete(sent);
        assertThat(queued()).hasSize(1);
        complete(at.current("k"));
        assertThat(at.objects).allMatch(task -> task.rows("Qq").isEmpty());
    }

    @Test
    void anExceptionLeavesTheQueueAndIsListedUntilItsVersionChangesOrGoes() {
        int count = UnreplicatedResponse.EXCEPTIONS_MAX + 1;
        for (int i = 0; i < count; i++) {
            at.putPack("k");
            record(
                    at.current("k"),
                    seen ->
                            seen.with(ReplicationStatus.FAILED, seen.revision())
                                    .withException("no"));
        }
        at.objects.forEach(FoldTask::restart);
        assertThat(queued()).isEmpty();
        assertThat(pages().mapToLong(UnreplicatedResponse::failedCount).sum()).isZero();
        assertThat(exceptionCount()).isEqualTo(count);
        assertThat(pages().flatMap(page -> page.exceptions().stream()))
                .hasSize(UnreplicatedResponse.EXCEPTIONS_MAX)
                .allMatch(one -> one.key().equals("k") && one.reason().equals("no"));

        at.metadata.execute(
                new TagObject(at.command(), at.bucket, "k", null, Map.of("a", "b"), at.nowMs));
        assertThat(queued()).hasSize(1);
        assertThat(exceptionCount()).isEqualTo(count - 1);
        for (int i = 0; i < count; i++) {
            removeNewest();
        }
        assertThat(exceptionCount()).isZero();
        assertThat(at.objects).allMatch(task -> task.rows("QqZ").isEmpty());
    }

    @Test
    void removingTheNewestVersionQueuesTheNextEvenDuringItsCopy() {
        at.putPack("k");
        ObjectRow sent = at.current("k");
        at.delete("k");
        removeNewest();
        complete(sent);
        assertThat(queued()).hasSize(1);
        record(
                at.current("k"),
                seen ->
                        seen.with(ReplicationStatus.COMPLETED, seen.revision())
                                .withCurrent(CurrentAtTarget.ASSUMED));
        assertThat(queued()).isEmpty();

        at.putPack("k");
        removeNewest();
        assertThat(queued()).hasSize(1);
    }

    @Test
    void onlyACurrentVersionCanBeHiddenAtTheTarget() {
        at.putPack("k");
        ObjectRow first = at.current("k");
        UnaryOperator<ReplicationState> hidden =
                seen ->
                        seen.with(ReplicationStatus.COMPLETED, seen.revision())
                                .withCurrent(CurrentAtTarget.DIFFERENT);
        record(first, hidden);
        assertThat(exceptionCount()).isOne();
        at.putPack("k");
        assertThat(exceptionCount()).isZero();
        record(first, hidden);
        assertThat(exceptionCount()).isZero();
    }

    @Test
    void aClockThatIsSetBackDoesNotAdvanceTheRecoveryPoint() {
        at.nowMs -= 30 * PackFixture.MINUTE_MS;
        at.putPack("k");
        assertThat(queued()).containsExactly(at.nowMs);
    }

    @Test
    void replicasTakeTheirPositionsInAnyOrderAndOnlyOnce() {
        long seed = Seeds.next();
        List<Integer> order =
                new ArrayList<>(IntStream.range(0, 40).map(i -> 1 + i / 2).boxed().toList());
        Collections.shuffle(order, new Random(seed));
        for (int sequence : order) {
            var condition =
                    new WriteCondition.Imported(
                            null, "", null, new ReplicaOrigin(sequence, name(sequence), false));
            at.metadata.execute(
                    sequence % 3 == 0
                            ? new DeleteObject(
                                    at.command(), at.bucket, "k", condition, 1, null, false)
                            : CommitObject.withoutAnnotations(
                                    at.command(),
                                    at.bucket,
                                    "k",
                                    new ObjectVersion(
                                            new ObjectIdentity(
                                                    new VersionId(at.command().value()), 1),
                                            ObjectContent.withoutParts("e", Map.of(), at.inline()),
                                            ObjectAttributes.DEFAULT.withStorageClass("COMPACT")),
                                    condition));
        }
        assertThat(
                        at.metadata
                                .versions(new VersionsQuery(at.bucket, "", "", "", null, 100))
                                .entries()
                                .reversed())
                .as("seed %d", seed)
                .extracting(ListedVersion::name)
                .isEqualTo(
                        IntStream.rangeClosed(1, 20).mapToObj(ReplicationQueueTest::name).toList());
        assertThat(queued()).isEmpty();
        order.forEach(sequence ->
                at.metadata.execute(
                        new DeleteObject(
                                at.command(),
                                at.bucket,
                                "k",
                                new Always(),
                                at.nowMs,
                                name(sequence),
                                false)));
        assertThat(at.objects).as("seed %d", seed).allMatch(task -> task.rows("Uiov").isEmpty());
    }

    @Test
    void aPurgeRejectsTheReplicasFromBeforeIt() {
        long beforeMs = at.nowMs;
        assertThat(replicate("k", 3, beforeMs)).isInstanceOf(ObjectReply.ObjectWritten.class);
        at.purge("k");
        at.advance(600);
        at.objects.forEach(FoldTask::restart);
        for (int sequence : List.of(1, 2, 3)) {
            assertThat(replicate("k", sequence, beforeMs))
                    .isInstanceOfSatisfying(
                            ObjectReply.ObjectRejected.class,
                            rejected -> {
                                assertThat(rejected.reason()).isEqualTo(Rejection.INVALID_ARGUMENT);
                                assertThat(rejected.detail()).contains("purged");
                            });
        }
        assertThat(at.metadata.object(at.bucket, "k")).isEmpty();
        assertThat(replicate("k", 4, at.nowMs)).isInstanceOf(ObjectReply.ObjectWritten.class);
        assertThat(replicate("other", 3, beforeMs)).isInstanceOf(ObjectReply.ObjectWritten.class);
    }

    private ObjectReply replicate(String key, int sequence, long modifiedMs) {
        return at.metadata.execute(
                CommitObject.withoutAnnotations(
                        at.command(),
                        at.bucket,
                        key,
                        new ObjectVersion(
                                new ObjectIdentity(new VersionId(at.command().value()), modifiedMs),
                                ObjectContent.withoutParts("e", Map.of(), at.inline()),
                                ObjectAttributes.DEFAULT.withStorageClass("COMPACT")),
                        new WriteCondition.Imported(
                                null,
                                "",
                                null,
                                new ReplicaOrigin(sequence, name(sequence), false))));
    }

    private static VersionName name(int sequence) {
        return VersionName.of(
                sequence, new VersionId(new UUID(1, sequence)), sequence == 1, sequence % 3 == 2);
    }

    private void removeNewest() {
        VersionName newest =
                at.metadata
                        .versions(new VersionsQuery(at.bucket, "k", "", "", null, 1))
                        .entries()
                        .getFirst()
                        .name();
        at.metadata.execute(
                new DeleteObject(
                        at.command(), at.bucket, "k", new Always(), at.nowMs, newest, false));
    }

    private void complete(ObjectRow row) {
        record(row, seen -> seen.with(ReplicationStatus.COMPLETED, seen.revision()));
    }

    private void record(ObjectRow row, UnaryOperator<ReplicationState> outcome) {
        ReplicationState seen = Objects.requireNonNull(row.replication());
        at.metadata.execute(
                new RecordReplication(
                        at.command(),
                        at.bucket,
                        "k",
                        new ExactVersion(row.sequence(), row.id()),
                        outcome.apply(seen),
                        RequestOrigin.UNKNOWN));
    }

    private List<Long> queued() {
        return pages().flatMap(page -> page.versions().stream())
                .map(Unreplicated::sinceMs)
                .toList();
    }

    private long exceptionCount() {
        return pages().mapToLong(UnreplicatedResponse::exceptionCount).sum();
    }

    private Stream<UnreplicatedResponse> pages() {
        return IntStream.range(0, PackFixture.OBJECT_PARTITIONS)
                .mapToObj(partition ->
                        at.metadata.unreplicated(
                                new FindUnreplicated(partition, at.bucket, Bytes.EMPTY, 10)));
    }
}
