package io.cyxcloud.s3.object;

import io.cyxcloud.events.object.ObjectVersion;
import io.cyxcloud.events.value.BucketId;
import io.cyxcloud.events.value.VersionName;
import io.cyxcloud.s3.auth.AuthorizedBucket;
import io.cyxcloud.s3.body.Upload;
import io.cyxcloud.s3.encryption.BodyEncryption;
import io.cyxcloud.s3.protocol.core.ChecksumAlgorithm;
import io.cyxcloud.s3.protocol.core.CopySource;
import io.cyxcloud.s3.protocol.core.IsoTime;
import io.cyxcloud.s3.protocol.core.Preconditions;
import io.cyxcloud.s3.protocol.core.S3Error;
import io.cyxcloud.s3.protocol.core.S3Exception;
import io.cyxcloud.s3.protocol.core.XmlWriter;
import io.cyxcloud.s3.request.ReadThrough;
import io.cyxcloud.s3.request.Reply;
import io.cyxcloud.s3.request.S3Call;
import io.cyxcloud.s3.request.VersionParameter;
import java.util.EnumSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The source lookup and response format that CopyObject and UploadPartCopy share. */
public final class CopySupport {
    private CopySupport() {}

    public static CopySource source(S3Call call) {
        String header = call.headers().first("x-amz-copy-source");
        return CopySource.parse(header == null ? "" : header);
    }

    /** Looks up the source object and checks the copy preconditions. */
    public static VersionParameter.Found find(S3Call call, CopySource source) {
        AuthorizedBucket bucket = call.sourceBucket(source);
        boolean copiesTags =
                !call.query().has("uploadId")
                        && !"REPLACE".equals(call.headers().first("x-amz-tagging-directive"));
        ReadThrough.pull(
                call,
                bucket,
                source.key(),
                source.version(),
                tags -> {
                    if (copiesTags && !tags.isEmpty()) {
                        call.authorizeTagCopy(source, tags);
                    }
                });
        VersionParameter.Found found = lookup(call, bucket.id(), source);
        ObjectVersion version = found.row().version();
        bucket.authorizeFound(version.attributes().acl(), version.attributes().tags());
        Preconditions.Outcome outcome =
                Preconditions.evaluate(
                        call.headers(),
                        "x-amz-copy-source-",
                        version.etag(),
                        version.modifiedMs(),
                        call.backend().nowMs().getAsLong());
        if (outcome != Preconditions.Outcome.PROCEED) {
            throw outcome.failure("x-amz-copy-source-");
        }
        return found;
    }

    private static VersionParameter.Found lookup(S3Call call, BucketId bucket, CopySource source) {
        try {
            return VersionParameter.find(call, bucket, source.key(), source.version());
        } catch (S3Exception e) {
            if (e.error() == S3Error.METHOD_NOT_ALLOWED) {
                throw S3Error.INVALID_REQUEST.failure(
                        "The version id of a copy source must not name a delete marker.");
            }
            throw call.maskNotFound(e, source.bucket(), source.key());
        }
    }

    /**
     * Returns the checksums to compute for the copy: the requested one, or else those of the
     * source, or else the default.
     */
    static Set<ChecksumAlgorithm> algorithms(S3Call call, Set<String> sourceAlgorithms) {
        Set<ChecksumAlgorithm> algorithms = EnumSet.noneOf(ChecksumAlgorithm.class);
        String requested = call.headers().first("x-amz-checksum-algorithm");
        for (String name : requested == null ? sourceAlgorithms : Set.of(requested)) {
            algorithms.add(ChecksumAlgorithm.parse(name));
        }
        return algorithms.isEmpty() ? Set.of(ChecksumAlgorithm.DEFAULT) : algorithms;
    }

    /**
     * Builds the response.
     *
     * @param version the copy's version, or null if it has none
     * @param key the copy's encryption
     */
    public static Reply result(
            String root,
            String etag,
            long modifiedMs,
            Upload.Digests digests,
            VersionParameter.Found source,
            @Nullable VersionName version,
            BodyEncryption key) {
        XmlWriter xml =
                XmlWriter.document(root)
                        .text("LastModified", IsoTime.formatSeconds(modifiedMs))
                        .text("ETag", "\"" + etag + "\"");
        digests.checksums().forEach((name, value) -> xml.text("Checksum" + name, value));
        if (root.equals("CopyObjectResult")) {
            digests.checksums()
                    .values()
                    .forEach(value ->
                            xml.text("ChecksumType", ChecksumAlgorithm.type(value).name()));
        }
        Map<String, String> headers = new TreeMap<>(VersionParameter.header(version));
        headers.putAll(knownHeaders(source, key));
        return new Reply.Document(200, headers, xml.finish());
    }

    /** Sends keep-alive bytes if the rest of the copy takes long. */
    public static void keepAlive(S3Call call, VersionParameter.Found source, BodyEncryption key) {
        keepAlive(call, source, null, key);
    }

    /**
     * Like {@link #keepAlive(S3Call, VersionParameter.Found, BodyEncryption)}, with a version id.
     */
    public static void keepAlive(
            S3Call call,
            VersionParameter.Found source,
            @Nullable VersionName version,
            BodyEncryption key) {
        Map<String, String> headers = knownHeaders(source, key);
        headers.putAll(VersionParameter.header(version));
        call.context().keepAlive(headers);
    }

    private static Map<String, String> knownHeaders(
            VersionParameter.Found source, BodyEncryption key) {
        Map<String, String> headers = new TreeMap<>(key.responseHeaders());
        if (source.name() != null) {
            headers.put("x-amz-copy-source-version-id", source.name().text());
        }
        return headers;
    }
}
