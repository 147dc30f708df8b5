package io.cyxcloud.admin.purge;

import io.cyxcloud.admin.api.AdminException;
import io.cyxcloud.admin.api.Caller;
import io.cyxcloud.admin.bucket.S3Permissions;
import io.cyxcloud.events.value.BucketId;
import io.cyxcloud.placement.api.Metadata;
import io.cyxcloud.placement.api.query.ListQuery;
import io.cyxcloud.placement.api.row.DeletedBucket;
import java.util.List;
import java.util.function.Predicate;

/**
 * The deleted forks and sources that one purge may reach, and what it did to them. Create it before
 * the purge. Blocking and immutable.
 */
final class DeletedRelatives {
    /** A relative, and the time of the key's latest purge there before this one. */
    private record Relative(S3Permissions permissions, long purgedMs) {
        BucketId id() {
            return permissions.bucket().bucket();
        }

        String name() {
            return permissions.bucket().name();
        }
    }

    private final Metadata metadata;
    private final String key;
    private final List<Relative> relatives;

    /** Takes the caller's permissions in the buckets that {@link #find} returned. */
    DeletedRelatives(Metadata metadata, List<S3Permissions> buckets, String key) {
        this.metadata = metadata;
        this.key = key;
        this.relatives =
                buckets.stream()
                        .map(one ->
                                new Relative(one, metadata.purgedMs(one.bucket().bucket(), key)))
                        .toList();
    }

    /**
     * Returns the other buckets of the purged ones' families that can be undeleted. The history of
     * older ones has expired, so the purge's pass removes it.
     */
    static List<DeletedBucket> find(Metadata metadata, List<S3Permissions> purged) {
        List<BucketId> ids = purged.stream().map(one -> one.bucket().bucket()).toList();
        List<Long> families = ids.stream().map(BucketId::family).toList();
        return metadata.deletedBuckets("")
                .filter(one -> families.contains(one.row().bucket().family()))
                .filter(one -> !ids.contains(one.row().bucket()))
                .toList();
    }

    /** Returns those in which the caller may purge all versions, since their ids differ there. */
    List<BucketId> purgeableBy(Caller caller) {
        return relatives.stream().filter(one -> mayPurge(caller, one)).map(Relative::id).toList();
    }

    private boolean mayPurge(Caller caller, Relative relative) {
        try {
            PurgeRoutes.authorize(
                    caller,
                    relative.permissions(),
                    new PurgeApi.Request(relative.name(), key, null, null, false, false));
            return true;
        } catch (AdminException _) {
            return false;
        }
    }

    /** Returns the names of those in which the key has been purged since. */
    List<String> purged() {
        return names(one -> metadata.purgedMs(one.id(), key) != one.purgedMs());
    }

    /** Returns the names of those that still have the key in their history. */
    List<String> holders() {
        // A key sorts before all others that have it as their prefix.
        return names(one ->
                metadata
                        .listDeleted(new ListQuery(one.id(), key, "", "", 1), 0, true)
                        .entries()
                        .stream()
                        .anyMatch(entry -> entry.key().equals(key)));
    }

    private List<String> names(Predicate<Relative> selects) {
        return relatives.stream().filter(selects).map(Relative::name).distinct().toList();
    }
}
