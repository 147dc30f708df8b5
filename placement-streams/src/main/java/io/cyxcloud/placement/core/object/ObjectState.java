package io.cyxcloud.placement.core.object;

import io.cyxcloud.events.bucket.BucketRules;
import io.cyxcloud.events.bucket.Lifecycle;
import io.cyxcloud.events.notification.BucketNotifications;
import io.cyxcloud.events.object.UploadPart;
import io.cyxcloud.events.state.ObjectRow;
import io.cyxcloud.events.state.SealRow;
import io.cyxcloud.events.state.UploadRow;
import io.cyxcloud.events.state.VersionRow;
import io.cyxcloud.events.value.VersionId;
import io.cyxcloud.events.value.VersionName;
import io.cyxcloud.events.value.VersionName.ExactVersion;
import io.cyxcloud.events.value.VersionName.NullVersion;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The state needed to decide one object command: the rows of its key, its upload and its bucket.
 * @param row the key's current version if that is an object; it is newer than all other versions
 * @param older noncurrent versions and delete markers by sequence, newest first. If there are many, only those that the command can affect are loaded: the null version, the named version, and the two newest if {@code row} is null or a version is being deleted. For an expiration, the next newer versions are loaded too, up to the number that a lifecycle rule can retain
 * @param upload the upload that the command names
 * @param parts the parts of that upload that the command names, by part number
 * @param seal the bucket's fence in this partition, if any
 * @param rules the bucket's rules in this partition
 * @param lifecycle the bucket's lifecycle configuration in this partition
 * @param notifications the bucket's notification configuration; it does not affect decisions
 * @param past the key's history, loaded only for commands that need it
 * @param bucketEmpty whether the bucket has no versions and no uploads in this partition; meaningful only when fencing
 */
public record ObjectState(
        @Nullable ObjectRow row,
        SortedMap<Long, VersionRow> older,
        @Nullable UploadRow upload,
        SortedMap<Integer, UploadPart> parts,
        @Nullable SealRow seal,
        BucketRules rules,
        Lifecycle lifecycle,
        BucketNotifications notifications,
        PastVersions past,
        boolean bucketEmpty) {
    public static final ObjectState EMPTY =
            new ObjectState(
                    null,
                    newestFirst(List.of()),
                    null,
                    new TreeMap<>(),
                    null,
                    BucketRules.NONE,
                    Lifecycle.NONE,
                    BucketNotifications.NONE,
                    PastVersions.UNKNOWN,
                    true);

    /**
 * Returns the versions keyed by sequence, newest first.
 */
    public static SortedMap<Long, VersionRow> newestFirst(Iterable<? extends VersionRow> rows) {
        SortedMap<Long, VersionRow> ordered = new TreeMap<>(Collections.reverseOrder());
        rows.forEach(row -> ordered.put(row.sequence(), row));
        return ordered;
    }

    /**
 * Returns all loaded versions, newest first.
 */
    public List<VersionRow> versions() {
        List<VersionRow> all = new ArrayList<>(older.size() + 1);
        if (row != null) {
            all.add(row);
        }
        all.addAll(older.values());
        return all;
    }

    /**
 * Returns the current version, which may be a delete marker, or null if the key has no versions.
 */
    @Nullable VersionRow newest() {
        if (row != null) {
            return row;
        }
        return older.isEmpty() ? null : older.get(older.firstKey());
    }

    /**
 * Returns the named version, or null if it is not in this state.
 */
    @Nullable VersionRow find(VersionName name) {
        return switch (name) {
            case NullVersion _ -> find(VersionRow::nullVersion);
            case ExactVersion(long sequence, VersionId id) ->
                    find(version -> version.sequence() == sequence && version.id().equals(id));
        };
    }

    /**
 * Returns the sequence number for the next version.
 */
    long nextSequence() {
        VersionRow newest = newest();
        // A bucket that was never versioned keeps a key's only version at sequence 0.
        return !rules.isVersioned() ? 0 : newest == null ? 1 : newest.sequence() + 1;
    }

    /**
 * Returns the version's client-visible name, or null if the bucket was never versioned.
 */
    @Nullable VersionName nameOf(VersionRow version) {
        return rules.isVersioned() ? version.name() : null;
    }

    ObjectState withVersions(@Nullable ObjectRow now, SortedMap<Long, VersionRow> nowOlder) {
        return new ObjectState(
                now,
                nowOlder,
                upload,
                parts,
                seal,
                rules,
                lifecycle,
                notifications,
                past,
                bucketEmpty);
    }

    ObjectState withUpload(@Nullable UploadRow now, SortedMap<Integer, UploadPart> nowParts) {
        return new ObjectState(
                row,
                older,
                now,
                nowParts,
                seal,
                rules,
                lifecycle,
                notifications,
                past,
                bucketEmpty);
    }

    ObjectState withSeal(@Nullable SealRow now) {
        return new ObjectState(
                row, older, upload, parts, now, rules, lifecycle, notifications, past, bucketEmpty);
    }

    ObjectState withPast(PastVersions now) {
        return new ObjectState(
                row, older, upload, parts, seal, rules, lifecycle, notifications, now, bucketEmpty);
    }

    ObjectState withRules(
            BucketRules now, Lifecycle nowLifecycle, BucketNotifications nowNotifications) {
        return new ObjectState(
                row,
                older,
                upload,
                parts,
                seal,
                now,
                nowLifecycle,
                nowNotifications,
                past,
                bucketEmpty);
    }

    private @Nullable VersionRow find(Predicate<VersionRow> wanted) {
        for (VersionRow version : versions()) {
            if (wanted.test(version)) {
                return version;
            }
        }
        return null;
    }
}
