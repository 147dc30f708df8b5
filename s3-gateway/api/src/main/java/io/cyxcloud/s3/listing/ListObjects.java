package io.cyxcloud.s3.listing;

import io.cyxcloud.placement.api.query.ListedObject;
import io.cyxcloud.placement.api.query.ObjectPage;
import io.cyxcloud.s3.protocol.core.XmlWriter;
import io.cyxcloud.s3.request.OperationHandler;
import io.cyxcloud.s3.request.Parameters;
import io.cyxcloud.s3.request.Reply;
import io.cyxcloud.s3.request.S3Call;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Comparator;
import java.util.Optional;
import java.util.stream.Stream;

/** Handles ListObjects (version 1). */
public final class ListObjects implements OperationHandler {
    @Override
    public Reply handle(S3Call call) {
        ListingParameters listing = ListingParameters.of(call.query());
        String marker = Parameters.text(call.query(), "marker");
        ObjectPage page = fetch(call, listing, listing.startAfter(call, marker));
        XmlWriter xml = XmlWriter.document("ListBucketResult").text("Name", call.bucketName());
        listing.writeParameters(xml);
        xml.text("Marker", listing.encoded(marker)).text("IsTruncated", page.truncated());
        if (page.truncated() && (!listing.delimiter().isEmpty() || page.entries().isEmpty())) {
            // otherwise the last key is the marker
            xml.text("NextMarker", listing.encoded(page.nextStartAfter()));
        }
        listing.writeContents(call, xml, page, true);
        return Reply.xml(xml.finish()).with(call.regionHeader());
    }

    /**
     * An as-of scan may pause among the keys under a common prefix that it has not returned yet. As
     * a marker, that position would skip the prefix, so the page ends at its last result instead.
     */
    private static ObjectPage fetch(S3Call call, ListingParameters listing, String startAfter) {
        ObjectPage page = listing.fetch(call, startAfter);
        while (page.truncated()
                && !listing.startAfter(call, page.nextStartAfter()).equals(page.nextStartAfter())) {
            Optional<String> last =
                    Stream.concat(
                                    page.entries().stream().map(ListedObject::key),
                                    page.commonPrefixes().stream())
                            .max(
                                    Comparator.comparing(
                                            key -> key.getBytes(StandardCharsets.UTF_8),
                                            Arrays::compareUnsigned));
            if (last.isPresent()) {
                return new ObjectPage(page.entries(), page.commonPrefixes(), true, last.get());
            }
            page = listing.fetch(call, page.nextStartAfter());
        }
        return page;
    }
}
