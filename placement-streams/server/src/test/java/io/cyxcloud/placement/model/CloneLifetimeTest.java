package io.cyxcloud.placement.model;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cyxcloud.events.bucket.BucketRules;
import io.cyxcloud.events.bucket.BucketVersioning;
import io.cyxcloud.events.object.Encryption;
import io.cyxcloud.events.object.ObjectCommand.ApplyBucketRules;
import io.cyxcloud.events.object.ObjectCommand.ChangeClone;
import io.cyxcloud.events.object.ObjectCommand.CreateClone;
import io.cyxcloud.events.object.ObjectCommand.DeleteObject;
import io.cyxcloud.events.object.ObjectCommand.FenceBucket;
import io.cyxcloud.events.object.ObjectCommand.PurgeObject;
import io.cyxcloud.events.object.ObjectCommand.RestoreFromSnapshot;
import io.cyxcloud.events.object.ObjectCommand.TagObject;
import io.cyxcloud.events.object.ObjectCommand.UpdateEncryption;
import io.cyxcloud.events.object.WriteCondition.Always;
import io.cyxcloud.events.value.BucketId;
import io.cyxcloud.events.value.Bytes;
import io.cyxcloud.events.value.CloneStep;
import io.cyxcloud.events.value.DeletionId;
import io.cyxcloud.events.value.RequestOrigin;
import io.cyxcloud.events.value.StreamId;
import io.cyxcloud.events.value.VersionName;
import io.cyxcloud.placement.api.Metadata;
import io.cyxcloud.placement.api.NoSuchBucketException;
import io.cyxcloud.placement.api.query.ListQuery;
import io.cyxcloud.placement.api.query.MetadataQuery.FindClones;
import io.cyxcloud.placement.api.query.StoredSize;
import io.cyxcloud.placement.api.query.VersionsQuery;
import io.cyxcloud.placement.api.row.ObjectRow;
import io.cyxcloud.placement.clone.CloneCollector;
import io.cyxcloud.placement.clone.Clones;
import io.cyxcloud.placement.object.core.CloneDecider;
import io.cyxcloud.placement.object.core.Given;
import io.cyxcloud.placement.restore.Point;
import io.cyxcloud.placement.restore.TestRestore;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the creation, the locks and the removal of snapshots and forks. */
final class CloneLifetimeTest {
    private final PackFixture at;
    private final Clones clones;

    CloneLifetimeTest(@TempDir Path directory) {
        at = new PackFixture(directory);
        clones = new Clones(at.metadata);
    }

    @Test
    void aCreatorThatDiesPausesWritesBrieflyAndLeavesNothing() {
        at.put("k", at.streamed(), 0);
        BucketId id = at.bucket.newSnapshot(UUID.randomUUID());
        at.broadcast(() -> new CreateClone(at.command(), at.bucket, id, "s", null));
        at.broadcast(() ->
                new DeleteObject(
                        at.command(), at.bucket, "k", new Always(), at.nowMs, null, false));
        assertThat(at.metadata.object(at.bucket, "k")).isPresent();

        at.nowMs += CloneDecider.PAUSE_MS_MAX;
        at.delete("k");
        assertThat(
                        at.metadata
                                .executeIn(
                                        List.of(0),
                                        new ChangeClone(
                                                at.command(), at.bucket, id, CloneStep.RESUME, 0))
                                .toString())
                .contains("LEASE_EXPIRED");
        assertThat(clones.of(at.bucket)).isEmpty();
        at.advance(30);
        collect();
        assertThat(at.objects).allMatch(task -> task.rows("Beov").isEmpty());
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4})
    void aSnapshotWhoseCreatorDiesHasItsLockOrDisappears(int stepCount) {
        long untilMs = at.nowMs + 500 * PackFixture.MINUTE_MS;
        assertThatThrownBy(() -> dyingAfter(stepCount).snapshot(at.bucket, "s", untilMs))
                .hasMessage("killed");
        boolean exists = clones.findSnapshot(at.bucket, "s").isPresent();
        assertThat(exists).isEqualTo(stepCount == 4);
        if (!exists) {
            at.advance(30);
            collect();
        }
        for (int partition = 0; partition < PackFixture.OBJECT_PARTITIONS; partition++) {
            var query = new FindClones(partition, at.bucket, null, Bytes.EMPTY);
            assertThat(at.metadata.clones(query).clones())
                    .extracting(one -> one.of().lockedUntilMs())
                    .isEqualTo(exists ? List.of(untilMs) : List.of());
        }
    }

    @Test
    void theTotalOfCurrentObjectsIncludesForksButNotSnapshots() {
        List.of("a", "b", "c").forEach(key -> at.put(key, at.streamed(), 0));
        long sizeBytes = at.metadata.object(at.bucket, "a").orElseThrow().version().sizeBytes();
        var _ = clones.snapshot(at.bucket, "s", 0);
        var _ = clones.fork(at.bucket, null, "fork");
        at.delete("a");
        at.put("b", at.streamed(), 0);

        assertThat(at.counts.objects(PackFixture.OBJECT_PARTITIONS))
                .isEqualTo(new StoredSize(5, 5 * sizeBytes));
    }

    private Clones dyingAfter(int stepCount) {
        var steps = new AtomicInteger();
        InvocationHandler handler =
                (_, method, arguments) -> {
                    if (method.getName().equals("acrossPartitions")) {
                        return at.metadata.acrossPartitions((IntFunction<?>) arguments[0]);
                    }
                    Object result = method.invoke(at.metadata, arguments);
                    if (method.getName().equals("executeIn")
                            && steps.incrementAndGet() == stepCount) {
                        throw new IllegalStateException("killed");
                    }
                    return result;
                };
        Class<?>[] types = {Metadata.class};
        return new Clones(
                (Metadata) Proxy.newProxyInstance(getClass().getClassLoader(), types, handler));
    }

    @Test
    void aLockPreventsDeletionAndPurgeUntilItEnds() {
        StreamId stream = Objects.requireNonNull(at.putPack("current", "deleted"));
        BucketId id = clones.snapshot(at.bucket, "s", 0);
        clones.lock(at.bucket, id, at.nowMs + 500 * PackFixture.MINUTE_MS);
        at.delete("deleted");
        at.advance(400);
        assertThatThrownBy(() -> clones.drop(at.bucket, id)).hasMessageContaining("locked until");
        assertThatThrownBy(() -> clones.lock(at.bucket, id, at.nowMs))
                .hasMessageContaining("locked until");
        for (String key : List.of("current", "deleted")) {
            at.purge(key);
            assertThat(at.metadata.object(id, key)).isPresent();
        }
        assertThat(at.sweep()).doesNotContain(stream);

        at.advance(120);
        List.of("current", "deleted").forEach(at::purge);
        at.advance(20);
        assertThat(at.sweep()).as("without waiting for the history window").contains(stream);
        clones.drop(at.bucket, id);
        assertThatThrownBy(() -> at.metadata.object(id, "current"))
                .isInstanceOf(NoSuchBucketException.class);
    }

    @Test
    void purgingOneVersionLeavesTheOthersInTheirSnapshots() {
        at.broadcast(() ->
                new ApplyBucketRules(
                        at.command(),
                        at.bucket,
                        new BucketRules(1, BucketVersioning.ENABLED, false, null),
                        null,
                        null));
        at.put("k", at.streamed(), 0);
        ObjectRow first = at.current("k");
        BucketId older = clones.snapshot(at.bucket, "older", 0);
        at.put("k", at.streamed(), 0);
        BucketId newer = clones.snapshot(at.bucket, "newer", 0);
        at.delete("k");
        at.metadata.execute(Given.purge(at.command(), at.bucket, "k", first.name()));
        at.advance(30);
        assertThat(at.metadata.object(older, "k")).isEmpty();
        assertThat(at.metadata.object(newer, "k")).isPresent();
        assertThat(at.sweep()).containsExactly(first.version().body().firstStream());
    }

    @ParameterizedTest
    @CsvSource({"false,false", "false,true", "true,false", "true,true"})
    void aPurgeReachesTheHistoryOfADeletedRelative(boolean deletesSource, boolean isSecondPurge) {
        at.put("inline", at.inline(), 0);
        Set<StreamId> streams = new HashSet<>(Set.of(at.putPack("packed")));
        at.put("streamed", at.streamed(), 0);
        streams.add(Objects.requireNonNull(at.current("streamed").version().body().firstStream()));
        List<String> keys = List.of("inline", "packed", "streamed");
        BucketId fork = clones.fork(at.bucket, null, "fork");
        BucketId deleted = deletesSource ? at.bucket : fork;
        BucketId live = deletesSource ? fork : at.bucket;
        if (isSecondPurge) {
            keys.forEach(key -> purge(live, key, deleted));
        }
        keys.forEach(key ->
                at.metadata.execute(
                        new DeleteObject(
                                at.command(), deleted, key, new Always(), at.nowMs, null, false)));
        at.broadcast(() -> new FenceBucket(at.command(), deleted, new DeletionId(deleted.value())));
        if (!deletesSource) {
            clones.drop(at.bucket, fork);
            collect();
        }

        keys.forEach(key -> purge(live, key, deleted));
        if (isSecondPurge) {
            // Nothing shows any more that these versions are not the deleted bucket's own.
            assertThat(keys).allMatch(key -> at.metadata.purgedMs(deleted, key) == 0);
            keys.forEach(key -> purge(deleted, key));
        }
        at.advance(20);

        assertThat(at.objects).allMatch(task -> task.rows("ijkov").isEmpty());
        assertThat(at.sweep()).containsAll(streams);
    }

    @Test
    void aForkWhoseDeletionHasLeftTheHistoryNeedsNoPermission() {
        at.put("k", at.inline(), 0);
        BucketId fork = clones.fork(at.bucket, null, "fork");
        at.metadata.execute(
                new DeleteObject(at.command(), fork, "k", new Always(), at.nowMs, null, false));
        at.broadcast(() -> new FenceBucket(at.command(), fork, new DeletionId(fork.value())));
        clones.drop(at.bucket, fork);
        collect();
        at.advance(PackFixture.HORIZON_MS / PackFixture.MINUTE_MS + 1);

        purge(at.bucket, "k");
        at.backUp();

        assertThat(at.objects).allMatch(task -> task.rows("ijkov").isEmpty());
    }

    private void purge(BucketId bucket, String key, BucketId... relatives) {
        at.metadata.execute(
                new PurgeObject(
                        at.command(),
                        bucket,
                        key,
                        null,
                        "test",
                        false,
                        RequestOrigin.UNKNOWN,
                        List.of(relatives)));
    }

    @Test
    void aForkThatNeverGetsItsBucketIsNamedAndThenPurged() {
        at.put("inline", at.inline(), 0);
        Set<StreamId> streams = new HashSet<>(Set.of(at.putPack("packed")));
        at.put("streamed", at.streamed(), 0);
        streams.add(Objects.requireNonNull(at.current("streamed").version().body().firstStream()));
        BucketId fork = clones.fork(at.bucket, null, "fork");
        List.of("inline", "packed", "streamed").forEach(at::purge);
        assertThat(clones.unfinishedForks(at.bucket)).containsExactly("fork");
        int pendingCount = pendingPurgeCount();

        at.advance(11);
        assertThat(new CloneCollector(clones, clones::hasBucket).run(at.nowMs).hasMore()).isTrue();
        collect();
        assertThat(pendingPurgeCount()).isEqualTo(pendingCount + 3);
        at.advance(20);

        assertThat(clones.unfinishedForks(at.bucket)).isEmpty();
        assertThat(at.objects).allMatch(task -> task.rows("ijkovw").isEmpty());
        assertThat(at.metadata.size(List.of(fork))).isEqualTo(StoredSize.NONE);
        assertThat(at.sweep()).containsAll(streams);
    }

    private int pendingPurgeCount() {
        return at.objects.stream().mapToInt(task -> task.rows("E").size()).sum();
    }

    @Test
    void spaceIsExclusiveOnlyIfNothingElseHasTheVersion() {
        List.of("shared", "own", "tagged").forEach(key -> at.put(key, at.streamed(), 0));
        BucketId first = clones.snapshot(at.bucket, "first", 0);
        at.delete("own");
        at.metadata.execute(
                new TagObject(at.command(), at.bucket, "tagged", null, Map.of("a", "b"), at.nowMs));
        BucketId second = clones.snapshot(at.bucket, "second", 0);
        at.delete("shared");
        assertThat(clones.exclusiveBytes(at.bucket)).isEqualTo(Map.of(first, 400L));
        clones.drop(at.bucket, first);
        collect();
        assertThat(clones.exclusiveBytes(at.bucket)).isEqualTo(Map.of(second, 400L));
        assertThat(at.metadata.size(List.of(at.bucket))).isEqualTo(new StoredSize(1, 800));
    }

    @Test
    void aReleasedSnapshotStopsCountingBeforeTheNextPass() {
        at.put("k", at.streamed(), 0);
        BucketId id = clones.snapshot(at.bucket, "a", 0);
        at.delete("k");
        var snapshot = clones.findSnapshot(at.bucket, "a").orElseThrow();

        clones.drop(at.bucket, id);
        new CloneCollector(clones, _ -> true).release(snapshot);

        assertThat(at.metadata.size(List.of(at.bucket))).isEqualTo(StoredSize.NONE);
    }

    @Test
    void aVersionCountsOnceHoweverManySnapshotsHaveIt() {
        at.put("k", at.streamed(), 0);
        List<BucketId> snapshots = new ArrayList<>();
        for (String name : List.of("a", "b", "c")) {
            snapshots.add(clones.snapshot(at.bucket, name, 0));
            at.metadata.execute(
                    new TagObject(at.command(), at.bucket, "k", null, Map.of("t", name), at.nowMs));
        }
        assertThat(at.metadata.size(List.of(at.bucket))).isEqualTo(new StoredSize(1, 400));

        at.delete("k");
        for (BucketId snapshot : snapshots) {
            assertThat(at.metadata.size(List.of(at.bucket))).isEqualTo(new StoredSize(0, 400));
            clones.drop(at.bucket, snapshot);
            collect();
        }
        assertThat(at.metadata.size(List.of(at.bucket))).isEqualTo(StoredSize.NONE);
    }

    @Test
    void largeBucketsAreClonedWithFewRowsAndListedAndSweptInSteps() {
        List<String> keys = IntStream.range(10_000, 14_400).mapToObj(Integer::toString).toList();
        keys.forEach(key -> at.put(key, at.inline(), 0));
        int rowCount = at.objects.getFirst().allRows().size();
        BucketId fork = clones.fork(at.bucket, null, "fork");
        assertThat(at.objects.getFirst().allRows()).hasSizeLessThan(rowCount + 5);

        keys.subList(0, 4_390)
                .forEach(key ->
                        at.metadata.execute(
                                new DeleteObject(
                                        at.command(),
                                        fork,
                                        key,
                                        new Always(),
                                        at.nowMs,
                                        null,
                                        false)));
        assertThat(at.metadata.list(new ListQuery(fork, "", "", "", 100)).entries()).hasSize(10);
        assertThat(at.metadata.versions(new VersionsQuery(fork, "", "", "", null, 100)).entries())
                .hasSize(10);
        clones.drop(at.bucket, fork);
        collect();
        assertThat(at.objects).allMatch(task -> task.rows("BDew").isEmpty());
    }

    @Test
    void aForksHistoryStartsWithTheInheritedObjects() {
        at.putPack("kept", "deleted");
        BucketId fork = clones.fork(at.bucket, null, "fork");
        long thenMs = at.nowMs;
        at.metadata.execute(
                new DeleteObject(
                        at.command(), fork, "deleted", new Always(), at.nowMs, null, false));
        assertThat(at.metadata.listAsOf(new ListQuery(fork, "", "", "", 10), thenMs).entries())
                .hasSize(2)
                .allMatch(one -> at.metadata.findAsOf(fork, one.key(), thenMs).row() != null);
    }

    @Test
    void aForkWithABucketSurvivesTheLossOfItsConfirmation() {
        at.putPack("k");
        BucketId fork = at.bucket.newFork(UUID.randomUUID());
        at.broadcast(() -> new CreateClone(at.command(), at.bucket, fork, "fork", null));
        at.advance(30);
        collect();
        assertThat(clones.of(at.bucket)).hasSize(1);
        assertThat(at.metadata.object(fork, "k")).isPresent();
    }

    @Test
    void aSnapshotReportsTheVersionIdAndTheLatestTagsForPolicies() {
        at.broadcast(() ->
                new ApplyBucketRules(
                        at.command(),
                        at.bucket,
                        new BucketRules(1, BucketVersioning.ENABLED, false, null),
                        null,
                        null));
        at.putPack("k");
        VersionName name = at.current("k").name();
        BucketId id = clones.snapshot(at.bucket, "s", 0);
        at.metadata.execute(
                new TagObject(at.command(), at.bucket, "k", null, Map.of("hold", "1"), at.nowMs));
        at.delete("k");
        assertThat(at.metadata.find(id, "k", name).latestTags())
                .containsExactly(Map.of("hold", "1"));

        at.metadata.execute(
                new RestoreFromSnapshot(
                        at.command(), at.bucket, "k", id, null, RequestOrigin.UNKNOWN));
        assertThat(at.metadata.execute(Given.purge(at.command(), at.bucket, "k", name)).toString())
                .contains("purge all versions");
    }

    @Test
    void aRestoreUndoesAChangeOfTheEncryptionKey() {
        at.putPack("k");
        ObjectRow row = at.current("k");
        BucketId id = clones.snapshot(at.bucket, "s", 0);
        at.metadata.execute(
                new UpdateEncryption(
                        at.command(),
                        at.bucket,
                        "k",
                        null,
                        row.id(),
                        new Encryption.KmsEncryption("other", "", false),
                        row.version().body().dataKeys(),
                        at.nowMs));
        assertThat(at.current("k").version().attributes().encryption()).isNotNull();
        TestRestore.run(at.restore(Point.of(id), () -> {}));
        assertThat(at.current("k").version().attributes().encryption()).isNull();
    }

    @Test
    void aForkWithLifecycleRulesGetsRowsForThemToFind() {
        IntStream.range(0, 500).forEach(i -> at.put("k" + i, at.inline(), 0));
        BucketId fork = clones.fork(at.bucket, null, "fork");
        at.broadcast(() ->
                new ApplyBucketRules(
                        at.command(),
                        fork,
                        new BucketRules(1, BucketVersioning.UNVERSIONED, false, null),
                        ReplicationQueueTest.EXPIRES_NONCURRENT,
                        null));
        collect();
        assertThat(at.objects.stream().mapToInt(task -> task.rows("o").size()).sum())
                .isEqualTo(1_000);
        assertThat(at.metadata.size(List.of(fork))).isEqualTo(at.metadata.size(List.of(at.bucket)));
    }

    private void collect() {
        for (int pass = 0; new CloneCollector(clones, _ -> true).run(at.nowMs).hasMore(); pass++) {
            assertThat(pass).isLessThan(10);
        }
    }
}
