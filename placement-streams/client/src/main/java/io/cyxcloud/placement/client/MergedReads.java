package io.cyxcloud.placement.client;

import io.cyxcloud.events.value.DeletionId;
import io.cyxcloud.placement.api.query.ListQuery;
import io.cyxcloud.placement.api.query.ListedObject;
import io.cyxcloud.placement.api.query.MetadataQuery;
import io.cyxcloud.placement.api.query.MetadataQuery.ListUploads;
import io.cyxcloud.placement.api.query.MetadataQuery.ListVersions;
import io.cyxcloud.placement.api.query.MetadataResponse;
import io.cyxcloud.placement.api.query.MetadataResponse.ObjectPageResponse;
import io.cyxcloud.placement.api.query.MetadataResponse.UploadPageResponse;
import io.cyxcloud.placement.api.query.MetadataResponse.VersionPageResponse;
import io.cyxcloud.placement.api.query.ObjectPage;
import io.cyxcloud.placement.api.query.UploadPage;
import io.cyxcloud.placement.api.query.UploadsQuery;
import io.cyxcloud.placement.api.query.VersionPage;
import io.cyxcloud.placement.api.query.VersionsQuery;
import io.cyxcloud.placement.client.routing.Deadline;
import io.cyxcloud.placement.client.routing.Partitions;
import io.cyxcloud.placement.client.routing.RetryingQueryClient;
import io.cyxcloud.placement.listing.core.Listing;
import io.cyxcloud.placement.listing.core.ListingPages;
import io.cyxcloud.placement.listing.core.PageMerger;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Queries every object partition, and merges their pages into one. Thread-safe. */
final class MergedReads {
    private record Merged(ObjectPage page, List<ObjectPageResponse> parts) {}

    private final RetryingQueryClient client;
    private final Partitions partitions;

    MergedReads(RetryingQueryClient client, Partitions partitions) {
        this.client = client;
        this.partitions = partitions;
    }

    FencedRead<ObjectPage> listOnce(
            BiFunction<Integer, ListQuery, MetadataQuery> queryFactory,
            ListQuery query,
            Deadline until) {
        Merged merged =
                partitions.readAcross(
                        until,
                        count -> list(count, queryFactory, query, until),
                        (pass, count) ->
                                pass.parts.stream().allMatch(one -> one.partitionCount() == count));
        return new FencedRead<>(merged.page, anyFence(merged.parts, ObjectPageResponse::fencedBy));
    }

    private Merged list(
            int partitionCount,
            BiFunction<Integer, ListQuery, MetadataQuery> queryFactory,
            ListQuery query,
            Deadline until) {
        int keysPerPartition = PageMerger.initialFetchSize(query.keysMax(), partitionCount);
        ListQuery first = query.page(query.startAfter(), keysPerPartition);
        List<ObjectPageResponse> responses =
                new ArrayList<>(
                        partitions.inEach(
                                partitionCount,
                                until,
                                p ->
                                        client.query(
                                                queryFactory.apply(p, first),
                                                ObjectPageResponse.class,
                                                until)));
        PageMerger<ListedObject> merge =
                new PageMerger<>(
                        responses.stream().map(a -> ListingPages.listing(a.page())).toList(),
                        query.keysMax());
        for (List<Integer> incomplete = merge.listsToContinue();
                !incomplete.isEmpty();
                incomplete = merge.listsToContinue()) {
            List<Supplier<ObjectPageResponse>> calls = new ArrayList<>();
            for (int p : incomplete) {
                MetadataQuery next =
                        queryFactory.apply(
                                p, query.page(merge.continuationKey(p), query.keysMax()));
                calls.add(() -> client.query(next, ObjectPageResponse.class, until));
            }
            List<ObjectPageResponse> further = client.inParallel(calls, until);
            further.stream()
                    .filter(one -> one.fencedBy() != null || one.partitionCount() != partitionCount)
                    .forEach(responses::add);
            for (int i = 0; i < further.size(); i++) {
                merge.add(incomplete.get(i), ListingPages.listing(further.get(i).page()));
            }
        }
        return new Merged(ListingPages.page(merge.page()), responses);
    }

    /** Skips the empty pages that a clone's partitions can return. */
    FencedRead<VersionPage> versionsOnce(VersionsQuery query, Deadline until) {
        FencedRead<VersionPage> read = mergeVersions(query, until);
        while (read.value().truncated()
                && read.value().entries().isEmpty()
                && read.value().commonPrefixes().isEmpty()) {
            read =
                    mergeVersions(
                            new VersionsQuery(
                                    query.bucket(),
                                    query.prefix(),
                                    query.delimiter(),
                                    read.value().nextKeyMarker(),
                                    null,
                                    query.entriesMax()),
                            until);
        }
        // A client's marker within a common prefix would skip all of it, so the page ends at its
        // last item.
        var items =
                new Listing<>(
                        ListingPages.versionListing(read.value()).items(),
                        read.value().truncated());
        return new FencedRead<>(ListingPages.versionPage(items), read.fencedBy());
    }

    private FencedRead<VersionPage> mergeVersions(VersionsQuery query, Deadline until) {
        IntFunction<VersionPageResponse> read =
                p -> client.query(new ListVersions(p, query), VersionPageResponse.class, until);
        List<VersionPageResponse> responses =
                partitions.readAcross(
                        until,
                        count -> partitions.inEach(count, until, read),
                        (all, count) -> all.stream().allMatch(a -> a.partitionCount() == count));
        VersionPage page =
                ListingPages.versionPage(
                        Listing.mergePartiallyScanned(
                                responses.stream()
                                        .map(a -> ListingPages.versionListing(a.page()))
                                        .toList(),
                                query.entriesMax()));
        return new FencedRead<>(page, anyFence(responses, VersionPageResponse::fencedBy));
    }

    FencedRead<UploadPage> uploadsOnce(UploadsQuery query, Deadline until) {
        List<UploadPageResponse> responses =
                queryAllPartitions(p -> new ListUploads(p, query), UploadPageResponse.class, until);
        UploadPage page =
                ListingPages.uploadPage(
                        Listing.merge(
                                responses.stream()
                                        .map(a -> ListingPages.uploadListing(a.page()))
                                        .toList(),
                                query.uploadsMax()));
        return new FencedRead<>(page, anyFence(responses, UploadPageResponse::fencedBy));
    }

    <A extends MetadataResponse> List<A> queryAllPartitions(
            IntFunction<MetadataQuery> query, Class<A> responseType, Deadline until) {
        IntFunction<A> read = p -> client.query(query.apply(p), responseType, until);
        return partitions.readAcross(
                until, count -> partitions.inEach(count, until, read), (_, _) -> false);
    }

    private static <A> @Nullable DeletionId anyFence(
            List<A> responses, Function<A, @Nullable DeletionId> fencedBy) {
        for (A response : responses) {
            DeletionId fence = fencedBy.apply(response);
            if (fence != null) {
                return fence;
            }
        }
        return null;
    }
}
