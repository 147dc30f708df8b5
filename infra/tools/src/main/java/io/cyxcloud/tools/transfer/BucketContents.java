package io.cyxcloud.tools.transfer;

import io.cyxcloud.jobs.copy.core.ListedKeyVersion;
import io.cyxcloud.jobs.copy.core.ListingPage;
import io.cyxcloud.jobs.s3client.http.RejectedRequestException;
import io.cyxcloud.jobs.s3client.http.S3Request;
import io.cyxcloud.runtime.error.OperatorException;
import io.cyxcloud.s3.bucket.DeleteBucket;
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
     * Deletes the bucket with all versions, delete markers and incomplete uploads. It deletes none
     * of them if the bucket could not be deleted afterwards, as far as the store tells that.
     *
     * @return the number of versions and markers
     */
    public long deleteAll() {
        if (deleteIfEmpty()) {
            return 0;
        }
        try {
            long deleted = empty();
            endpoint.call(S3Request.of("DELETE", bucket, ""), "");
            return deleted;
        } catch (OperatorException e) {
            throw new OperatorException(
                    "%s%nThe bucket remains, but objects may have been deleted. %s"
                            .formatted(e.getMessage(), undoAdvice()),
                    e);
        }
    }

    /** Returns the sentence that tells how to undo a deletion. */
    public String undoAdvice() {
        return "To undo this within CyxCloud's history window: cyxcloud undelete s3://" + bucket;
    }

    private long empty() {
        long deleted = 0;
        // Each round lists from the start, because a marker that names a deleted version may be
        // invalid.
        for (List<ListedKeyVersion> all = firstVersions(); !all.isEmpty(); all = firstVersions()) {
            // With a version id, a Deny of s3:DeleteObject would not apply.
            endpoint.deleteVersions(bucket, all, mayHaveVersioning());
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
        if (!deleteIfEmpty()) {
            throw new OperatorException(
                    "the bucket "
                            + bucket
                            + " is not empty. Use --force to delete its contents too.");
        }
    }

    /** Returns false if the bucket must be emptied first, and throws if that would not help. */
    private boolean deleteIfEmpty() {
        if (!endpoint.mayHaveBucket(bucket)) {
            throw new OperatorException("there is no bucket " + bucket);
        }
        try {
            endpoint.call(S3Request.of("DELETE", bucket, ""), "");
            return true;
        } catch (OperatorException e) {
            if (e.getCause() instanceof RejectedRequestException rejected
                    && rejected.code().equals("BucketNotEmpty")
                    && !String.valueOf(e.getMessage()).contains(DeleteBucket.HAS_SNAPSHOTS)) {
                return false;
            }
            throw e;
        }
    }

    private boolean mayHaveVersioning() {
        try {
            return !endpoint.request(_ -> endpoint.bucket(bucket).versioning()).isEmpty();
        } catch (OperatorException e) {
            if (RejectedRequestException.statusOf(e) != 403) {
                throw e;
            }
            return true;
        }
    }

    private List<ListedKeyVersion> firstVersions() {
        return endpoint.pages(new Remote(bucket, ""), true, Map.of())
                .map(ListingPage::versions)
                .filter(all -> !all.isEmpty())
                .findFirst()
                .orElse(List.of());
    }
}
