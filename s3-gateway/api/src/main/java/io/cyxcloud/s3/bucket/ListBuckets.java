package io.cyxcloud.s3.bucket;

import io.cyxcloud.placement.api.query.MetadataQuery.FindBuckets;
import io.cyxcloud.placement.api.row.BucketRow;
import io.cyxcloud.s3.listing.core.ContinuationToken;
import io.cyxcloud.s3.policy.core.PolicyRequest;
import io.cyxcloud.s3.protocol.core.IsoTime;
import io.cyxcloud.s3.protocol.core.Owner;
import io.cyxcloud.s3.protocol.core.Query;
import io.cyxcloud.s3.protocol.core.Regions;
import io.cyxcloud.s3.protocol.core.S3Error;
import io.cyxcloud.s3.protocol.core.XmlWriter;
import io.cyxcloud.s3.request.OperationHandler;
import io.cyxcloud.s3.request.Parameters;
import io.cyxcloud.s3.request.Reply;
import io.cyxcloud.s3.request.S3Call;
import java.util.List;

/**
 * Handles ListBuckets. Lists the buckets that the caller owns or may use, and all for the root key.
 *
 * <p>A request with any of S3's listing parameters gets one page and a continuation token. A
 * request without them may come from a client that ignores the token, so it gets the complete list
 * or an error, never a page.
 */
public final class ListBuckets implements OperationHandler {
    private static final int PAGE_MAX = FindBuckets.COUNT_MAX;

    /** The response is built in memory, at about 100 bytes per bucket. */
    private static final int UNPAGED_MAX = 200_000;

    private static final List<String> PARAMETERS =
            List.of("max-buckets", "continuation-token", "prefix", "bucket-region");

    @Override
    public Reply handle(S3Call call) {
        Owner owner = call.backend().credentials().owner(call.caller().account());
        Query query = call.query();
        boolean paged = PARAMETERS.stream().anyMatch(query::has);
        int max = paged ? Parameters.count(query, "max-buckets", PAGE_MAX) : UNPAGED_MAX;
        if (max == 0) {
            throw Parameters.invalid("max-buckets", "0", "max-buckets must be between 1 and 10000");
        }
        List<BucketRow> found = first(call, max + 1);
        boolean truncated = found.size() > max;
        if (truncated && !paged) {
            throw S3Error.INVALID_REQUEST.failure(
                    "You have access to more than "
                            + UNPAGED_MAX
                            + " buckets. List them in pages, with max-buckets and"
                            + " continuation-token.");
        }
        List<BucketRow> page = truncated ? found.subList(0, max) : found;
        XmlWriter xml =
                XmlWriter.document("ListAllMyBucketsResult")
                        .person("Owner", owner.id(), owner.displayName())
                        .open("Buckets");
        for (BucketRow row : page) {
            xml.open("Bucket")
                    .text("Name", row.name())
                    .text("CreationDate", IsoTime.formatSeconds(row.createdMs()))
                    .text("BucketArn", PolicyRequest.arn(row.name()));
            if (paged) {
                xml.text("BucketRegion", call.backend().regions().regionOf(row.location()));
            }
            xml.close();
        }
        xml.close();
        if (truncated) {
            xml.text("ContinuationToken", ContinuationToken.encode(page.getLast().name()));
        }
        String prefix = Parameters.text(query, "prefix");
        if (!prefix.isEmpty()) {
            xml.text("Prefix", prefix);
        }
        return Reply.xml(xml.finish());
    }

    /** Returns up to {@code countMax} accessible buckets that match the request, sorted by name. */
    private static List<BucketRow> first(S3Call call, int countMax) {
        String token = Parameters.text(call.query(), "continuation-token");
        String region = Parameters.text(call.query(), "bucket-region");
        Regions regions = call.backend().regions();
        FindBuckets query =
                new FindBuckets(
                        Parameters.text(call.query(), "prefix"),
                        token.isEmpty() ? "" : ContinuationToken.decode(token),
                        null,
                        region.isEmpty() ? Math.min(countMax, PAGE_MAX) : PAGE_MAX);
        return new AccessibleBuckets(call, query)
                .first(
                        countMax,
                        row -> region.isEmpty() || region.equals(regions.regionOf(row.location())));
    }
}
