package io.cyxcloud.s3.multipart;

import io.cyxcloud.events.checksum.MessageDigests;
import io.cyxcloud.events.object.ObjectCommand;
import io.cyxcloud.events.object.ObjectTemplate;
import io.cyxcloud.events.object.PartReference;
import io.cyxcloud.events.object.UploadPart;
import io.cyxcloud.events.object.WriteCondition;
import io.cyxcloud.events.value.BucketId;
import io.cyxcloud.events.value.Bytes;
import io.cyxcloud.events.value.RequestOrigin;
import io.cyxcloud.events.value.UploadId;
import io.cyxcloud.placement.api.query.ObjectReply;
import io.cyxcloud.placement.api.query.PartPage;
import io.cyxcloud.placement.api.query.Rejection;
import io.cyxcloud.placement.api.row.UploadRow;
import io.cyxcloud.s3.encryption.BodyEncryption;
import io.cyxcloud.s3.lifecycle.core.LifecycleFormatter;
import io.cyxcloud.s3.multipart.core.UploadChecksums;
import io.cyxcloud.s3.protocol.core.ChecksumAlgorithm;
import io.cyxcloud.s3.protocol.core.Preconditions;
import io.cyxcloud.s3.protocol.core.S3Error;
import io.cyxcloud.s3.protocol.core.XmlElement;
import io.cyxcloud.s3.protocol.core.XmlWriter;
import io.cyxcloud.s3.request.Backend;
import io.cyxcloud.s3.request.ImportHeaders;
import io.cyxcloud.s3.request.OperationHandler;
import io.cyxcloud.s3.request.Parameters;
import io.cyxcloud.s3.request.Reply;
import io.cyxcloud.s3.request.S3Call;
import io.cyxcloud.s3.request.S3ErrorMapper;
import io.cyxcloud.s3.request.VersionParameter;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Handles CompleteMultipartUpload. Appends a single command and responds once it has been decided.
 */
public final class CompleteMultipartUpload implements OperationHandler {
    /** 10,000 parts with a SHA-512 each take 2.8 MB. */
    private static final int DOCUMENT_BYTES_MAX = 4 << 20;

    private static final String OBJECT_SIZE = "x-amz-mp-object-size";

    /** A part as listed in the request, with any checksums that the client supplied. */
    private record RequestedPart(PartReference reference, Map<String, String> checksums) {}

    @Override
    public Reply handle(S3Call call) throws IOException {
        UploadId upload = Parameters.uploadId(call.query());
        WriteCondition condition =
                ImportHeaders.condition(call, Parameters.writeCondition(call.headers()));
        BucketId bucket = call.bucket();
        XmlElement request =
                XmlElement.parse(
                        call.documentIgnoringChecksum(DOCUMENT_BYTES_MAX),
                        "CompleteMultipartUpload");
        List<RequestedPart> requestedParts =
                request.all("Part").stream().map(CompleteMultipartUpload::parsePart).toList();
        if (requestedParts.isEmpty() || requestedParts.size() > UploadPart.NUMBER_MAX) {
            throw S3Error.MALFORMED_XML.failure();
        }
        if (call.headers().has(OBJECT_SIZE)
                || requestedParts.stream().anyMatch(part -> !part.checksums().isEmpty())) {
            checkParts(call, bucket, upload, requestedParts);
        }
        Backend backend = call.backend();
        // null if the upload was completed or aborted; the command determines which
        UploadRow open =
                backend.metadata()
                        .parts(bucket, call.key(), upload, 0, 0)
                        .map(PartPage::upload)
                        .orElse(null);
        if (open != null) { // a retry adds nothing
            call.reserveQuota(1, 0); // the parts' bytes were checked against the quota on upload
        }
        ObjectTemplate template = open == null ? null : open.template();
        BodyEncryption key = template == null ? null : BodyEncryption.ofPart(call, template);
        String expected = template == null ? null : expectedChecksum(call, template);
        if (open != null && key != null) {
            Map<String, String> known = new TreeMap<>(key.responseHeaders());
            known.putAll(VersionParameter.header(open.name()));
            call.context().keepAlive(known);
        }
        List<PartReference> listed = requestedParts.stream().map(RequestedPart::reference).toList();
        ObjectReply reply =
                call.execute(
                        new ObjectCommand.CompleteUpload(
                                backend.commandId(),
                                bucket,
                                call.key(),
                                upload,
                                upload.version(),
                                listed,
                                condition,
                                ImportHeaders.modifiedMs(call),
                                expected,
                                RequestOrigin.UNKNOWN,
                                listedChecksums(call, requestedParts)));
        ObjectReply.ObjectWritten written = written(call, bucket, upload, listed, reply);
        if (template == null) {
            checkCompleted(call, written);
        }
        Map<String, String> headers =
                new TreeMap<>(VersionParameter.headerForWrite(written.name()));
        headers.putAll(
                key == null
                        ? BodyEncryption.responseHeadersFor(written.encryption())
                        : key.responseHeaders());
        headers.putAll(LifecycleFormatter.headers(written.expiry()));
        return new Reply.Document(200, headers, result(call, written));
    }

    private static RequestedPart parsePart(XmlElement part) {
        String number = part.childText("PartNumber");
        String etag = part.childText("ETag");
        if (number == null || etag == null) {
            throw S3Error.MALFORMED_XML.failure();
        }
        Map<String, String> checksums = new TreeMap<>();
        for (ChecksumAlgorithm algorithm : ChecksumAlgorithm.values()) {
            String value = part.childText(algorithm.element());
            if (value != null) {
                checksums.put(algorithm.name(), value.strip());
            }
        }
        try {
            return new RequestedPart(
                    new PartReference(
                            Integer.parseInt(number.strip()), Preconditions.unquote(etag)),
                    checksums);
        } catch (NumberFormatException e) {
            throw S3Error.MALFORMED_XML.failure();
        }
    }

    /** The checksums of 10,000 parts would not fit into a command. */
    private static Bytes listedChecksums(S3Call call, List<RequestedPart> parts) {
        String text =
                call.headers().first("x-amz-checksum-type")
                        + parts.stream().map(RequestedPart::checksums).toList();
        return Bytes.copyOf(MessageDigests.sha256().digest(text.getBytes(StandardCharsets.UTF_8)));
    }

    /** Returns the object checksum that the client expects, or null if none applies. */
    private static @Nullable String expectedChecksum(S3Call call, ObjectTemplate template) {
        return UploadChecksums.arePresent(call.headers())
                ? UploadChecksums.expected(call.headers(), template.effectiveChecksum())
                : null;
    }

    /**
     * Verifies the listed checksums and the object size. The ETags pin the parts until the commit.
     */
    private static void checkParts(
            S3Call call, BucketId bucket, UploadId upload, List<RequestedPart> requestedParts) {
        Map<Integer, UploadPart> parts = Parts.all(call, bucket, upload);
        if (parts == null) {
            return; // completed or aborted; the command determines which
        }
        long sizeBytes = 0;
        for (RequestedPart requested : requestedParts) {
            UploadPart part = parts.get(requested.reference().number());
            if (part == null
                    || !part.etag().equals(requested.reference().etag())
                    || !part.checksums().entrySet().containsAll(requested.checksums().entrySet())) {
                throw PartErrors.invalid(requested.reference());
            }
            sizeBytes += part.sizeBytes();
        }
        checkSize(call, sizeBytes);
    }

    private static void checkSize(S3Call call, long sizeBytes) {
        String expected = call.headers().first(OBJECT_SIZE);
        if (expected != null && !expected.equals(Long.toString(sizeBytes))) {
            throw S3Error.INVALID_REQUEST.failure(
                    "%s is %s, but the listed parts have %d bytes."
                            .formatted(OBJECT_SIZE, expected, sizeBytes));
        }
    }

    /** A repeated completion succeeds only if its size and checksum describe the stored object. */
    private static void checkCompleted(S3Call call, ObjectReply.ObjectWritten version) {
        checkSize(call, version.sizeBytes());
        for (ChecksumAlgorithm algorithm : ChecksumAlgorithm.values()) {
            String expected = call.headers().first(algorithm.header());
            String stored = version.checksums().getOrDefault(algorithm.name(), "");
            // A composite checksum may be sent without its "-N" suffix.
            if (expected != null
                    && !stored.equals(expected)
                    && !stored.startsWith(expected + "-")) {
                throw S3ErrorMapper.of(Rejection.BAD_DIGEST, "");
            }
        }
    }

    /** Returns the written object. An identical retry of a completion returns the same object. */
    private static ObjectReply.ObjectWritten written(
            S3Call call,
            BucketId bucket,
            UploadId upload,
            List<PartReference> listed,
            ObjectReply reply) {
        if (reply instanceof ObjectReply.ObjectRejected rejected
                && rejected.reason() == Rejection.NO_SUCH_UPLOAD) {
            throw Parts.noSuchUpload(upload);
        }
        if (reply instanceof ObjectReply.ObjectRejected rejected
                && (rejected.reason() == Rejection.INVALID_PART
                        || rejected.reason() == Rejection.ENTITY_TOO_SMALL)) {
            throw PartErrors.describe(
                    S3ErrorMapper.of(rejected.reason(), rejected.detail()),
                    listed,
                    Parts.all(call, bucket, upload));
        }
        return S3ErrorMapper.written(reply);
    }

    private static String result(S3Call call, ObjectReply.ObjectWritten written) {
        XmlWriter xml =
                XmlWriter.document("CompleteMultipartUploadResult")
                        .text("Location", call.url())
                        .text("Bucket", call.bucketName())
                        .text("Key", call.key())
                        .text("ETag", "\"" + written.etag() + "\"");
        written.checksums()
                .forEach((name, value) -> {
                    xml.text("Checksum" + name, value);
                    xml.text("ChecksumType", ChecksumAlgorithm.type(value).name());
                });
        return xml.finish();
    }
}
