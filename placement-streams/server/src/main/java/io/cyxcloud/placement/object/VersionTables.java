package io.cyxcloud.placement.object;

import io.cyxcloud.events.bucket.LifecycleRule;
import io.cyxcloud.events.codec.AvroCodec;
import io.cyxcloud.events.object.Annotation;
import io.cyxcloud.events.object.ObjectBody.Streamed;
import io.cyxcloud.events.object.ObjectCommand.CommitObject;
import io.cyxcloud.events.object.ObjectCommand.CompleteUpload;
import io.cyxcloud.events.object.ObjectCommand.DeleteObject;
import io.cyxcloud.events.object.ObjectCommand.ExpireVersion;
import io.cyxcloud.events.object.ObjectCommand.ForKey;
import io.cyxcloud.events.object.ObjectCommand.ForVersion;
import io.cyxcloud.events.object.ObjectCommand.PurgeObject;
import io.cyxcloud.events.object.ObjectCommand.RecordReplication;
import io.cyxcloud.events.object.ObjectCommand.RelocateData;
import io.cyxcloud.events.object.ObjectVersion;
import io.cyxcloud.events.object.ReplicaOrigin;
import io.cyxcloud.events.value.BucketId;
import io.cyxcloud.events.value.ReplicationState;
import io.cyxcloud.events.value.VersionId;
import io.cyxcloud.events.value.VersionName;
import io.cyxcloud.events.value.VersionName.ExactVersion;
import io.cyxcloud.events.value.VersionName.NullVersion;
import io.cyxcloud.placement.api.query.StoredVersion;
import io.cyxcloud.placement.api.row.MarkerRow;
import io.cyxcloud.placement.api.row.ObjectRow;
import io.cyxcloud.placement.api.row.VersionRow;
import io.cyxcloud.placement.object.core.KeyHistory;
import io.cyxcloud.placement.object.core.ObjectState;
import io.cyxcloud.placement.object.core.PurgeDecider;
import io.cyxcloud.placement.object.core.ReplicationDecider;
import io.cyxcloud.placement.row.RemovedRow;
import io.cyxcloud.placement.store.Rows;
import io.cyxcloud.placement.store.StoreKeys;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.stream.Stream;
import org.apache.kafka.common.utils.Bytes;
import org.jspecify.annotations.Nullable;

/**
 * Stores the object versions of one partition in {@link Rows}. Inline bytes are stored separately
 * in {@link BodyTables}, so a row can move between tables without them.
 */
public final class VersionTables {
    static final AvroCodec<ObjectRow> OBJECT = AvroCodec.strict(ObjectRow.class);
    static final AvroCodec<VersionRow> VERSION = AvroCodec.strict(VersionRow.class);

    private static final int NEWEST_LOADED = 2;

    private final Rows rows;
    private final HistoryTables history;
    private final BodyTables bodies;
    private final UploadIndexes uploadIndexes;
    private final AnnotationTables annotations;
    private final DeletionTables deletions;

    VersionTables(Rows rows) {
        this.rows = rows;
        this.history = new HistoryTables(rows);
        this.bodies = new BodyTables(rows, history);
        this.uploadIndexes = new UploadIndexes(rows);
        this.annotations = new AnnotationTables(rows, bodies, history);
        this.deletions = new DeletionTables(rows, history);
    }

    DeletionTables deletions() {
        return deletions;
    }

    AnnotationTables annotations() {
        return annotations;
    }

    public HistoryTables history() {
        return history;
    }

    /**
     * Returns the current version without inline bytes, or null if there is none or it is a delete
     * marker.
     */
    @Nullable ObjectRow current(BucketId bucket, String key) {
        return rows.find(OBJECT, ObjectKeys.object(bucket, key));
    }

    /** Returns a noncurrent version or a delete marker, without inline bytes. */
    @Nullable VersionRow noncurrent(BucketId bucket, String key, long sequence) {
        return rows.find(VERSION, ObjectKeys.version(bucket, key, sequence));
    }

    /** Returns whether a version exists at a position. */
    boolean exists(BucketId bucket, String key, ExactVersion position) {
        return Stream.concat(
                        Stream.ofNullable(current(bucket, key)),
                        Stream.ofNullable(noncurrent(bucket, key, position.sequence())))
                .anyMatch(row -> row.hasName(position));
    }

    /** Loads the noncurrent versions that the command can affect; see {@link ObjectState}. */
    SortedMap<Long, VersionRow> noncurrentFor(ForKey command, @Nullable ObjectRow current) {
        BucketId bucket = command.bucket();
        String key = command.key();
        if (command instanceof PurgeObject) {
            return ObjectState.newestFirst(newest(bucket, key, PurgeDecider.ROWS_MAX + 1));
        }
        VersionName named = command instanceof ForVersion forVersion ? forVersion.version() : null;
        List<VersionRow> found = new ArrayList<>();
        ReplicaOrigin origin = ReplicationDecider.originOf(command);
        if (origin != null) {
            named = origin.name();
            Optional.ofNullable(noncurrent(bucket, key, origin.sequence())).ifPresent(found::add);
        }
        nullSequence(bucket, key).map(at -> noncurrent(bucket, key, at)).ifPresent(found::add);
        if (named instanceof ExactVersion exact) {
            Optional.ofNullable(noncurrent(bucket, key, sequence(bucket, key, exact)))
                    .ifPresent(found::add);
        }
        if (command instanceof CompleteUpload complete) { // It may be a retry.
            long sequence = sequence(bucket, key, ExactVersion.ofUpload(complete.version()));
            Optional.ofNullable(noncurrent(bucket, key, sequence)).ifPresent(found::add);
        }
        boolean mayDelete = command instanceof DeleteObject || command instanceof ExpireVersion;
        if (current == null || (mayDelete && named != null)) {
            found.addAll(newest(bucket, key, NEWEST_LOADED));
        }
        boolean followsRules =
                command instanceof ExpireVersion
                        || (command instanceof RelocateData relocate
                                && relocate.storageClass() != null);
        if (followsRules && named != null) {
            found.addAll(newerThan(bucket, key, named));
        }
        return ObjectState.newestFirst(found);
    }

    /** Loads the part of the key's history that the command needs. */
    KeyHistory historyFor(ForKey command, @Nullable ObjectRow current) {
        BucketId bucket = command.bucket();
        String key = command.key();
        if (command instanceof PurgeObject purge) {
            int rowsMax = PurgeDecider.ROWS_MAX + 1;
            List<ObjectRow> past = history.rows(bucket, key, rowsMax);
            Stream<ObjectRow> deleted =
                    deletions
                            .namedBy(purge)
                            .filter(row ->
                                    past.stream().noneMatch(one -> one.id().equals(row.id())));
            return new KeyHistory(
                    Stream.concat(past.stream(), deleted).toList(),
                    Set.of(),
                    0,
                    bodies.removed(bucket, key, rowsMax),
                    bodies.formerPacks(bucket, key, rowsMax),
                    DiscardedStreams.load(rows, bucket, key, PurgeDecider.DISCARDED_MAX + 1));
        }
        if (command instanceof RelocateData relocate) {
            ExactVersion moved = relocate.version();
            boolean isCurrent =
                    current != null && current.hasName(moved) && current.id().equals(moved.id());
            RemovedRow removed = isCurrent ? null : bodies.removed(bucket, key, moved.id());
            return removed == null
                    ? KeyHistory.UNKNOWN
                    : new KeyHistory(
                            List.of(), Set.of(), 0, List.of(removed), List.of(), List.of());
        }
        boolean isRestore = command instanceof CommitObject commit && commit.restoredFromMs() > 0;
        return isRestore || ReplicationDecider.importOf(command) != null
                ? new KeyHistory(List.of(), Set.of(), history.purgedMs(bucket, key))
                : KeyHistory.UNKNOWN;
    }

    /**
     * Returns the versions directly newer than the named one, one more than a lifecycle rule can
     * retain.
     */
    private List<VersionRow> newerThan(BucketId bucket, String key, VersionName named) {
        Optional<Long> sequence =
                switch (named) {
                    case ExactVersion exact -> Optional.of(sequence(bucket, key, exact));
                    case NullVersion _ -> nullSequence(bucket, key);
                };
        List<VersionRow> newer = new ArrayList<>();
        sequence.ifPresent(at ->
                rows.scanBackward(
                        ObjectKeys.versionsOfKey(bucket, key),
                        ObjectKeys.version(bucket, key, at),
                        (_, row) -> {
                            newer.add(VERSION.decode(row));
                            return newer.size() <= LifecycleRule.NEWER_NONCURRENT_MAX;
                        }));
        return newer;
    }

    /** Returns the current version, which may be a delete marker. */
    @Nullable VersionRow newest(BucketId bucket, String key) {
        ObjectRow current = current(bucket, key);
        if (current != null) {
            return current;
        }
        List<VersionRow> first = newest(bucket, key, 1);
        return first.isEmpty() ? null : first.getFirst();
    }

    /**
     * Returns the named version, or the current one if {@code name} is null, including inline
     * bytes.
     */
    @Nullable VersionRow find(BucketId bucket, String key, @Nullable VersionName name) {
        ObjectRow current = current(bucket, key);
        VersionRow found =
                switch (name) {
                    case null -> current != null ? current : newest(bucket, key);
                    case NullVersion _ ->
                            current != null && current.nullVersion()
                                    ? current
                                    : nullSequence(bucket, key)
                                            .map(at -> noncurrent(bucket, key, at))
                                            .orElse(null);
                    case ExactVersion exact ->
                            current != null && current.hasName(exact)
                                    ? current
                                    : noncurrent(bucket, key, sequence(bucket, key, exact));
                };
        if (found == null || (name != null && !found.hasName(name))) {
            return null;
        }
        // A row and its inline bytes are written, and read, in two steps.
        return switch (found) {
            case ObjectRow row -> bodies.withBytes(bucket, key, row);
            case MarkerRow marker -> marker;
        };
    }

    /** Returns the existing object or annotation text, including inline bytes, or null. */
    @Nullable ObjectRow findInline(ObjectKeys.InlineOwner owner) {
        BucketId bucket = owner.bucket();
        String key = owner.key();
        long sequence = owner.sequence();
        if (owner.annotation() != null) {
            return annotations.text(bucket, key, owner.annotation());
        }
        ObjectRow current = current(bucket, key);
        VersionRow found =
                current != null && current.sequence() == sequence
                        ? current
                        : noncurrent(bucket, key, sequence);
        return found instanceof ObjectRow row ? bodies.withBytes(bucket, key, row) : null;
    }

    /**
     * Returns a version, existing or removed, with its current body including inline bytes. A
     * removed version is found only if its body is inline or packed, or it is the text of an
     * annotation.
     */
    @Nullable StoredVersion findStored(BucketId bucket, String key, ExactVersion version) {
        VersionRow existing =
                version.sequence() == Annotation.SEQUENCE
                        ? annotations.text(bucket, key, version.id())
                        : find(bucket, key, version);
        // An undeleted version has the name of its original, whose own row is still needed.
        if (existing instanceof ObjectRow row && row.id().equals(version.id())) {
            return new StoredVersion(bucket, key, row, 0);
        }
        RemovedRow removed = bodies.removed(bucket, key, version.id());
        return removed == null
                ? null
                : new StoredVersion(bucket, key, removed.row(), removed.removedMs());
    }

    /** Returns the object that was current at a log time in Unix ms, including inline bytes. */
    @Nullable ObjectRow findAsOf(BucketId bucket, String key, long timeMs) {
        ObjectRow current = current(bucket, key);
        if (current != null && current.sinceMs() <= timeMs) {
            return bodies.withBytes(bucket, key, current);
        }
        ObjectRow past = history.find(bucket, key, timeMs);
        return past == null ? null : withCurrentBody(bucket, key, past);
    }

    /** Returns a row of the history with the body that its version has now, or null. */
    @Nullable ObjectRow withCurrentBody(BucketId bucket, String key, ObjectRow past) {
        if (past.version().body() instanceof Streamed) {
            return past;
        }
        StoredVersion stored =
                findStored(bucket, key, new ExactVersion(past.sequence(), past.id()));
        // It is missing only if it has just expired, which the caller detects by the cutoff.
        if (stored == null) {
            return null;
        }
        ObjectVersion latest = stored.row().version();
        return past.withVersion(
                past.version()
                        .withBody(latest.body())
                        .withAttributes(
                                old -> old.withEncryption(latest.attributes().encryption())));
    }

    /** See {@link ObjectView#latestTags}. Sets equal to that of {@code past} are omitted. */
    List<Map<String, String>> latestTags(BucketId bucket, String key, ObjectRow past, long timeMs) {
        ObjectRow current = current(bucket, key);
        ObjectRow latest;
        if (current != null && current.id().equals(past.id())) {
            latest = current;
        } else if (noncurrent(bucket, key, past.sequence()) instanceof ObjectRow retained
                && retained.id().equals(past.id())) {
            latest = retained;
        } else {
            latest = history.lastState(bucket, key, past, timeMs);
        }
        return Stream.concat(Stream.of(latest), Stream.ofNullable(current))
                .map(row -> row.version().attributes().tags())
                .filter(tags -> !tags.equals(past.version().attributes().tags()))
                .distinct()
                .toList();
    }

    /** See {@link UploadIndexes#sequence}. */
    long sequence(BucketId bucket, String key, ExactVersion name) {
        return uploadIndexes.sequence(bucket, key, name);
    }

    /** Returns the sequence of the null version, if it is not the current object. */
    Optional<Long> nullSequence(BucketId bucket, String key) {
        byte[] at = rows.findBytes(ObjectKeys.nullVersion(bucket, key));
        return at == null ? Optional.empty() : Optional.of(ByteBuffer.wrap(at).getLong());
    }

    /** Writes the differences between the two states, and moves superseded rows to the history. */
    void store(ForKey command, ObjectState before, ObjectState after, CommandTimestamp at) {
        BucketId bucket = command.bucket();
        String key = command.key();
        Set<VersionId> purged = after.history().purged();
        if (!purged.isEmpty()) {
            history.purgeVersions(bucket, key, purged, after.history().purgedMs());
            if (command instanceof PurgeObject purge) {
                deletions.purge(purge, purged);
            }
        }
        if (command instanceof DeleteObject delete) {
            deletions.store(delete, before, after, at);
        }
        if (!Objects.equals(before.row(), after.row())) {
            Bytes current = ObjectKeys.object(bucket, key);
            // A relocated or rewrapped row keeps its time, so as-of reads and listings see no
            // change.
            boolean isInvisible =
                    command instanceof RelocateData
                            || command instanceof RecordReplication
                            || BodyTables.changesOnlyKeys(command);
            if (before.row() != null && !isInvisible && !purged.contains(before.row().id())) {
                history.archive(bucket, key, before.row(), at);
            }
            if (after.row() == null) {
                rows.drop(current);
            } else {
                ObjectRow row = BodyTables.withoutBytes(after.row());
                rows.put(OBJECT, current, isInvisible ? row : row.withSince(at.timeMs()));
            }
        }

        if (!before.noncurrent().equals(after.noncurrent())) {
            storeNoncurrent(bucket, key, before.noncurrent(), after.noncurrent());
            storeNullVersion(bucket, key, before.noncurrent(), after.noncurrent());
        }
        bodies.store(command, before, after, at);
        annotations.store(command, before, after, at);
    }

    private void storeNoncurrent(
            BucketId bucket,
            String key,
            SortedMap<Long, VersionRow> before,
            SortedMap<Long, VersionRow> after) {
        for (long sequence : before.keySet()) {
            if (!after.containsKey(sequence)) {
                rows.drop(ObjectKeys.version(bucket, key, sequence));
            }
        }
        after.forEach((sequence, row) -> {
            if (!row.equals(before.get(sequence))) {
                rows.put(VERSION, ObjectKeys.version(bucket, key, sequence), withoutBytes(row));
            }
        });
    }

    private void storeNullVersion(
            BucketId bucket,
            String key,
            SortedMap<Long, VersionRow> before,
            SortedMap<Long, VersionRow> after) {
        Optional<Long> previous = nullSequence(before);
        Optional<Long> updated = nullSequence(after);
        if (!previous.equals(updated)) {
            Bytes at = ObjectKeys.nullVersion(bucket, key);
            updated.ifPresentOrElse(
                    sequence ->
                            rows.putBytes(
                                    at, ByteBuffer.allocate(Long.BYTES).putLong(sequence).array()),
                    () -> rows.drop(at));
        }
    }

    /** Returns the newest {@code count} noncurrent versions and delete markers. */
    List<VersionRow> newest(BucketId bucket, String key, int count) {
        Bytes prefix = ObjectKeys.versionsOfKey(bucket, key);
        return rows.list(prefix, StoreKeys.after(prefix), count, (_, row) -> VERSION.decode(row));
    }

    /** Returns whether the newest noncurrent object is above a position, and was undeleted. */
    boolean hasUndeletedAbove(BucketId bucket, String key, long sequence) {
        boolean[] found = {false};
        Bytes prefix = ObjectKeys.versionsOfKey(bucket, key);
        rows.scan(
                prefix,
                StoreKeys.after(prefix),
                (_, bytes) -> {
                    VersionRow version = VERSION.decode(bytes);
                    boolean isAbove = version.sequence() > sequence;
                    found[0] =
                            isAbove
                                    && version instanceof ObjectRow row
                                    && ReplicationState.orNone(row.replication()).wasUndeleted();
                    return isAbove && version instanceof MarkerRow;
                });
        return found[0];
    }

    private static Optional<Long> nullSequence(SortedMap<Long, VersionRow> noncurrent) {
        return noncurrent.values().stream()
                .filter(VersionRow::nullVersion)
                .map(VersionRow::sequence)
                .findFirst();
    }

    private static VersionRow withoutBytes(VersionRow version) {
        return switch (version) {
            case ObjectRow row -> BodyTables.withoutBytes(row);
            case MarkerRow marker -> marker;
        };
    }
}
