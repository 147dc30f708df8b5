package io.cyxcloud.placement.query;

import io.cyxcloud.placement.api.query.MetadataQuery;
import io.cyxcloud.placement.api.query.MetadataQuery.FindAnnotations;
import io.cyxcloud.placement.api.query.MetadataQuery.FindDeletedVersion;
import io.cyxcloud.placement.api.query.MetadataQuery.FindLastChange;
import io.cyxcloud.placement.api.query.MetadataQuery.FindLastPurge;
import io.cyxcloud.placement.api.query.MetadataQuery.FindLayout;
import io.cyxcloud.placement.api.query.MetadataQuery.FindMovingRows;
import io.cyxcloud.placement.api.query.MetadataQuery.FindObject;
import io.cyxcloud.placement.api.query.MetadataQuery.FindObjectAsOf;
import io.cyxcloud.placement.api.query.MetadataQuery.FindPackedVersions;
import io.cyxcloud.placement.api.query.MetadataQuery.FindParts;
import io.cyxcloud.placement.api.query.MetadataResponse;
import io.cyxcloud.placement.api.query.MetadataResponse.UnavailableResponse;
import io.cyxcloud.placement.api.query.MetadataResponse.WrongPartitionResponse;
import io.cyxcloud.placement.object.ObjectView;
import java.util.function.Supplier;

/** Keeps reads away from rows that an object partition does not own yet, or no longer owns. */
final class Ownership {
    private Ownership() {}

    /** Checks before and after the read, because the partition count may switch during it. */
    static MetadataResponse read(
            ObjectView view, MetadataQuery query, Supplier<MetadataResponse> reader) {
        if (!view.layout().phase().isReadable()
                && !(query instanceof FindLayout || query instanceof FindMovingRows)) {
            return new UnavailableResponse("the partition is still receiving its rows");
        }
        MetadataResponse response = hasMoved(view, query) ? null : reader.get();
        return response == null || hasMoved(view, query)
                ? new WrongPartitionResponse(view.layout().count())
                : response;
    }

    private static boolean hasMoved(ObjectView view, MetadataQuery query) {
        return switch (query) {
            case FindObject find -> view.hasMoved(find.bucket(), find.key());
            case FindObjectAsOf find -> view.hasMoved(find.bucket(), find.key());
            case FindLastChange find -> view.hasMoved(find.bucket(), find.key());
            case FindLastPurge find -> view.hasMoved(find.bucket(), find.key());
            case FindDeletedVersion find -> view.hasMoved(find.bucket(), find.key());
            case FindAnnotations find -> view.hasMoved(find.bucket(), find.key());
            case FindParts find -> view.hasMoved(find.bucket(), find.key());
            case FindPackedVersions find ->
                    find.members().stream().anyMatch(one -> view.hasMoved(one.bucket(), one.key()));
            default -> false;
        };
    }
}
