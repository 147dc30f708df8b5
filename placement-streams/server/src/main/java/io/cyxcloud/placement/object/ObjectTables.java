package io.cyxcloud.placement.object;

import io.cyxcloud.events.bucket.BucketRules;
import io.cyxcloud.events.bucket.Lifecycle;
import io.cyxcloud.events.codec.AvroCodec;
import io.cyxcloud.events.notification.BucketNotifications;
import io.cyxcloud.events.object.ObjectCommand;
import io.cyxcloud.events.object.ObjectCommand.AbortUpload;
import io.cyxcloud.events.object.ObjectCommand.AdvancePurge;
import io.cyxcloud.events.object.ObjectCommand.AnnounceWrite;
import io.cyxcloud.events.object.ObjectCommand.ApplyBucketRules;
import io.cyxcloud.events.object.ObjectCommand.CommitObject;
import io.cyxcloud.events.object.ObjectCommand.CommitPart;
import io.cyxcloud.events.object.ObjectCommand.CompleteUpload;
import io.cyxcloud.events.object.ObjectCommand.ConfirmTime;
import io.cyxcloud.events.object.ObjectCommand.ExpireUpload;
import io.cyxcloud.events.object.ObjectCommand.FenceBucket;
import io.cyxcloud.events.object.ObjectCommand.ForBucket;
import io.cyxcloud.events.object.ObjectCommand.ForClone;
import io.cyxcloud.events.object.ObjectCommand.ForGrowth;
import io.cyxcloud.events.object.ObjectCommand.ForKey;
import io.cyxcloud.events.object.ObjectCommand.ForVersion;
import io.cyxcloud.events.object.ObjectCommand.IdleTick;
import io.cyxcloud.events.object.ObjectCommand.ProposeSettings;
import io.cyxcloud.events.object.ObjectCommand.ReleaseClaims;
import io.cyxcloud.events.object.ObjectCommand.RestoreFromSnapshot;
import io.cyxcloud.events.object.ObjectCommand.StartUpload;
import io.cyxcloud.events.object.ObjectCommand.TrimHistory;
import io.cyxcloud.events.object.ObjectCommand.UnfenceBucket;
import io.cyxcloud.events.object.ObjectEvent;
import io.cyxcloud.events.object.PartReference;
import io.cyxcloud.events.object.UploadPart;
import io.cyxcloud.events.value.BucketId;
import io.cyxcloud.events.value.UploadId;
import io.cyxcloud.events.value.VersionId;
import io.cyxcloud.placement.api.query.PartPage;
import io.cyxcloud.placement.api.query.StoredSize;
import io.cyxcloud.placement.api.row.ObjectRow;
import io.cyxcloud.placement.api.row.UploadRow;
import io.cyxcloud.placement.lifecycle.core.Expirations;
import io.cyxcloud.placement.object.core.Annotations;
import io.cyxcloud.placement.object.core.KeyHistory;
import io.cyxcloud.placement.object.core.ObjectFold;
import io.cyxcloud.placement.object.core.ObjectState;
import io.cyxcloud.placement.row.FenceRow;
import io.cyxcloud.placement.row.RulesRow;
import io.cyxcloud.placement.store.Rows;
import io.cyxcloud.placement.store.StoreKeys;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.apache.kafka.common.utils.Bytes;
import org.jspecify.annotations.Nullable;

/** Stores the objects, uploads, parts and bucket fences of one partition in {@link Rows}. */
public final class ObjectTables {
    static final AvroCodec<UploadRow> UPLOAD = AvroCodec.strict(UploadRow.class);
    static final AvroCodec<UploadPart> PART = AvroCodec.strict(UploadPart.class);
    private static final AvroCodec<FenceRow> FENCE = AvroCodec.strict(FenceRow.class);
    static final AvroCodec<RulesRow> RULES = AvroCodec.strict(RulesRow.class);
    private static final AvroCodec<Lifecycle> LIFECYCLE = AvroCodec.strict(Lifecycle.class);
    private static final AvroCodec<BucketNotifications> NOTIFICATIONS =
            AvroCodec.strict(BucketNotifications.class);

    private final Rows rows;
    private final VersionTables versions;
    private final StoredSizes sizes;
    private final CloneTables clones;
    private final UploadIndexes uploadIndexes;

    public ObjectTables(Rows rows) {
        this.rows = rows;
        this.versions = new VersionTables(rows);
        this.sizes = new StoredSizes(rows);
        this.clones = new CloneTables(rows);
        this.uploadIndexes = new UploadIndexes(rows);
    }

    /** Loads the state needed to decide a command. */
    public ObjectState load(ObjectCommand command) {
        return switch (command) {
            case CommitObject commit -> state(commit, null, List.of());
            case AnnounceWrite announce -> state(announce, null, List.of());
            case RestoreFromSnapshot restore -> state(restore, null, List.of());
            case ForVersion forVersion -> {
                ObjectState state = state(forVersion, null, List.of());
                yield state.withAnnotations(versions.annotations().load(forVersion, state));
            }
            case StartUpload start -> state(start, start.upload(), List.of());
            case CommitPart part -> state(part, part.upload(), List.of(part.part().number()));
            case CompleteUpload complete ->
                    state(
                            complete,
                            complete.upload(),
                            complete.parts().stream().map(PartReference::number).toList());
            case AbortUpload abort -> state(abort, abort.upload(), List.of());
            case ExpireUpload expire -> state(expire, expire.upload(), List.of());
            case FenceBucket seal -> state(seal, isEmpty(seal.bucket()));
            case UnfenceBucket unseal -> state(unseal, false);
            case ApplyBucketRules apply -> state(apply, false);
            case ForClone _,
                    IdleTick _,
                    TrimHistory _,
                    AdvancePurge _,
                    ConfirmTime _,
                    ForGrowth _,
                    ProposeSettings _,
                    ReleaseClaims _ ->
                    ObjectState.EMPTY;
        };
    }

    /**
     * Adds the annotations of the versions that the events remove. Only a purge needs them earlier,
     * for its decision.
     */
    ObjectState withRemovedAnnotations(
            ObjectCommand command, ObjectState before, List<ObjectEvent> events) {
        if (!(command instanceof ForKey forKey)
                || !before.annotations().equals(Annotations.NONE)
                || before.versions().isEmpty()) {
            return before;
        }
        Set<VersionId> removed = before.objectsMissingFrom(ObjectFold.apply(before, events));
        return before.withAnnotations(versions.annotations().ofVersions(forKey, removed));
    }

    /** Writes the differences between the two states. */
    public void store(
            ObjectCommand command, ObjectState before, ObjectState after, CommandTimestamp at) {
        if (command instanceof ForBucket forBucket
                && !Objects.equals(before.fence(), after.fence())) {
            write(FENCE, ObjectKeys.fence(forBucket.bucket()), after.fence());
        }
        if (command instanceof ForBucket forBucket && !before.rules().equals(after.rules())) {
            rows.put(RULES, ObjectKeys.rules(forBucket.bucket()), new RulesRow(after.rules()));
        }
        if (command instanceof ForBucket forBucket
                && !before.lifecycle().equals(after.lifecycle())) {
            write(
                    LIFECYCLE,
                    ObjectKeys.lifecycle(forBucket.bucket()),
                    after.lifecycle().equals(Lifecycle.NONE) ? null : after.lifecycle());
        }
        if (command instanceof ForBucket forBucket
                && !before.notifications().equals(after.notifications())) {
            write(
                    NOTIFICATIONS,
                    ObjectKeys.notifications(forBucket.bucket()),
                    after.notifications().equals(BucketNotifications.NONE)
                            ? null
                            : after.notifications());
        }
        if (command instanceof ForKey forKey) {
            storeKey(forKey, before, after, at);
        }
        lifecycleIndex().store(command, before, after);
    }

    private void storeKey(
            ForKey forKey, ObjectState before, ObjectState after, CommandTimestamp at) {
        sizes.add(
                forKey.bucket(),
                sizeDelta(forKey, before, after),
                StoredSizes.ofObject(after.row())
                        .minus(StoredSizes.ofObject(before.row()))
                        .plus(versions.annotations().currentDelta(forKey, before, after)));
        versions.store(forKey, before, after, at);
        Optional<UploadId> upload =
                Optional.ofNullable(before.upload())
                        .or(() -> Optional.ofNullable(after.upload()))
                        .map(UploadRow::upload);
        upload.ifPresent(id -> storeUpload(forKey, id, before, after));
        uploadIndexes.store(forKey, before, after);
        if (after.rules().isVersioned()) {
            new ReplicationQueue(rows)
                    .store(forKey, before, after, Math.min(at.logMs(), at.brokerMs()));
        }
    }

    private StoredSize sizeDelta(ObjectCommand command, ObjectState before, ObjectState after) {
        boolean endsUpload = before.upload() != null && after.upload() == null;
        return StoredSizes.ofVersions(after.versions())
                .minus(StoredSizes.ofVersions(before.versions()))
                .plus(
                        new StoredSize(
                                0,
                                after.annotations().sizeBytes() - before.annotations().sizeBytes()))
                .plus(StoredSizes.ofParts(endsUpload ? List.of() : after.parts().values()))
                .minus(
                        StoredSizes.ofParts(
                                endsUpload ? allParts(command) : before.parts().values()));
    }

    /** Returns the bucket's stored size in this partition. */
    StoredSize size(BucketId bucket) {
        return sizes.of(bucket);
    }

    /** Returns all parts of the upload that the command completes or aborts. */
    List<UploadPart> allParts(ObjectCommand command) {
        return switch (command) {
            case CompleteUpload complete -> parts(complete, complete.upload());
            case AbortUpload abort -> parts(abort, abort.upload());
            case ExpireUpload expire -> parts(expire, expire.upload());
            case CommitObject _,
                    AnnounceWrite _,
                    ReleaseClaims _,
                    RestoreFromSnapshot _,
                    ForClone _,
                    ForVersion _,
                    StartUpload _,
                    CommitPart _,
                    FenceBucket _,
                    UnfenceBucket _,
                    ApplyBucketRules _,
                    IdleTick _,
                    AdvancePurge _,
                    ConfirmTime _,
                    ForGrowth _,
                    ProposeSettings _,
                    TrimHistory _ ->
                    List.of();
        };
    }

    private List<UploadPart> parts(ForKey command, UploadId upload) {
        List<UploadPart> parts = new ArrayList<>(); // at most 10,000
        BucketId bucket = command.bucket();
        rows.scan(
                ObjectKeys.part(bucket, command.key(), upload, 0),
                StoreKeys.after(
                        ObjectKeys.part(bucket, command.key(), upload, UploadPart.NUMBER_MAX)),
                (_, row) -> parts.add(PART.decode(row)));
        return parts;
    }

    CloneTables clones() {
        return clones;
    }

    StoredSizes sizes() {
        return sizes;
    }

    LifecycleIndex lifecycleIndex() {
        return new LifecycleIndex(rows, this);
    }

    ClaimTables claims() {
        return new ClaimTables(rows, versions.history());
    }

    public VersionTables versions() {
        return versions;
    }

    BucketRules rules(BucketId bucket) {
        RulesRow row = rows.findCached(RULES, ObjectKeys.rules(bucket));
        return row == null ? BucketRules.NONE : row.rules();
    }

    Lifecycle lifecycle(BucketId bucket) {
        Lifecycle lifecycle = rows.findCached(LIFECYCLE, ObjectKeys.lifecycle(bucket));
        return lifecycle == null ? Lifecycle.NONE : lifecycle;
    }

    private BucketNotifications notifications(BucketId bucket) {
        BucketNotifications row = rows.findCached(NOTIFICATIONS, ObjectKeys.notifications(bucket));
        return row == null ? BucketNotifications.NONE : row;
    }

    @Nullable UploadRow upload(BucketId bucket, String key, UploadId upload) {
        return rows.find(UPLOAD, ObjectKeys.upload(bucket, key, upload));
    }

    @Nullable FenceRow fence(BucketId bucket) {
        return rows.findCached(FENCE, ObjectKeys.fence(bucket));
    }

    /**
     * Returns the other deleted buckets of a family that still have history in this partition, and
     * the hidden buckets of deleted ones that do. It takes one seek for each bucket with history.
     */
    Set<BucketId> deletedRelatives(BucketId member, String key) {
        Set<BucketId> found = new LinkedHashSet<>();
        for (char table : new char[] {'j', 'k', 'm'}) {
            Bytes family = ObjectKeys.ofFamily(table, member);
            for (Bytes from = family; from != null; ) {
                List<BucketId> next =
                        rows.list(
                                from,
                                StoreKeys.after(family),
                                1,
                                (at, _) -> ObjectKeys.bucketOf(at));
                found.addAll(next);
                from =
                        next.isEmpty()
                                ? null
                                : StoreKeys.after(ObjectKeys.ofBucket(table, next.getFirst()));
            }
        }
        found.remove(member);
        found.removeIf(bucket ->
                fence(bucket.visible()) == null
                        || !isEmpty(bucket.visible())
                        || clones.inherited(bucket.visible(), key) != null);
        return found;
    }

    @Nullable PartPage parts(
            BucketId bucket, String key, UploadId upload, int afterPart, int partsMax) {
        UploadRow row = upload(bucket, key, upload);
        if (row == null) {
            return null;
        }
        List<UploadPart> parts = new ArrayList<>();
        boolean[] more = {false};
        rows.scan(
                ObjectKeys.part(bucket, key, upload, afterPart + 1),
                StoreKeys.after(ObjectKeys.part(bucket, key, upload, UploadPart.NUMBER_MAX)),
                (_, value) -> {
                    more[0] = parts.size() == partsMax;
                    if (!more[0]) {
                        parts.add(PART.decode(value));
                    }
                    return !more[0];
                });
        return new PartPage(
                row, parts, more[0], Expirations.ofUpload(lifecycle(bucket), key, row.startedMs()));
    }

    private ObjectState state(ForKey command, @Nullable UploadId upload, List<Integer> numbers) {
        BucketId bucket = command.bucket();
        UploadRow uploadRow = upload == null ? null : upload(bucket, command.key(), upload);
        SortedMap<Integer, UploadPart> parts = new TreeMap<>();
        if (upload != null && uploadRow != null) {
            for (int number : numbers) {
                UploadPart part =
                        rows.find(PART, ObjectKeys.part(bucket, command.key(), upload, number));
                if (part != null) {
                    parts.put(number, part);
                }
            }
        }
        BucketRules rules = rules(bucket);
        ObjectRow row = versions.current(bucket, command.key());
        return new ObjectState(
                row,
                rules.isVersioned()
                        ? versions.noncurrentFor(command, row)
                        : ObjectState.newestFirst(List.of()),
                uploadRow,
                parts,
                Annotations.NONE,
                fence(bucket),
                rules,
                lifecycle(bucket),
                notifications(bucket),
                versions.historyFor(command, row),
                false,
                uploadIndexes.writeCount(bucket, command.key()));
    }

    /** Loads the state for a command that addresses the entire bucket. */
    private ObjectState state(ForBucket command, boolean empty) {
        return new ObjectState(
                null,
                ObjectState.newestFirst(List.of()),
                null,
                new TreeMap<>(),
                Annotations.NONE,
                fence(command.bucket()),
                rules(command.bucket()),
                lifecycle(command.bucket()),
                notifications(command.bucket()),
                KeyHistory.UNKNOWN,
                empty,
                0);
    }

    private boolean isEmpty(BucketId bucket) {
        return !clones.hasSnapshots(bucket)
                && rows.isEmpty(ObjectKeys.ofBucket('o', bucket))
                && rows.isEmpty(ObjectKeys.ofBucket('v', bucket))
                && rows.isEmpty(ObjectKeys.ofBucket('u', bucket));
    }

    private void storeUpload(
            ForKey command, UploadId upload, ObjectState before, ObjectState after) {
        BucketId bucket = command.bucket();
        if (!Objects.equals(before.upload(), after.upload())) {
            write(UPLOAD, ObjectKeys.upload(bucket, command.key(), upload), after.upload());
        }
        if (after.upload() == null) {
            dropParts(bucket, command.key(), upload);
            return;
        }
        for (Map.Entry<Integer, UploadPart> part : after.parts().entrySet()) {
            if (!part.getValue().equals(before.parts().get(part.getKey()))) {
                rows.put(
                        PART,
                        ObjectKeys.part(bucket, command.key(), upload, part.getKey()),
                        part.getValue());
            }
        }
    }

    private void dropParts(BucketId bucket, String key, UploadId upload) {
        List<Bytes> keys = new ArrayList<>(); // at most 10,000
        rows.scan(
                ObjectKeys.part(bucket, key, upload, 0),
                StoreKeys.after(ObjectKeys.part(bucket, key, upload, UploadPart.NUMBER_MAX)),
                (row, _) -> keys.add(row));
        keys.forEach(rows::drop);
    }

    private <T> void write(AvroCodec<T> codec, Bytes key, @Nullable T row) {
        if (row == null) {
            rows.drop(key);
        } else {
            rows.put(codec, key, row);
        }
    }
}
