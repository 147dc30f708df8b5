package io.cyxcloud.s3.multipart;

import io.cyxcloud.events.object.Encryption;
import io.cyxcloud.events.object.ObjectBody;
import io.cyxcloud.events.object.ObjectTemplate;
import io.cyxcloud.events.object.ObjectVersion;
import io.cyxcloud.events.object.UploadPart;
import io.cyxcloud.events.value.BucketId;
import io.cyxcloud.events.value.UploadId;
import io.cyxcloud.events.value.VersionName;
import io.cyxcloud.ingest.api.BodySink;
import io.cyxcloud.placement.api.FoundVersion;
import io.cyxcloud.placement.api.query.PartPage;
import io.cyxcloud.placement.api.row.ObjectRow;
import io.cyxcloud.s3.auth.RequiredPermission;
import io.cyxcloud.s3.encryption.BodyEncryption;
import io.cyxcloud.s3.encryption.core.RequestedEncryption;
import io.cyxcloud.s3.multipart.core.UploadChecksums;
import io.cyxcloud.s3.object.PutObject;
import io.cyxcloud.s3.object.StoredBody;
import io.cyxcloud.s3.policy.core.Action;
import io.cyxcloud.s3.protocol.core.ByteRange;
import io.cyxcloud.s3.protocol.core.S3Error;
import io.cyxcloud.s3.protocol.core.S3Exception;
import io.cyxcloud.s3.request.Backend;
import io.cyxcloud.s3.request.OperationHandler;
import io.cyxcloud.s3.request.Parameters;
import io.cyxcloud.s3.request.Reply;
import io.cyxcloud.s3.request.S3Call;
import io.cyxcloud.s3.request.VersionParameter;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Handles GetPart, which reads one part of a multipart upload before or after its completion. */
public final class GetPart implements OperationHandler {
    private enum Status {
        IN_PROGRESS,
        COMPLETED
    }

    /** Reads a range of a part, at an offset within that part. */
    private interface PartReader {
        void read(Backend backend, long offset, long length, BodySink sink) throws IOException;
    }

    private record FoundPart(
            Status status,
            @Nullable VersionName version,
            String storageClass,
            String etag,
            long sizeBytes,
            Map<String, String> checksums,
            BodyEncryption key,
            PartReader reader) {}

    @Override
    public Reply handle(S3Call call) {
        UploadId upload = Parameters.uploadId(call.query());
        int number = Parameters.partNumber(call.query());
        String method = call.headers().first(RequestedEncryption.METHOD);
        if (method != null) {
            throw Parameters.invalid(
                    RequestedEncryption.METHOD,
                    method,
                    "The header is not supported for this operation");
        }
        BucketId bucket = call.bucket();
        // In this order, a concurrent completion cannot hide the part from both lookups.
        FoundPart part =
                call.backend()
                        .metadata()
                        .parts(bucket, call.key(), upload, number - 1, 1)
                        .map(page -> inProgress(call, page, number))
                        .orElseGet(() -> completed(call, bucket, upload, number));
        return reply(call, part);
    }

    private static FoundPart inProgress(S3Call call, PartPage page, int number) {
        ObjectTemplate template = page.upload().template();
        VersionName version = page.upload().name();
        call.authorizeFound(
                List.of(
                        readPermission(call, version),
                        RequiredPermission.onObject(
                                Action.GET_INCOMPLETE_UPLOAD,
                                call.key(),
                                version == null ? null : version.text())),
                template.attributes().acl(),
                template.attributes().tags());
        rejectCustomerKey(template.attributes().encryption());
        UploadPart part =
                page.parts().stream()
                        .filter(listed -> listed.number() == number)
                        .findFirst()
                        .orElseThrow(() -> noSuchPart(page.upload().upload(), number));
        return new FoundPart(
                Status.IN_PROGRESS,
                version,
                template.attributes().storageClass(),
                part.etag(),
                part.sizeBytes(),
                UploadChecksums.reported(part.checksums()),
                BodyEncryption.ofPart(call, template),
                (backend, offset, length, sink) ->
                        backend.reader().read(part.streams(), offset, length, sink));
    }

    private static FoundPart completed(S3Call call, BucketId bucket, UploadId upload, int number) {
        FoundVersion found = Parts.completed(call, bucket, upload);
        ObjectRow row = found.row();
        if (row == null) {
            throw mayReadKey(call)
                    ? Parts.noSuchUpload(upload)
                    : S3Error.ACCESS_DENIED
                            .failure()
                            .because(
                                    "The upload does not exist, and the caller may not read its key.");
        }
        ObjectVersion object = row.version();
        VersionName version = found.versioned() ? row.name() : null;
        call.authorizeFound(
                List.of(readPermission(call, version)),
                object.attributes().acl(),
                object.attributes().tags());
        rejectCustomerKey(object.attributes().encryption());
        if (object.content().partEtag(0) == null) {
            throw S3Error.INVALID_REQUEST.failure(
                    "GetPart is not supported for an upload that was completed with gaps in its"
                            + " part numbers. Use GetObject.");
        }
        String etag = object.content().partEtag(number - 1);
        if (etag == null) {
            throw noSuchPart(upload, number);
        }
        List<Long> sizes = partSizes(object);
        long first = sizes.stream().limit(number - 1L).mapToLong(Long::longValue).sum();
        StoredBody body = new StoredBody(call.bucketName(), call.key(), row, OptionalLong.empty());
        return new FoundPart(
                Status.COMPLETED,
                version,
                object.attributes().storageClass(),
                etag,
                sizes.get(number - 1),
                checksums(object, number),
                BodyEncryption.ofStored(call, object),
                (backend, offset, length, sink) ->
                        body.read(backend, first + offset, length, sink));
    }

    private static List<Long> partSizes(ObjectVersion object) {
        return object.body() instanceof ObjectBody.Streamed streamed
                ? streamed.partLengths()
                : List.of(object.sizeBytes());
    }

    private static Map<String, String> checksums(ObjectVersion object, int number) {
        Map<String, String> checksums = new TreeMap<>();
        String value = object.content().partChecksum(number - 1);
        if (value != null) {
            object.checksums().keySet().forEach(algorithm -> checksums.put(algorithm, value));
        }
        return checksums;
    }

    private static RequiredPermission readPermission(S3Call call, @Nullable VersionName version) {
        return version == null
                ? RequiredPermission.onObject(Action.GET_OBJECT, call.key(), null)
                : RequiredPermission.onObject(
                        Action.GET_OBJECT_VERSION, call.key(), version.text());
    }

    /** Returns whether the sender may learn that an upload does not exist. */
    private static boolean mayReadKey(S3Call call) {
        return Stream.of(Action.GET_OBJECT, Action.GET_OBJECT_VERSION)
                .map(action -> RequiredPermission.onObject(action, call.key(), null))
                .anyMatch(read -> call.authorizer().allows(call.bucketRow(), List.of(read)));
    }

    private static void rejectCustomerKey(@Nullable Encryption encryption) {
        if (encryption instanceof Encryption.CustomerKeyEncryption) {
            throw S3Error.INVALID_REQUEST.failure(
                    "GetPart is not supported for server-side encryption with customer-provided"
                            + " keys.");
        }
    }

    private static S3Exception noSuchPart(UploadId upload, int number) {
        return S3Error.NO_SUCH_PART
                .failure()
                .with("UploadId", upload.toString())
                .with("PartNumber", Integer.toString(number));
    }

    private static Reply reply(S3Call call, FoundPart part) {
        Map<String, String> headers = new TreeMap<>(VersionParameter.header(part.version()));
        headers.putAll(part.key().responseHeaders());
        headers.put("ETag", "\"" + part.etag() + "\"");
        headers.put("Accept-Ranges", "bytes");
        headers.put("content-type", "application/octet-stream");
        headers.put("x-amz-multipart-upload-status", part.status().name());
        if (!part.storageClass().equals("STANDARD")) {
            headers.put("x-amz-storage-class", part.storageClass());
        }
        String range = call.headers().first("range");
        return switch (ByteRange.of(range, part.sizeBytes())) {
            case ByteRange.Full _ -> {
                if ("ENABLED".equalsIgnoreCase(call.headers().first("x-amz-checksum-mode"))) {
                    headers.putAll(PutObject.checksumHeaders(part.checksums()));
                }
                yield content(200, headers, part, 0, part.sizeBytes());
            }
            case ByteRange.Part bytes -> {
                headers.put(
                        "Content-Range",
                        "bytes %d-%d/%d".formatted(bytes.first(), bytes.last(), part.sizeBytes()));
                yield content(206, headers, part, bytes.first(), bytes.lengthBytes());
            }
            case ByteRange.Unsatisfiable _ ->
                    throw S3Error.INVALID_RANGE
                            .failure()
                            .with("RangeRequested", String.valueOf(range))
                            .with("ActualObjectSize", Long.toString(part.sizeBytes()));
        };
    }

    private static Reply content(
            int status, Map<String, String> headers, FoundPart part, long offset, long length) {
        Backend backend = part.key().backend(); // reports key errors before the headers are sent
        return new Reply.Content(
                status,
                headers,
                length,
                sink -> {
                    if (length > 0) {
                        part.reader().read(backend, offset, length, sink);
                    }
                });
    }
}
