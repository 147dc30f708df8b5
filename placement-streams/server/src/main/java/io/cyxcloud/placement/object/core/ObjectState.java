package io.cyxcloud.placement.object.core;

import io.cyxcloud.events.bucket.BucketRules;
import io.cyxcloud.events.bucket.Lifecycle;
import io.cyxcloud.events.notification.BucketNotifications;
import io.cyxcloud.events.object.Annotation;
import io.cyxcloud.events.object.UploadPart;
import io.cyxcloud.events.value.VersionId;
import io.cyxcloud.events.value.VersionName;
import io.cyxcloud.events.value.VersionName.ExactVersion;
import io.cyxcloud.placement.api.row.ObjectRow;
import io.cyxcloud.placement.api.row.UploadRow;
import io.cyxcloud.placement.api.row.VersionRow;
import io.cyxcloud.placement.row.FenceRow;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The state needed to decide one object command: the rows of its key, its upload and its bucket.
 *
 * @param row the key's current version if that is an object; it is newer than all other versions
 * @param noncurrent noncurrent versions and delete markers by sequence, newest first. If there are
 *     many, only those that the command can affect are loaded: the null version, the named version,
 *     and the two newest if {@code row} is null or a version is being deleted. For an expiration or
 *     a transition, the next newer versions are loaded too, up to the number that a lifecycle rule
 *     can retain
 * @param upload the upload that the command names
 * @param parts the parts of that upload that the command names, by part number
 * @param annotations the annotations that the command can affect
 * @param fence the bucket's fence in this partition, if any
 * @param rules the bucket's rules in this partition
 * @param lifecycle the bucket's lifecycle configuration in this partition
 * @param notifications the bucket's notification configuration; it does not affect decisions
 * @param history the key's history, loaded only for commands that need it
 * @param bucketEmpty whether the bucket has no versions and no uploads in this partition;
 *     meaningful only when fencing
 * @param writeCount increases whenever the key's current version is replaced or deleted. It counts
 *     only while the key has uploads, and is otherwise 0
 */
public record ObjectState(
        @Nullable ObjectRow row,
        SortedMap<Long, VersionRow> noncurrent,
        @Nullable UploadRow upload,
        SortedMap<Integer, UploadPart> parts,
        Annotations annotations,
        @Nullable FenceRow fence,
        BucketRules rules,
        Lifecycle lifecycle,
        BucketNotifications notifications,
        KeyHistory history,
        boolean bucketEmpty,
        long writeCount) {
    public static final ObjectState EMPTY =
            new ObjectState(
                    null,
                    newestFirst(List.of()),
                    null,
                    new TreeMap<>(),
                    Annotations.NONE,
                    null,
                    BucketRules.NONE,
                    Lifecycle.NONE,
                    BucketNotifications.NONE,
                    KeyHistory.UNKNOWN,
                    true,
                    0);

    /** Returns the versions keyed by sequence, newest first. */
    public static SortedMap<Long, VersionRow> newestFirst(Iterable<? extends VersionRow> rows) {
        SortedMap<Long, VersionRow> ordered = new TreeMap<>(Collections.reverseOrder());
        rows.forEach(row -> ordered.put(row.sequence(), row));
        return ordered;
    }

    /** Returns all loaded versions, newest first. */
    public List<VersionRow> versions() {
        List<VersionRow> all = new ArrayList<>(noncurrent.size() + 1);
        if (row != null) {
            all.add(row);
        }
        all.addAll(noncurrent.values());
        return all;
    }

    /** Returns the loaded versions, followed by the texts of the loaded annotations. */
    List<VersionRow> versionsAndTexts() {
        List<VersionRow> all = versions();
        annotations.rows().forEach(annotation -> all.add(annotation.text()));
        return all;
    }

    /** Returns the ids of the objects in this state that a later one does not have. */
    public Set<VersionId> objectsMissingFrom(ObjectState later) {
        Set<VersionId> ids = new LinkedHashSet<>();
        versions().stream()
                .filter(ObjectRow.class::isInstance)
                .forEach(version -> ids.add(version.id()));
        later.versions().forEach(version -> ids.remove(version.id()));
        return ids;
    }

    /**
     * Returns the current version, which may be a delete marker, or null if the key has no
     * versions.
     */
    @Nullable VersionRow newest() {
        if (row != null) {
            return row;
        }
        return noncurrent.isEmpty() ? null : noncurrent.get(noncurrent.firstKey());
    }

    /** Returns the named version or annotation text, or null if it is not in this state. */
    public @Nullable VersionRow find(VersionName name) {
        if (name instanceof ExactVersion(long sequence, VersionId id)
                && sequence == Annotation.SEQUENCE) {
            return annotations.text(id);
        }
        for (VersionRow version : versions()) {
            if (version.hasName(name)) {
                return version;
            }
        }
        return null;
    }

    /** Returns the loaded object with an id, or null. */
    @Nullable ObjectRow objectWithId(VersionId id) {
        for (VersionRow version : versions()) {
            if (version instanceof ObjectRow object && object.id().equals(id)) {
                return object;
            }
        }
        return null;
    }

    /** Returns the sequence number for a new version, which has a time in Unix ms. */
    long nextSequence(long modifiedMs, VersionId id) {
        VersionRow newest = newest();
        // A bucket that was never versioned keeps a key's only version at sequence 0.
        return !rules.isVersioned()
                ? 0
                : VersionSequences.after(newest == null ? 0 : newest.sequence(), modifiedMs, id);
    }

    /** Returns the version's client-visible name, or null if the bucket was never versioned. */
    @Nullable VersionName nameOf(VersionRow version) {
        return rules.isVersioned() ? version.name() : null;
    }

    ObjectState withVersions(
            @Nullable ObjectRow updated, SortedMap<Long, VersionRow> newNoncurrent) {
        return new ObjectState(
                updated,
                newNoncurrent,
                upload,
                parts,
                annotations,
                fence,
                rules,
                lifecycle,
                notifications,
                history,
                bucketEmpty,
                writeCount);
    }

    ObjectState withUpload(@Nullable UploadRow updated, SortedMap<Integer, UploadPart> newParts) {
        return new ObjectState(
                row,
                noncurrent,
                updated,
                newParts,
                annotations,
                fence,
                rules,
                lifecycle,
                notifications,
                history,
                bucketEmpty,
                writeCount);
    }

    public ObjectState withAnnotations(Annotations updated) {
        return new ObjectState(
                row,
                noncurrent,
                upload,
                parts,
                updated,
                fence,
                rules,
                lifecycle,
                notifications,
                history,
                bucketEmpty,
                writeCount);
    }

    ObjectState withFence(@Nullable FenceRow updated) {
        return new ObjectState(
                row,
                noncurrent,
                upload,
                parts,
                annotations,
                updated,
                rules,
                lifecycle,
                notifications,
                history,
                bucketEmpty,
                writeCount);
    }

    ObjectState withHistory(KeyHistory updated) {
        return new ObjectState(
                row,
                noncurrent,
                upload,
                parts,
                annotations,
                fence,
                rules,
                lifecycle,
                notifications,
                updated,
                bucketEmpty,
                writeCount);
    }

    ObjectState withRules(
            BucketRules updated, Lifecycle newLifecycle, BucketNotifications newNotifications) {
        return new ObjectState(
                row,
                noncurrent,
                upload,
                parts,
                annotations,
                fence,
                updated,
                newLifecycle,
                newNotifications,
                history,
                bucketEmpty,
                writeCount);
    }

    ObjectState withWriteCount(long updated) {
        return new ObjectState(
                row,
                noncurrent,
                upload,
                parts,
                annotations,
                fence,
                rules,
                lifecycle,
                notifications,
                history,
                bucketEmpty,
                updated);
    }
}
