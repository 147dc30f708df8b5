package io.cyxcloud.s3.object;

import io.cyxcloud.events.object.ObjectBody;
import io.cyxcloud.events.object.ObjectVersion;
import io.cyxcloud.events.value.Retention;
import io.cyxcloud.events.value.VersionName;
import io.cyxcloud.s3.auth.AuthorizedBucket;
import io.cyxcloud.s3.encryption.BodyEncryption;
import io.cyxcloud.s3.encryption.core.RequestedEncryption;
import io.cyxcloud.s3.lifecycle.core.LifecycleFormatter;
import io.cyxcloud.s3.lock.core.LockParser;
import io.cyxcloud.s3.policy.core.Action;
import io.cyxcloud.s3.protocol.core.ByteRange;
import io.cyxcloud.s3.protocol.core.ChecksumAlgorithm;
import io.cyxcloud.s3.protocol.core.HttpDate;
import io.cyxcloud.s3.protocol.core.Preconditions;
import io.cyxcloud.s3.protocol.core.RestoreStatus;
import io.cyxcloud.s3.protocol.core.S3Error;
import io.cyxcloud.s3.replication.ReplicationConfiguration;
import io.cyxcloud.s3.request.AsOf;
import io.cyxcloud.s3.request.Parameters;
import io.cyxcloud.s3.request.ReadThrough;
import io.cyxcloud.s3.request.S3Call;
import io.cyxcloud.s3.request.VersionParameter;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.TreeMap;

/** The logic that GetObject and HeadObject share: everything except sending the data. */
public final class ObjectReads {
    /**
     * If it is {@code true} in a request, the response has it with a tag for {@code If-Match} on a
     * write. The tag changes with the attributes but reveals none, so it needs no permission.
     */
    public static final String REVISION = "x-cyx-revision";

    /**
     * A response without its data. {@code offset} is the position of the first byte within the
     * object.
     */
    record ReadPlan(
            int status,
            Map<String, String> headers,
            StoredBody body,
            long offset,
            long length,
            BodyEncryption key) {}

    private ObjectReads() {}

    /** Looks up and authorizes the request's object, as of a past time if requested. */
    public static VersionParameter.Found lookup(S3Call call) {
        return lookup(call, AsOf.of(call));
    }

    private static VersionParameter.Found lookup(S3Call call, OptionalLong asOf) {
        VersionParameter.Found found =
                asOf.isPresent()
                        ? VersionParameter.findAsOf(
                                call, call.bucket(), call.key(), asOf.getAsLong())
                        : find(call);
        if (asOf.isPresent()) {
            call.authorizeFoundAsOf(found);
        } else {
            call.authorizeFound(found.row().version());
        }
        return found;
    }

    private static VersionParameter.Found find(S3Call call) {
        VersionName version = VersionParameter.of(call.query());
        ReadThrough.Source source = ReadThrough.of(call).orElse(null);
        if (source != null && version == null) {
            AuthorizedBucket bucket = Objects.requireNonNull(call.target());
            return VersionParameter.toFound(
                    call.key(), null, ReadThrough.find(call, bucket, source, call.key()));
        }
        if (source != null) {
            ReadThrough.pull(call);
        }
        return VersionParameter.find(call, call.bucket(), call.key(), version);
    }

    /**
     * Evaluates preconditions and the range, and builds the response headers.
     *
     * @throws io.cyxcloud.s3.protocol.core.S3Exception NoSuchKey, NoSuchVersion,
     *     PreconditionFailed, InvalidRange, InvalidPartNumber
     */
    static ReadPlan plan(S3Call call) {
        if (call.headers().has(RequestedEncryption.METHOD)) {
            throw Parameters.invalid(
                    RequestedEncryption.METHOD,
                    String.valueOf(call.headers().first(RequestedEncryption.METHOD)),
                    "The header is not supported for this operation");
        }
        OptionalLong asOf = AsOf.of(call);
        VersionParameter.Found found = lookup(call, asOf);
        StoredBody body = new StoredBody(call.bucketName(), call.key(), found.row(), asOf);
        ObjectVersion version = found.row().version();
        if (call.query().has("partNumber")) {
            // S3 reports an invalid part number before a missing encryption key
            var _ = part(version, Parameters.partNumber(call.query()), new TreeMap<>());
        }
        BodyEncryption key = BodyEncryption.ofStored(call, version);
        Map<String, String> headers = new TreeMap<>(found.header());
        headers.putAll(LifecycleFormatter.headers(found.expiry()));
        headers.put("ETag", "\"" + version.etag() + "\"");
        headers.put("Last-Modified", HttpDate.format(version.modifiedMs()));
        headers.put("Accept-Ranges", "bytes");
        Preconditions.Outcome outcome =
                Preconditions.evaluate(
                        call.headers(),
                        "",
                        version.etag(),
                        version.modifiedMs(),
                        call.backend().nowMs().getAsLong());
        if (outcome.isNotModified()) {
            headers.putAll(StoredHeaders.ofNotModified(call, version));
            return new ReadPlan(304, headers, body, 0, 0, key);
        }
        if (outcome != Preconditions.Outcome.PROCEED) {
            throw outcome.failure("");
        }
        headers.putAll(StoredHeaders.of(call, version));
        if (!version.attributes().storageClass().equals("STANDARD")) {
            headers.put("x-amz-storage-class", version.attributes().storageClass());
        }
        headers.putAll(RestoreStatus.headers(version.attributes().storageClass()));
        headers.putAll(key.responseHeaders());
        ReplicationConfiguration.status(call, found.row())
                .ifPresent(status -> headers.put("x-amz-replication-status", status.name()));
        if ("true".equalsIgnoreCase(call.headers().first(REVISION))) {
            headers.put(REVISION, found.row().revisionTag());
        }
        addPermittedHeaders(call, found, headers);
        return ranged(call, body, headers, key);
    }

    /** As in S3, each header is sent only if the caller may read that part of the object. */
    private static void addPermittedHeaders(
            S3Call call, VersionParameter.Found found, Map<String, String> headers) {
        ObjectVersion version = found.row().version();
        Action tagging =
                call.query().has("versionId")
                        ? Action.GET_OBJECT_VERSION_TAGGING
                        : Action.GET_OBJECT_TAGGING;
        if (!version.attributes().tags().isEmpty() && call.allows(tagging, found)) {
            headers.put(
                    "x-amz-tagging-count", Integer.toString(version.attributes().tags().size()));
        }
        Retention retention = version.attributes().retention();
        if (retention != null && call.allows(Action.GET_OBJECT_RETENTION, found)) {
            headers.putAll(LockParser.headers(retention, call.backend().nowMs().getAsLong()));
        }
        if (version.attributes().hasLegalHoldStatus()
                && call.allows(Action.GET_OBJECT_LEGAL_HOLD, found)) {
            headers.put(LockParser.HOLD_HEADER, version.attributes().legalHold() ? "ON" : "OFF");
        }
    }

    private static ReadPlan ranged(
            S3Call call, StoredBody body, Map<String, String> headers, BodyEncryption key) {
        ObjectVersion version = body.row().version();
        long size = version.sizeBytes();
        String range = call.headers().first("range");
        ByteRange chosen;
        if (call.query().has("partNumber")) {
            if (range != null) {
                throw S3Error.INVALID_REQUEST.failure(
                        "Cannot specify both Range header and partNumber query parameter");
            }
            chosen = part(version, Parameters.partNumber(call.query()), headers);
        } else if (Preconditions.rangeApplies(
                call.headers(), version.etag(), version.modifiedMs())) {
            chosen = ByteRange.of(range, size);
        } else {
            chosen = new ByteRange.Full();
        }
        return switch (chosen) {
            case ByteRange.Full _ -> {
                checksums(call, version, headers);
                if (size > 0 && call.query().has("partNumber")) { // an empty last part
                    headers.put("Content-Range", "bytes */" + size);
                    yield new ReadPlan(206, headers, body, 0, 0, key);
                }
                yield new ReadPlan(200, headers, body, 0, size, key);
            }
            case ByteRange.Part part -> {
                headers.put(
                        "Content-Range",
                        "bytes %d-%d/%d".formatted(part.first(), part.last(), size));
                if (call.query().has("partNumber")) {
                    checksums(call, version, headers);
                }
                yield new ReadPlan(206, headers, body, part.first(), part.lengthBytes(), key);
            }
            case ByteRange.Unsatisfiable _ ->
                    throw S3Error.INVALID_RANGE
                            .failure()
                            .with("RangeRequested", range == null ? "" : range)
                            .with("ActualObjectSize", size)
                            .withHeaders(Map.of("Content-Range", "bytes */" + size));
        };
    }

    /** Returns the byte range of a part, or Full if it is empty. */
    private static ByteRange part(ObjectVersion version, int number, Map<String, String> headers) {
        boolean multipart = version.etag().contains("-");
        if (multipart && version.body() instanceof ObjectBody.Streamed streamed) {
            List<Long> lengths = streamed.partLengths();
            headers.put("x-amz-mp-parts-count", Integer.toString(lengths.size()));
            if (number <= lengths.size()) {
                long first = lengths.stream().limit(number - 1L).mapToLong(Long::longValue).sum();
                long length = lengths.get(number - 1);
                // Only the last part can be empty. No byte range describes it.
                return length == 0
                        ? new ByteRange.Full()
                        : new ByteRange.Part(first, first + length - 1);
            }
        } else if (number == 1) {
            return version.sizeBytes() == 0
                    ? new ByteRange.Full()
                    : new ByteRange.Part(0, version.sizeBytes() - 1);
        }
        throw S3Error.INVALID_PART_NUMBER
                .failure()
                .with("PartNumberRequested", number)
                .with("ActualPartCount", headers.getOrDefault("x-amz-mp-parts-count", "1"));
    }

    /** Adds the checksums of the object, or of the requested part. */
    private static void checksums(S3Call call, ObjectVersion version, Map<String, String> headers) {
        if (!"ENABLED".equalsIgnoreCase(call.headers().first("x-amz-checksum-mode"))) {
            return;
        }
        boolean ofPart = call.query().has("partNumber") && version.etag().contains("-");
        int number = ofPart ? Parameters.partNumber(call.query()) : 0;
        version.checksums()
                .forEach((name, value) -> {
                    ChecksumAlgorithm algorithm = ChecksumAlgorithm.ofName(name);
                    String shown = ofPart ? version.content().partChecksum(number - 1) : value;
                    if (algorithm != null && shown != null) {
                        headers.put(algorithm.header(), shown);
                        headers.put("x-amz-checksum-type", ChecksumAlgorithm.type(value).name());
                    }
                });
    }
}
