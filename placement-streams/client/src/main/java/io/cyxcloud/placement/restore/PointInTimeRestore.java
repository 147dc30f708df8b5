package io.cyxcloud.placement.restore;

import io.cyxcloud.events.bucket.BucketVersioning;
import io.cyxcloud.events.object.Annotation;
import io.cyxcloud.events.object.AttributePath;
import io.cyxcloud.events.object.ObjectAttributes;
import io.cyxcloud.events.object.ObjectCommand;
import io.cyxcloud.events.object.ObjectCommand.CommitObject;
import io.cyxcloud.events.object.ObjectCommand.DeleteObject;
import io.cyxcloud.events.object.ObjectCommand.RestoreFromSnapshot;
import io.cyxcloud.events.object.ObjectIdentity;
import io.cyxcloud.events.object.ObjectVersion;
import io.cyxcloud.events.object.WriteCondition;
import io.cyxcloud.events.object.WriteCondition.IfAbsent;
import io.cyxcloud.events.object.WriteCondition.IfEtag;
import io.cyxcloud.events.object.WriteMethod;
import io.cyxcloud.events.value.BucketId;
import io.cyxcloud.events.value.CommandId;
import io.cyxcloud.events.value.RequestOrigin;
import io.cyxcloud.events.value.VersionId;
import io.cyxcloud.events.value.VersionName.NullVersion;
import io.cyxcloud.placement.api.FoundVersion;
import io.cyxcloud.placement.api.Metadata;
import io.cyxcloud.placement.api.NoSuchBucketException;
import io.cyxcloud.placement.api.OutOfHistoryException;
import io.cyxcloud.placement.api.RetainedHistory;
import io.cyxcloud.placement.api.query.ListedObject;
import io.cyxcloud.placement.api.query.ObjectReply;
import io.cyxcloud.placement.api.query.ObjectReply.ObjectRejected;
import io.cyxcloud.placement.api.query.Rejection;
import io.cyxcloud.placement.api.query.StoredSize;
import io.cyxcloud.placement.api.row.BucketRow;
import io.cyxcloud.placement.api.row.ObjectRow;
import io.cyxcloud.placement.clone.Clones;
import io.cyxcloud.placement.restore.RestoreStep.Outcome;
import io.cyxcloud.placement.restore.core.KeyChange;
import io.cyxcloud.placement.restore.core.ListingDiff;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Restores a bucket to a {@link Point}, using ordinary commands. Deleted and overwritten objects
 * are committed again as new versions that reference the old data. Objects added since then are
 * deleted.
 *
 * <p>A key that has changed since the start is left alone, and each command is conditional, so
 * concurrent writers win. The restore is idempotent: another run continues an interrupted one and
 * finds nothing to do after a complete one.
 *
 * <p>Blocking and thread-safe. Methods fail as the reads of a point do. They throw {@link
 * NoSuchBucketException} once the bucket is deleted, even if its name is reused.
 */
public final class PointInTimeRestore implements Restore {
    /** The number of keys that are restored at the same time. */
    public static final int KEYS_IN_FLIGHT_MAX = 64;

    /** Only a stall, a trim or a purge step between a lookup and its command costs an attempt. */
    static final int ATTEMPTS_MAX = 3;

    /** Limits a restore to some of the changes. Called concurrently. */
    public interface Guard {
        /**
         * Returns whether a key may be set to a past state, or deleted if that has no row.
         *
         * @param current null if the key has no object
         */
        boolean allows(
                String key,
                FoundVersion past,
                List<Annotation> annotations,
                @Nullable ObjectRow current);
    }

    /** Admits the versions that a restore creates. Called concurrently. */
    public interface Quotas {
        /** Counts a write against the quotas, or returns why it would exceed one. */
        Optional<String> reserve(StoredSize additional);
    }

    /** Runs each batch of changes under the quotas. */
    public interface Batches {
        List<RestoreStep> run(boolean dryRun, Function<Quotas, List<RestoreStep>> batch);
    }

    private final Metadata metadata;
    private final BucketId bucket;
    private final String bucketName;
    private final Point point;
    private final List<Long> startMs;
    private final long leaseEndMs;
    private final RequestOrigin origin;
    private final Supplier<UUID> ids;
    private final Batches batches;

    /**
     * Prepares a restore.
     *
     * @param point a time or a snapshot
     * @param startMs the {@link RetainedHistory#endsMs} when the restore was requested
     * @param ids supplies new random ids
     * @throws OutOfHistoryException if the point is a time before the history window
     * @throws IllegalArgumentException if the bucket did not exist at that time
     */
    public PointInTimeRestore(
            Metadata metadata,
            BucketRow bucket,
            Point point,
            List<Long> startMs,
            RequestOrigin origin,
            Supplier<UUID> ids,
            Batches batches) {
        this(
                metadata.pinnedTo(bucket),
                bucket,
                point,
                point.snapshot() == null ? leaseEndMs(metadata, bucket, point.timeMs()) : 0,
                startMs,
                origin,
                ids,
                batches);
    }

    /** Takes metadata that is pinned to the bucket, and does not check the point. */
    PointInTimeRestore(
            Metadata metadata,
            BucketRow bucket,
            Point point,
            long leaseEndMs,
            List<Long> startMs,
            RequestOrigin origin,
            Supplier<UUID> ids,
            Batches batches) {
        this.metadata = metadata;
        this.bucket = bucket.bucket();
        this.bucketName = bucket.name();
        this.point = point;
        this.startMs = List.copyOf(startMs);
        this.leaseEndMs = leaseEndMs;
        this.origin = origin;
        this.ids = ids;
        this.batches = batches;
    }

    private static long leaseEndMs(Metadata metadata, BucketRow bucket, long timeMs) {
        if (timeMs < bucket.createdMs()) {
            throw new IllegalArgumentException(
                    "the bucket " + bucket.name() + " was created after the requested time");
        }
        RetainedHistory retained = metadata.history();
        if (timeMs < retained.fromMs()) {
            throw new OutOfHistoryException(retained.fromMs());
        }
        // A version that was current at timeMs cannot have been released before timeMs.
        return timeMs + retained.historyWindowMs();
    }

    /**
     * Returns a page of the changes since the point, for the keys that have a prefix and follow a
     * key.
     */
    @Override
    public ListingDiff changes(String prefix, String after, int changesMax) {
        return ListingDiff.of(
                point.list(metadata, bucket, prefix, after),
                Point.NOW.list(metadata, bucket, prefix, after),
                changesMax);
    }

    /**
     * Undoes changes, and returns the results in order. A key that turns out to be unchanged has
     * none.
     *
     * @param dryRun whether to only report the changes
     */
    @Override
    public List<RestoreStep> undo(List<KeyChange> changes, Guard guard, boolean dryRun) {
        boolean hasSnapshots =
                new Clones(metadata).of(bucket).stream().anyMatch(one -> one.id().isSnapshot());
        return batches.run(
                dryRun,
                quotas ->
                        undoAll(
                                changes,
                                change ->
                                        Stream.ofNullable(
                                                undoKey(
                                                        change,
                                                        guard,
                                                        quotas,
                                                        hasSnapshots,
                                                        dryRun))));
    }

    static List<RestoreStep> undoAll(
            List<KeyChange> changes, Function<KeyChange, Stream<RestoreStep>> undo) {
        return changes.stream()
                .gather(Gatherers.mapConcurrent(KEYS_IN_FLIGHT_MAX, undo))
                .flatMap(steps -> steps)
                .toList();
    }

    @Nullable RestoreStep undoKey(
            KeyChange change, Guard guard, Quotas quotas, boolean hasSnapshots, boolean dryRun) {
        String key = change.key();
        FoundVersion found = point.find(metadata, bucket, key);
        ObjectRow past = found.row();
        if (past != null && change.before() == null) {
            return impossible(change, "it existed at that time but was not listed");
        }
        List<Annotation> annotations =
                past == null
                        ? List.of()
                        : point.annotations(metadata, bucket, key, past).orElse(null);
        if (annotations == null || (past == null && change.before() != null)) {
            return impossible(change, "its earlier version is not in the history");
        }
        ListedObject listed = change.after();
        FoundVersion now = listed == null ? null : metadata.find(bucket, key, null);
        ObjectRow current = now == null ? null : now.row();
        if (past != null
                && current != null
                && isEquivalent(key, past.version(), annotations, current)) {
            return null;
        }
        if (!guard.allows(key, found, annotations, current)) {
            return impossible(change, "your policies do not allow it");
        }
        if (found.purgedMs() > 0) {
            return impossible(change, "its earlier versions may have been purged");
        }
        // The command's condition covers only the time since the current object was read.
        if ((listed != null && current == null) || metadata.hasChangedSince(bucket, key, startMs)) {
            return overtaken(change);
        }
        if (replacesOlderVersion(key, current)) {
            return impossible(change, RestoreStep.REPLACES_NULL_VERSION);
        }
        if (past != null) {
            boolean keepsCurrent = hasSnapshots || (now != null && now.versioned());
            Optional<String> excess =
                    quotas.reserve(growth(past, annotations, keepsCurrent ? null : current));
            if (excess.isPresent()) {
                return impossible(change, excess.get());
            }
        }
        return dryRun
                ? RestoreStep.of(change, Outcome.PLANNED, "")
                : apply(change, found, annotations, current == null ? null : current.revisionTag());
    }

    /**
     * While versioning is suspended, a write replaces the null version even if it is noncurrent.
     * The partition rejects that too. This check serves dry runs, and precedes the quotas.
     */
    private boolean replacesOlderVersion(String key, @Nullable ObjectRow current) {
        return (current == null || !current.nullVersion())
                && metadata.find(bucket, key, new NullVersion()).row() != null
                && metadata.bucket(bucketName)
                        .filter(row -> row.rules().versioning() == BucketVersioning.SUSPENDED)
                        .isPresent();
    }

    /**
     * Returns what a restored version adds to its bucket. The object that it replaces is deducted,
     * or a bucket that is more than half full could not be restored.
     */
    static StoredSize growth(
            ObjectRow past, List<Annotation> annotations, @Nullable ObjectRow replaced) {
        long sizeBytes =
                past.version().sizeBytes()
                        + annotations.stream().mapToLong(Annotation::sizeBytes).sum();
        return replaced == null
                ? new StoredSize(1, sizeBytes)
                : new StoredSize(0, sizeBytes - replaced.version().sizeBytes());
    }

    /** Returns whether the current object already has everything that a restore brings back. */
    private boolean isEquivalent(
            String key, ObjectVersion past, List<Annotation> annotations, ObjectRow current) {
        ObjectVersion version = current.version();
        ObjectAttributes now = version.attributes();
        return past.sizeBytes() == version.sizeBytes()
                && past.content().withBody(version.body()).equals(version.content())
                && AttributePath.RESTORE
                        .carry(past.attributes(), now)
                        .withAcl(now.acl())
                        .equals(now)
                && Point.NOW
                        .annotations(metadata, bucket, key, current)
                        .filter(all -> etags(all).equals(etags(annotations)))
                        .isPresent();
    }

    private static Map<String, String> etags(List<Annotation> annotations) {
        return annotations.stream().collect(Collectors.toMap(Annotation::name, Annotation::etag));
    }

    /**
     * The partition reads a snapshot's object itself. One from the history is part of the command.
     */
    private ObjectCommand.ForKey command(
            String key, FoundVersion found, List<Annotation> annotations, @Nullable String etag) {
        ObjectRow past = found.row();
        var id = new CommandId(ids.get());
        WriteCondition condition = etag == null ? new IfAbsent() : new IfEtag(etag);
        if (past == null) {
            return new DeleteObject(
                    id, bucket, key, condition, metadata.logMs(), null, false, true, origin);
        }
        if (point.snapshot() != null) {
            return new RestoreFromSnapshot(id, bucket, key, point.source(bucket), etag, origin);
        }
        var identity = new ObjectIdentity(new VersionId(id.value()), metadata.logMs());
        ObjectVersion version = past.version().withIdentity(identity);
        return new CommitObject(
                id,
                bucket,
                key,
                version.withBody(version.body().withLease(leaseEndMs)),
                condition,
                WriteMethod.PUT,
                point.timeMs(),
                annotations.stream()
                        .map(one -> one.withBody(one.body().withLease(leaseEndMs)))
                        .toList(),
                origin,
                found.copyLease());
    }

    /** Sends the command. A packed version is looked up again if its copy lease has ended. */
    private RestoreStep apply(
            KeyChange change,
            FoundVersion first,
            List<Annotation> annotations,
            @Nullable String etag) {
        FoundVersion found = first;
        for (int attempt = 1; ; attempt++) {
            ObjectReply reply = metadata.execute(command(change.key(), found, annotations, etag));
            if (attempt == ATTEMPTS_MAX
                    || found.copyLease() == null
                    || !(reply instanceof ObjectRejected rejected
                            && rejected.reason() == Rejection.LEASE_EXPIRED)) {
                return stepOf(change, reply);
            }
            try {
                found = point.find(metadata, bucket, change.key());
            } catch (OutOfHistoryException e) {
                return stepOf(change, reply);
            }
            if (found.row() == null) {
                return stepOf(change, reply);
            }
        }
    }

    static RestoreStep stepOf(KeyChange change, ObjectReply reply) {
        if (!(reply instanceof ObjectRejected rejected)) {
            return RestoreStep.of(change, Outcome.MADE, "");
        }
        return switch (rejected.reason()) {
            case NO_SUCH_BUCKET -> throw new NoSuchBucketException(rejected.detail());
            case PRECONDITION_FAILED, NO_SUCH_KEY -> overtaken(change);
            case LEASE_EXPIRED -> impossible(change, "its data has left the history window");
            default ->
                    impossible(
                            change,
                            rejected.detail().isEmpty()
                                    ? rejected.reason().name()
                                    : rejected.detail());
        };
    }

    private static RestoreStep overtaken(KeyChange change) {
        return RestoreStep.of(change, Outcome.OVERTAKEN, "it was modified concurrently");
    }

    private static RestoreStep impossible(KeyChange change, String reason) {
        return RestoreStep.of(change, Outcome.IMPOSSIBLE, reason);
    }
}
