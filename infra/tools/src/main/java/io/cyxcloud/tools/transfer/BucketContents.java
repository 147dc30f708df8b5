package io.cyxcloud.tools.transfer;

import io.cyxcloud.tools.transfer.TransferLocation.Remote;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.s3.model.ListMultipartUploadsResponse;
import software.amazon.awssdk.services.s3.model.ListObjectVersionsResponse;
import software.amazon.awssdk.services.s3.model.MultipartUpload;
import software.amazon.awssdk.services.s3.model.ObjectIdentifier;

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
        LongSummaryStatistics sizes = new LongSummaryStatistics();
        if (versions) {
            versions(
                    prefix,
                    page -> page.versions().forEach(version -> sizes.accept(version.size())));
        } else {
            endpoint.list(new Remote(bucket, prefix), item -> sizes.accept(item.sizeBytes()));
        }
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
        for (List<ObjectIdentifier> all = firstVersions(); !all.isEmpty(); all = firstVersions()) {
            endpoint.deleteVersions(bucket, all);
            deleted += all.size();
        }
        ListMultipartUploadsResponse page;
        do {
            page =
                    endpoint.awaitWithTimeout(
                            endpoint.client().listMultipartUploads(list -> list.bucket(bucket)));
            for (MultipartUpload upload : page.uploads()) {
                var _ =
                        endpoint.awaitWithTimeout(
                                endpoint.client()
                                        .abortMultipartUpload(abort ->
                                                abort.bucket(bucket)
                                                        .key(upload.key())
                                                        .uploadId(upload.uploadId())));
            }
        } while (Boolean.TRUE.equals(page.isTruncated()));
        return deleted;
    }

    /** Deletes the bucket, which must be empty. */
    public void deleteBucket() {
        var _ =
                endpoint.awaitWithTimeout(
                        endpoint.client().deleteBucket(request -> request.bucket(bucket)));
    }

    private List<ObjectIdentifier> firstVersions() {
        ListObjectVersionsResponse page = page("", null);
        while (page.versions().isEmpty()
                && page.deleteMarkers().isEmpty()
                && Boolean.TRUE.equals(page.isTruncated())) {
            page = page("", page);
        }
        return Stream.concat(
                        page.versions().stream().map(one -> id(one.key(), one.versionId())),
                        page.deleteMarkers().stream().map(one -> id(one.key(), one.versionId())))
                .toList();
    }

    private static ObjectIdentifier id(String key, String versionId) {
        return ObjectIdentifier.builder().key(key).versionId(versionId).build();
    }

    private void versions(String prefix, Consumer<ListObjectVersionsResponse> sink) {
        ListObjectVersionsResponse page = null;
        do {
            page = page(prefix, page);
            sink.accept(page);
        } while (Boolean.TRUE.equals(page.isTruncated()));
    }

    private ListObjectVersionsResponse page(
            String prefix, @Nullable ListObjectVersionsResponse previous) {
        return endpoint.awaitWithTimeout(
                endpoint.client()
                        .listObjectVersions(list ->
                                list.bucket(bucket)
                                        .prefix(prefix)
                                        .maxKeys(S3Endpoint.DELETE_BATCH_MAX)
                                        .keyMarker(
                                                previous == null ? null : previous.nextKeyMarker())
                                        .versionIdMarker(
                                                previous == null
                                                        ? null
                                                        : previous.nextVersionIdMarker())));
    }
}
