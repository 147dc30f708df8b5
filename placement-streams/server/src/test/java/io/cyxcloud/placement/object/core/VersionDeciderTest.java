package io.cyxcloud.placement.object.core;

import static io.cyxcloud.placement.object.core.Given.BUCKET;
import static io.cyxcloud.placement.object.core.Given.command;
import static io.cyxcloud.placement.object.core.Given.version;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cyxcloud.events.bucket.BucketRules;
import io.cyxcloud.events.bucket.BucketVersioning;
import io.cyxcloud.events.bucket.DefaultRetention;
import io.cyxcloud.events.object.Acl;
import io.cyxcloud.events.object.ObjectCommand;
import io.cyxcloud.events.object.ObjectCommand.ApplyBucketRules;
import io.cyxcloud.events.object.ObjectCommand.CommitObject;
import io.cyxcloud.events.object.ObjectCommand.DeleteObject;
import io.cyxcloud.events.object.ObjectCommand.SetObjectAcl;
import io.cyxcloud.events.object.ObjectCommand.SetObjectLegalHold;
import io.cyxcloud.events.object.ObjectCommand.SetObjectRetention;
import io.cyxcloud.events.object.ObjectCommand.TagObject;
import io.cyxcloud.events.object.ObjectEvent;
import io.cyxcloud.events.object.ObjectEvent.BucketRulesApplied;
import io.cyxcloud.events.object.ObjectEvent.DeleteMarkerCreated;
import io.cyxcloud.events.object.ObjectEvent.ObjectAclSet;
import io.cyxcloud.events.object.ObjectEvent.ObjectCommitted;
import io.cyxcloud.events.object.ObjectEvent.ObjectDeleted;
import io.cyxcloud.events.object.ObjectEvent.ObjectLegalHoldSet;
import io.cyxcloud.events.object.ObjectEvent.ObjectRetentionSet;
import io.cyxcloud.events.object.ObjectEvent.ObjectTagged;
import io.cyxcloud.events.object.WriteCondition;
import io.cyxcloud.events.object.WriteCondition.Always;
import io.cyxcloud.events.object.WriteCondition.IfAbsent;
import io.cyxcloud.events.object.WriteCondition.IfEtag;
import io.cyxcloud.events.value.LockMode;
import io.cyxcloud.events.value.RequestOrigin;
import io.cyxcloud.events.value.Retention;
import io.cyxcloud.events.value.VersionId;
import io.cyxcloud.events.value.VersionName;
import io.cyxcloud.events.value.VersionName.ExactVersion;
import io.cyxcloud.events.value.VersionName.NullVersion;
import io.cyxcloud.placement.api.query.ObjectReply;
import io.cyxcloud.placement.api.query.ObjectReply.ObjectAccepted;
import io.cyxcloud.placement.api.query.ObjectReply.ObjectRejected;
import io.cyxcloud.placement.api.query.ObjectReply.ObjectWritten;
import io.cyxcloud.placement.api.query.Rejection;
import io.cyxcloud.placement.api.row.MarkerRow;
import io.cyxcloud.placement.api.row.ObjectRow;
import io.cyxcloud.placement.runtime.core.Decision;
import java.util.Arrays;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class VersionDeciderTest {
    private static final BucketRulesApplied ENABLED =
            rules(1, BucketVersioning.ENABLED, false, null);
    private static final BucketRulesApplied SUSPENDED =
            rules(2, BucketVersioning.SUSPENDED, false, null);
    private static final BucketRulesApplied LOCK = rules(3, BucketVersioning.ENABLED, true, null);
    private static final Retention GOVERNED =
            Retention.withoutEventHold(LockMode.GOVERNANCE, 5_000);
    private static final Retention COMPLIANT =
            Retention.withoutEventHold(LockMode.COMPLIANCE, 5_000);

    private static BucketRulesApplied rules(
            long revision,
            BucketVersioning versioning,
            boolean lock,
            @Nullable DefaultRetention byDefault) {
        return new BucketRulesApplied(
                BUCKET, new BucketRules(revision, versioning, lock, byDefault), null, null);
    }

    private static ObjectState given(ObjectEvent... events) {
        return ObjectFold.apply(ObjectState.EMPTY, Arrays.asList(events));
    }

    private static Decision<ObjectEvent, ObjectReply> when(
            ObjectState state, ObjectCommand command) {
        return ObjectDecider.decide(state, command, Long.MAX_VALUE);
    }

    private static ObjectCommitted committed(long number, long sequence, boolean asNull) {
        return new ObjectCommitted(
                command(number),
                BUCKET,
                "k",
                version(number, 10),
                null,
                sequence,
                asNull,
                RequestOrigin.UNKNOWN);
    }

    private static DeleteMarkerCreated marked(long number, long sequence, boolean asNull) {
        return new DeleteMarkerCreated(
                command(number),
                BUCKET,
                "k",
                id(number),
                sequence,
                asNull,
                9,
                RequestOrigin.UNKNOWN);
    }

    private static ObjectDeleted deleted(long number, long sequence) {
        return new ObjectDeleted(BUCKET, "k", id(number), 9, sequence, RequestOrigin.UNKNOWN);
    }

    private static CommitObject commit(long number, WriteCondition condition) {
        return CommitObject.withoutAnnotations(
                command(number), BUCKET, "k", version(number, 10), condition);
    }

    private static DeleteObject delete(long number, @Nullable VersionName version) {
        return delete(number, new Always(), version, false);
    }

    private static DeleteObject delete(
            long number, WriteCondition condition, @Nullable VersionName version, boolean bypass) {
        return new DeleteObject(command(number), BUCKET, "k", condition, 9, version, bypass);
    }

    private static SetObjectRetention retain(
            @Nullable Retention retention, boolean bypass, long atMs) {
        return new SetObjectRetention(command(99), BUCKET, "k", null, retention, bypass, atMs);
    }

    private static VersionId id(long number) {
        return new VersionId(Given.id(number));
    }

    private static ExactVersion name(long number, long sequence) {
        return new ExactVersion(sequence, id(number));
    }

    private static ObjectWritten written(long number, VersionName name) {
        return ObjectWritten.of(version(number, 10), name);
    }

    private static void assertRejected(
            Decision<ObjectEvent, ObjectReply> decision, Rejection reason) {
        assertThat(decision.events()).isEmpty();
        assertThat(decision.reply())
                .isInstanceOfSatisfying(
                        ObjectRejected.class, r -> assertThat(r.reason()).isEqualTo(reason));
    }

    @Test
    void onlyNewerRulesAreApplied() {
        ApplyBucketRules apply =
                new ApplyBucketRules(command(9), BUCKET, ENABLED.rules(), null, null);
        assertThat(when(given(), apply)).isEqualTo(Decision.of(new ObjectAccepted(), ENABLED));
        assertThat(when(given(ENABLED, SUSPENDED), apply))
                .isEqualTo(Decision.reply(new ObjectAccepted()));
    }

    @Test
    void numbersVersionsInLogOrder() {
        assertThat(when(given(ENABLED), commit(1, new Always())))
                .isEqualTo(Decision.of(written(1, name(1, 1)), committed(1, 1, false)));
        ObjectState two = given(ENABLED, committed(1, 1, false), committed(2, 2, false));
        assertThat(requireNonNull(two.row()).id()).isEqualTo(id(2));
        assertThat(two.noncurrent().values())
                .containsExactly(
                        new ObjectRow(version(1, 10), command(1), null, 1, false, 0, null, null));
    }

    @Test
    void keepsNullVersionUntilReplacedWhileSuspended() {
        ObjectState state = given(committed(1, 0, true), ENABLED, committed(2, 1, false));
        assertThat(requireNonNull(state.find(new NullVersion())).id()).isEqualTo(id(1));
        ObjectState suspended = ObjectFold.apply(state, SUSPENDED);
        assertThat(when(suspended, commit(3, new Always())))
                .isEqualTo(Decision.of(written(3, new NullVersion()), committed(3, 2, true)));
        ObjectState after = ObjectFold.apply(suspended, committed(3, 2, true));
        assertThat(after.versions()).extracting(v -> v.id()).containsExactly(id(3), id(2));
    }

    @Test
    void deleteCreatesMarkerAndRetryGetsSameReply() {
        ObjectState state = given(ENABLED, committed(1, 1, false));
        ObjectAccepted reply = new ObjectAccepted(name(7, 2), true);
        assertThat(when(state, delete(7, null))).isEqualTo(Decision.of(reply, marked(7, 2, false)));
        ObjectState after = ObjectFold.apply(state, marked(7, 2, false));
        assertThat(after.row()).isNull();
        assertThat(when(after, delete(7, null))).isEqualTo(Decision.reply(reply));
    }

    @Test
    void deletingMarkerRestoresObject() {
        ObjectState state = given(ENABLED, committed(1, 1, false), marked(7, 2, false));
        assertThat(when(state, delete(8, name(7, 2))))
                .isEqualTo(Decision.of(new ObjectAccepted(name(7, 2), true), deleted(7, 2)));
        ObjectState after = ObjectFold.apply(state, deleted(7, 2));
        assertThat(requireNonNull(after.row()).id()).isEqualTo(id(1));
        assertThat(after.noncurrent()).isEmpty();
    }

    @Test
    void aSuspendedBucketsMarkerReplacesTheNullVersion() {
        ObjectState state =
                given(committed(1, 0, true), ENABLED, committed(2, 1, false), SUSPENDED);
        assertThat(when(state, delete(7, null)))
                .isEqualTo(
                        Decision.of(
                                new ObjectAccepted(new NullVersion(), true), marked(7, 2, true)));
        ObjectState after = ObjectFold.apply(state, marked(7, 2, true));
        assertThat(after.versions()).extracting(v -> v.id()).containsExactly(id(7), id(2));
        assertThat(after.find(new NullVersion())).isInstanceOf(MarkerRow.class);
    }

    @Test
    void acceptsDeletionOfMissingVersion() {
        ObjectState state = given(ENABLED, committed(1, 1, false));
        assertThat(when(state, delete(8, name(2, 1))))
                .isEqualTo(Decision.reply(new ObjectAccepted(name(2, 1), false)));
    }

    @Test
    void conditionsTreatDeleteMarkerAsMissingObject() {
        ObjectState state = given(ENABLED, committed(1, 1, false), marked(7, 2, false));
        assertThat(when(state, commit(3, new IfAbsent())).events()).hasSize(1);
        assertRejected(when(state, commit(3, new IfEtag(Given.etag(1)))), Rejection.NO_SUCH_KEY);
        ObjectState object = given(ENABLED, committed(1, 1, false));
        assertRejected(
                when(object, delete(3, new IfEtag(Given.etag(2)), null, false)),
                Rejection.PRECONDITION_FAILED);
        assertRejected(
                when(object, delete(3, new IfEtag(Given.etag(2)), name(1, 1), false)),
                Rejection.PRECONDITION_FAILED);
        assertThat(when(object, delete(3, new IfEtag(Given.etag(1)), null, false)).events())
                .hasSize(1);
    }

    @Test
    void tagsAreSetOnAVersion() {
        ObjectState state = given(ENABLED, committed(1, 1, false), committed(2, 2, false));
        TagObject tag = new TagObject(command(9), BUCKET, "k", name(1, 1), Map.of("a", "b"), 9);
        ObjectTagged tagged =
                new ObjectTagged(BUCKET, "k", id(1), 1, Map.of("a", "b"), 9, RequestOrigin.UNKNOWN);
        assertThat(when(state, tag))
                .isEqualTo(Decision.of(new ObjectAccepted(name(1, 1), false), tagged));
        ObjectState after = ObjectFold.apply(state, tagged);
        assertThat(when(after, tag))
                .isEqualTo(Decision.reply(new ObjectAccepted(name(1, 1), false)));
        assertThat(after.row()).isEqualTo(state.row());
        assertRejected(
                when(
                        given(ENABLED, marked(7, 1, false)),
                        new TagObject(command(9), BUCKET, "k", null, Map.of(), 9)),
                Rejection.IS_DELETE_MARKER);
        assertRejected(
                when(given(), new TagObject(command(9), BUCKET, "k", null, Map.of(), 9)),
                Rejection.NO_SUCH_KEY);
    }

    @Test
    void setsAclOnlyOnExpectedVersion() {
        ObjectState state = given(ENABLED, committed(1, 1, false), committed(2, 2, false));
        Acl acl = Acl.ofOwner("bob");
        SetObjectAcl set = new SetObjectAcl(command(9), BUCKET, "k", null, id(2), acl, 9);
        ObjectAclSet done = new ObjectAclSet(BUCKET, "k", id(2), 2, acl, 9, RequestOrigin.UNKNOWN);
        assertThat(when(state, set))
                .isEqualTo(Decision.of(new ObjectAccepted(name(2, 2), false), done));
        ObjectState after = ObjectFold.apply(state, done);
        assertThat(Objects.requireNonNull(after.row()).version().attributes().acl()).isEqualTo(acl);
        assertThat(when(after, set))
                .isEqualTo(Decision.reply(new ObjectAccepted(name(2, 2), false)));
        assertRejected(
                when(state, new SetObjectAcl(command(9), BUCKET, "k", null, id(1), acl, 9)),
                Rejection.PRECONDITION_FAILED);
        assertRejected(
                when(given(), new SetObjectAcl(command(9), BUCKET, "k", null, id(1), acl, 9)),
                Rejection.NO_SUCH_KEY);
    }

    @Test
    void retentionBlocksDeletionButAllowsDeleteMarker() {
        ObjectState state =
                given(
                        LOCK,
                        committed(1, 1, false),
                        new ObjectRetentionSet(
                                BUCKET, "k", id(1), 1, GOVERNED, 9, RequestOrigin.UNKNOWN));
        assertRejected(when(state, delete(8, name(1, 1))), Rejection.OBJECT_LOCKED);
        assertThat(when(state, delete(8, new Always(), name(1, 1), true)).events()).hasSize(1);
        assertThat(when(state, delete(8, null)).events()).hasSize(1);
        ObjectState strict =
                ObjectFold.apply(
                        state,
                        new ObjectRetentionSet(
                                BUCKET, "k", id(1), 1, COMPLIANT, 9, RequestOrigin.UNKNOWN));
        assertRejected(
                when(strict, delete(8, new Always(), name(1, 1), true)), Rejection.OBJECT_LOCKED);
        DeleteObject late =
                new DeleteObject(command(8), BUCKET, "k", new Always(), 5_000, name(1, 1), false);
        assertThat(when(strict, late).events()).hasSize(1);
    }

    @Test
    void legalHoldCannotBeBypassed() {
        ObjectLegalHoldSet held =
                new ObjectLegalHoldSet(BUCKET, "k", id(1), 1, true, 9, RequestOrigin.UNKNOWN);
        ObjectState state = given(LOCK, committed(1, 1, false));
        assertThat(when(state, new SetObjectLegalHold(command(9), BUCKET, "k", null, true, 9)))
                .isEqualTo(Decision.of(new ObjectAccepted(name(1, 1), false), held));
        assertRejected(
                when(ObjectFold.apply(state, held), delete(8, new Always(), name(1, 1), true)),
                Rejection.OBJECT_LOCKED);
    }

    @Test
    void weakeningRetentionRequiresBypass() {
        ObjectState governed =
                given(
                        LOCK,
                        committed(1, 1, false),
                        new ObjectRetentionSet(
                                BUCKET, "k", id(1), 1, GOVERNED, 9, RequestOrigin.UNKNOWN));
        assertRejected(when(governed, retain(null, false, 9)), Rejection.OBJECT_LOCKED);
        assertRejected(when(governed, retain(COMPLIANT, false, 9)), Rejection.OBJECT_LOCKED);
        assertThat(when(governed, retain(null, true, 9)).events()).hasSize(1);
        assertThat(when(governed, retain(null, false, 5_000)).events()).hasSize(1);
        assertThat(
                        when(
                                        governed,
                                        retain(
                                                Retention.withoutEventHold(
                                                        LockMode.GOVERNANCE, 6_000),
                                                false,
                                                9))
                                .events())
                .hasSize(1);
        ObjectState compliant =
                ObjectFold.apply(
                        governed,
                        new ObjectRetentionSet(
                                BUCKET, "k", id(1), 1, COMPLIANT, 9, RequestOrigin.UNKNOWN));
        assertRejected(when(compliant, retain(null, true, 9)), Rejection.OBJECT_LOCKED);
        assertRejected(when(compliant, retain(GOVERNED, true, 9)), Rejection.OBJECT_LOCKED);
    }

    @Test
    void fastSenderClockDoesNotEndRetention() {
        ObjectState governed =
                given(
                        LOCK,
                        committed(1, 1, false),
                        new ObjectRetentionSet(
                                BUCKET, "k", id(1), 1, GOVERNED, 9, RequestOrigin.UNKNOWN));
        DeleteObject late =
                new DeleteObject(command(8), BUCKET, "k", new Always(), 9_000, name(1, 1), false);
        assertRejected(ObjectDecider.decide(governed, late, 4_999), Rejection.OBJECT_LOCKED);
        assertRejected(
                ObjectDecider.decide(governed, retain(null, false, 9_000), 4_999),
                Rejection.OBJECT_LOCKED);
        assertThat(ObjectDecider.decide(governed, late, 5_000).events()).hasSize(1);
    }

    @Test
    void retentionRequiresObjectLockOnBucket() {
        ObjectState state = given(ENABLED, committed(1, 1, false));
        assertRejected(when(state, retain(GOVERNED, false, 9)), Rejection.LOCK_NOT_ENABLED);
        assertRejected(
                when(
                        state,
                        CommitObject.withoutAnnotations(
                                command(3),
                                BUCKET,
                                "k",
                                version(3, 10).withAttributes(old -> old.withRetention(GOVERNED)),
                                new Always())),
                Rejection.LOCK_NOT_ENABLED);
    }

    @Test
    void appliesDefaultRetentionToNewVersions() {
        ObjectState state =
                given(
                        rules(
                                1,
                                BucketVersioning.ENABLED,
                                true,
                                new DefaultRetention(LockMode.COMPLIANCE, 1, 0, null)));
        assertThat(when(state, commit(1, new Always())).events())
                .singleElement()
                .isInstanceOfSatisfying(
                        ObjectCommitted.class,
                        event ->
                                assertThat(event.version().attributes().retention())
                                        .isEqualTo(
                                                Retention.withoutEventHold(
                                                        LockMode.COMPLIANCE, 1_001 + 86_400_000L)));
    }

    @Test
    void versionNameRoundTrips() {
        VersionName name = name(5, 1L << 40);
        assertThat(name.text()).hasSize(32);
        assertThat(VersionName.parse(name.text())).isEqualTo(name);
        assertThat(VersionName.parse("null")).isEqualTo(new NullVersion());
        assertThatThrownBy(() -> VersionName.parse("x".repeat(31) + "="))
                .isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> VersionName.parse("_".repeat(32)))
                .isInstanceOf(IllegalArgumentException.class);
    }
}
