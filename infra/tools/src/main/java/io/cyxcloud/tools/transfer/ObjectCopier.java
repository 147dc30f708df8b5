package io.cyxcloud.tools.transfer;

import io.cyxcloud.server.error.OperatorException;
import io.cyxcloud.tools.transfer.TransferLocation.Remote;
import java.net.HttpURLConnection;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongConsumer;
import software.amazon.awssdk.core.async.AsyncRequestBody;
import software.amazon.awssdk.services.s3.model.ChecksumAlgorithm;
import software.amazon.awssdk.services.s3.model.CompletedPart;
import software.amazon.awssdk.services.s3.model.CreateMultipartUploadRequest;
import software.amazon.awssdk.services.s3.model.HeadObjectResponse;
import software.amazon.awssdk.services.s3.model.Tag;
import software.amazon.awssdk.services.s3.model.Tagging;
import software.amazon.awssdk.services.s3.model.TaggingDirective;

/**
 * Copies objects with their headers, user metadata and tags. Within an endpoint the server copies
 * the data. Between two endpoints it streams through this process. Blocking and thread-safe.
 */
final class ObjectCopier {
    private static final int PARTS_MAX = 10_000;
    private static final int PARTS_IN_FLIGHT = 4;

    private final S3Endpoint source;
    private final S3Endpoint target;
    private final CopySettings settings;

    ObjectCopier(S3Endpoint source, S3Endpoint target, CopySettings settings) {
        this.source = source;
        this.target = target;
        this.settings = settings;
    }

    /** Copies an object, and reports the number of bytes copied so far. */
    void copy(Remote from, Remote to, LongConsumer progress) {
        HeadObjectResponse head = source.head(from, null);
        if (head.contentLength() > S3Endpoint.SINGLE_BYTES_MAX) {
            copyParts(from, to, head, progress);
        } else if (isServerSide()) {
            var _ =
                    S3Endpoint.await(
                            target.client()
                                    .copyObject(copy ->
                                            copy.sourceBucket(from.bucket())
                                                    .sourceKey(from.key())
                                                    .destinationBucket(to.bucket())
                                                    .destinationKey(to.key())
                                                    .storageClass(settings.storageClass())
                                                    .taggingDirective(
                                                            settings.tags()
                                                                    ? null
                                                                    : TaggingDirective.REPLACE)));
        } else {
            CreateMultipartUploadRequest like = upload(from, to, head);
            var _ =
                    S3Endpoint.await(
                            target.client()
                                    .putObject(
                                            put ->
                                                    put.bucket(to.bucket())
                                                            .key(to.key())
                                                            .storageClass(settings.storageClass())
                                                            .contentType(like.contentType())
                                                            .contentEncoding(like.contentEncoding())
                                                            .contentLanguage(like.contentLanguage())
                                                            .contentDisposition(
                                                                    like.contentDisposition())
                                                            .cacheControl(like.cacheControl())
                                                            .expires(like.expires())
                                                            .websiteRedirectLocation(
                                                                    like.websiteRedirectLocation())
                                                            .metadata(like.metadata())
                                                            .tagging(like.tagging()),
                                            head.contentLength() == 0
                                                    ? AsyncRequestBody.empty()
                                                    : new ObjectRange(
                                                            source,
                                                            from,
                                                            head.eTag(),
                                                            0,
                                                            head.contentLength())));
        }
    }

    /**
     * Returns whether both endpoints serve the same bucket under this name. Two URLs can lead to
     * one cluster, so it starts an upload at the target and looks for it at the source.
     */
    boolean isSameBucket(Remote object) {
        if (isServerSide()) {
            return true;
        }
        String id =
                target.awaitWithTimeout(
                                target.client()
                                        .createMultipartUpload(create ->
                                                create.bucket(object.bucket()).key(object.key())))
                        .uploadId();
        try {
            var _ =
                    source.awaitWithTimeout(
                            source.client()
                                    .listParts(list ->
                                            list.bucket(object.bucket())
                                                    .key(object.key())
                                                    .uploadId(id)));
            return true;
        } catch (OperatorException e) {
            int status = S3Endpoint.status(e);
            if (status == HttpURLConnection.HTTP_NOT_FOUND
                    || status == HttpURLConnection.HTTP_BAD_REQUEST) {
                return false;
            }
            throw new OperatorException(
                    "cannot check that the two endpoints are different stores (ListParts at the source: %s). Use cp, and then rm"
                            .formatted(e.getMessage()),
                    e);
        } finally {
            abort(object, id);
        }
    }

    @SuppressWarnings("ReferenceEquality") // One client means one endpoint and one identity.
    private boolean isServerSide() {
        return source == target;
    }

    @SuppressWarnings("deprecation") // Requests take the Expires header only in its parsed form.
    private CreateMultipartUploadRequest upload(Remote from, Remote to, HeadObjectResponse head) {
        CreateMultipartUploadRequest.Builder upload =
                CreateMultipartUploadRequest.builder()
                        .bucket(to.bucket())
                        .key(to.key())
                        .storageClass(settings.storageClass())
                        .contentType(head.contentType())
                        .contentEncoding(head.contentEncoding())
                        .contentLanguage(head.contentLanguage())
                        .contentDisposition(head.contentDisposition())
                        .cacheControl(head.cacheControl())
                        .expires(head.expires())
                        .websiteRedirectLocation(head.websiteRedirectLocation())
                        .metadata(head.metadata())
                        .checksumAlgorithm(ChecksumAlgorithm.CRC32);
        List<Tag> tags = tags(from);
        return (tags.isEmpty() ? upload : upload.tagging(Tagging.builder().tagSet(tags).build()))
                .build();
    }

    private List<Tag> tags(Remote from) {
        try {
            return settings.tags() ? source.tags(from, null) : List.of();
        } catch (OperatorException e) {
            throw new OperatorException(
                    "cannot read the tags (%s). To copy without them, use --no-tags"
                            .formatted(e.getMessage()),
                    e);
        }
    }

    private void copyParts(Remote from, Remote to, HeadObjectResponse head, LongConsumer progress) {
        long size = head.contentLength();
        long partBytes = Math.max(S3Endpoint.PART_BYTES, Math.ceilDiv(size, PARTS_MAX));
        String id =
                target.awaitWithTimeout(
                                target.client().createMultipartUpload(upload(from, to, head)))
                        .uploadId();
        Deque<CompletableFuture<CompletedPart>> running = new ArrayDeque<>();
        List<CompletedPart> parts = new ArrayList<>();
        try {
            long offset = 0;
            while (offset < size || !running.isEmpty()) {
                if (offset < size && running.size() < PARTS_IN_FLIGHT) {
                    Part part =
                            new Part(
                                    id,
                                    parts.size() + running.size() + 1,
                                    offset,
                                    Math.min(partBytes, size - offset));
                    running.add(copyPart(from, to, head.eTag(), part));
                    offset += part.length();
                } else {
                    parts.add(S3Endpoint.await(running.removeFirst()));
                    progress.accept(Math.min(size, parts.size() * partBytes));
                }
            }
            var _ =
                    S3Endpoint.await(
                            target.client()
                                    .completeMultipartUpload(complete ->
                                            complete.bucket(to.bucket())
                                                    .key(to.key())
                                                    .uploadId(id)
                                                    .multipartUpload(all -> all.parts(parts))));
        } catch (RuntimeException e) {
            try {
                abort(to, id);
            } catch (OperatorException again) {
                e.addSuppressed(again);
            }
            throw e;
        }
    }

    private record Part(String uploadId, int number, long offset, long length) {}

    private CompletableFuture<CompletedPart> copyPart(
            Remote from, Remote to, String etag, Part part) {
        CompletedPart.Builder done = CompletedPart.builder().partNumber(part.number());
        if (isServerSide()) {
            return target.client()
                    .uploadPartCopy(copy ->
                            copy.sourceBucket(from.bucket())
                                    .sourceKey(from.key())
                                    .copySourceIfMatch(etag)
                                    .copySourceRange(
                                            "bytes="
                                                    + part.offset()
                                                    + "-"
                                                    + (part.offset() + part.length() - 1))
                                    .destinationBucket(to.bucket())
                                    .destinationKey(to.key())
                                    .uploadId(part.uploadId())
                                    .partNumber(part.number()))
                    .thenApply(response ->
                            done.eTag(response.copyPartResult().eTag())
                                    .checksumCRC32(response.copyPartResult().checksumCRC32())
                                    .build());
        }
        return target.client()
                .uploadPart(
                        put ->
                                put.bucket(to.bucket())
                                        .key(to.key())
                                        .uploadId(part.uploadId())
                                        .partNumber(part.number())
                                        .checksumAlgorithm(ChecksumAlgorithm.CRC32),
                        new ObjectRange(source, from, etag, part.offset(), part.length()))
                .thenApply(response ->
                        done.eTag(response.eTag()).checksumCRC32(response.checksumCRC32()).build());
    }

    private void abort(Remote object, String uploadId) {
        var _ =
                target.awaitWithTimeout(
                        target.client()
                                .abortMultipartUpload(abort ->
                                        abort.bucket(object.bucket())
                                                .key(object.key())
                                                .uploadId(uploadId)));
    }
}
