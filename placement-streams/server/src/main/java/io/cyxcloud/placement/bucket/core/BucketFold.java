package io.cyxcloud.placement.bucket.core;

import io.cyxcloud.events.bucket.BucketEvent;
import io.cyxcloud.events.bucket.BucketEvent.BucketConfigured;
import io.cyxcloud.events.bucket.BucketEvent.BucketCreated;
import io.cyxcloud.events.bucket.BucketEvent.BucketDeleted;
import io.cyxcloud.events.bucket.BucketEvent.BucketDeletionCancelled;
import io.cyxcloud.events.bucket.BucketEvent.BucketDeletionStarted;
import io.cyxcloud.events.bucket.BucketEvent.BucketRulesAnnounced;
import io.cyxcloud.events.bucket.BucketEvent.BucketRulesChanged;
import io.cyxcloud.events.bucket.BucketEvent.BucketUndeleted;
import io.cyxcloud.events.bucket.BucketEvent.JobChanged;
import io.cyxcloud.events.bucket.BucketRules;
import io.cyxcloud.events.bucket.BucketVersioning;
import io.cyxcloud.events.value.CommandId;
import io.cyxcloud.placement.api.row.BucketRow;
import io.cyxcloud.placement.api.row.BucketState;
import io.cyxcloud.placement.api.row.BucketState.BucketActive;
import io.cyxcloud.placement.api.row.BucketState.BucketDeleting;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Folds bucket events into the row for the bucket's name. Configuration documents are stored in
 * separate rows.
 */
public final class BucketFold {
    /**
     * The rules of a bucket created with object lock. They must still be broadcast to the object
     * partitions.
     */
    private static final BucketRules LOCKED =
            new BucketRules(1, BucketVersioning.ENABLED, true, null);

    private BucketFold() {}

    /** Returns the row after the event, or empty if the bucket was deleted. */
    public static Optional<BucketRow> apply(@Nullable BucketRow row, BucketEvent event) {
        return switch (event) {
            case BucketCreated created ->
                    Optional.of(
                            new BucketRow(
                                    created.name(),
                                    created.bucket(),
                                    created.owner(),
                                    created.location(),
                                    created.atMs(),
                                    new BucketActive(),
                                    created.commandId(),
                                    created.objectLock() ? LOCKED : BucketRules.NONE,
                                    0,
                                    0));
            case BucketUndeleted undeleted ->
                    Optional.of(
                            new BucketRow(
                                    undeleted.name(),
                                    undeleted.bucket(),
                                    undeleted.owner(),
                                    undeleted.location(),
                                    undeleted.createdMs(),
                                    new BucketActive(),
                                    undeleted.commandId(),
                                    undeleted.rules(),
                                    0,
                                    undeleted.accessChangedMs()));
            case BucketDeletionStarted started ->
                    Optional.of(
                            with(
                                    requireRow(row, event),
                                    new BucketDeleting(started.deletion(), started.atMs()),
                                    started.commandId()));
            case BucketDeletionCancelled cancelled ->
                    Optional.of(
                            with(
                                    requireRow(row, event),
                                    new BucketActive(),
                                    cancelled.commandId()));
            case BucketDeleted _ -> Optional.empty();
            case JobChanged _ -> Optional.ofNullable(row);
            case BucketConfigured configured ->
                    Optional.of(configured(requireRow(row, event), configured));
            case BucketRulesChanged changed ->
                    Optional.of(
                            with(
                                    requireRow(row, event),
                                    changed.rules(),
                                    requireRow(row, event).announcedRevision(),
                                    changed.commandId()));
            case BucketRulesAnnounced announced ->
                    Optional.of(
                            with(
                                    requireRow(row, event),
                                    requireRow(row, event).rules(),
                                    announced.revision(),
                                    announced.commandId()));
        };
    }

    private static BucketRow requireRow(@Nullable BucketRow row, BucketEvent event) {
        if (row == null) {
            throw new IllegalStateException("event for a nonexistent bucket: " + event);
        }
        return row;
    }

    private static BucketRow configured(BucketRow row, BucketConfigured event) {
        return new BucketRow(
                row.name(),
                row.bucket(),
                row.owner(),
                row.location(),
                row.createdMs(),
                row.state(),
                event.commandId(),
                row.rules(),
                row.announcedRevision(),
                Math.max(
                        row.accessChangedMs(),
                        event.setting().controlsAccess() ? event.atMs() : 0));
    }

    private static BucketRow with(BucketRow row, BucketState state, CommandId command) {
        return new BucketRow(
                row.name(),
                row.bucket(),
                row.owner(),
                row.location(),
                row.createdMs(),
                state,
                command,
                row.rules(),
                row.announcedRevision(),
                row.accessChangedMs());
    }

    private static BucketRow with(
            BucketRow row, BucketRules rules, long announcedRevision, CommandId command) {
        return new BucketRow(
                row.name(),
                row.bucket(),
                row.owner(),
                row.location(),
                row.createdMs(),
                row.state(),
                command,
                rules,
                announcedRevision,
                row.accessChangedMs());
    }
}
