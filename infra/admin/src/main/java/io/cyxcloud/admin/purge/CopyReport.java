package io.cyxcloud.admin.purge;

import io.cyxcloud.events.job.JobKind;
import io.cyxcloud.events.value.BucketId;
import io.cyxcloud.events.value.ObjectName;
import io.cyxcloud.events.value.Plural;
import io.cyxcloud.jobs.replication.ReplicationTarget;
import io.cyxcloud.placement.api.Metadata;
import io.cyxcloud.placement.api.query.MetadataQuery.FindBuckets;
import io.cyxcloud.placement.api.query.SharedPurge;
import io.cyxcloud.placement.api.row.BucketRow;
import io.cyxcloud.placement.api.row.DeletedBucket;
import io.cyxcloud.placement.clone.Clones;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The copies that keep bytes of purged objects on the disks. Immutable.
 *
 * @param copies sorted by the purged object
 * @param relatives the buckets that may have the object because of a fork or a replication
 * @param deletedHolders the deleted forks and sources that still have the key in their history
 * @param alsoPurged the deleted forks and sources from which the purge removed the key
 */
public record CopyReport(
        List<Copy> copies,
        List<String> relatives,
        List<String> deletedHolders,
        List<String> alsoPurged) {
    private static final int LINES_MAX = 20;

    /**
     * An object that shares bytes with a purged one. Names have the form BUCKET/KEY.
     *
     * @param historyUntil null if it exists; otherwise when it leaves the history, in ISO-8601
     */
    public record Copy(String purged, String copy, @Nullable String historyUntil) {}

    public CopyReport {
        copies = List.copyOf(copies);
    }

    /** Looks up the {@link #bucketNames}. */
    static CopyReport of(List<SharedPurge> shared, Metadata metadata) {
        Map<BucketId, String> names =
                bucketNames(
                        metadata,
                        shared.stream()
                                .flatMap(one ->
                                        Stream.of(one.purged().bucket(), one.holder().bucket())));
        return new CopyReport(
                shared.stream()
                        .map(one ->
                                new Copy(
                                        name(one.purged(), names),
                                        name(one.holder(), names),
                                        one.untilMs() == 0
                                                ? null
                                                : Instant.ofEpochMilli(one.untilMs()).toString()))
                        .sorted(Comparator.comparing(Copy::purged).thenComparing(Copy::copy))
                        .toList(),
                List.of(),
                List.of(),
                List.of());
    }

    /** Returns this report with the copies that a later one has for a purged key. */
    public CopyReport withCopiesOf(CopyReport later, String bucket, String key) {
        return new CopyReport(
                later.copies.stream()
                        .filter(one -> one.purged().equals(bucket + "/" + key))
                        .toList(),
                relatives,
                deletedHolders,
                alsoPurged);
    }

    CopyReport withDeleted(List<String> holders, List<String> purged) {
        return new CopyReport(copies, relatives, holders, purged);
    }

    /** Returns this report without the names of copies in other buckets. */
    CopyReport limitedTo(String bucket) {
        return new CopyReport(
                copies.stream()
                        .map(one ->
                                one.copy().startsWith(bucket + "/")
                                        ? one
                                        : new Copy(
                                                one.purged(),
                                                "an object in another bucket",
                                                one.historyUntil()))
                        .toList(),
                unnamed(relatives),
                unnamed(deletedHolders),
                alsoPurged);
    }

    private static List<String> unnamed(List<String> buckets) {
        return buckets.isEmpty() ? buckets : List.of("another bucket");
    }

    /**
     * Adds the buckets that a purge does not reach. Their small objects are not among the copies.
     */
    CopyReport withRelatives(Metadata metadata, BucketRow bucket) {
        // Read these first, so that a fork that gets its bucket meanwhile is not missed.
        List<String> unfinished = new Clones(metadata).unfinishedForks(bucket.bucket());
        Stream<String> family =
                metadata.bucketPages(new FindBuckets("", "", bucket.owner(), FindBuckets.COUNT_MAX))
                        .flatMap(List::stream)
                        .filter(one ->
                                one.bucket().family() == bucket.bucket().family()
                                        && !one.name().equals(bucket.name()))
                        .map(BucketRow::name);
        return new CopyReport(
                copies,
                Stream.concat(
                                Stream.concat(family, unfinished.stream()).distinct(),
                                metadata
                                        .job(JobKind.REPLICATION.id(bucket.name()))
                                        .map(ReplicationTarget::of)
                                        .map(one -> one.endpoint() + "/" + one.bucket())
                                        .stream())
                        .toList(),
                deletedHolders,
                alsoPurged);
    }

    /** Returns the lines to print; none if no other object or bucket is concerned. */
    public List<String> lines() {
        List<String> lines = new ArrayList<>();
        for (Copy one : copies.subList(0, Math.min(LINES_MAX, copies.size()))) {
            lines.add(
                    one.historyUntil() == null
                            ? "a copy of %s exists: %s".formatted(one.purged(), one.copy())
                            : "a copy of %s exists in the history of %s, until %s"
                                    .formatted(one.purged(), one.copy(), one.historyUntil()));
        }
        if (copies.size() > LINES_MAX) {
            lines.add(
                    "and %s"
                            .formatted(
                                    Plural.of(
                                            copies.size() - LINES_MAX,
                                            "more copy",
                                            "more copies")));
        }
        if (!lines.isEmpty()) {
            lines.add("the shared shards stay on the disks until every copy is purged too");
        }
        relatives.forEach(name ->
                lines.add(
                        "%s is related by a fork or a replication; purge the key there too"
                                .formatted(name)));
        deletedHolders.forEach(name ->
                lines.add(
                        "%s is a deleted fork or source that still has the key; purge it there too"
                                .formatted(name)));
        alsoPurged.forEach(name ->
                lines.add("also purged the key in %s, a deleted fork or source".formatted(name)));
        return lines;
    }

    /** Returns the name of each bucket, or its id if it can no longer be undeleted. */
    static Map<BucketId, String> bucketNames(Metadata metadata, Stream<BucketId> buckets) {
        Map<BucketId, String> names = new HashMap<>();
        buckets.forEach(id -> names.put(id, id.value().toString()));
        if (!names.isEmpty()) {
            Stream.concat(
                            metadata.bucketPages(
                                            new FindBuckets("", "", null, FindBuckets.COUNT_MAX))
                                    .flatMap(List::stream),
                            metadata.deletedBuckets("").map(DeletedBucket::row))
                    .forEach(row -> {
                        names.replace(row.bucket(), row.name());
                        names.replace(row.bucket().retained(), row.name());
                    });
        }
        return names;
    }

    private static String name(ObjectName object, Map<BucketId, String> names) {
        return names.get(object.bucket()) + "/" + object.key();
    }
}
