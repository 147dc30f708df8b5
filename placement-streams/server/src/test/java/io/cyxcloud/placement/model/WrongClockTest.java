package io.cyxcloud.placement.model;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.events.bucket.BucketRules;
import io.cyxcloud.events.bucket.BucketVersioning;
import io.cyxcloud.events.bucket.DefaultRetention;
import io.cyxcloud.events.bucket.Lifecycle;
import io.cyxcloud.events.bucket.LifecycleFilter;
import io.cyxcloud.events.bucket.LifecycleRule;
import io.cyxcloud.events.bucket.LifecycleRule.AfterDays;
import io.cyxcloud.events.bucket.TransitionMinimum;
import io.cyxcloud.events.chunk.StreamEvent;
import io.cyxcloud.events.chunk.StreamEvent.ObjectWatermark;
import io.cyxcloud.events.chunk.StreamEvent.StreamReleased;
import io.cyxcloud.events.integrity.Alert;
import io.cyxcloud.events.integrity.AlertKind;
import io.cyxcloud.events.object.ObjectBody.Streamed;
import io.cyxcloud.events.object.ObjectCommand;
import io.cyxcloud.events.object.ObjectCommand.ApplyBucketRules;
import io.cyxcloud.events.object.ObjectCommand.CommitObject;
import io.cyxcloud.events.object.ObjectCommand.ConfirmTime;
import io.cyxcloud.events.object.ObjectCommand.DeleteObject;
import io.cyxcloud.events.object.ObjectCommand.ExpireVersion;
import io.cyxcloud.events.object.ObjectCommand.IdleTick;
import io.cyxcloud.events.object.ObjectVersion;
import io.cyxcloud.events.object.WriteCondition.Always;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.events.value.CommandId;
import io.cyxcloud.events.value.LockMode;
import io.cyxcloud.events.value.StreamManifest;
import io.cyxcloud.events.value.VersionId;
import io.cyxcloud.placement.api.query.ObjectReply;
import io.cyxcloud.placement.api.query.ObjectReply.ObjectRejected;
import io.cyxcloud.placement.api.query.ObjectReply.ObjectWritten;
import io.cyxcloud.placement.api.row.ObjectRow;
import io.cyxcloud.placement.chunk.core.GarbageLimits;
import io.cyxcloud.placement.clock.core.PartitionClock;
import io.cyxcloud.placement.membership.core.MembershipLimits;
import io.cyxcloud.placement.object.ObjectView;
import io.cyxcloud.placement.object.core.Given;
import io.cyxcloud.placement.row.ClockRow;
import io.cyxcloud.placement.runtime.AggregateKind;
import io.cyxcloud.placement.runtime.FoldLimits;
import io.cyxcloud.placement.runtime.PartitionHistory;
import io.cyxcloud.placement.topology.ServedPartitions;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the real object processor on commands stamped by a wrong clock. */
class WrongClockTest {
    private static final long HOUR = 3_600_000;
    private static final long DAY = 24 * HOUR;
    private static final long YEAR = 365 * DAY;
    private static final long T0 = 56 * YEAR;
    private static final FoldLimits LIMITS =
            new FoldLimits(MembershipLimits.DEFAULT, GarbageLimits.DEFAULT, 1, 1, _ -> {});

    private final ServedPartitions served = new ServedPartitions();
    private final TopicLog<ObjectCommand> log = new TopicLog<>(Topics.OBJECT_COMMANDS, 0);
    private final FoldTask task;
    private long number;
    private CommandId lastCommand = Given.command(0);

    WrongClockTest(@TempDir Path directory) {
        task = FoldTask.of(directory, AggregateKind.OBJECTS, served, LIMITS, 0, List.of(log));
    }

    @Test
    void aRunOfRecordsFromTheFutureKeepsHistoryLeasesAndReleaseTimes() {
        VersionId first = put(T0, T0);
        put(T0 + 10, T0 + 10);
        tick(T0 + YEAR);
        put(T0 + 20, T0 + YEAR + 10);
        assertThat(lastReply()).as("the lease has not expired").isInstanceOf(ObjectWritten.class);
        task.restart();
        assertThat(view().open().alerts())
                .extracting(Alert::kind)
                .containsExactly(AlertKind.CLOCK_JUMP);

        tick(T0 + 30);
        assertThat(view().open().alerts()).isEmpty();
        assertThat(view().history()).isEqualTo(new PartitionHistory(T0 + 30, T0 + 30 - 7 * DAY));
        assertThat(asOf(T0 + 5)).isEqualTo(first);
    }

    @Test
    void releasesAndWatermarksDoNotCarryTheWrongTime() {
        put(T0, T0);
        var _ = task.take(Topics.STREAM_EVENTS);
        tick(T0 + YEAR);
        put(T0 + HOUR, T0 + YEAR + HOUR);
        List<StreamEvent> events = task.take(Topics.STREAM_EVENTS);
        assertThat(events)
                .usingRecursiveFieldByFieldElementComparatorIgnoringFields("offset", "checksum")
                .contains(new ObjectWatermark(0, 1, T0 + HOUR + 1));
        assertThat(events)
                .filteredOn(StreamReleased.class::isInstance)
                .extracting(event -> ((StreamReleased) event).atMs())
                .containsExactly(T0 + HOUR + 1);
    }

    @Test
    void retentionEndsOnlyAfterTheJumpIsConfirmed() {
        enableLock();
        put(T0, T0);
        ObjectCommand delete =
                new DeleteObject(
                        id(), Given.BUCKET, "k", new Always(), T0 + YEAR, current().name(), false);
        fold(delete, T0 + YEAR);
        assertThat(lastReply()).isInstanceOf(ObjectRejected.class);

        fold(new ConfirmTime(id(), T0 + YEAR), T0 + YEAR);
        fold(delete, T0 + YEAR);
        assertThat(view().newest(Given.BUCKET, "k")).isNull();
    }

    @Test
    void aLifecycleExpiresNothingByAWrongClock() {
        LifecycleRule rule =
                new LifecycleRule(
                        "r",
                        true,
                        new LifecycleFilter("", Map.of(), null, null),
                        false,
                        new AfterDays(30),
                        0,
                        0,
                        0,
                        List.of(),
                        List.of());
        Lifecycle lifecycle =
                new Lifecycle(List.of(rule), TransitionMinimum.ALL_STORAGE_CLASSES_128K, DAY);
        BucketRules rules = new BucketRules(1, BucketVersioning.UNVERSIONED, false, null);
        fold(new ApplyBucketRules(id(), Given.BUCKET, rules, lifecycle, null), T0);
        put(T0, T0);
        fold(new ExpireVersion(id(), Given.BUCKET, "k", null), T0 + YEAR);
        assertThat(view().newest(Given.BUCKET, "k")).isNotNull();

        fold(new ConfirmTime(id(), T0 + YEAR), T0 + YEAR);
        fold(new ExpireVersion(id(), Given.BUCKET, "k", null), T0 + YEAR);
        assertThat(view().newest(Given.BUCKET, "k")).isNull();
    }

    @Test
    void aGatewayWhoseClockIsBehindDoesNotVoidDefaultRetention() {
        enableLock();
        log.append(commit(T0 - YEAR, T0 + DAY), T0);
        task.drain();
        assertThat(current().version().modifiedMs()).isEqualTo(T0);
        assertThat(requireNonNull(current().version().attributes().retention()).untilMs())
                .isEqualTo(T0 + 30 * DAY);
    }

    @Test
    void aClusterThatBeganWithAWrongClockKeepsItsHistoryWhenTimeIsSetBack() {
        VersionId first = put(T0 + YEAR, T0 + YEAR);
        tick(T0 + 100);
        assertThat(view().open().alerts()).hasSize(1);
        fold(new ConfirmTime(id(), T0), T0 + 200);
        VersionId second = put(T0 + 300, T0 + 300);
        tick(T0 + 400);
        task.restart();

        assertThat(view().open().alerts()).isEmpty();
        assertThat(view().history().logMs()).isEqualTo(T0 + 400);
        assertThat(asOf(T0 + 250)).isEqualTo(first);
        assertThat(asOf(T0 + 350)).isEqualTo(second);
        assertThat(task.take(Topics.STREAM_EVENTS)).isEmpty();
        tick(T0 + 500);
        assertThat(task.take(Topics.STREAM_EVENTS))
                .usingRecursiveFieldByFieldElementComparatorIgnoringFields("offset", "checksum")
                .containsExactly(new ObjectWatermark(0, 1, T0 + 500));
    }

    @Test
    void aSkippedRecordDoesNotMoveLogTime() {
        tick(T0);
        log.entries.add(new TopicLog.Entry(new byte[0], T0 + HOUR));
        task.drain();
        assertThat(view().clock()).isEqualTo(new PartitionClock(T0, ClockRow.STEADY));
    }

    private void enableLock() {
        DefaultRetention retention = new DefaultRetention(LockMode.COMPLIANCE, 30, 0, null);
        BucketRules rules = new BucketRules(1, BucketVersioning.ENABLED, true, retention);
        fold(new ApplyBucketRules(id(), Given.BUCKET, rules, null, null), T0);
    }

    private VersionId put(long gatewayMs, long stampMs) {
        CommitObject commit = commit(gatewayMs, gatewayMs + DAY);
        fold(commit, stampMs);
        return commit.version().id();
    }

    private CommitObject commit(long modifiedMs, long leaseEndMs) {
        StreamManifest plain = Given.stream(++number, 400);
        StreamManifest stream =
                new StreamManifest(plain.stream(), 400, 1, 400, plain.key(), 400, leaseEndMs, null);
        ObjectVersion version =
                Given.version(number, 400)
                        .withBody(new Streamed(List.of(stream)))
                        .withModifiedMs(modifiedMs);
        return CommitObject.withoutAnnotations(id(), Given.BUCKET, "k", version, new Always());
    }

    private void tick(long stampMs) {
        fold(new IdleTick(id()), stampMs);
    }

    private void fold(ObjectCommand command, long stampMs) {
        log.append(command, stampMs);
        lastCommand = command.commandId();
        task.drain();
    }

    private CommandId id() {
        return Given.command(++number);
    }

    private ObjectView view() {
        return served.object(0);
    }

    private ObjectRow current() {
        return (ObjectRow) requireNonNull(view().newest(Given.BUCKET, "k"));
    }

    private VersionId asOf(long timeMs) {
        return requireNonNull(view().objectAsOf(Given.BUCKET, "k", timeMs)).id();
    }

    private ObjectReply lastReply() {
        return view().open().outcome(view().open().applied(), lastCommand).orElseThrow();
    }
}
