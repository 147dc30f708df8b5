package io.cyxcloud.placement.object;

import io.cyxcloud.events.codec.AvroCodec;
import io.cyxcloud.events.object.Annotation;
import io.cyxcloud.events.object.ObjectBody.Inline;
import io.cyxcloud.events.object.ObjectCommand.DeleteAnnotation;
import io.cyxcloud.events.object.ObjectCommand.ForKey;
import io.cyxcloud.events.object.ObjectCommand.ForVersion;
import io.cyxcloud.events.object.ObjectCommand.PurgeObject;
import io.cyxcloud.events.object.ObjectCommand.PutAnnotation;
import io.cyxcloud.events.object.ObjectCommand.RelocateData;
import io.cyxcloud.events.object.ObjectCommand.RewrapKeys;
import io.cyxcloud.events.object.ObjectCommand.UpdateEncryption;
import io.cyxcloud.events.value.BucketId;
import io.cyxcloud.events.value.VersionId;
import io.cyxcloud.events.value.VersionName;
import io.cyxcloud.events.value.VersionName.ExactVersion;
import io.cyxcloud.placement.api.query.StoredSize;
import io.cyxcloud.placement.api.row.AnnotationRow;
import io.cyxcloud.placement.api.row.ObjectRow;
import io.cyxcloud.placement.api.row.VersionRow;
import io.cyxcloud.placement.object.core.Annotations;
import io.cyxcloud.placement.object.core.ObjectState;
import io.cyxcloud.placement.object.core.PurgeDecider;
import io.cyxcloud.placement.store.Rows;
import io.cyxcloud.placement.store.StoreKeys;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.stream.Stream;
import org.apache.kafka.common.utils.Bytes;
import org.jspecify.annotations.Nullable;

/**
 * Stores the annotations of one partition in {@link Rows}, apart from their versions. A removed
 * annotation stays for the history window, so that a restore can bring it back. Its text gets a
 * removed row like a version, by which it is relocated and purged.
 */
final class AnnotationTables {
    static final AvroCodec<AnnotationRow> ANNOTATION = AvroCodec.strict(AnnotationRow.class);
    static final AvroCodec<StoredSize> TOTAL = AvroCodec.strict(StoredSize.class);

    private final Rows rows;
    private final BodyTables bodies;
    private final HistoryTables history;

    AnnotationTables(Rows rows, BodyTables bodies, HistoryTables history) {
        this.rows = rows;
        this.bodies = bodies;
        this.history = history;
    }

    /** Loads the annotations that are needed to decide a command. */
    Annotations load(ForVersion command, ObjectState state) {
        return switch (command) {
            case PutAnnotation put -> named(put, put.expectedVersion(), put.annotation().name());
            case DeleteAnnotation delete -> named(delete, delete.expectedVersion(), delete.name());
            case UpdateEncryption update -> ofVersions(update, List.of(update.expectedVersion()));
            case RelocateData relocate -> addressed(relocate, relocate.version());
            case RewrapKeys rewrap -> addressed(rewrap, rewrap.version());
            case PurgeObject purge -> {
                VersionName name = purge.version();
                Stream<VersionRow> named =
                        name == null
                                ? state.versions().stream()
                                : Stream.ofNullable(state.find(name));
                yield ofVersions(purge, named.map(VersionRow::id).toList());
            }
            default -> Annotations.NONE;
        };
    }

    /** Loads all annotations of some versions, but stops above the limit of a purge. */
    Annotations ofVersions(ForKey command, Collection<VersionId> versions) {
        List<AnnotationRow> found = new ArrayList<>();
        for (VersionId version : versions) {
            if (found.size() <= PurgeDecider.ROWS_MAX) {
                found.addAll(all(command.bucket(), command.key(), version));
            }
        }
        return new Annotations(found);
    }

    /**
     * Returns the named annotation with its inline bytes, or all without them if the name is null.
     */
    List<AnnotationRow> find(
            BucketId bucket, String key, VersionId version, @Nullable String name) {
        return name == null
                ? all(bucket, key, version)
                : withBytes(bucket, key, byName(bucket, key, version, name));
    }

    /** Returns the annotations that a version had at a history time, without inline bytes. */
    List<AnnotationRow> asOf(BucketId bucket, String key, VersionId version, long timeMs) {
        List<AnnotationRow> found = new ArrayList<>(writtenBy(bucket, key, version, timeMs));
        rows.scan(
                ObjectKeys.pastAnnotationsFrom(bucket, key, version, timeMs + 1),
                ObjectKeys.pastAnnotationsFrom(bucket, key, version, Long.MAX_VALUE),
                (at, row) -> sinceMs(at.get()) > timeMs || found.add(ANNOTATION.decode(row)));
        return found;
    }

    /** Returns all annotations of a version, including inline bytes. */
    List<AnnotationRow> allWithBytes(BucketId bucket, String key, VersionId version) {
        return withBytes(bucket, key, all(bucket, key, version));
    }

    private List<AnnotationRow> withBytes(BucketId bucket, String key, List<AnnotationRow> found) {
        return found.stream()
                .map(row -> row.withText(bodies.withBytes(bucket, key, row.text()).version()))
                .toList();
    }

    /** Returns the text of an existing annotation including inline bytes, or null. */
    @Nullable ObjectRow text(BucketId bucket, String key, VersionId id) {
        AnnotationRow row = rows.find(ANNOTATION, ObjectKeys.annotation(bucket, key, id));
        return row == null ? null : bodies.withBytes(bucket, key, row.text());
    }

    private Annotations named(ForKey command, VersionId version, String name) {
        return new Annotations(
                byName(command.bucket(), command.key(), version, name),
                total(command.bucket(), command.key(), version));
    }

    private Annotations addressed(ForKey command, ExactVersion text) {
        AnnotationRow row =
                text.sequence() == Annotation.SEQUENCE
                        ? rows.find(
                                ANNOTATION,
                                ObjectKeys.annotation(command.bucket(), command.key(), text.id()))
                        : null;
        return row == null ? Annotations.NONE : new Annotations(List.of(row));
    }

    private List<AnnotationRow> byName(
            BucketId bucket, String key, VersionId version, String name) {
        byte[] id = rows.findBytes(ObjectKeys.annotationName(bucket, key, version, name));
        return id == null ? List.of() : List.of(indexed(bucket, key, id));
    }

    private List<AnnotationRow> all(BucketId bucket, String key, VersionId version) {
        return writtenBy(bucket, key, version, Long.MAX_VALUE);
    }

    /** Most versions have no annotations, and the total says so without a scan. */
    private List<AnnotationRow> writtenBy(
            BucketId bucket, String key, VersionId version, long timeMs) {
        List<byte[]> ids = new ArrayList<>();
        if (total(bucket, key, version).objectCount() > 0) {
            Bytes prefix = ObjectKeys.annotationNames(bucket, key, version);
            rows.scan(
                    prefix,
                    StoreKeys.after(prefix),
                    (_, id) -> sinceMs(id) > timeMs || ids.add(id));
        }
        return ids.stream().map(id -> indexed(bucket, key, id)).toList();
    }

    private AnnotationRow indexed(BucketId bucket, String key, byte[] idBytes) {
        ByteBuffer bytes = ByteBuffer.wrap(idBytes);
        var id = new VersionId(new UUID(bytes.getLong(), bytes.getLong()));
        AnnotationRow row = rows.find(ANNOTATION, ObjectKeys.annotation(bucket, key, id));
        if (row == null) {
            throw new IllegalStateException("annotation " + id + " of " + key + " is missing");
        }
        return row;
    }

    private StoredSize total(BucketId bucket, String key, VersionId version) {
        StoredSize total = rows.find(TOTAL, ObjectKeys.annotationTotal(bucket, key, version));
        return total == null ? StoredSize.NONE : total;
    }

    /**
     * Returns how the bytes of the current object's annotations differ between two states. Call it
     * before {@link #store}. A new key costs no lookup.
     */
    StoredSize currentDelta(ForKey command, ObjectState before, ObjectState after) {
        VersionId old = before.row() == null ? null : before.row().id();
        VersionId next = after.row() == null ? null : after.row().id();
        long bytes = loadedBytes(after, next) - loadedBytes(before, next);
        if (old != null && !old.equals(next)) {
            bytes -= total(command.bucket(), command.key(), old).sizeBytes();
        }
        if (next != null
                && !next.equals(old)
                && before.versions().stream().anyMatch(one -> one.id().equals(next))) {
            bytes += total(command.bucket(), command.key(), next).sizeBytes();
        }
        return new StoredSize(0, bytes);
    }

    private static long loadedBytes(ObjectState state, @Nullable VersionId version) {
        return state.annotations().rows().stream()
                .filter(row -> row.version().equals(version))
                .mapToLong(row -> row.annotation().sizeBytes())
                .sum();
    }

    /** Writes the differences between the annotations of two states. */
    void store(ForKey command, ObjectState before, ObjectState after, CommandTimestamp at) {
        if (before.annotations().equals(after.annotations())) {
            return;
        }
        Map<VersionId, StoredSize> changes = new LinkedHashMap<>();
        for (AnnotationRow row : before.annotations().missingFrom(after.annotations())) {
            remove(command, row, after.history().purged().contains(row.id()), at);
            changes.merge(row.version(), StoredSize.NONE.minus(size(row)), StoredSize::plus);
        }
        Map<VersionId, AnnotationRow> known = new HashMap<>();
        before.annotations().rows().forEach(row -> known.put(row.id(), row));
        for (AnnotationRow row : after.annotations().rows()) {
            AnnotationRow old = known.get(row.id());
            if (old == null) {
                add(command, row, at);
                changes.merge(row.version(), size(row), StoredSize::plus);
            } else if (!old.equals(row)) {
                put(command, row);
                if (!BodyTables.changesOnlyKeys(command)) {
                    bodies.leave(
                            command.bucket(),
                            command.key(),
                            old.text(),
                            row.annotation().body(),
                            at);
                }
            }
        }
        changes.forEach((version, change) -> addToTotal(command, version, change));
    }

    private void add(ForKey command, AnnotationRow row, CommandTimestamp at) {
        put(command, row);
        UUID id = row.id().value();
        rows.putBytes(
                nameKey(command, row),
                ByteBuffer.allocate(3 * Long.BYTES)
                        .putLong(id.getMostSignificantBits())
                        .putLong(id.getLeastSignificantBits())
                        .putLong(at.timeMs())
                        .array());
        if (row.annotation().body() instanceof Inline inline) {
            bodies.addInline(
                    command.bucket(), command.key(), row.text(), inline.ciphertext().toArray());
        }
    }

    private void put(ForKey command, AnnotationRow row) {
        rows.put(
                ANNOTATION,
                ObjectKeys.annotation(command.bucket(), command.key(), row.id()),
                new AnnotationRow(
                        row.version(), row.annotation().withoutInlineBytes(), row.encryption()));
    }

    private void remove(ForKey command, AnnotationRow row, boolean isPurged, CommandTimestamp at) {
        if (!isPurged) {
            long sinceMs = sinceMs(Objects.requireNonNull(rows.findBytes(nameKey(command, row))));
            history.retain(
                    ObjectKeys.pastAnnotation(
                            command.bucket(), command.key(), row, sinceMs, at.timeMs()),
                    ANNOTATION.encode(row),
                    at);
        }
        rows.drop(nameKey(command, row));
        rows.drop(ObjectKeys.annotation(command.bucket(), command.key(), row.id()));
        bodies.remove(command.bucket(), command.key(), row.text(), isPurged, at);
    }

    private void addToTotal(ForKey command, VersionId version, StoredSize change) {
        Bytes at = ObjectKeys.annotationTotal(command.bucket(), command.key(), version);
        StoredSize total = total(command.bucket(), command.key(), version).plus(change);
        if (total.objectCount() == 0) {
            rows.drop(at);
        } else {
            rows.put(TOTAL, at, total);
        }
    }

    /** An entry of the name index and the key of a removed annotation both end with this time. */
    private static long sinceMs(byte[] bytes) {
        return ByteBuffer.wrap(bytes).getLong(bytes.length - Long.BYTES);
    }

    private static Bytes nameKey(ForKey command, AnnotationRow row) {
        return ObjectKeys.annotationName(
                command.bucket(), command.key(), row.version(), row.annotation().name());
    }

    private static StoredSize size(AnnotationRow row) {
        return new StoredSize(1, row.annotation().sizeBytes());
    }
}
