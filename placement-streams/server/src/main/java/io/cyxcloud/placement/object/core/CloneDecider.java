package io.cyxcloud.placement.object.core;

import static io.cyxcloud.placement.object.core.ObjectDecider.rejected;

import io.cyxcloud.events.object.ObjectCommand.ChangeClone;
import io.cyxcloud.events.object.ObjectCommand.CreateClone;
import io.cyxcloud.events.object.ObjectEvent;
import io.cyxcloud.events.object.ObjectEvent.CloneChanged;
import io.cyxcloud.events.value.BucketId;
import io.cyxcloud.events.value.Clone;
import io.cyxcloud.events.value.CloneState;
import io.cyxcloud.placement.api.query.ObjectReply;
import io.cyxcloud.placement.api.query.ObjectReply.ObjectAccepted;
import io.cyxcloud.placement.api.query.Rejection;
import io.cyxcloud.placement.row.ClonesRow;
import io.cyxcloud.placement.runtime.core.Decision;
import java.time.Instant;

/**
 * Decides the life cycle of snapshots and forks in one partition.
 *
 * <p>Each partition pauses the source's writes from its cut until the creator has heard from all of
 * them. The cuts together are therefore the bucket's state at one instant, whatever the brokers'
 * clocks say.
 */
public final class CloneDecider {
    /** All clones of a bucket are one row, which each of its writes consults. */
    public static final int CLONES_MAX = 500;

    /** A read may consult every ancestor of a fork. */
    public static final int DEPTH_MAX = 16;

    /** Writes resume after this even if the creator has died. */
    public static final long PAUSE_MS_MAX = 5_000;

    private CloneDecider() {}

    /** Returns whether the source's writes must wait at a log time in Unix ms. */
    public static boolean isPaused(ClonesRow row, long logMs) {
        return !row.clones().isEmpty()
                && row.clones().stream().anyMatch(clone -> pauses(clone, logMs));
    }

    private static boolean pauses(Clone clone, long logMs) {
        return clone.state() == CloneState.CUTTING
                && Math.abs(logMs - clone.createdMs()) <= PAUSE_MS_MAX;
    }

    /**
     * Decides the creation of a clone.
     *
     * @param depth the number of the source's ancestors
     */
    public static Decision<ObjectEvent, ObjectReply> create(
            ClonesRow row, int depth, CreateClone command, long logMs) {
        BucketId source = command.bucket();
        if (source.isSnapshot()
                || command.id().family() != source.family()
                || command.id().equals(source)) {
            return rejected(
                    Rejection.INVALID_ARGUMENT, "the id does not belong to a clone of the bucket");
        }
        if (row.find(command.id()) != null) {
            return Decision.reply(new ObjectAccepted());
        }
        if (row.clones().size() >= CLONES_MAX) {
            return rejected(
                    Rejection.INVALID_ARGUMENT,
                    "the bucket has " + CLONES_MAX + " snapshots and forks; delete some first");
        }
        if (depth >= DEPTH_MAX && !command.id().isSnapshot()) {
            return rejected(
                    Rejection.INVALID_ARGUMENT,
                    "forks can be nested " + DEPTH_MAX + " deep; copy the bucket instead");
        }
        if (command.snapshot() == null) {
            return changed(
                    new Clone(
                            command.id(),
                            source,
                            command.name(),
                            row.lastSequence() + 1,
                            logMs,
                            CloneState.CUTTING,
                            0));
        }
        Clone snapshot = row.find(command.snapshot());
        return snapshot == null
                        || !snapshot.id().isSnapshot()
                        || snapshot.state() == CloneState.DROPPED
                ? gone()
                : changed(
                        new Clone(
                                command.id(),
                                source,
                                command.name(),
                                snapshot.sequence(),
                                logMs,
                                CloneState.CUT,
                                0));
    }

    /**
     * Decides a step. Each can be repeated.
     *
     * @param expiryMs the time by which locks end, Unix ms
     */
    public static Decision<ObjectEvent, ObjectReply> change(
            ClonesRow row, ChangeClone command, long logMs, long expiryMs) {
        Decision<ObjectEvent, ObjectReply> unchanged = Decision.reply(new ObjectAccepted());
        Clone clone = row.find(command.id());
        if (clone == null || clone.state() == CloneState.DROPPED) {
            return switch (command.step()) {
                case ABORT, DROP, SWEEP -> unchanged;
                case RESUME, CONFIRM, LOCK -> gone();
            };
        }
        return switch (command.step()) {
            case RESUME ->
                    clone.state() != CloneState.CUTTING
                            ? unchanged
                            : pauses(clone, logMs)
                                    ? changed(clone.withState(CloneState.CUT))
                                    : rejected(
                                            Rejection.LEASE_EXPIRED,
                                            "the partitions did not respond in time; try again");
            case CONFIRM ->
                    isNameTaken(row, clone)
                            ? rejected(
                                    Rejection.BUCKET_EXISTS,
                                    "the snapshot " + clone.name() + " already exists")
                            : changed(confirmed(clone, command.lockedUntilMs()));
            case LOCK ->
                    command.lockedUntilMs() < clone.lockedUntilMs()
                            ? locked(clone)
                            : changed(clone.withLock(command.lockedUntilMs()));
            case ABORT ->
                    clone.state() == CloneState.READY
                            ? rejected(Rejection.PRECONDITION_FAILED, "the clone is ready")
                            : changed(clone.withState(CloneState.DROPPED));
            case DROP ->
                    clone.lockedUntilMs() > expiryMs
                            ? locked(clone)
                            : changed(clone.withState(CloneState.DROPPED));
            case SWEEP -> unchanged;
        };
    }

    /** A repeated confirmation must not shorten the lock. */
    private static Clone confirmed(Clone clone, long lockedUntilMs) {
        return clone.withState(CloneState.READY)
                .withLock(Math.max(clone.lockedUntilMs(), lockedUntilMs));
    }

    private static boolean isNameTaken(ClonesRow row, Clone clone) {
        return clone.id().isSnapshot()
                && row.clones().stream()
                        .anyMatch(other ->
                                other.id().isSnapshot()
                                        && other.state() == CloneState.READY
                                        && other.name().equals(clone.name())
                                        && !other.id().equals(clone.id()));
    }

    /** Returns the rejection of a change that a snapshot's lock forbids. */
    public static Decision<ObjectEvent, ObjectReply> locked(Clone clone) {
        return rejected(
                Rejection.OBJECT_LOCKED,
                "the snapshot %s is locked until %s"
                        .formatted(clone.name(), Instant.ofEpochMilli(clone.lockedUntilMs())));
    }

    private static Decision<ObjectEvent, ObjectReply> changed(Clone clone) {
        return Decision.of(new ObjectAccepted(), new CloneChanged(clone.source(), clone));
    }

    private static Decision<ObjectEvent, ObjectReply> gone() {
        return rejected(Rejection.NO_SUCH_BUCKET, "the snapshot or fork was deleted");
    }
}
