package io.cyxcloud.placement.object;

import io.cyxcloud.events.bucket.LifecycleRule;
import io.cyxcloud.events.codec.AvroCodec;
import io.cyxcloud.events.object.ObjectBody;
import io.cyxcloud.events.object.ObjectBody.Inline;
import io.cyxcloud.events.object.ObjectBody.Packed;
import io.cyxcloud.events.object.ObjectBody.Streamed;
import io.cyxcloud.events.object.ObjectCommand.CommitObject;
import io.cyxcloud.events.object.ObjectCommand.DeleteObject;
import io.cyxcloud.events.object.ObjectCommand.EraseObject;
import io.cyxcloud.events.object.ObjectCommand.ExpireVersion;
import io.cyxcloud.events.object.ObjectCommand.ForKey;
import io.cyxcloud.events.object.ObjectCommand.ForVersion;
import io.cyxcloud.events.state.MarkerRow;
import io.cyxcloud.events.state.ObjectRow;
import io.cyxcloud.events.state.VersionRow;
import io.cyxcloud.events.value.BucketId;
import io.cyxcloud.events.value.VersionId;
import io.cyxcloud.events.value.VersionName;
import io.cyxcloud.events.value.VersionName.ExactVersion;
import io.cyxcloud.events.value.VersionName.NullVersion;
import io.cyxcloud.placement.object.core.ErasureDecider;
import io.cyxcloud.placement.object.core.KeyHistory;
import io.cyxcloud.placement.object.core.ObjectState;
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
import java.util.TreeMap;
import java.util.stream.Stream;
import org.apache.kafka.common.utils.Bytes;
import org.jspecify.annotations.Nullable;

/**
 * Stores the object versions of one partition in {@link Rows}. Inline bytes are stored separately
 * under the version's sequence, so a row can move between tables without them.
 */
public final class VersionTables {
    static final AvroCodec<ObjectRow> OBJECT = AvroCodec.strict(ObjectRow.class);
    static final AvroCodec<VersionRow> VERSION = AvroCodec.strict(VersionRow.class);

    private static final int NEWEST_LOADED = 2;

    private final Rows rows;
    private final HistoryTables history;

    VersionTables(Rows rows) {
        this.rows = rows;
        this.history = new HistoryTables(rows);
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

    /** Loads the noncurrent versions that the command can affect; see {@link ObjectState}. */
    SortedMap<Long, VersionRow> noncurrentFor(ForKey command, @Nullable ObjectRow current) {
        BucketId bucket = command.bucket();
        String key = command.key();
        if (command instanceof EraseObject) {
            return ObjectState.newestFirst(newest(bucket, key, ErasureDecider.ROWS_MAX + 1));
        }
        VersionName named = command instanceof ForVersion forVersion ? forVersion.version() : null;
        List<VersionRow> found = new ArrayList<>();
        nullSequence(bucket, key).map(at -> noncurrent(bucket, key, at)).ifPresent(found::add);
        if (named instanceof ExactVersion exact) {
            Optional.ofNullable(noncurrent(bucket, key, exact.sequence())).ifPresent(found::add);
        }
        boolean mayDelete = command instanceof DeleteObject || command instanceof ExpireVersion;
        if (current == null || (mayDelete && named != null)) {
            found.addAll(newest(bucket, key, NEWEST_LOADED));
        }
        if (command instanceof ExpireVersion && named != null) {
            found.addAll(newerThan(bucket, key, named));
        }
        return ObjectState.newestFirst(found);
    }

    /** Loads the part of the key's history that the command needs. */
    KeyHistory historyFor(ForKey command) {
        BucketId bucket = command.bucket();
        String key = command.key();
        if (command instanceof EraseObject) {
            int rowsMax = ErasureDecider.ROWS_MAX + 1;
            return new KeyHistory(history.rows(bucket, key, rowsMax), Set.of(), 0);
        }
        return command instanceof CommitObject commit && commit.restoredFromMs() > 0
                ? new KeyHistory(List.of(), Set.of(), history.erasedMs(bucket, key))
                : KeyHistory.UNKNOWN;
    }

    /**
     * Returns the versions directly newer than the named one, one more than a lifecycle rule can
     * retain.
     */
    private List<VersionRow> newerThan(BucketId bucket, String key, VersionName named) {
        Optional<Long> sequence =
                switch (named) {
                    case ExactVersion exact -> Optional.of(exact.sequence());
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
                    case ExactVersion(long sequence, VersionId _) ->
                            current != null && current.sequence() == sequence
                                    ? current
                                    : noncurrent(bucket, key, sequence);
                };
        if (found == null
                || (name instanceof ExactVersion exact && !exact.id().equals(found.id()))) {
            return null;
        }
        // A row and its inline bytes are written, and read, in two steps.
        return switch (found) {
            case ObjectRow row -> withBytes(bucket, key, row);
            case MarkerRow marker -> marker;
        };
    }

    /** Returns the row with its inline bytes loaded, if it has an inline body. */
    ObjectRow withBytes(BucketId bucket, String key, ObjectRow row) {
        return switch (row.version().body()) {
            case Streamed _, Packed _ -> row;
            case Inline inline when inline.ciphertext().size() > 0 -> row;
            case Inline inline -> {
                byte[] ciphertext = rows.findBytes(ObjectKeys.inline(bucket, key, row.sequence()));
                if (ciphertext == null) {
                    throw new IllegalStateException("the inline bytes of " + key + " are missing");
                }
                yield row.withVersion(row.version().withBody(with(inline, ciphertext)));
            }
        };
    }

    /** Returns the object that was current at a log time in Unix ms, including inline bytes. */
    @Nullable ObjectRow findAsOf(BucketId bucket, String key, long timeMs) {
        ObjectRow current = current(bucket, key);
        if (current != null && current.sinceMs() <= timeMs) {
            return withBytes(bucket, key, current);
        }
        ObjectRow past = history.find(bucket, key, timeMs);
        if (past == null || !(past.version().body() instanceof Inline inline)) {
            return past;
        }
        byte[] ciphertext = history.bytes(bucket, key, past.id());
        return ciphertext == null // The version still exists as a noncurrent version.
                ? withBytes(bucket, key, past)
                : past.withVersion(past.version().withBody(with(inline, ciphertext)));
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
                .map(row -> row.version().tags())
                .filter(tags -> !tags.equals(past.version().tags()))
                .distinct()
                .toList();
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
        Set<VersionId> erased = after.history().erased();
        if (!erased.isEmpty()) {
            history.erase(bucket, key, erased, after.history().erasedMs());
        }
        if (!Objects.equals(before.row(), after.row())) {
            Bytes current = ObjectKeys.object(bucket, key);
            if (before.row() != null && !erased.contains(before.row().id())) {
                history.archive(bucket, key, before.row(), at);
            }
            if (after.row() == null) {
                rows.drop(current);
            } else {
                rows.put(OBJECT, current, withoutBytes(after.row()).withSince(at.timeMs()));
            }
        }
        if (before.versions().equals(after.versions())) {
            return;
        }
        if (!before.noncurrent().equals(after.noncurrent())) {
            storeNoncurrent(bucket, key, before.noncurrent(), after.noncurrent());
            storeNullVersion(bucket, key, before.noncurrent(), after.noncurrent());
        }
        storeBytes(bucket, key, before, after, at);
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

    private void storeBytes(
            BucketId bucket,
            String key,
            ObjectState before,
            ObjectState after,
            CommandTimestamp at) {
        Map<Long, ObjectRow> previous = inlines(before);
        Map<Long, ObjectRow> updated = inlines(after);
        previous.forEach((sequence, row) -> {
            ObjectRow successor = updated.get(sequence);
            if (successor == null || !successor.id().equals(row.id())) {
                Bytes inlineKey = ObjectKeys.inline(bucket, key, sequence);
                byte[] ciphertext = rows.findBytes(inlineKey);
                if (ciphertext != null && !after.history().erased().contains(row.id())) {
                    history.archiveInlineBytes(bucket, key, row.id(), ciphertext, at);
                }
                if (successor == null) {
                    rows.drop(inlineKey);
                }
            }
        });
        updated.forEach((sequence, row) -> {
            if (row.version().body() instanceof Inline inline && inline.ciphertext().size() > 0) {
                // Empty bytes mean that the row was loaded from the store.
                rows.putBytes(
                        ObjectKeys.inline(bucket, key, sequence), inline.ciphertext().toArray());
            }
        });
    }

    /** Returns the newest {@code count} noncurrent versions and delete markers. */
    List<VersionRow> newest(BucketId bucket, String key, int count) {
        Bytes prefix = ObjectKeys.versionsOfKey(bucket, key);
        List<VersionRow> found = new ArrayList<>(count);
        rows.scan(
                prefix,
                StoreKeys.after(prefix),
                (_, row) -> {
                    found.add(VERSION.decode(row));
                    return found.size() < count;
                });
        return found;
    }

    private static Optional<Long> nullSequence(SortedMap<Long, VersionRow> noncurrent) {
        return noncurrent.values().stream()
                .filter(VersionRow::nullVersion)
                .map(VersionRow::sequence)
                .findFirst();
    }

    private static Map<Long, ObjectRow> inlines(ObjectState state) {
        Map<Long, ObjectRow> inlines = new TreeMap<>();
        for (VersionRow version : state.versions()) {
            if (version instanceof ObjectRow row && row.version().body() instanceof Inline) {
                inlines.put(row.sequence(), row);
            }
        }
        return inlines;
    }

    private static VersionRow withoutBytes(VersionRow version) {
        return switch (version) {
            case ObjectRow row -> withoutBytes(row);
            case MarkerRow marker -> marker;
        };
    }

    private static ObjectRow withoutBytes(ObjectRow row) {
        ObjectBody body = row.version().body();
        return switch (body) {
            case Streamed _, Packed _ -> row;
            case Inline inline ->
                    row.withVersion(row.version().withBody(with(inline, new byte[0])));
        };
    }

    private static Inline with(Inline inline, byte[] ciphertext) {
        return new Inline(
                inline.key(),
                io.cyxcloud.events.value.Bytes.copyOf(ciphertext),
                inline.lengthBytes());
    }
}
