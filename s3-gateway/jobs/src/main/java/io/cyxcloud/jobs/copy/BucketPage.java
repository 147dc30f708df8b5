package io.cyxcloud.jobs.copy;

import io.cyxcloud.s3.protocol.core.XmlElement;
import java.net.ProtocolException;
import java.util.List;
import java.util.Objects;

/**
 * A page of ListBuckets.
 *
 * @param token the continuation token of the next page; empty on the last
 */
public record BucketPage(List<XmlElement> buckets, String token) {
    /** Throws if the document is something else, which must not pass for an empty store. */
    public static BucketPage parse(XmlElement root) throws ProtocolException {
        if (root.child("Buckets") == null && !root.name().equals("ListAllMyBucketsResult")) {
            throw new ProtocolException(
                    "the response is not a list of buckets; check that the URL is an S3 endpoint and names no bucket");
        }
        return new BucketPage(
                root.all("Buckets").stream().flatMap(all -> all.all("Bucket").stream()).toList(),
                Objects.toString(root.childText("ContinuationToken"), ""));
    }
}
