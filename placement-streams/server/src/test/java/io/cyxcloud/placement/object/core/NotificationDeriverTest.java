package io.cyxcloud.placement.object.core;

import static io.cyxcloud.placement.object.core.Given.BUCKET;
import static io.cyxcloud.placement.object.core.Given.command;
import static io.cyxcloud.placement.object.core.Given.version;
import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.events.bucket.BucketRules;
import io.cyxcloud.events.bucket.BucketVersioning;
import io.cyxcloud.events.notification.BucketNotifications;
import io.cyxcloud.events.notification.EventType;
import io.cyxcloud.events.notification.NotificationRule;
import io.cyxcloud.events.notification.NotifiedAnnotation;
import io.cyxcloud.events.notification.ObjectNotification;
import io.cyxcloud.events.object.Annotation;
import io.cyxcloud.events.object.ObjectCommand.AbortUpload;
import io.cyxcloud.events.object.ObjectCommand.ApplyBucketRules;
import io.cyxcloud.events.object.ObjectCommand.CommitObject;
import io.cyxcloud.events.object.ObjectCommand.CommitPart;
import io.cyxcloud.events.object.ObjectCommand.DeleteAnnotation;
import io.cyxcloud.events.object.ObjectCommand.DeleteObject;
import io.cyxcloud.events.object.ObjectCommand.ForKey;
import io.cyxcloud.events.object.ObjectCommand.PutAnnotation;
import io.cyxcloud.events.object.ObjectCommand.SetObjectRetention;
import io.cyxcloud.events.object.ObjectCommand.StartUpload;
import io.cyxcloud.events.object.ObjectCommand.TagObject;
import io.cyxcloud.events.object.ObjectEvent;
import io.cyxcloud.events.object.ObjectVersion;
import io.cyxcloud.events.object.ReplicaOrigin;
import io.cyxcloud.events.object.WriteCondition.Always;
import io.cyxcloud.events.object.WriteCondition.Imported;
import io.cyxcloud.events.object.WriteMethod;
import io.cyxcloud.events.value.LockMode;
import io.cyxcloud.events.value.RequestOrigin;
import io.cyxcloud.events.value.Retention;
import io.cyxcloud.events.value.UploadId;
import io.cyxcloud.events.value.VersionId;
import io.cyxcloud.events.value.VersionName;
import io.cyxcloud.events.value.VersionName.ExactVersion;
import io.cyxcloud.placement.api.query.ObjectReply;
import io.cyxcloud.placement.runtime.core.Decision;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class NotificationDeriverTest {
    private static final NotificationRule ALL_WRITES =
            new NotificationRule(
                    "w", "arn:aws:sns:::hook", List.of(EventType.OBJECT_CREATED), null, null);
    private static final NotificationRule ALL_ELSE =
            new NotificationRule(
                    "e",
                    "arn:aws:sqs:::queue",
                    List.of(EventType.OBJECT_REMOVED, EventType.OBJECT_TAGGING),
                    "k",
                    null);

    private ObjectState state = ObjectState.EMPTY;
    private long offset = 100;

    private void given(BucketVersioning versioning, NotificationRule... rules) {
        ApplyBucketRules apply =
                new ApplyBucketRules(
                        command(0),
                        BUCKET,
                        new BucketRules(1, versioning, false, null),
                        null,
                        new BucketNotifications("b", "me", List.of(rules)));
        state = ObjectFold.apply(state, ObjectDecider.decide(state, apply, 0).events());
    }

    private List<ObjectNotification> when(ForKey command) {
        Decision<ObjectEvent, ObjectReply> decision = ObjectDecider.decide(state, command, 9);
        List<ObjectNotification> notifications =
                NotificationDeriver.derive(state, command, decision.events(), offset++, 9);
        state = ObjectFold.apply(state, decision.events());
        return notifications;
    }

    private static CommitObject commit(long number, WriteMethod method) {
        return new CommitObject(
                command(number),
                BUCKET,
                "k",
                version(number, 10)
                        .withAttributes(old -> old.withMetadata(Map.of(), Map.of("a", "private"))),
                new Always(),
                method,
                0,
                List.of(),
                RequestOrigin.UNKNOWN,
                null);
    }

    private static DeleteObject delete(long number, @Nullable VersionName version) {
        return new DeleteObject(command(number), BUCKET, "k", new Always(), 9, version, false);
    }

    private static ObjectNotification removed(
            EventType event, @Nullable String version, long sequencer) {
        return new ObjectNotification(
                "queue",
                "e",
                event,
                "b",
                "me",
                "k",
                version,
                null,
                null,
                sequencer,
                9,
                null,
                null,
                null,
                null,
                RequestOrigin.UNKNOWN,
                null);
    }

    @Test
    void overlappingMinioRulesSendOneMessageAndCoverExpirations() {
        var rule =
                new NotificationRule(
                        "m",
                        "arn:minio:sqs::hook:webhook",
                        List.of(EventType.OBJECT_CREATED, EventType.OBJECT_REMOVED),
                        null,
                        null);
        given(BucketVersioning.ENABLED, rule, rule);
        assertThat(when(commit(1, WriteMethod.PUT)))
                .singleElement()
                .matches(
                        one -> one.target().equals("hook") && Map.of().equals(one.minioMetadata()));
        assertThat(rule.match(EventType.LIFECYCLE_EXPIRATION_DELETE, "k"))
                .isEqualTo(EventType.OBJECT_REMOVED_DELETE);
        assertThat(ALL_ELSE.match(EventType.LIFECYCLE_EXPIRATION_DELETE, "k")).isNull();
    }

    @Test
    void theHeaderForListenersAgreesWithTheNotification() {
        given(BucketVersioning.ENABLED, ALL_WRITES);
        CommitObject copy = commit(1, WriteMethod.COPY);
        ObjectEvent event = ObjectDecider.decide(state, copy, 9).events().getFirst();
        assertThat(NotificationDeriver.header(state, copy, event))
                .isEqualTo("ObjectCreated:Copy " + when(copy).getFirst().version());
    }

    @Test
    void namesAnUndeletedVersionByItsFormerId() {
        given(BucketVersioning.ENABLED, ALL_WRITES);
        var name = new ExactVersion(7, version(1, 10).id());
        var position = new Imported(null, "", null, new ReplicaOrigin(7, name, true));
        var commit =
                CommitObject.withoutAnnotations(command(2), BUCKET, "k", version(2, 10), position);
        assertThat(when(commit))
                .extracting(ObjectNotification::version)
                .containsExactly(name.text());
    }

    @Test
    void notifiesOfPartsAndAbortsWithTheFutureVersionId() {
        given(
                BucketVersioning.ENABLED,
                new NotificationRule(
                        "m",
                        "arn:aws:sns:::hook",
                        List.of(EventType.MULTIPART_UPLOAD),
                        null,
                        null));
        UploadId upload = Given.upload(1);
        String version = ExactVersion.ofUpload(upload.version()).text();
        assertThat(when(new StartUpload(command(1), BUCKET, "k", upload, Given.TEMPLATE, 9)))
                .isEmpty();
        assertThat(
                        when(
                                new CommitPart(
                                        command(2),
                                        BUCKET,
                                        "k",
                                        upload,
                                        Given.part(3, 7, 10),
                                        false)))
                .containsExactly(
                        new ObjectNotification(
                                "hook",
                                "m",
                                EventType.MULTIPART_PART_UPLOADED,
                                "b",
                                "me",
                                "k",
                                version,
                                10L,
                                Given.etag(7),
                                101 * 256,
                                9,
                                upload,
                                3,
                                null,
                                null,
                                RequestOrigin.UNKNOWN,
                                null));
        assertThat(
                        when(
                                new CommitPart(
                                        command(3),
                                        BUCKET,
                                        "k",
                                        upload,
                                        Given.part(4, 8, 10),
                                        true)))
                .extracting(ObjectNotification::event)
                .containsExactly(EventType.MULTIPART_PART_COPIED);
        assertThat(when(new AbortUpload(command(4), BUCKET, "k", upload, 9)))
                .containsExactly(
                        new ObjectNotification(
                                "hook",
                                "m",
                                EventType.MULTIPART_ABORTED,
                                "b",
                                "me",
                                "k",
                                version,
                                null,
                                null,
                                103 * 256,
                                9,
                                upload,
                                null,
                                null,
                                null,
                                RequestOrigin.UNKNOWN,
                                null));
    }

    @Test
    void emitsNothingWithoutNotificationRules() {
        assertThat(when(commit(1, WriteMethod.PUT))).isEmpty();
        assertThat(when(delete(2, null))).isEmpty();
    }

    @Test
    void notifiesMatchingTargetsOfWritesAndDeletions() {
        given(BucketVersioning.UNVERSIONED, ALL_WRITES, ALL_ELSE);
        assertThat(when(commit(1, WriteMethod.COPY)))
                .containsExactly(
                        new ObjectNotification(
                                "hook",
                                "w",
                                EventType.OBJECT_CREATED_COPY,
                                "b",
                                "me",
                                "k",
                                null,
                                10L,
                                version(1, 10).etag(),
                                100 * 256,
                                9,
                                null,
                                null,
                                null,
                                null,
                                RequestOrigin.UNKNOWN,
                                null));
        assertThat(when(commit(1, WriteMethod.COPY))).as("a retry").isEmpty();
        assertThat(when(new TagObject(command(2), BUCKET, "k", null, Map.of("a", "b"), 9)))
                .extracting(ObjectNotification::event)
                .containsExactly(EventType.OBJECT_TAGGING_PUT);
        assertThat(when(delete(3, null)))
                .containsExactly(removed(EventType.OBJECT_REMOVED_DELETE, null, 103 * 256));
        assertThat(when(delete(4, null))).as("the key is already deleted").isEmpty();
    }

    @Test
    void aTransitionNamesItsClass() {
        given(
                BucketVersioning.UNVERSIONED,
                new NotificationRule(
                        "t",
                        "arn:aws:sns:::hook",
                        List.of(EventType.LIFECYCLE_TRANSITION),
                        null,
                        null));
        CommitObject commit = commit(1, WriteMethod.PUT);
        var _ = when(commit);
        var event =
                new ObjectEvent.ObjectTransitioned(
                        BUCKET, "k", commit.version().id(), 0, "GLACIER", RequestOrigin.UNKNOWN);
        assertThat(NotificationDeriver.derive(state, commit, List.of(event), 1, 9))
                .containsExactly(
                        new ObjectNotification(
                                "hook",
                                "t",
                                EventType.LIFECYCLE_TRANSITION,
                                "b",
                                "me",
                                "k",
                                null,
                                10L,
                                commit.version().etag(),
                                256,
                                9,
                                null,
                                null,
                                "GLACIER",
                                null,
                                RequestOrigin.UNKNOWN,
                                null));
    }

    @Test
    void usesClientVisibleVersionIds() {
        given(BucketVersioning.ENABLED, ALL_ELSE);
        var _ = when(commit(1, WriteMethod.PUT));
        VersionName first = new ExactVersion(1, new VersionId(Given.id(1)));
        VersionName marker = new ExactVersion(2, new VersionId(Given.id(2)));
        assertThat(when(delete(2, null)))
                .containsExactly(
                        removed(EventType.OBJECT_REMOVED_MARKER, marker.text(), 101 * 256));
        assertThat(when(delete(3, first)))
                .containsExactly(removed(EventType.OBJECT_REMOVED_DELETE, first.text(), 102 * 256));
    }

    @Test
    void notifiesOfRetentionChanges() {
        List<EventType> events = List.of(EventType.OBJECT_RETENTION_PUT);
        NotificationRule rule = new NotificationRule("r", "arn:aws:sns:::hook", events, null, null);
        ApplyBucketRules lock =
                new ApplyBucketRules(
                        command(0),
                        BUCKET,
                        new BucketRules(1, BucketVersioning.ENABLED, true, null),
                        null,
                        new BucketNotifications("b", "me", List.of(rule)));
        state = ObjectFold.apply(state, ObjectDecider.decide(state, lock, 0).events());
        assertThat(when(commit(1, WriteMethod.PUT))).isEmpty();
        Retention retention = Retention.withoutEventHold(LockMode.COMPLIANCE, 5_000);
        assertThat(when(new SetObjectRetention(command(2), BUCKET, "k", null, retention, false, 9)))
                .extracting(ObjectNotification::event)
                .isEqualTo(events);
    }

    @Test
    void skipsKeysOutsideFilter() {
        given(
                BucketVersioning.UNVERSIONED,
                new NotificationRule(
                        "p",
                        "arn:aws:sns:::hook",
                        List.of(EventType.OBJECT_CREATED_PUT),
                        "x",
                        null),
                new NotificationRule(
                        "s",
                        "arn:aws:sns:::hook",
                        List.of(EventType.OBJECT_CREATED_PUT),
                        "k",
                        "j"));
        assertThat(when(commit(1, WriteMethod.PUT))).isEmpty();
    }

    @Test
    void notifiesOfAnnotationsExceptThoseOfACopy() {
        given(
                BucketVersioning.ENABLED,
                new NotificationRule(
                        "a",
                        "arn:aws:sns:::hook",
                        List.of(EventType.OBJECT_ANNOTATION),
                        null,
                        null));
        ObjectVersion version = version(1, 10);
        IntFunction<Annotation> named =
                n ->
                        new Annotation(
                                new VersionId(Given.id(n)),
                                "n" + n,
                                "e",
                                9,
                                "STANDARD",
                                Map.of(),
                                Given.inline(n, n));
        var delete =
                new DeleteAnnotation(command(4), BUCKET, "k", null, version.id(), "n2", false, 9);

        assertThat(
                        when(
                                new CommitObject(
                                        command(1),
                                        BUCKET,
                                        "k",
                                        version,
                                        new Always(),
                                        WriteMethod.COPY,
                                        0,
                                        List.of(named.apply(2)),
                                        RequestOrigin.UNKNOWN,
                                        null)))
                .isEmpty();
        assertThat(when(delete))
                .singleElement()
                .satisfies(one -> {
                    assertThat(one.event()).isEqualTo(EventType.OBJECT_ANNOTATION_DELETE);
                    assertThat(one.annotation()).isEqualTo(new NotifiedAnnotation("n2", 2, "e"));
                });
        assertThat(when(delete)).isEmpty();
        assertThat(
                        when(
                                new PutAnnotation(
                                        command(5),
                                        BUCKET,
                                        "k",
                                        null,
                                        version.id(),
                                        named.apply(3),
                                        null,
                                        false)))
                .singleElement()
                .satisfies(one -> {
                    assertThat(one.event()).isEqualTo(EventType.OBJECT_ANNOTATION_PUT);
                    assertThat(one.annotation()).isEqualTo(new NotifiedAnnotation("n3", 3, "e"));
                    assertThat(one.version()).isEqualTo(new ExactVersion(1, version.id()).text());
                });
    }
}
