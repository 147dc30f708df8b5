package io.cyxcloud.s3.handlers;

import io.cyxcloud.events.object.ObjectCommand;
import io.cyxcloud.events.object.ObjectTemplate;
import io.cyxcloud.events.object.PartReference;
import io.cyxcloud.events.object.UploadPart;
import io.cyxcloud.events.object.WriteCondition;
import io.cyxcloud.events.query.ObjectReply;
import io.cyxcloud.events.query.PartPage;
import io.cyxcloud.events.query.Rejection;
import io.cyxcloud.events.state.ObjectRow;
import io.cyxcloud.events.value.BucketId;
import io.cyxcloud.events.value.UploadId;
import io.cyxcloud.placement.client.FoundVersion;
import io.cyxcloud.s3.core.ChecksumAlgorithm;
import io.cyxcloud.s3.core.Preconditions;
import io.cyxcloud.s3.core.S3Error;
import io.cyxcloud.s3.core.UploadChecksums;
import io.cyxcloud.s3.core.XmlElement;
import io.cyxcloud.s3.core.XmlWriter;
import io.cyxcloud.s3.core.lifecycle.LifecycleText;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Handles CompleteMultipartUpload. Appends a single command and responds once it has been decided.
 */
final class CompleteMultipartUpload implements OperationHandler {
    /** 10,000 parts with a SHA-256 each take 2.3 MB. */
    private static final int DOCUMENT_BYTES_MAX = 4 << 20;

    private static final int PARTS_PAGE = 1000;

    private static final String OBJECT_SIZE = "x-amz-mp-object-size";

    /**
 * A part as listed in the request, with any checksums that the client supplied.
 */
    private record Listed(PartReference reference, Map<String, String> checksums) {}

    @Override
    public Reply handle(S3Call call) throws IOException {
        UploadId upload = Parameters.uploadId(call.query());
        WriteCondition condition = Parameters.writeCondition(call.headers());
        BucketId bucket = call.bucket();
        XmlElement request =
                XmlElement.parse(
                        call.documentAboutChecksum(DOCUMENT_BYTES_MAX), "CompleteMultipartUpload");
        List<Listed> listed =
                request.all("Part").stream().map(CompleteMultipartUpload::listed).toList();
        if (listed.isEmpty() || listed.size() > UploadPart.NUMBER_MAX) {
            throw S3Error.MALFORMED_XML.failure();
        }
        if (call.headers().has(OBJECT_SIZE)
                || listed.stream().anyMatch(part -> !part.checksums().isEmpty())) {
            checkParts(call, bucket, upload, listed);
        }
        call.requireRoom(1, 0); // the parts' bytes were checked against the quota on upload
        Backend backend = call.backend();
        // null if the upload was completed or aborted; the command determines which
        ObjectTemplate template =
                backend.metadata()
                        .parts(bucket, call.key(), upload, 0, 0)
                        .map(page -> page.upload().template())
                        .orElse(null);
        BodyKey key = template == null ? null : BodyKey.ofPart(call, template);
        String expected = template == null ? null : expectedChecksum(call, template);
        ObjectReply reply =
                backend.metadata()
                        .execute(
                                new ObjectCommand.CompleteUpload(
                                        backend.commandId(),
                                        bucket,
                                        call.key(),
                                        upload,
                                        backend.versionId(),
                                        listed.stream().map(Listed::reference).toList(),
                                        condition,
                                        backend.nowMs().getAsLong(),
                                        expected));
        ObjectReply.ObjectWritten written = written(call, bucket, upload, reply);
        if (template == null) {
            checkCompleted(call, written);
        }
        Map<String, String> headers = new TreeMap<>(VersionParameter.ofNew(written.name()));
        headers.putAll(key == null ? BodyKey.answer(written.encryption()) : key.answer());
        headers.putAll(LifecycleText.headers(written.expiry()));
        return new Reply.Document(200, headers, result(call, written));
    }

    private static Listed listed(XmlElement part) {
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
            return new Listed(
                    new PartReference(
                            Integer.parseInt(number.strip()), Preconditions.unquote(etag)),
                    checksums);
        } catch (NumberFormatException e) {
            throw S3Error.MALFORMED_XML.failure();
        }
    }

    /**
 * Returns the object checksum that the client expects, or null if none applies.
 */
    private static @Nullable String expectedChecksum(S3Call call, ObjectTemplate template) {
        return UploadChecksums.areMentioned(call.headers())
                ? UploadChecksums.expected(call.headers(), template.checksum())
                : null;
    }

    /**
     * Verifies the listed checksums and the object size. The ETags pin the parts until the commit.
     */
    private static void checkParts(
            S3Call call, BucketId bucket, UploadId upload, List<Listed> listed) {
        Map<Integer, UploadPart> parts = new TreeMap<>();
        int after = 0;
        boolean more = true;
        while (more) {
            Optional<PartPage> page =
                    call.backend().metadata().parts(bucket, call.key(), upload, after, PARTS_PAGE);
            if (page.isEmpty()) {
                return; // completed or aborted; the command determines which
            }
            for (UploadPart part : page.get().parts()) {
                parts.put(part.number(), part);
                after = part.number();
            }
            more = page.get().truncated();
        }
        long sizeBytes = 0;
        for (Listed claim : listed) {
            UploadPart part = parts.get(claim.reference().number());
            if (part == null
                    || !part.etag().equals(claim.reference().etag())
                    || !part.checksums().entrySet().containsAll(claim.checksums().entrySet())) {
                throw S3Error.INVALID_PART.failure();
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
                throw Failures.of(Rejection.BAD_DIGEST, "");
            }
        }
    }

    /**
 * Returns the written object. A retry of a successful completion returns the same object.
 */
    private static ObjectReply.ObjectWritten written(
            S3Call call, BucketId bucket, UploadId upload, ObjectReply reply) {
        boolean gone =
                reply instanceof ObjectReply.ObjectRejected rejected
                        && rejected.reason() == Rejection.NO_SUCH_UPLOAD;
        if (gone) {
            FoundVersion now = call.backend().metadata().find(bucket, call.key(), null);
            ObjectRow row = now.row();
            if (row == null || !upload.equals(row.fromUpload())) {
                throw S3Error.NO_SUCH_UPLOAD.failure().with("UploadId", upload.toString());
            }
            return ObjectReply.ObjectWritten.of(row.version(), now.versioned() ? row.name() : null)
                    .withExpiry(now.expiry());
        }
        return Failures.written(reply);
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
