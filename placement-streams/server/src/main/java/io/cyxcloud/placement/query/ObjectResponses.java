package io.cyxcloud.placement.query;

import io.cyxcloud.events.object.ObjectBody;
import io.cyxcloud.events.object.ObjectBody.Packed;
import io.cyxcloud.events.value.BucketId;
import io.cyxcloud.events.value.CopyLease;
import io.cyxcloud.events.value.DeletionId;
import io.cyxcloud.events.value.VersionName.ExactVersion;
import io.cyxcloud.placement.api.query.ListedObject;
import io.cyxcloud.placement.api.query.ListedVersion;
import io.cyxcloud.placement.api.query.MetadataQuery.FindObject;
import io.cyxcloud.placement.api.query.MetadataQuery.FindObjectAsOf;
import io.cyxcloud.placement.api.query.MetadataQuery.FindObjectOutcomes;
import io.cyxcloud.placement.api.query.MetadataQuery.FindParts;
import io.cyxcloud.placement.api.query.MetadataQuery.ListObjects;
import io.cyxcloud.placement.api.query.MetadataQuery.ListObjectsAsOf;
import io.cyxcloud.placement.api.query.MetadataQuery.ListStoredVersions;
import io.cyxcloud.placement.api.query.MetadataQuery.ListUploads;
import io.cyxcloud.placement.api.query.MetadataQuery.ListVersions;
import io.cyxcloud.placement.api.query.MetadataResponse;
import io.cyxcloud.placement.api.query.MetadataResponse.HistoryResponse;
import io.cyxcloud.placement.api.query.MetadataResponse.InvalidQueryResponse;
import io.cyxcloud.placement.api.query.MetadataResponse.ObjectOutcomesResponse;
import io.cyxcloud.placement.api.query.MetadataResponse.ObjectPageResponse;
import io.cyxcloud.placement.api.query.MetadataResponse.ObjectResponse;
import io.cyxcloud.placement.api.query.MetadataResponse.OutOfHistoryResponse;
import io.cyxcloud.placement.api.query.MetadataResponse.PartsResponse;
import io.cyxcloud.placement.api.query.MetadataResponse.StoredPageResponse;
import io.cyxcloud.placement.api.query.MetadataResponse.UploadPageResponse;
import io.cyxcloud.placement.api.query.MetadataResponse.VersionPageResponse;
import io.cyxcloud.placement.api.query.PackMember;
import io.cyxcloud.placement.api.query.VersionPage;
import io.cyxcloud.placement.api.row.MarkerRow;
import io.cyxcloud.placement.api.row.ObjectRow;
import io.cyxcloud.placement.listing.core.Listing;
import io.cyxcloud.placement.listing.core.ListingPages;
import io.cyxcloud.placement.object.ObjectView;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Builds the responses to reads of an object partition. The caller has already waited for the fold.
 * Methods block on the state store, and are thread-safe.
 */
final class ObjectResponses {
    private static final int PARTS_MAX = 1_000;

    private ObjectResponses() {}

    static MetadataResponse object(ObjectView view, FindObject find) {
        DeletionId fence = view.fencedBy(find.bucket());
        boolean versioned = view.rules(find.bucket()).isVersioned();
        ObjectView.Lookup found = view.lookUp(find.bucket(), find.key(), find.version());
        return switch (found.version()) {
            case ObjectRow row ->
                    new ObjectResponse(
                            row,
                            fence,
                            null,
                            versioned,
                            find.version() == null
                                    ? view.expiry(find.bucket(), find.key(), row)
                                    : null,
                            0,
                            view.tagsSinceSnapshot(find.bucket(), find.key()),
                            found.copyLease());
            case MarkerRow marker ->
                    new ObjectResponse(null, fence, marker, versioned, null, 0, List.of(), null);
            case null ->
                    new ObjectResponse(
                            null,
                            recheck(view, find.bucket(), fence),
                            null,
                            versioned,
                            null,
                            view.purgedSinceSnapshotMs(find.bucket(), find.key()),
                            List.of(),
                            null);
        };
    }

    static MetadataResponse asOf(ObjectView view, FindObjectAsOf find) {
        DeletionId fence = view.fencedBy(find.bucket());
        boolean versioned = view.rules(find.bucket()).isVersioned();
        // The lease must start before the read.
        CopyLease lease = CopyLease.startingAt(view.clock().timeMs(), view.historyWindowMs());
        ObjectRow row = view.objectAsOf(find.bucket(), find.key(), find.timeMs());
        long purgedMs = row == null ? view.purgedMs(find.bucket(), find.key()) : 0;
        return checkHistoryWindow(
                view,
                find.timeMs(),
                new ObjectResponse(
                        row,
                        fence,
                        null,
                        versioned,
                        null,
                        find.timeMs() < purgedMs ? purgedMs : 0,
                        row == null
                                ? List.of()
                                : view.latestTags(find.bucket(), find.key(), row, find.timeMs()),
                        row != null && row.version().body() instanceof Packed ? lease : null));
    }

    static MetadataResponse asOf(ObjectView view, ListObjectsAsOf list) {
        DeletionId fence = view.fencedBy(list.query().bucket());
        var page = ListingPages.page(view.objectsAsOf(list.query(), list.timeMs()));
        return checkHistoryWindow(
                view, list.timeMs(), new ObjectPageResponse(page, fence, view.partitionCount()));
    }

    /**
     * Returns the response unless the time is outside the history window. The check follows the
     * read, so that a concurrent purge cannot go unnoticed.
     */
    private static MetadataResponse checkHistoryWindow(
            ObjectView view, long timeMs, MetadataResponse response) {
        long fromMs = view.history().fromMs();
        return view.clock().logMs(timeMs) < fromMs ? new OutOfHistoryResponse(fromMs) : response;
    }

    static MetadataResponse outcomes(ObjectView view, FindObjectOutcomes find) {
        List<Long> offsets = find.offsets();
        return new ObjectOutcomesResponse(
                IntStream.range(0, offsets.size())
                        .mapToObj(
                                i -> view.open().outcome(offsets.get(i), find.commandIds().get(i)))
                        .takeWhile(Optional::isPresent)
                        .map(Optional::orElseThrow)
                        .toList());
    }

    static MetadataResponse history(ObjectView view) {
        return new HistoryResponse(
                view.clock().historyMs(), view.historyWindowMs(), view.history().fromMs());
    }

    static MetadataResponse parts(ObjectView view, FindParts find) {
        if (find.partsMax() < 0 || find.partsMax() > PARTS_MAX || find.afterPart() < 0) {
            return new InvalidQueryResponse("partsMax " + find.partsMax() + ": expected 0..1000");
        }
        DeletionId fence = view.fencedBy(find.bucket());
        return new PartsResponse(
                view.parts(
                        find.bucket(),
                        find.key(),
                        find.upload(),
                        find.afterPart(),
                        find.partsMax()),
                fence);
    }

    static MetadataResponse versions(ObjectView view, ListVersions list) {
        DeletionId fence = view.fencedBy(list.query().bucket());
        return new VersionPageResponse(
                ListingPages.versionPage(view.versions(list.query())),
                recheck(view, list.query().bucket(), fence),
                view.partitionCount());
    }

    static MetadataResponse stored(ObjectView view, ListStoredVersions list) {
        BucketId bucket = list.query().bucket();
        VersionPage page = ListingPages.versionPage(view.versions(list.query()));
        List<PackMember> packed = new ArrayList<>();
        List<ListedVersion> others = new ArrayList<>();
        for (ListedVersion one : page.entries()) {
            var name = new ExactVersion(one.sequence(), one.id());
            ObjectBody body = view.onlyBody(bucket, one.key(), name);
            if (body instanceof ObjectBody.Packed entry) {
                packed.add(new PackMember(entry.pack(), bucket, one.key(), name));
            } else if (!one.deleteMarker() && !(body instanceof ObjectBody.Inline)) {
                others.add(one);
            }
        }
        return new StoredPageResponse(packed, page.withEntries(others));
    }

    static MetadataResponse objects(ObjectView view, ListObjects list) {
        DeletionId fence = view.fencedBy(list.query().bucket());
        return new ObjectPageResponse(
                ListingPages.page(view.objects(list.query())),
                recheck(view, list.query().bucket(), fence),
                view.partitionCount());
    }

    static MetadataResponse unfenced(ObjectView view, Listing<ListedObject> listing) {
        return new ObjectPageResponse(ListingPages.page(listing), null, view.partitionCount());
    }

    static MetadataResponse uploads(ObjectView view, ListUploads list) {
        DeletionId fence = view.fencedBy(list.query().bucket());
        return new UploadPageResponse(ListingPages.uploadPage(view.uploads(list.query())), fence);
    }

    /** A snapshot that is dropped during a read looks empty, so its fence is read afterwards. */
    private static @Nullable DeletionId recheck(
            ObjectView view, BucketId bucket, @Nullable DeletionId fence) {
        return bucket.isSnapshot() ? view.fencedBy(bucket) : fence;
    }
}
