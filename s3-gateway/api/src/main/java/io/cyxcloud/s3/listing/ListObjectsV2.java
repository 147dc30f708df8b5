package io.cyxcloud.s3.listing;

import io.cyxcloud.placement.api.query.ObjectPage;
import io.cyxcloud.s3.listing.core.ContinuationToken;
import io.cyxcloud.s3.protocol.core.XmlWriter;
import io.cyxcloud.s3.request.OperationHandler;
import io.cyxcloud.s3.request.Parameters;
import io.cyxcloud.s3.request.Reply;
import io.cyxcloud.s3.request.S3Call;

/** Handles ListObjectsV2. */
public final class ListObjectsV2 implements OperationHandler {
    @Override
    public Reply handle(S3Call call) {
        ListingParameters listing = ListingParameters.of(call.query());
        String startAfter = Parameters.text(call.query(), "start-after");
        String token = call.query().first("continuation-token");
        String from =
                token == null || token.isEmpty()
                        ? listing.startAfter(call, startAfter)
                        : ContinuationToken.decode(token);
        boolean withOwner =
                Boolean.parseBoolean(Parameters.text(call.query(), "fetch-owner").strip());
        ObjectPage page = listing.fetch(call, from);
        XmlWriter xml = XmlWriter.document("ListBucketResult").text("Name", call.bucketName());
        listing.writeParameters(xml);
        if (token != null) {
            xml.text("ContinuationToken", token);
        }
        if (!startAfter.isEmpty()) {
            xml.text("StartAfter", listing.encoded(startAfter));
        }
        xml.text("KeyCount", page.entries().size() + page.commonPrefixes().size())
                .text("IsTruncated", page.truncated());
        if (page.truncated()) {
            xml.text("NextContinuationToken", ContinuationToken.encode(page.nextStartAfter()));
        }
        listing.writeContents(call, xml, page, withOwner);
        return Reply.xml(xml.finish()).with(call.regionHeader());
    }
}
