package io.cyxcloud.placement.restore;

import io.cyxcloud.events.object.Annotation;
import io.cyxcloud.events.object.AttributePath;
import io.cyxcloud.events.object.ObjectAttributes;
import io.cyxcloud.events.object.ObjectCommand;
import io.cyxcloud.events.object.ObjectCommand.CommitObject;
import io.cyxcloud.events.object.ObjectCommand.DeleteObject;
import io.cyxcloud.events.object.ObjectIdentity;
import io.cyxcloud.events.object.ReplicaOrigin;
import io.cyxcloud.events.object.WriteCondition;
import io.cyxcloud.events.object.WriteMethod;
import io.cyxcloud.events.value.CommandId;
import io.cyxcloud.events.value.ReplicationState;
import io.cyxcloud.events.value.RequestOrigin;
import io.cyxcloud.events.value.VersionId;
import io.cyxcloud.events.value.VersionName;
import io.cyxcloud.placement.api.FoundVersion;
import io.cyxcloud.placement.api.Metadata;
import io.cyxcloud.placement.api.OutOfHistoryException;
import io.cyxcloud.placement.api.query.DeletedVersion;
import io.cyxcloud.placement.api.query.ListQuery;
import io.cyxcloud.placement.api.query.ObjectPage;
import io.cyxcloud.placement.api.query.ObjectReply;
import io.cyxcloud.placement.api.query.ObjectReply.ObjectRejected;
import io.cyxcloud.placement.api.query.Rejection;
import io.cyxcloud.placement.api.row.BucketRow;
import io.cyxcloud.placement.api.row.ObjectRow;
import io.cyxcloud.placement.api.row.VersionRow;
import io.cyxcloud.placement.restore.PointInTimeRestore.Batches;
import io.cyxcloud.placement.restore.PointInTimeRestore.Guard;
import io.cyxcloud.placement.restore.PointInTimeRestore.Quotas;
import io.cyxcloud.placement.restore.RestoreStep.Outcome;
import io.cyxcloud.placement.restore.core.KeyChange;
import io.cyxcloud.placement.restore.core.ListingDiff;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Brings back deleted keys: each is a {@link PointInTimeRestore} to the moment before its own
 * deletion. It only adds versions. A key that has an object is left alone, so it is idempotent.
 *
 * <p>It can also bring back the versions that were deleted by their ids. Like replicas, they get
 * their former ids, times and positions. The newest goes first, so that an old one is never
 * current. They may go above an older version, but never above an object that was written later.
 *
 * <p>Blocking and thread-safe. A dry run also works for a deleted bucket, but only names its keys.
 */
public final class Undeletion implements Restore {
    /**
     * The deletions to undo.
     *
     * @param sinceMs the log time of the earliest, Unix ms
     * @param untilMs that of the latest; it does not apply to versions
     * @param versions whether to bring back deleted versions. A key that has any gets only those
     */
    public record Scope(long sinceMs, long untilMs, boolean versions) {
        public static Scope since(long sinceMs, boolean versions) {
            return new Scope(sinceMs, Long.MAX_VALUE, versions);
        }
    }

    private static final String REPLACED =
            "another version has its id; read the key as of a time when this one was current";

    private final Metadata metadata;
    private final BucketRow bucket;
    private final boolean isBucketDeleted;
    private final Scope scope;
    private final List<Long> startMs;
    private final long historyWindowMs;
    private final RequestOrigin origin;
    private final Supplier<UUID> ids;
    private final Batches batches;

    /** Takes the arguments of a {@link PointInTimeRestore}, with a scope instead of a point. */
    public Undeletion(
            Metadata metadata,
            BucketRow bucket,
            Scope scope,
            List<Long> startMs,
            RequestOrigin origin,
            Supplier<UUID> ids,
            Batches batches) {
        this.metadata = metadata.pinnedTo(bucket);
        this.bucket = bucket;
        this.isBucketDeleted =
                metadata.bucket(bucket.name())
                        .filter(row -> row.bucket().equals(bucket.bucket()))
                        .isEmpty();
        this.scope = scope;
        this.startMs = List.copyOf(startMs);
        this.historyWindowMs = metadata.history().historyWindowMs();
        this.origin = origin;
        this.ids = ids;
        this.batches = batches;
    }

    @Override
    public ListingDiff changes(String prefix, String after, int changesMax) {
        var query = new ListQuery(bucket.bucket(), prefix, "", after, ListQuery.KEYS_MAX);
        ListingDiff page =
                ListingDiff.of(
                        metadata.listDeleted(query, scope.sinceMs(), scope.versions()),
                        ObjectPage.EMPTY,
                        changesMax);
        return new ListingDiff(
                page.changes().stream().filter(one -> deletedMs(one) <= scope.untilMs()).toList(),
                page.scannedCount(),
                page.next());
    }

    private static long deletedMs(KeyChange change) {
        return Objects.requireNonNull(change.before()).sinceMs();
    }

    @Override
    public List<RestoreStep> undo(List<KeyChange> changes, Guard guard, boolean dryRun) {
        if (isBucketDeleted && dryRun) {
            return changes.stream().map(one -> RestoreStep.of(one, Outcome.PLANNED, "")).toList();
        }
        return batches.run(
                dryRun,
                quotas ->
                        PointInTimeRestore.undoAll(
                                changes, one -> undoKey(one, guard, quotas, dryRun).stream()));
    }

    private List<RestoreStep> undoKey(
            KeyChange change, Guard guard, Quotas quotas, boolean dryRun) {
        DeletedVersion newest = scope.versions() ? below(change.key(), Long.MAX_VALUE) : null;
        if (newest != null) {
            return undoVersions(change, newest, guard, quotas, dryRun);
        }
        long timeMs = deletedMs(change) - 1;
        try {
            // A key that was listed only for its versions has no time.
            if (timeMs > 0) {
                var restore =
                        new PointInTimeRestore(
                                metadata,
                                bucket,
                                Point.at(timeMs),
                                timeMs + historyWindowMs,
                                startMs,
                                origin,
                                ids,
                                batches);
                String[] lost = {""};
                Guard noting =
                        (key, past, annotations, current) -> {
                            lost[0] = lostAttributes(past.row());
                            return guard.allows(key, past, annotations, current);
                        };
                RestoreStep step = restore.undoKey(change, noting, quotas, false, dryRun);
                return step == null
                        ? List.of()
                        : List.of(step.changes() ? step.withDetail(lost[0]) : step);
            }
        } catch (OutOfHistoryException _) {
            // The window has moved on since the listing.
        }
        return List.of(impossible(change, "its data has left the history window"));
    }

    /** Stops at a version that stays deleted, if the next one could become current instead. */
    private List<RestoreStep> undoVersions(
            KeyChange change, DeletedVersion newest, Guard guard, Quotas quotas, boolean dryRun) {
        List<RestoreStep> steps = new ArrayList<>();
        ObjectRow current = metadata.object(bucket.bucket(), change.key()).orElse(null);
        VersionName survivor =
                current != null && isSurvivor(change.key(), current, newest)
                        ? new VersionName.ExactVersion(current.sequence(), current.id())
                        : null;
        DeletedVersion next = newest;
        while (next != null) {
            VersionRow version = next.version();
            if (version == null) {
                steps.add(
                        impossible(change, "a purge of the key has removed its deleted versions"));
                break;
            }
            RestoreStep step = undoVersion(change, next, version, survivor, guard, quotas, dryRun);
            String lost = lostAttributes(next.row());
            next = below(change.key(), version.sequence());
            if (step != null) {
                boolean stops = !step.changes() && next != null && !step.detail().equals(REPLACED);
                String subject =
                        "version " + version.name().text() + (stops ? " and older ones" : "");
                String note = step.changes() ? lost : step.detail();
                steps.add(step.withDetail(note.isEmpty() ? subject : subject + ": " + note));
                next = stops ? null : next;
            }
        }
        return steps;
    }

    /**
     * Returns whether an object is current only because newer versions were deleted. Its position
     * does not tell: a later write gets a lower one if it is imported, or its clock is behind.
     */
    private boolean isSurvivor(String key, ObjectRow current, DeletedVersion newest) {
        if (ReplicationState.orNone(current.replication()).wasUndeleted()) {
            return true;
        }
        long uncoveredMs = 0;
        DeletedVersion next = newest;
        while (next != null) {
            VersionRow version = next.version();
            if (version == null || version.sequence() <= current.sequence()) {
                break;
            }
            uncoveredMs = Math.max(uncoveredMs, next.deletedMs());
            next = below(key, version.sequence());
        }
        try {
            ObjectRow then =
                    uncoveredMs == 0
                            ? null
                            : metadata.findAsOf(bucket.bucket(), key, uncoveredMs).row();
            return then != null && then.id().equals(current.id());
        } catch (OutOfHistoryException _) {
            return false;
        }
    }

    /** Names what an object had and a restore resets; empty if there is nothing. */
    private static String lostAttributes(@Nullable ObjectRow past) {
        ObjectAttributes had =
                past == null ? ObjectAttributes.DEFAULT : past.version().attributes();
        ObjectAttributes kept = AttributePath.RESTORE.carry(had, ObjectAttributes.DEFAULT);
        List<String> lost = new ArrayList<>();
        if (!Objects.equals(had.acl(), kept.acl())) {
            lost.add("grants");
        }
        if (had.hasLock() && !kept.hasLock()) {
            lost.add("locks");
        }
        return lost.isEmpty() ? "" : "without its " + String.join(" and ", lost);
    }

    /** Returns null if the version exists again. */
    private @Nullable RestoreStep undoVersion(
            KeyChange change,
            DeletedVersion deleted,
            VersionRow version,
            @Nullable VersionName survivor,
            Guard guard,
            Quotas quotas,
            boolean dryRun) {
        String key = change.key();
        FoundVersion named = metadata.find(bucket.bucket(), key, version.name());
        VersionRow existing = named.row() != null ? named.row() : named.marker();
        if (existing != null) {
            return existing.sequence() == version.sequence() ? null : impossible(change, REPLACED);
        }
        ObjectRow past = deleted.row();
        ObjectRow current = metadata.object(bucket.bucket(), key).orElse(null);
        List<Annotation> annotations =
                past == null
                        ? List.of()
                        : Point.at(deleted.deletedMs() - 1)
                                .annotations(metadata, bucket.bucket(), key, past)
                                .orElse(null);
        if (annotations == null) {
            return impossible(change, "its data has left the history window");
        }
        List<Map<String, String>> latestTags =
                current == null ? List.of() : List.of(current.version().attributes().tags());
        var found = new FoundVersion(past, deleted.marker(), true, null, 0, latestTags, null);
        if (!guard.allows(key, found, annotations, current)) {
            return impossible(change, "your policies do not allow it");
        }
        if (current != null
                && current.sequence() < version.sequence()
                && (survivor == null || !current.hasName(survivor))) {
            return impossible(change, ReplicaOrigin.HIDES_LATER_WRITE);
        }
        Optional<String> excess =
                past == null
                        ? Optional.empty()
                        : quotas.reserve(PointInTimeRestore.growth(past, annotations, null));
        if (excess.isPresent()) {
            return impossible(change, excess.get());
        }
        return dryRun
                ? RestoreStep.of(change, Outcome.PLANNED, "")
                : PointInTimeRestore.stepOf(
                        change, apply(key, deleted, version, survivor, annotations));
    }

    /** Sends the command. A packed version is looked up again if its copy lease has ended. */
    private ObjectReply apply(
            String key,
            DeletedVersion first,
            VersionRow version,
            @Nullable VersionName survivor,
            List<Annotation> annotations) {
        DeletedVersion deleted = first;
        for (int attempt = 1; ; attempt++) {
            ObjectReply reply =
                    metadata.execute(command(key, deleted, version, survivor, annotations));
            if (attempt == PointInTimeRestore.ATTEMPTS_MAX
                    || !(reply instanceof ObjectRejected rejected
                            && rejected.reason() == Rejection.LEASE_EXPIRED)) {
                return reply;
            }
            deleted = below(key, version.sequence() + 1);
            if (deleted == null
                    || deleted.row() == null
                    || !deleted.row().id().equals(version.id())) {
                return reply;
            }
        }
    }

    private ObjectCommand.ForKey command(
            String key,
            DeletedVersion deleted,
            VersionRow version,
            @Nullable VersionName survivor,
            List<Annotation> annotations) {
        var id = new CommandId(ids.get());
        var position =
                new WriteCondition.Imported(
                        survivor,
                        "",
                        null,
                        new ReplicaOrigin(version.sequence(), version.name(), true));
        ObjectRow past = deleted.row();
        if (past == null) {
            return new DeleteObject(
                    id,
                    bucket.bucket(),
                    key,
                    position,
                    version.modifiedMs(),
                    null,
                    false,
                    true,
                    origin);
        }
        long timeMs = deleted.deletedMs() - 1;
        long leaseEndMs = timeMs + historyWindowMs;
        return new CommitObject(
                id,
                bucket.bucket(),
                key,
                past.version()
                        .withIdentity(
                                new ObjectIdentity(new VersionId(id.value()), past.modifiedMs()))
                        .withBody(past.version().body().withLease(leaseEndMs)),
                position,
                WriteMethod.PUT,
                timeMs,
                annotations.stream()
                        .map(one -> one.withBody(one.body().withLease(leaseEndMs)))
                        .toList(),
                origin,
                deleted.copyLease());
    }

    private @Nullable DeletedVersion below(String key, long sequence) {
        return metadata.deletedVersion(bucket.bucket(), key, scope.sinceMs(), sequence)
                .orElse(null);
    }

    private static RestoreStep impossible(KeyChange change, String reason) {
        return RestoreStep.of(change, Outcome.IMPOSSIBLE, reason);
    }
}
