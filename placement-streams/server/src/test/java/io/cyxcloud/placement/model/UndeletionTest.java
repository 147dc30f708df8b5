package io.cyxcloud.placement.model;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.events.bucket.BucketCommand;
import io.cyxcloud.events.bucket.BucketCommand.CreateBucket;
import io.cyxcloud.events.bucket.BucketCommand.SetBucketVersioning;
import io.cyxcloud.events.bucket.BucketSetting;
import io.cyxcloud.events.bucket.BucketVersioning;
import io.cyxcloud.events.object.Acl;
import io.cyxcloud.events.object.Annotation;
import io.cyxcloud.events.object.Grant;
import io.cyxcloud.events.object.ObjectBody;
import io.cyxcloud.events.object.ObjectCommand;
import io.cyxcloud.events.object.ObjectCommand.DeleteObject;
import io.cyxcloud.events.object.Permission;
import io.cyxcloud.events.object.WriteCondition.Always;
import io.cyxcloud.events.value.BucketId;
import io.cyxcloud.events.value.Bytes;
import io.cyxcloud.events.value.CloneStep;
import io.cyxcloud.events.value.DeletionId;
import io.cyxcloud.events.value.ReplicationState;
import io.cyxcloud.events.value.ReplicationStatus;
import io.cyxcloud.events.value.RequestOrigin;
import io.cyxcloud.events.value.StreamId;
import io.cyxcloud.events.value.VersionId;
import io.cyxcloud.events.value.VersionName;
import io.cyxcloud.placement.api.Metadata;
import io.cyxcloud.placement.api.query.BucketReply;
import io.cyxcloud.placement.api.query.BucketReply.BucketDone;
import io.cyxcloud.placement.api.query.BucketReply.BucketRejected;
import io.cyxcloud.placement.api.query.ListQuery;
import io.cyxcloud.placement.api.query.ListedObject;
import io.cyxcloud.placement.api.query.ListedVersion;
import io.cyxcloud.placement.api.query.ObjectPage;
import io.cyxcloud.placement.api.query.ObjectReply.ObjectRejected;
import io.cyxcloud.placement.api.query.Rejection;
import io.cyxcloud.placement.api.query.StoredSize;
import io.cyxcloud.placement.api.query.VersionsQuery;
import io.cyxcloud.placement.api.row.BucketRow;
import io.cyxcloud.placement.api.row.DeletedBucket;
import io.cyxcloud.placement.api.row.ObjectRow;
import io.cyxcloud.placement.clone.CloneCollector;
import io.cyxcloud.placement.clone.Clones;
import io.cyxcloud.placement.object.core.Given;
import io.cyxcloud.placement.restore.Point;
import io.cyxcloud.placement.restore.RestoreStep;
import io.cyxcloud.placement.restore.TestRestore;
import io.cyxcloud.placement.restore.Undeletion;
import io.cyxcloud.placement.restore.core.DeletionRange;
import io.cyxcloud.testkit.Seeds;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Undeletes keys, versions and buckets through the real folds. */
class UndeletionTest {
    private static final BucketId BUCKET = Given.BUCKET;

    private final long seed = Seeds.next();
    private final Random random = new Random(seed);
    private PackFixture at;
    private Metadata metadata;

    @BeforeEach
    void createBucket(@TempDir Path directory) {
        at = new PackFixture(directory);
        metadata = at.metadata;
        create(BUCKET);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void bringsBackTheLastStateAndLeavesExistingKeysAlone(boolean versioned) {
        if (versioned) {
            setVersioning(BucketVersioning.ENABLED);
        }
        put("gone");
        String last = put("gone");
        put("again");
        delete("gone", null);
        delete("again", null);
        String newer = put("again");
        String added = put("added");
        int versionCount = versions().size();

        assertThat(undelete(0, false, true)).extracting(RestoreStep::key).containsExactly("gone");
        assertThat(contents()).doesNotContainKey("gone");
        assertThat(undelete(0, false, false)).extracting(RestoreStep::key).containsExactly("gone");
        assertThat(contents()).isEqualTo(Map.of("gone", last, "again", newer, "added", added));
        assertThat(versions()).hasSize(versionCount + 1);
        assertThat(undelete(0, false, false)).isEmpty();
    }

    @Test
    void listsDirectoriesAndOnlyTheDeletionsSinceATime() {
        List.of("a/early", "b/late", "c/kept", "late").forEach(this::put);
        delete("a/early", null);
        long sinceMs = at.nowMs + 1;
        delete("b/late", null);
        delete("late", null);
        put("c/kept");
        ObjectPage page =
                metadata.listDeleted(new ListQuery(BUCKET, "", "/", "", 10), sinceMs, false);
        assertThat(page.commonPrefixes()).containsExactly("b/");
        assertThat(page.entries()).extracting(ListedObject::key).containsExactly("late");
    }

    @Test
    void leavesTheDeletionsAfterATimeSpan() {
        List.of("earlier", "later", "mine").forEach(this::put);
        delete("earlier", null);
        long sinceMs = at.nowMs + 1;
        delete("mine", null);
        var scope = new Undeletion.Scope(sinceMs, at.nowMs, false);
        delete("later", null);
        assertThat(undelete(metadata.bucket("b").orElseThrow(), scope, false)).hasSize(1);
        assertThat(contents()).containsOnlyKeys("mine");
    }

    @Test
    void keyWhoseVersionsWereAllDeletedGetsItsNewestOne() {
        setVersioning(BucketVersioning.ENABLED);
        put("key");
        String newest = put("key");
        versions().forEach(one -> delete(one.key(), one.name()));
        assertThat(undelete(0, false, false)).hasSize(1);
        assertThat(contents()).isEqualTo(Map.of("key", newest));
    }

    @Test
    void deletedBucketGetsItsVersionsWithTheirIdsAndOrder() {
        for (var mode : List.of(BucketVersioning.ENABLED, BucketVersioning.SUSPENDED)) {
            write(20);
            setVersioning(mode);
            write(40);
            for (int round = 0; round < 2; round++) {
                List<String> before = described();
                StoredSize size = metadata.size(List.of(BUCKET));
                long sinceMs = at.nowMs + 1;
                List<ListedVersion> all = new ArrayList<>(versions());
                Collections.shuffle(all, random);
                all.forEach(one -> delete(one.key(), one.name()));
                DeletedBucket deleted = deleteBucket();
                assertThat(undeleteBucket(deleted, 0)).isInstanceOf(BucketDone.class);

                List<Long> timesMs = metadata.deletionTimesMs(BUCKET);
                at.nowMs += PackFixture.MINUTE_MS;
                assertThat(undelete(sinceMs, true, false)).allMatch(RestoreStep::changes);
                assertThat(metadata.deletionTimesMs(BUCKET)).isEqualTo(timesMs);
                assertThat(described()).as("-Dseed=%d", seed).isEqualTo(before);
                assertThat(metadata.size(List.of(BUCKET))).isEqualTo(size);
                assertThat(undelete(sinceMs, true, false)).isEmpty();
            }
        }
    }

    @Test
    void undeletedVersionKeepsItsAnnotationsAndIsNoReplica() {
        setVersioning(BucketVersioning.ENABLED);
        put("key");
        ObjectRow old = metadata.object(BUCKET, "key").orElseThrow();
        execute(
                new ObjectCommand.PutAnnotation(
                        at.command(),
                        BUCKET,
                        "key",
                        null,
                        old.id(),
                        new Annotation(
                                new VersionId(at.command().value()),
                                "note",
                                "etag",
                                at.nowMs,
                                "COMPACT",
                                Map.of(),
                                at.inline()),
                        null,
                        false));
        put("key");
        delete("key", old.name());
        assertThat(undelete(0, true, false)).singleElement().matches(RestoreStep::changes);
        ObjectRow back = Objects.requireNonNull(metadata.find(BUCKET, "key", old.name()).row());
        assertThat(metadata.annotations(BUCKET, "key", back, null).orElseThrow()).hasSize(1);
        assertThat(ReplicationState.orNone(back.replication()).status())
                .isEqualTo(ReplicationStatus.EXCLUDED);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void reportsLostGrants(boolean byId) {
        setVersioning(BucketVersioning.ENABLED);
        for (String grantee : List.of("o", "other")) {
            var acl = new Acl("o", List.of(new Grant(grantee, Permission.FULL_CONTROL)));
            execute(
                    ObjectCommand.CommitObject.withoutAnnotations(
                            at.command(),
                            BUCKET,
                            grantee,
                            Given.version(grantee.length(), 10)
                                    .withAttributes(old -> old.withAcl(acl)),
                            new Always()));
            delete(grantee, byId ? at.current(grantee).name() : null);
        }
        assertThat(undelete(0, byId, false))
                .hasSize(2)
                .allMatch(RestoreStep::changes)
                .filteredOn(step -> step.detail().endsWith("without its grants"))
                .extracting(RestoreStep::key)
                .containsExactly("other");
    }

    @Test
    void undeletedDataOutlivesTheWindowAndACompaction() {
        setVersioning(BucketVersioning.ENABLED);
        StreamId pack = at.putPack("key");
        ObjectBody.Streamed streamed = at.streamed();
        at.put("key", streamed, 0);
        at.put("key", at.inline(), 0);
        at.advance(PackFixture.HORIZON_MS / PackFixture.MINUTE_MS + 1);
        versions().reversed().forEach(one -> delete(one.key(), one.name()));
        at.advance(PackFixture.HORIZON_MS / PackFixture.MINUTE_MS - 1);
        assertThat(undelete(0, true, false)).hasSize(3).allMatch(RestoreStep::changes);

        // The deleted version and the undeleted one have one name, but each must leave the pack.
        at.compact(List.of(pack));
        assertThat(metadata.packMembers(List.of(pack))).isEmpty();
        at.backUp();
        at.advance(3 * PackFixture.HORIZON_MS / PackFixture.MINUTE_MS);
        assertThat(at.sweep()).containsExactly(pack);
    }

    @Test
    void undoesAnInterruptedRemovalAndThenAnEarlierOne() {
        for (var mode : List.of(BucketVersioning.ENABLED, BucketVersioning.SUSPENDED)) {
            write(20);
            setVersioning(mode);
            write(30);
            List<String> first = described();
            StoredSize size = metadata.size(List.of(BUCKET));
            long firstMs = deleteSomeVersions();
            List<String> second = described();
            long secondMs = deleteSomeVersions();
            List<Long> timesMs = metadata.deletionTimesMs(BUCKET);
            at.advance(2);

            assertThat(undelete(secondMs, true, true)).allMatch(RestoreStep::changes);
            assertThat(undelete(secondMs, true, false)).allMatch(RestoreStep::changes);
            assertThat(described()).as("-Dseed=%d", seed).isEqualTo(second);
            assertThat(undelete(firstMs, true, false)).allMatch(RestoreStep::changes);
            assertThat(described()).as("-Dseed=%d", seed).isEqualTo(first);
            assertThat(undelete(firstMs, true, false)).isEmpty();
            assertThat(metadata.size(List.of(BUCKET))).isEqualTo(size);
            assertThat(metadata.deletionTimesMs(BUCKET)).isEqualTo(timesMs);
        }
    }

    @Test
    void keyBelowAnUndeletedMarkerGetsItsNewestVersion() {
        setVersioning(BucketVersioning.ENABLED);
        put("key");
        String newest = put("key");
        delete("key", null);
        versions().subList(0, 2).forEach(one -> delete(one.key(), one.name()));
        assertThat(undelete(0, true, false)).hasSize(2);
        assertThat(contents()).isEmpty();
        assertThat(undelete(0, false, false)).hasSize(1);
        assertThat(contents()).isEqualTo(Map.of("key", newest));
    }

    @Test
    void versionThatWasCurrentOnlyDuringAnUndoneDeletionIsNotTheKeysLastObject() {
        setVersioning(BucketVersioning.ENABLED);
        put("key");
        String newest = put("key");
        delete("key", null);
        long sinceMs = at.nowMs + 1;
        versions().subList(0, 2).reversed().forEach(one -> delete(one.key(), one.name()));
        assertThat(undelete(sinceMs, true, false)).hasSize(2);

        assertThat(undelete(sinceMs, false, false)).isEmpty();
        assertThat(undelete(0, false, false)).hasSize(1);
        assertThat(contents()).isEqualTo(Map.of("key", newest));
    }

    @Test
    void deletedVersionNeverHidesALaterWriteWhoseClockIsBehind() {
        setVersioning(BucketVersioning.ENABLED);
        List.of("key", "key", "key", "key", "key").forEach(this::put);
        versions().subList(0, 4).forEach(one -> delete(one.key(), one.name()));
        // The fixture's times are so early that versions are numbered consecutively.
        var scope = Undeletion.Scope.since(0, true);
        List<RestoreStep> raced = at.undelete(BUCKET, "key", scope, () -> put("key"));
        for (var steps : List.of(raced, undelete(0, true, true), undelete(0, true, false))) {
            assertThat(steps)
                    .singleElement()
                    .matches(step -> step.detail().contains("written later"));
        }
        assertThat(versions()).hasSize(2);
    }

    @Test
    void olderNullVersionSurvivesWhileVersioningIsSuspended() {
        put("key");
        setVersioning(BucketVersioning.ENABLED);
        String last = put("key");
        delete("key", null);
        setVersioning(BucketVersioning.SUSPENDED);
        List<String> before = described();

        for (var steps :
                List.of(
                        undelete(0, false, true),
                        undelete(0, false, false),
                        undelete(0, true, false))) {
            assertThat(steps)
                    .singleElement()
                    .matches(
                            step -> !step.changes() && step.detail().contains("enable versioning"));
        }
        assertThat(described()).isEqualTo(before);

        setVersioning(BucketVersioning.ENABLED);
        var scope = Undeletion.Scope.since(0, false);
        assertThat(
                        at.undelete(
                                BUCKET,
                                "key",
                                scope,
                                () -> setVersioning(BucketVersioning.SUSPENDED)))
                .singleElement()
                .matches(step -> step.detail().equals(RestoreStep.REPLACES_NULL_VERSION));
        assertThat(described()).isEqualTo(before);

        setVersioning(BucketVersioning.ENABLED);
        assertThat(undelete(0, false, false)).allMatch(RestoreStep::changes);
        assertThat(contents()).isEqualTo(Map.of("key", last));
        assertThat(versions()).hasSize(4);
    }

    @Test
    void deletionOfARestoreKeepsAnOlderNullVersionIfVersioningIsSuspendedMeanwhile() {
        put("other");
        Point beforeKey = Point.at(at.nowMs);
        at.nowMs += 10;
        put("key");
        setVersioning(BucketVersioning.ENABLED);
        put("key");
        List<String> before = described();

        var racing = at.restore(beforeKey, () -> setVersioning(BucketVersioning.SUSPENDED));
        assertThat(TestRestore.run(racing))
                .singleElement()
                .matches(step -> !step.changes() && step.detail().contains("enable versioning"));
        assertThat(described()).isEqualTo(before);

        setVersioning(BucketVersioning.ENABLED);
        assertThat(TestRestore.run(at.restore(beforeKey, () -> {})))
                .singleElement()
                .matches(RestoreStep::changes);
        assertThat(contents()).containsOnlyKeys("other");
        assertThat(versions()).hasSize(4);
    }

    @Test
    void laterNullVersionStaysAndHoldsBackNoOtherVersion() {
        at.nowMs *= 2; // From 2026 on, the positions of versions follow their times.
        setVersioning(BucketVersioning.ENABLED);
        put("key");
        setVersioning(BucketVersioning.SUSPENDED);
        put("key");
        versions().forEach(one -> delete(one.key(), one.name()));
        String later = put("key");
        assertThat(undelete(0, true, false))
                .extracting(RestoreStep::changes)
                .containsExactly(false, true);
        assertThat(contents()).isEqualTo(Map.of("key", later));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void purgeReachesADeletedBucket(boolean byId) {
        setVersioning(BucketVersioning.ENABLED);
        put("key");
        put("key");
        String other = put("other");
        VersionName oldest = versions().get(1).name();
        // Its time as the current version leaves the history.
        at.advance(PackFixture.HORIZON_MS / PackFixture.MINUTE_MS + 1);
        versions().reversed().forEach(one -> delete(one.key(), one.name()));
        DeletedBucket deleted = deleteBucket();
        execute(Given.purge(at.command(), BUCKET, "key", byId ? oldest : null));
        assertThat(undeleteBucket(deleted, 0)).isInstanceOf(BucketDone.class);
        assertThat(undelete(0, true, false))
                .filteredOn(step -> !step.changes())
                .hasSize(byId ? 1 : 0);
        assertThat(versions()).hasSize(1);
        assertThat(metadata.purgedMs(BUCKET, "key")).isPositive();
        assertThat(contents()).isEqualTo(Map.of("other", other));
    }

    @Test
    void purgeOfOneVersionInADeletedSourceIsReportedForTheOthers() {
        setVersioning(BucketVersioning.ENABLED);
        var clones = new Clones(metadata);
        clones.drop(BUCKET, clones.snapshot(BUCKET, "gone", 0));
        put("key");
        put("key");
        VersionName oldest = versions().getLast().name();
        versions().forEach(one -> delete(one.key(), one.name()));
        DeletedBucket deleted = deleteBucket();
        execute(Given.purge(at.command(), BUCKET, "key", oldest));
        assertThat(undeleteBucket(deleted, 0)).isInstanceOf(BucketDone.class);
        assertThat(undelete(0, true, false)).singleElement().matches(step -> !step.changes());
    }

    @Test
    void purgeInAnUndeletedForkReachesADeletedFork() {
        at.put("key", at.inline(), 0);
        var clones = new Clones(metadata);
        List<BucketId> forks = new ArrayList<>();
        for (String name : List.of("back", "gone")) {
            BucketId fork = clones.fork(BUCKET, null, name);
            var _ = metadata.execute(new CreateBucket(at.command(), name, fork, "o", "", 1));
            execute(new DeleteObject(at.command(), fork, "key", new Always(), 1, null, false));
            assertThat(metadata.deleteBucket(name, RequestOrigin.UNKNOWN))
                    .isInstanceOf(BucketDone.class);
            clones.drop(BUCKET, fork);
            forks.add(fork);
        }
        var _ = new CloneCollector(clones, clones::hasBucket).run(at.nowMs);
        DeletedBucket back = metadata.deletedBucketsNamed("back").getFirst();
        assertThat(undeleteBucket(back, 0)).isInstanceOf(BucketDone.class);
        execute(
                new ObjectCommand.PurgeObject(
                        at.command(),
                        forks.getFirst(),
                        "key",
                        null,
                        "test",
                        false,
                        RequestOrigin.UNKNOWN,
                        List.of(forks.getLast())));
        assertThat(forks).allMatch(fork -> metadata.purgedMs(fork, "key") > 0);
    }

    @Test
    void bucketComesBackWithItsSettingsButWithoutReplication() {
        setVersioning(BucketVersioning.ENABLED);
        Bytes document = Bytes.copyOf(new byte[] {1});
        var settings =
                List.of(BucketSetting.POLICY, BucketSetting.QUOTA, BucketSetting.REPLICATION);
        for (BucketSetting setting : settings) {
            var _ =
                    metadata.execute(
                            new BucketCommand.ConfigureBucket(
                                    at.command(), "b", setting, document, 7, BUCKET));
        }
        DeletedBucket deleted = deleteBucket();
        assertThat(metadata.setting("b", BucketSetting.POLICY)).isEmpty();
        assertThat(metadata.withSettingsOf(deleted).setting("b", BucketSetting.POLICY)).isPresent();
        assertThat(undeleteBucket(deleted, 0)).isInstanceOf(BucketDone.class);

        BucketRow row = metadata.bucket("b").orElseThrow();
        assertThat(row.owner()).isEqualTo("o");
        assertThat(row.accessChangedMs()).isEqualTo(7);
        assertThat(row.isAnnounced()).isTrue();
        assertThat(row.rules().versioning()).isEqualTo(BucketVersioning.ENABLED);
        assertThat(row.rules().replicated()).isFalse();
        assertThat(settings)
                .filteredOn(setting -> metadata.setting("b", setting).isPresent())
                .containsExactly(BucketSetting.POLICY, BucketSetting.QUOTA);
        assertThat(metadata.deletedBuckets("")).isEmpty();
        assertThat(new Clones(metadata).snapshot(BUCKET, "unfenced", 0)).isNotNull();
    }

    @Test
    void undeletionNeedsTheNameRoomUnderTheLimitAndTheLatestDeletion() {
        DeletedBucket first = deleteBucket();
        create(new BucketId(new UUID(7, 7)));
        assertRejected(undeleteBucket(first, 0), Rejection.BUCKET_EXISTS);
        assertThat(metadata.deleteBucket("b", RequestOrigin.UNKNOWN))
                .isInstanceOf(BucketDone.class);
        assertThat(metadata.deletedBucketsNamed("b")).hasSize(2);
        var _ =
                metadata.execute(
                        new CreateBucket(
                                at.command(), "c", new BucketId(new UUID(8, 8)), "o", "", 1));
        assertRejected(undeleteBucket(first, 1), Rejection.TOO_MANY_BUCKETS);
        assertThat(undeleteBucket(first, 2)).isInstanceOf(BucketDone.class);
        var _ = deleteBucket();
        assertRejected(undeleteBucket(first, 0), Rejection.DELETION_SUPERSEDED);
    }

    @Test
    void laterDeletionForgetsBucketsThatHaveLeftTheHistory() {
        DeletedBucket first = deleteBucket();
        create(new BucketId(new UUID(7, 7)));
        var deletion = new DeletionId(new UUID(9, 9));
        var _ =
                metadata.execute(
                        new BucketCommand.BeginBucketDeletion(at.command(), "b", deletion, 1));
        long laterMs = first.deletedMs() + 1;
        var _ =
                metadata.execute(
                        new BucketCommand.FinishBucketDeletion(
                                at.command(),
                                "b",
                                deletion,
                                laterMs,
                                laterMs,
                                RequestOrigin.UNKNOWN));
        assertRejected(undeleteBucket(first, 0), Rejection.NO_SUCH_BUCKET);
    }

    @Test
    void settingsAreForgottenAfterTheWindowWithoutAnotherDeletion() {
        var policy = Bytes.copyOf(new byte[] {1});
        var _ =
                metadata.execute(
                        new BucketCommand.ConfigureBucket(
                                at.command(), "b", BucketSetting.POLICY, policy, 7, BUCKET));
        var deletion = new DeletionId(new UUID(9, 9));
        var _ =
                metadata.execute(
                        new BucketCommand.BeginBucketDeletion(at.command(), "b", deletion, 1));
        var _ =
                metadata.execute(
                        new BucketCommand.FinishBucketDeletion(
                                at.command(), "b", deletion, at.nowMs, 0, RequestOrigin.UNKNOWN));
        Metadata last = metadata.withSettingsOf(metadata.deletedBucketsNamed("b").getFirst());
        create(new BucketId(new UUID(7, 7)));
        metadata.forgetDeletedBuckets();
        assertThat(last.setting("b", BucketSetting.POLICY)).isPresent();

        at.advance(PackFixture.HORIZON_MS / PackFixture.MINUTE_MS + 1);
        metadata.forgetDeletedBuckets();
        assertThat(last.setting("b", BucketSetting.POLICY)).isEmpty();
        assertThat(metadata.bucket("b")).isPresent();
    }

    @Test
    void forkThatIsUndeletedBeforeItsSweepKeepsItsSize() {
        put("key");
        var clones = new Clones(metadata);
        BucketId fork = clones.fork(BUCKET, null, "fork");
        var _ = metadata.execute(new CreateBucket(at.command(), "fork", fork, "o", "", 1));
        execute(new DeleteObject(at.command(), fork, "key", new Always(), 1, null, false));
        assertThat(metadata.deleteBucket("fork", RequestOrigin.UNKNOWN))
                .isInstanceOf(BucketDone.class);
        clones.drop(BUCKET, fork);
        DeletedBucket deleted = metadata.deletedBucketsNamed("fork").getFirst();
        assertThat(undeleteBucket(deleted, 0)).isInstanceOf(BucketDone.class);
        assertThat(undelete(deleted.row(), Undeletion.Scope.since(0, false), false)).hasSize(1);
        var _ = new CloneCollector(clones, clones::hasBucket).run(at.nowMs);
        assertThat(metadata.object(fork, "key")).isPresent();
        assertThat(metadata.size(List.of(fork))).isEqualTo(metadata.size(List.of(BUCKET)));
    }

    @Test
    void forkThatIsUndeletedAfterAGrowthAndHalfADropCanBeDeletedAgain() {
        List<String> keys = IntStream.range(0, 32).mapToObj(i -> "key" + i).toList();
        keys.forEach(this::put);
        var clones = new Clones(metadata);
        BucketId fork = clones.fork(BUCKET, null, "fork");
        var _ = metadata.execute(new CreateBucket(at.command(), "fork", fork, "o", "", 1));
        var growth = new RandomGrowth(at, random);
        growth.begin(4);
        growth.switchOver();
        for (String key : keys) {
            execute(new DeleteObject(at.command(), fork, key, new Always(), 1, null, false));
        }
        assertThat(metadata.deleteBucket("fork", RequestOrigin.UNKNOWN))
                .isInstanceOf(BucketDone.class);
        at.apply(0, new ObjectCommand.ChangeClone(at.command(), BUCKET, fork, CloneStep.DROP, 0));
        DeletedBucket deleted = metadata.deletedBucketsNamed("fork").getFirst();
        assertThat(undeleteBucket(deleted, 0)).isInstanceOf(BucketDone.class);
        assertThat(metadata.size(List.of(fork)).objectCount()).isNegative();

        var _ =
                new CloneCollector(clones, clones::hasBucket)
                        .run(at.nowMs + CloneCollector.ABANDONED_AFTER_MS);
        assertThat(metadata.size(List.of(fork))).isEqualTo(StoredSize.NONE);
        assertThat(metadata.deleteBucket("fork", RequestOrigin.UNKNOWN))
                .isInstanceOf(BucketDone.class);
    }

    @Test
    void lastRunOfDeletionsBeginsAfterAPause() {
        List.of("early", "first", "second").forEach(this::put);
        delete("early", null);
        long earlyMs = at.nowMs;
        at.nowMs += 61_000;
        delete("first", null);
        at.nowMs += 45_000;
        delete("second", null);
        DeletionRange run = range(null, 0);
        assertThat(run.isPartial()).isFalse();
        assertThat(run.earlierMs()).isEqualTo(earlyMs);
        assertThat(undelete(run.sinceMs(), false, false))
                .extracting(RestoreStep::key)
                .containsExactly("first", "second");
        assertThat(range(null, 0)).isEqualTo(run);
        assertThat(range(earlyMs, 0)).isEqualTo(new DeletionRange(earlyMs, false, null));
        assertThat(range(null, at.nowMs).isPartial()).isTrue();
    }

    @Test
    void runThatMayHaveBegunBeforeTheHistoryIsPartial() {
        List.of("trimmed", "kept").forEach(this::put);
        delete("trimmed", null);
        at.nowMs += 10;
        at.broadcast(() -> new ObjectCommand.TrimHistory(at.command(), 0, "test"));
        assertThat(range(null, 0).isPartial()).isTrue();
        delete("kept", null);
        assertThat(range(null, 0).isPartial()).isTrue();
        assertThat(range(1L, 0).isPartial()).isTrue();
        assertThat(undelete(range(null, 0).sinceMs(), false, false))
                .extracting(RestoreStep::key)
                .containsExactly("kept");
        long fromMs = metadata.history().fromMs();
        assertThat(DeletionRange.of(null, List.of(fromMs + 9), fromMs + 5, fromMs, 0))
                .as("a bucket that is younger than the history")
                .isEqualTo(new DeletionRange(fromMs + 5, false, null));
    }

    private DeletionRange range(@Nullable Long requestedMs, long allowedMs) {
        return DeletionRange.of(
                requestedMs,
                metadata.deletionTimesMs(BUCKET),
                1,
                metadata.history().fromMs(),
                allowedMs);
    }

    private List<RestoreStep> undelete(long sinceMs, boolean versions, boolean dryRun) {
        return undelete(
                metadata.bucket("b").orElseThrow(),
                Undeletion.Scope.since(sinceMs, versions),
                dryRun);
    }

    private List<RestoreStep> undelete(BucketRow bucket, Undeletion.Scope scope, boolean dryRun) {
        Undeletion undeletion = TestRestore.undelete(metadata, bucket, scope, UUID::randomUUID);
        return TestRestore.run(undeletion, "", TestRestore.ALL, dryRun);
    }

    /** Returns the time at which the deletions began. */
    private long deleteSomeVersions() {
        long sinceMs = at.nowMs + 1;
        versions().stream()
                .filter(_ -> random.nextBoolean())
                .forEach(one -> delete(one.key(), one.name()));
        return sinceMs;
    }

    private void write(int count) {
        for (int i = 0; i < count; i++) {
            String key = "k" + random.nextInt(8);
            if (random.nextInt(4) == 0) {
                delete(key, null);
            } else {
                put(key);
            }
        }
    }

    /** Writes an object with any kind of body, and returns its ETag. */
    private String put(String key) {
        at.put(
                key,
                switch (random.nextInt(3)) {
                    case 0 -> at.inline();
                    case 1 -> at.streamed();
                    default -> at.pack(1).getFirst();
                },
                0);
        return at.current(key).version().etag();
    }

    private void delete(String key, @Nullable VersionName version) {
        execute(
                new DeleteObject(
                        at.command(), BUCKET, key, new Always(), at.nowMs, version, false));
    }

    private void execute(ObjectCommand.ForKey command) {
        assertThat(metadata.execute(command)).isNotInstanceOf(ObjectRejected.class);
    }

    private void create(BucketId id) {
        assertThat(metadata.execute(new CreateBucket(at.command(), "b", id, "o", "", 1)))
                .isInstanceOf(BucketDone.class);
    }

    private void setVersioning(BucketVersioning mode) {
        var _ =
                metadata.execute(
                        new SetBucketVersioning(
                                at.command(), "b", mode, 1, BUCKET, RequestOrigin.UNKNOWN));
    }

    private DeletedBucket deleteBucket() {
        assertThat(metadata.deleteBucket("b", RequestOrigin.UNKNOWN))
                .isInstanceOf(BucketDone.class);
        return metadata.deletedBuckets("b")
                .filter(one -> one.row().bucket().equals(BUCKET))
                .findFirst()
                .orElseThrow();
    }

    private BucketReply undeleteBucket(DeletedBucket deleted, long limit) {
        return metadata.execute(
                new BucketCommand.UndeleteBucket(
                        at.command(),
                        deleted.row().name(),
                        deleted.row().bucket(),
                        deleted.deletion(),
                        limit,
                        1,
                        RequestOrigin.UNKNOWN));
    }

    private static void assertRejected(BucketReply reply, Rejection reason) {
        assertThat(reply)
                .isInstanceOfSatisfying(
                        BucketRejected.class, one -> assertThat(one.reason()).isEqualTo(reason));
    }

    private List<ListedVersion> versions() {
        return metadata.versions(new VersionsQuery(BUCKET, "", "", "", null, 1_000)).entries();
    }

    /** Describes every version as a client sees it, including the inline bytes. */
    private List<String> described() {
        return versions().stream()
                .map(one -> {
                    ObjectRow row = metadata.find(BUCKET, one.key(), one.name()).row();
                    return "%s %s %s %s %s"
                            .formatted(
                                    one.key(),
                                    one.name(),
                                    one.latest(),
                                    one.modifiedMs(),
                                    row == null ? "marker" : row.version().body().withLease(0));
                })
                .toList();
    }

    private Map<String, String> contents() {
        return metadata.list(new ListQuery(BUCKET, "", "", "", 1_000)).entries().stream()
                .collect(Collectors.toMap(ListedObject::key, ListedObject::etag));
    }
}
