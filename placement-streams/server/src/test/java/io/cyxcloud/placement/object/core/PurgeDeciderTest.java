package io.cyxcloud.placement.object.core;

import static io.cyxcloud.placement.object.core.Given.BUCKET;
import static io.cyxcloud.placement.object.core.Given.command;
import static io.cyxcloud.placement.object.core.Given.version;
import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.events.bucket.BucketRules;
import io.cyxcloud.events.bucket.BucketVersioning;
import io.cyxcloud.events.object.ObjectCommand.CommitObject;
import io.cyxcloud.events.object.ObjectCommand.PurgeObject;
import io.cyxcloud.events.object.ObjectEvent;
import io.cyxcloud.events.object.ObjectEvent.BucketRulesApplied;
import io.cyxcloud.events.object.ObjectEvent.DeleteMarkerCreated;
import io.cyxcloud.events.object.ObjectEvent.ObjectCommitted;
import io.cyxcloud.events.object.ObjectEvent.ObjectDeleted;
import io.cyxcloud.events.object.ObjectEvent.ObjectPurged;
import io.cyxcloud.events.object.ObjectVersion;
import io.cyxcloud.events.object.WriteCondition.Always;
import io.cyxcloud.events.object.WriteMethod;
import io.cyxcloud.events.value.EventHold;
import io.cyxcloud.events.value.LockMode;
import io.cyxcloud.events.value.RequestOrigin;
import io.cyxcloud.events.value.Retention;
import io.cyxcloud.events.value.RetentionPeriod;
import io.cyxcloud.events.value.VersionId;
import io.cyxcloud.events.value.VersionName;
import io.cyxcloud.events.value.VersionName.ExactVersion;
import io.cyxcloud.events.value.VersionName.NullVersion;
import io.cyxcloud.placement.api.query.ObjectReply;
import io.cyxcloud.placement.api.query.ObjectReply.ObjectAccepted;
import io.cyxcloud.placement.api.query.ObjectReply.ObjectRejected;
import io.cyxcloud.placement.api.query.Rejection;
import io.cyxcloud.placement.api.row.ObjectRow;
import io.cyxcloud.placement.runtime.core.Decision;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class PurgeDeciderTest {
    private static final long LOG_MS = 4_000;
    private static final BucketRulesApplied VERSIONED =
            new BucketRulesApplied(
                    BUCKET, new BucketRules(1, BucketVersioning.ENABLED, true, null), null, null);

    private static ObjectState given(ObjectEvent... events) {
        return ObjectFold.apply(ObjectState.EMPTY, Arrays.asList(events));
    }

    private static Decision<ObjectEvent, ObjectReply> purge(
            ObjectState state, @Nullable VersionName version, boolean bypassGovernance) {
        return ObjectDecider.decide(
                state,
                new PurgeObject(
                        command(99),
                        BUCKET,
                        "k",
                        version,
                        "somebody",
                        bypassGovernance,
                        RequestOrigin.UNKNOWN,
                        List.of()),
                LOG_MS);
    }

    private static ObjectCommitted committed(ObjectVersion version, long sequence) {
        long number = version.id().value().getLeastSignificantBits();
        return new ObjectCommitted(
                command(number),
                BUCKET,
                "k",
                version,
                null,
                sequence,
                sequence == 0,
                RequestOrigin.UNKNOWN);
    }

    private static ObjectDeleted deleted(long number, long sequence) {
        return new ObjectDeleted(BUCKET, "k", id(number), LOG_MS, sequence, RequestOrigin.UNKNOWN);
    }

    private static ObjectPurged purged(long... numbers) {
        List<VersionId> versions = Arrays.stream(numbers).mapToObj(PurgeDeciderTest::id).toList();
        return new ObjectPurged(BUCKET, "k", versions, "somebody", LOG_MS, RequestOrigin.UNKNOWN);
    }

    private static ObjectState withPast(ObjectState state, ObjectVersion... versions) {
        List<ObjectRow> rows =
                Arrays.stream(versions)
                        .map(v -> new ObjectRow(v, command(1), null, 0, true, 0, null, null))
                        .toList();
        return state.withHistory(new KeyHistory(rows, Set.of(), 0));
    }

    private static VersionId id(long number) {
        return new VersionId(Given.id(number));
    }

    private static void assertRejected(
            Decision<ObjectEvent, ObjectReply> decision, Rejection reason, String detail) {
        assertThat(decision.events()).isEmpty();
        assertThat(decision.reply())
                .isInstanceOfSatisfying(
                        ObjectRejected.class,
                        r -> {
                            assertThat(r.reason()).isEqualTo(reason);
                            assertThat(r.detail()).contains(detail);
                        });
    }

    @Test
    void purgesKeyWithItsHistory() {
        ObjectState state = withPast(given(committed(version(3, 10), 0)), version(1, 9));
        assertThat(purge(state, null, false))
                .isEqualTo(
                        Decision.of(new ObjectAccepted(null, false), deleted(3, 0), purged(3, 1)));
        ObjectState after = ObjectFold.apply(state, List.of(deleted(3, 0), purged(3, 1)));
        assertThat(after.versions()).isEmpty();
        assertThat(after.history())
                .isEqualTo(new KeyHistory(List.of(), Set.of(id(3), id(1)), LOG_MS));
    }

    @Test
    void purgesDeletedVersionByName() {
        ObjectState state = withPast(given(), version(1, 9), version(2, 9));
        assertThat(purge(state, new ExactVersion(0, id(1)), false).events())
                .containsExactly(purged(1));
    }

    @Test
    void purgingOneVersionKeepsOthersAndDeleteMarkers() {
        var marker =
                new DeleteMarkerCreated(
                        command(3), BUCKET, "k", id(3), 3, false, 9, RequestOrigin.UNKNOWN);
        ObjectState state =
                given(VERSIONED, committed(version(1, 5), 1), committed(version(2, 5), 2), marker);
        assertThat(purge(state, new ExactVersion(1, id(1)), false).events())
                .containsExactly(deleted(1, 1), purged(1));
        Decision<ObjectEvent, ObjectReply> all = purge(state, null, false);
        assertThat(all.events()).containsExactly(deleted(2, 2), deleted(1, 1), purged(2, 1));
        assertThat(ObjectFold.apply(state, all.events()).versions())
                .extracting(v -> v.id())
                .containsExactly(id(3));
    }

    @Test
    void lockedVersionBlocksEntirePurge() {
        ObjectVersion held = version(1, 5).withAttributes(old -> old.withLegalHold(true));
        ObjectVersion governed =
                version(1, 5)
                        .withAttributes(old ->
                                old.withRetention(
                                        Retention.withoutEventHold(
                                                LockMode.GOVERNANCE, LOG_MS + 1)));
        ObjectVersion compliant =
                version(1, 5)
                        .withAttributes(old ->
                                old.withRetention(
                                        Retention.withoutEventHold(
                                                LockMode.COMPLIANCE, LOG_MS + 1)));
        ObjectVersion expired =
                version(1, 5)
                        .withAttributes(old ->
                                old.withRetention(
                                        Retention.withoutEventHold(LockMode.COMPLIANCE, LOG_MS)));
        assertRejected(purge(locked(held), null, true), Rejection.OBJECT_LOCKED, "a legal hold");
        assertRejected(purge(locked(compliant), null, true), Rejection.OBJECT_LOCKED, "compliance");
        assertRejected(purge(locked(governed), null, false), Rejection.OBJECT_LOCKED, "governance");
        assertThat(purge(locked(governed), null, true).events()).hasSize(3);
        assertThat(purge(locked(expired), null, false).events()).hasSize(3);
    }

    @Test
    void anEventHoldBlocksPurgeLikeItsMode() {
        RetentionPeriod day = new RetentionPeriod(1, 0);
        ObjectVersion compliant =
                version(1, 5)
                        .withAttributes(old ->
                                old.withRetention(
                                        new Retention(LockMode.COMPLIANCE, 0, EventHold.ON, day)));
        ObjectVersion governed =
                version(1, 5)
                        .withAttributes(old ->
                                old.withRetention(
                                        new Retention(LockMode.GOVERNANCE, 0, EventHold.ON, day)));
        assertRejected(purge(locked(compliant), null, true), Rejection.OBJECT_LOCKED, "event hold");
        assertRejected(purge(locked(governed), null, false), Rejection.OBJECT_LOCKED, "event hold");
        assertThat(purge(locked(governed), null, true).events()).hasSize(3);
    }

    private static ObjectState locked(ObjectVersion version) {
        return given(VERSIONED, committed(version, 1), committed(version(2, 5), 2));
    }

    /**
     * A point-in-time restore creates such versions. Purging only one would leave the data readable
     * through the other.
     */
    @Test
    void purgesVersionsSharingDataKeyAtomically() {
        ObjectVersion restored = version(2, 5).withBody(version(1, 5).body());
        ObjectState state = given(VERSIONED, committed(version(1, 5), 1), committed(restored, 2));
        assertRejected(
                purge(state, new ExactVersion(1, id(1)), false),
                Rejection.INVALID_ARGUMENT,
                new ExactVersion(2, id(2)).text());
        assertThat(purge(state, null, false).events())
                .containsExactly(deleted(2, 2), deleted(1, 1), purged(2, 1));
        ObjectState gone = withPast(given(VERSIONED, committed(restored, 2)), version(1, 5));
        assertThat(purge(gone, new ExactVersion(2, id(2)), false).events())
                .as("a deleted version does not block the purge")
                .containsExactly(deleted(2, 2), purged(2, 1));
    }

    @Test
    void rejectsPurgeOfUnknownKeyOrVersion() {
        assertRejected(
                purge(given(), null, false),
                Rejection.NO_SUCH_KEY,
                "no live or historical versions");
        ObjectState state = given(VERSIONED, committed(version(1, 5), 1));
        assertRejected(
                purge(state, new ExactVersion(1, id(7)), false), Rejection.NO_SUCH_VERSION, "");
        assertRejected(purge(state, new NullVersion(), false), Rejection.NO_SUCH_VERSION, "null");
    }

    @Test
    void rejectsPurgeOfTooManyRows() {
        List<ObjectRow> rows =
                Collections.nCopies(
                        PurgeDecider.ROWS_MAX + 1,
                        new ObjectRow(version(1, 5), command(1), null, 0, true, 0, null, null));
        ObjectState state = given().withHistory(new KeyHistory(rows, Set.of(), 0));
        assertRejected(purge(state, null, false), Rejection.INVALID_ARGUMENT, "10,000");
    }

    /** Covers a restore that reads the version before the purge and commits after it. */
    @Test
    void rejectsRestoreFromBeforePurge() {
        ObjectState purged = given().withHistory(new KeyHistory(List.of(), Set.of(), 500));
        assertRejected(restore(purged, 500), Rejection.NO_SUCH_VERSION, "purged at");
        assertThat(restore(purged, 501).events()).hasSize(1);
        assertThat(restore(purged, 0).events()).as("a write of new data").hasSize(1);
    }

    private static Decision<ObjectEvent, ObjectReply> restore(ObjectState state, long restoredMs) {
        return ObjectDecider.decide(
                state,
                new CommitObject(
                        command(5),
                        BUCKET,
                        "k",
                        version(5, 5),
                        new Always(),
                        WriteMethod.PUT,
                        restoredMs,
                        List.of(),
                        RequestOrigin.UNKNOWN,
                        null),
                LOG_MS);
    }
}
