package io.cyxcloud.placement.bucket.core;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.events.bucket.BucketCommand;
import io.cyxcloud.events.bucket.BucketCommand.BeginBucketDeletion;
import io.cyxcloud.events.bucket.BucketCommand.CancelBucketDeletion;
import io.cyxcloud.events.bucket.BucketCommand.ConfigureBucket;
import io.cyxcloud.events.bucket.BucketCommand.ConfirmBucketRules;
import io.cyxcloud.events.bucket.BucketCommand.CreateBucket;
import io.cyxcloud.events.bucket.BucketCommand.FinishBucketDeletion;
import io.cyxcloud.events.bucket.BucketCommand.SetBucketVersioning;
import io.cyxcloud.events.bucket.BucketCommand.SetObjectLock;
import io.cyxcloud.events.bucket.BucketEvent;
import io.cyxcloud.events.bucket.BucketRules;
import io.cyxcloud.events.bucket.BucketSetting;
import io.cyxcloud.events.bucket.BucketVersioning;
import io.cyxcloud.events.bucket.DefaultRetention;
import io.cyxcloud.events.bucket.InitialSetting;
import io.cyxcloud.events.value.BucketId;
import io.cyxcloud.events.value.Bytes;
import io.cyxcloud.events.value.LockMode;
import io.cyxcloud.events.value.RequestOrigin;
import io.cyxcloud.placement.api.query.BucketReply;
import io.cyxcloud.placement.api.query.BucketReply.BucketDone;
import io.cyxcloud.placement.api.query.BucketReply.BucketRejected;
import io.cyxcloud.placement.api.query.Rejection;
import io.cyxcloud.placement.api.row.BucketRow;
import io.cyxcloud.placement.api.row.BucketState.BucketActive;
import io.cyxcloud.placement.api.row.BucketState.BucketDeleting;
import io.cyxcloud.placement.object.core.Given;
import io.cyxcloud.placement.runtime.core.Decision;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class BucketDeciderTest {
    private @Nullable BucketRow row;

    private BucketReply when(BucketCommand command) {
        Decision<BucketEvent, BucketReply> decision = BucketDecider.decide(row, 0, command);
        for (BucketEvent event : decision.events()) {
            row = BucketFold.apply(row, event).orElse(null);
        }
        return decision.reply();
    }

    private static CreateBucket create(long command) {
        return new CreateBucket(
                Given.command(command), "b", Given.BUCKET, "me", "eu-central-1", 100);
    }

    @Test
    void aBucketIsCreatedWithAllOfItsSettingsOrNotAtAll() {
        var quota = new InitialSetting(BucketSetting.QUOTA, Bytes.ofHex("01"), List.of("key"));
        var tooLarge =
                new InitialSetting(
                        BucketSetting.ENCRYPTION,
                        Bytes.copyOf(new byte[BucketSetting.DOCUMENT_BYTES_MAX + 1]),
                        List.of());

        assertThat(BucketDecider.decide(null, 0, createWith(quota, tooLarge)).events()).isEmpty();
        assertThat(BucketDecider.decide(null, 0, createWith(quota)).events())
                .hasSize(2)
                .endsWith(
                        new BucketEvent.BucketConfigured(
                                Given.command(1),
                                "b",
                                Given.BUCKET,
                                quota.setting(),
                                quota.document(),
                                100,
                                List.of("key"),
                                RequestOrigin.UNKNOWN));
    }

    private static CreateBucket createWith(InitialSetting... settings) {
        return new CreateBucket(
                Given.command(1),
                "b",
                Given.BUCKET,
                "me",
                "",
                100,
                false,
                0,
                List.of(settings),
                RequestOrigin.UNKNOWN);
    }

    private static BeginBucketDeletion begin(long deletion) {
        return new BeginBucketDeletion(
                Given.command(20 + deletion), "b", Given.deletion(deletion), 200);
    }

    private static FinishBucketDeletion finish(long deletion) {
        return new FinishBucketDeletion(
                Given.command(30 + deletion),
                "b",
                Given.deletion(deletion),
                300,
                0,
                RequestOrigin.UNKNOWN);
    }

    private static CancelBucketDeletion cancel(long deletion) {
        return new CancelBucketDeletion(
                Given.command(40 + deletion), "b", Given.deletion(deletion), 300);
    }

    private static void assertRejected(BucketReply reply, Rejection reason) {
        assertThat(reply)
                .isInstanceOfSatisfying(
                        BucketRejected.class, r -> assertThat(r.reason()).isEqualTo(reason));
    }

    @Test
    void createIsIdempotentForSameCommand() {
        BucketReply first = when(create(1));
        assertThat(first).isInstanceOf(BucketDone.class);
        assertThat(when(create(1))).isEqualTo(first);
        assertRejected(when(create(2)), Rejection.BUCKET_EXISTS);
    }

    @Test
    void aDeletionBeginsAndFinishes() {
        var _ = when(create(1));
        var _ = when(begin(1));
        assertThat(requireNonNull(row).state())
                .isEqualTo(new BucketDeleting(Given.deletion(1), 200));
        assertThat(when(finish(1))).isInstanceOf(BucketDone.class);
        assertThat(row).isNull();
        assertRejected(when(finish(1)), Rejection.NO_SUCH_BUCKET);
        assertRejected(when(begin(2)), Rejection.NO_SUCH_BUCKET);
    }

    @Test
    void onlyTheLatestDeletionFinishesOrCancels() {
        var _ = when(create(1));
        var _ = when(begin(1));
        var _ = when(begin(2));
        assertRejected(when(finish(1)), Rejection.DELETION_SUPERSEDED);
        assertRejected(when(cancel(1)), Rejection.DELETION_SUPERSEDED);
        assertThat(when(cancel(2))).isInstanceOf(BucketDone.class);
        assertThat(requireNonNull(row).state()).isEqualTo(new BucketActive());
        assertRejected(when(finish(2)), Rejection.DELETION_SUPERSEDED);
    }

    private static SetBucketVersioning versioning(long command, BucketVersioning requested) {
        return new SetBucketVersioning(
                Given.command(50 + command),
                "b",
                requested,
                400,
                Given.BUCKET,
                RequestOrigin.UNKNOWN);
    }

    private static BucketRules rules(BucketReply reply) {
        return ((BucketDone) reply).row().rules();
    }

    @Test
    void versioningCanBeSuspendedButNotRemoved() {
        when(create(1));
        assertThat(rules(when(versioning(1, BucketVersioning.ENABLED))))
                .isEqualTo(new BucketRules(1, BucketVersioning.ENABLED, false, null));
        assertThat(rules(when(versioning(2, BucketVersioning.ENABLED))).revision()).isEqualTo(1);
        assertThat(rules(when(versioning(3, BucketVersioning.SUSPENDED))))
                .isEqualTo(new BucketRules(2, BucketVersioning.SUSPENDED, false, null));
        assertRejected(
                when(versioning(4, BucketVersioning.UNVERSIONED)), Rejection.INVALID_BUCKET_STATE);
    }

    @Test
    void objectLockRequiresVersioningAndPreventsSuspension() {
        when(create(1));
        DefaultRetention day = new DefaultRetention(LockMode.GOVERNANCE, 1, 0, null);
        SetObjectLock lock =
                new SetObjectLock(
                        Given.command(60), "b", day, 400, Given.BUCKET, RequestOrigin.UNKNOWN);
        assertRejected(when(lock), Rejection.INVALID_BUCKET_STATE);
        when(versioning(1, BucketVersioning.ENABLED));
        assertThat(rules(when(lock)))
                .isEqualTo(new BucketRules(2, BucketVersioning.ENABLED, true, day));
        assertRejected(
                when(versioning(2, BucketVersioning.SUSPENDED)), Rejection.INVALID_BUCKET_STATE);
    }

    @Test
    void onlyExistingRevisionCanBeConfirmed() {
        when(create(1));
        when(versioning(1, BucketVersioning.ENABLED));
        assertThat(requireNonNull(row).isAnnounced()).isFalse();
        when(new ConfirmBucketRules(Given.command(70), "b", Given.BUCKET, 2, 400));
        when(new ConfirmBucketRules(Given.command(71), "b", new BucketId(Given.id(9)), 1, 400));
        assertThat(requireNonNull(row).isAnnounced()).isFalse();
        when(new ConfirmBucketRules(Given.command(72), "b", Given.BUCKET, 1, 400));
        assertThat(requireNonNull(row).isAnnounced()).isTrue();
        when(begin(1));
        when(cancel(1));
        assertThat(requireNonNull(row).isAnnounced()).isTrue();
    }

    @Test
    void createEnablesObjectLockAtomically() {
        CreateBucket locked =
                new CreateBucket(
                        Given.command(1),
                        "b",
                        Given.BUCKET,
                        "me",
                        "",
                        100,
                        true,
                        0,
                        List.of(),
                        RequestOrigin.UNKNOWN);
        assertThat(rules(when(locked)))
                .isEqualTo(new BucketRules(1, BucketVersioning.ENABLED, true, null));
        assertThat(requireNonNull(row).isAnnounced()).isFalse();
    }

    @Test
    void rejectsSettingForDifferentBucketId() {
        when(create(1));
        BucketId other = new BucketId(Given.id(9));
        assertRejected(
                when(
                        new SetBucketVersioning(
                                Given.command(2),
                                "b",
                                BucketVersioning.ENABLED,
                                400,
                                other,
                                RequestOrigin.UNKNOWN)),
                Rejection.NO_SUCH_BUCKET);
        assertRejected(
                when(
                        new SetObjectLock(
                                Given.command(3), "b", null, 400, other, RequestOrigin.UNKNOWN)),
                Rejection.NO_SUCH_BUCKET);
        assertRejected(
                when(
                        new ConfigureBucket(
                                Given.command(4), "b", BucketSetting.TAGGING, null, 400, other)),
                Rejection.NO_SUCH_BUCKET);
        assertThat(
                        when(
                                new SetBucketVersioning(
                                        Given.command(5),
                                        "b",
                                        BucketVersioning.ENABLED,
                                        400,
                                        Given.BUCKET,
                                        RequestOrigin.UNKNOWN)))
                .isInstanceOf(BucketDone.class);
    }

    @Test
    void conditionalConfigureRejectsInterveningCommand() {
        when(create(1));
        assertThat(when(tagged(2, 1))).isInstanceOf(BucketDone.class);
        assertRejected(when(tagged(3, 1)), Rejection.PRECONDITION_FAILED);
        assertThat(when(tagged(4, 2))).isInstanceOf(BucketDone.class);
    }

    private static ConfigureBucket tagged(long number, long after) {
        return new ConfigureBucket(
                Given.command(number),
                "b",
                BucketSetting.TAGGING,
                null,
                400,
                Given.BUCKET,
                Given.command(after),
                List.of(),
                RequestOrigin.UNKNOWN);
    }

    @Test
    void rejectsOversizedDocument() {
        when(create(1));
        byte[] large = new byte[BucketSetting.DOCUMENT_BYTES_MAX + 1];
        assertRejected(
                when(
                        new ConfigureBucket(
                                Given.command(80),
                                "b",
                                BucketSetting.TAGGING,
                                Bytes.copyOf(large),
                                400,
                                Given.BUCKET)),
                Rejection.INVALID_ARGUMENT);
    }
}
