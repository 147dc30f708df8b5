package io.cyxcloud.placement.object.core;

import io.cyxcloud.events.object.ObjectCommand.SetObjectRetention;
import io.cyxcloud.events.value.EventHold;
import io.cyxcloud.events.value.LockMode;
import io.cyxcloud.events.value.Retention;
import io.cyxcloud.placement.api.query.ObjectReply.ObjectRejected;
import io.cyxcloud.placement.api.query.Rejection;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Decides a change to a version's retention. Unless governance is bypassed, the retain-until date
 * never moves back, and an event hold ends only when a request releases it.
 *
 * <p>Of the sender's clock and the log's, the earlier decides whether a retention has ended and the
 * later when a hold is released. One wrong clock therefore cannot shorten the protection.
 */
final class RetentionDecider {
    private final @Nullable Retention current;
    private final @Nullable Retention requested;
    private final boolean bypassGovernance;
    private final long nowMs;

    RetentionDecider(@Nullable Retention stored, SetObjectRetention command, long logMs) {
        boolean active = stored != null && stored.isActiveAt(Math.min(command.atMs(), logMs));
        this.current = active ? stored : null;
        this.requested = command.retention();
        this.bypassGovernance = command.bypassGovernance();
        this.nowMs = Math.max(command.atMs(), logMs);
    }

    Optional<ObjectRejected> rejection() {
        boolean held = current != null && current.eventHold() == EventHold.ON;
        if (requested != null
                && requested.eventHold() == EventHold.OFF
                && requested.untilMs() == 0
                && !held) {
            return WritePreconditions.reject(
                    Rejection.INVALID_ARGUMENT,
                    "A retain until date is required, because there is no event hold to release.");
        }
        if (current == null || (current.mode() == LockMode.GOVERNANCE && bypassGovernance)) {
            return Optional.empty();
        }
        return requested == null
                        || requested.mode() != current.mode()
                        || shortens(current, requested)
                ? WritePreconditions.reject(
                        Rejection.OBJECT_LOCKED, "the retention may not be shortened or weakened")
                : Optional.empty();
    }

    /** Returns the retention to store if there is no rejection; null to remove it. */
    @Nullable Retention result() {
        if (current == null || requested == null) {
            return requested;
        }
        if (shortens(current, requested)) {
            return requested.extendedTo(releaseEndMs(current, requested));
        }
        if (requested.eventHold() == EventHold.NONE) {
            // a tool that only extends dates must not release a hold
            return new Retention(
                    requested.mode(),
                    requested.untilMs(),
                    current.eventHold(),
                    current.holdDuration());
        }
        return requested.extendedTo(current.untilMsAt(nowMs));
    }

    /** Returns whether the request names a date that would end the retention earlier. */
    private boolean shortens(Retention before, Retention after) {
        return switch (after.eventHold()) {
            case NONE -> after.untilMs() < before.untilMsAt(nowMs);
            case ON, OFF ->
                    after.untilMs() != 0
                            && Math.max(after.untilMsAt(nowMs), releaseEndMs(before, after))
                                    < before.untilMs();
        };
    }

    /** Returns the release time plus the hold's duration, or 0 if no hold is released. */
    private long releaseEndMs(Retention before, Retention after) {
        return after.eventHold() == EventHold.OFF && before.holdDuration() != null
                ? before.holdDuration().endMs(nowMs)
                : 0;
    }
}
