package io.cyxcloud.placement.object.core;

import static io.cyxcloud.placement.object.core.Given.BUCKET;
import static io.cyxcloud.placement.object.core.Given.command;
import static io.cyxcloud.placement.object.core.Given.upload;
import static io.cyxcloud.placement.object.core.Given.version;
import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.events.bucket.BucketRules;
import io.cyxcloud.events.bucket.BucketVersioning;
import io.cyxcloud.events.bucket.Lifecycle;
import io.cyxcloud.events.bucket.LifecycleFilter;
import io.cyxcloud.events.bucket.LifecycleRule;
import io.cyxcloud.events.bucket.LifecycleRule.AfterDays;
import io.cyxcloud.events.bucket.LifecycleRule.ExpiredDeleteMarkers;
import io.cyxcloud.events.bucket.TransitionMinimum;
import io.cyxcloud.events.object.ObjectCommand;
import io.cyxcloud.events.object.ObjectCommand.ExpireUpload;
import io.cyxcloud.events.object.ObjectCommand.ExpireVersion;
import io.cyxcloud.events.object.ObjectEvent;
import io.cyxcloud.events.object.ObjectEvent.BucketRulesApplied;
import io.cyxcloud.events.object.ObjectEvent.DeleteMarkerCreated;
import io.cyxcloud.events.object.ObjectEvent.ObjectCommitted;
import io.cyxcloud.events.object.ObjectEvent.ObjectDeleted;
import io.cyxcloud.events.object.ObjectEvent.ObjectLegalHoldSet;
import io.cyxcloud.events.object.ObjectEvent.ObjectRetentionSet;
import io.cyxcloud.events.object.ObjectEvent.UploadAborted;
import io.cyxcloud.events.object.ObjectEvent.UploadStarted;
import io.cyxcloud.events.value.EventHold;
import io.cyxcloud.events.value.LockMode;
import io.cyxcloud.events.value.RequestOrigin;
import io.cyxcloud.events.value.Retention;
import io.cyxcloud.events.value.RetentionPeriod;
import io.cyxcloud.events.value.VersionId;
import io.cyxcloud.events.value.VersionName;
import io.cyxcloud.events.value.VersionName.ExactVersion;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** A lifecycle day lasts one second in these tests. Version n is written at 1,000 + n ms. */
class ExpiryDeciderTest {
    private static final int DAY_MS = 1_000;

    private static BucketRulesApplied rules(BucketVersioning versioning, LifecycleRule... rules) {
        return new BucketRulesApplied(
                BUCKET,
                new BucketRules(1, versioning, false, null),
                new Lifecycle(List.of(rules), TransitionMinimum.ALL_STORAGE_CLASSES_128K, DAY_MS),
                null);
    }

    private static LifecycleRule rule(
            LifecycleRule.@Nullable Expiration expiration, int noncurrent, int newer, int abort) {
        return new LifecycleRule(
                "r",
                true,
                LifecycleFilter.ofPrefix("k"),
                false,
                expiration,
                noncurrent,
                newer,
                abort,
                List.of(),
                List.of());
    }

    private static final LifecycleRule CURRENT = rule(new AfterDays(2), 0, 0, 0);
    private static final LifecycleRule NONCURRENT = rule(null, 2, 0, 0);
    private static final LifecycleRule ALL_BUT_TWO = rule(null, 2, 2, 0);
    private static final LifecycleRule MARKERS = rule(new ExpiredDeleteMarkers(true), 0, 0, 0);

    private static ObjectState given(ObjectEvent... events) {
        return ObjectFold.apply(ObjectState.EMPTY, Arrays.asList(events));
    }

    private static ObjectCommitted committed(long number) {
        return new ObjectCommitted(
                command(number),
                BUCKET,
                "k",
                version(number, 10),
                null,
                number,
                false,
                RequestOrigin.UNKNOWN);
    }

    private static DeleteMarkerCreated marked(long number, long atMs) {
        return new DeleteMarkerCreated(
                command(number),
                BUCKET,
                "k",
                id(number),
                number,
                false,
                atMs,
                RequestOrigin.UNKNOWN);
    }

    private static VersionId id(long number) {
        return new VersionId(Given.id(number));
    }

    private static ExactVersion name(long number) {
        return new ExactVersion(number, id(number));
    }

    private static List<ObjectEvent> expire(
            ObjectState state, @Nullable VersionName version, long logMs) {
        return when(state, new ExpireVersion(command(99), BUCKET, "k", version), logMs);
    }

    private static List<ObjectEvent> when(ObjectState state, ObjectCommand command, long logMs) {
        return ObjectDecider.decide(state, command, logMs).events();
    }

    private static ObjectDeleted deleted(long number, long atMs) {
        return new ObjectDeleted(BUCKET, "k", id(number), atMs, number, RequestOrigin.UNKNOWN);
    }

    @Test
    void expiresObjectExactlyWhenDue() {
        ObjectState state = given(rules(BucketVersioning.UNVERSIONED, CURRENT), committed(1));
        assertThat(expire(state, null, 3_000)).isEmpty();
        assertThat(expire(state, null, 3_001)).containsExactly(deleted(1, 3_001));
        assertThat(expire(given(committed(1)), null, 3_001)).as("without a rule").isEmpty();
    }

    @Test
    void doesNotExpireConcurrentOverwrite() {
        ObjectState state =
                given(rules(BucketVersioning.UNVERSIONED, CURRENT), committed(1), committed(900));
        assertThat(expire(state, null, 3_001)).isEmpty();
    }

    @Test
    void createsDeleteMarkerOnceForExpiredVersion() {
        ObjectState state = given(rules(BucketVersioning.ENABLED, CURRENT), committed(1));
        assertThat(expire(state, null, 3_001))
                .containsExactly(
                        new DeleteMarkerCreated(
                                command(99),
                                BUCKET,
                                "k",
                                id(99),
                                2,
                                false,
                                3_001,
                                RequestOrigin.UNKNOWN));
        ObjectState after = ObjectFold.apply(state, marked(2, 3_001));
        assertThat(expire(after, null, 9_000)).isEmpty();
    }

    @Test
    void countsNoncurrentDaysFromSuccessorVersion() {
        ObjectState state =
                given(rules(BucketVersioning.ENABLED, NONCURRENT), committed(1), committed(500));
        assertThat(expire(state, name(1), 3_499)).isEmpty();
        assertThat(expire(state, name(1), 3_500)).containsExactly(deleted(1, 3_500));
        assertThat(expire(state, name(500), 9_000)).as("the current version").isEmpty();
        assertThat(expire(state, name(7), 9_000)).as("an unknown version").isEmpty();
    }

    @Test
    void retainsNewestNoncurrentVersions() {
        ObjectState state =
                ObjectFold.apply(
                        given(rules(BucketVersioning.ENABLED, ALL_BUT_TWO)),
                        IntStream.rangeClosed(1, 4).mapToObj(n -> committed(n)).toList());
        assertThat(expire(state, name(3), 9_000)).isEmpty();
        assertThat(expire(state, name(2), 9_000)).isEmpty();
        assertThat(expire(state, name(1), 9_000)).containsExactly(deleted(1, 9_000));
    }

    @Test
    void removesDeleteMarkerOnceItIsOnlyVersion() {
        ObjectState state =
                given(rules(BucketVersioning.ENABLED, MARKERS), committed(1), marked(2, 1_500));
        assertThat(expire(state, null, 9_000)).isEmpty();
        ObjectState lone = ObjectFold.apply(state, deleted(1, 1_600));
        assertThat(expire(lone, null, 1_600)).containsExactly(deleted(2, 1_600));
        ObjectState byAge = given(rules(BucketVersioning.ENABLED, CURRENT), marked(2, 1_500));
        assertThat(expire(byAge, null, 3_499)).isEmpty();
        assertThat(expire(byAge, null, 3_500)).containsExactly(deleted(2, 3_500));
    }

    @Test
    void objectLockOverridesLifecycle() {
        ObjectState state =
                given(rules(BucketVersioning.ENABLED, NONCURRENT), committed(1), committed(2));
        Retention retention = Retention.withoutEventHold(LockMode.GOVERNANCE, 5_000);
        ObjectState retained =
                ObjectFold.apply(
                        state,
                        new ObjectRetentionSet(
                                BUCKET, "k", id(1), 1, retention, 9, RequestOrigin.UNKNOWN));
        assertThat(expire(retained, name(1), 4_999)).isEmpty();
        assertThat(expire(retained, name(1), 5_000)).containsExactly(deleted(1, 5_000));
        ObjectState held =
                ObjectFold.apply(
                        state,
                        new ObjectLegalHoldSet(
                                BUCKET, "k", id(1), 1, true, 9, RequestOrigin.UNKNOWN));
        assertThat(expire(held, name(1), 9_000)).isEmpty();
        Retention hold =
                new Retention(LockMode.GOVERNANCE, 5_000, EventHold.ON, new RetentionPeriod(1, 0));
        ObjectState awaitingEvent =
                ObjectFold.apply(
                        state,
                        new ObjectRetentionSet(
                                BUCKET, "k", id(1), 1, hold, 9, RequestOrigin.UNKNOWN));
        assertThat(expire(awaitingEvent, name(1), 1L << 40)).isEmpty();
    }

    @Test
    void abortsUploadWhenDue() {
        ObjectState state =
                given(
                        rules(BucketVersioning.ENABLED, rule(null, 0, 0, 1)),
                        new UploadStarted(
                                command(1),
                                BUCKET,
                                "k",
                                upload(1),
                                Given.TEMPLATE,
                                2_000,
                                RequestOrigin.UNKNOWN));
        ExpireUpload expire =
                new ExpireUpload(command(99), BUCKET, "k", upload(1), RequestOrigin.UNKNOWN);
        assertThat(when(state, expire, 2_999)).isEmpty();
        assertThat(when(state, expire, 3_000))
                .containsExactly(
                        new UploadAborted(BUCKET, "k", upload(1), 3_000, RequestOrigin.UNKNOWN));
        assertThat(when(given(), expire, 3_000)).as("the upload no longer exists").isEmpty();
    }
}
