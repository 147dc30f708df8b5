package io.cyxcloud.tools.transfer;

import io.cyxcloud.jobs.copy.core.ListedKeyVersion;
import io.cyxcloud.jobs.copy.core.ListingPage;
import io.cyxcloud.jobs.s3client.http.S3Request;
import io.cyxcloud.s3.protocol.core.XmlChildren;
import io.cyxcloud.s3.protocol.core.XmlElement;
import io.cyxcloud.tools.transfer.TransferLocation.Remote;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;

/** Measures and deletes everything in a bucket, one page at a time. Blocking. */
public final class BucketContents {
    /** A number of objects or versions, and their logical size. */
    public record Usage(long objects, long sizeBytes) {}

    private final S3Endpoint endpoint;
    private final String bucket;

    public BucketContents(S3Endpoint endpoint, String bucket) {
        this.endpoint = endpoint;
        this.bucket = bucket;
    }

    /** Sums the current objects with a prefix, or all their versions. */
    public Usage usage(String prefix, boolean versions) {
        LongSummaryStatistics sizes =
                endpoint.pages(new Remote(bucket, prefix), versions, Map.of())
                        .flatMap(page -> page.versions().stream())
                        .filter(version -> !version.marker())
                        .mapToLong(ListedKeyVersion::sizeBytes)
                        .summaryStatistics();
        return new Usage(sizes.getCount(), sizes.getSum());
    }

    /**
     * Deletes all versions, delete markers and incomplete uploads. Returns the number of versions
     * and markers.
     */
    public long empty() {
        long deleted = 0;
        // Each round lists from the start, because a marker that names a deleted version may be
        // invalid.
        for (List<ListedKeyVersion> all = firstVersions(); !all.isEmpty(); all = firstVersions()) {
            endpoint.deleteVersions(bucket, all);
            deleted += all.size();
        }
        XmlElement page;
        do {
            page = endpoint.xml(S3Request.of("GET", bucket, "").with("uploads", ""));
            for (XmlElement upload : page.all("Upload")) {
                endpoint.call(
                        S3Request.of("DELETE", bucket, XmlChildren.required(upload, "Key").text())
                                .with("uploadId", XmlChildren.required(upload, "UploadId").text()),
                        "");
            }
        } while ("true".equals(page.childText("IsTruncated")));
        return deleted;
    }

    /** Deletes the bucket, which must be empty. */
    public void deleteBucket() {
        endpoint.call(S3Request.of("DELETE", bucket, ""), "");
    }

    private List<ListedKeyVersion> firstVersions() {
        return endpoint.pages(new Remote(bucket, ""), true, Map.of())
                .map(ListingPage::versions)
                .filter(all -> !all.isEmpty())
                .findFirst()
                .orElse(List.of());
    }
}
