package io.cyxcloud.server.migration;

import io.cyxcloud.s3.protocol.core.Headers;
import io.cyxcloud.s3.protocol.core.IsoTime;
import io.cyxcloud.s3.protocol.core.Preconditions;
import io.cyxcloud.s3.protocol.core.StorageClasses;
import io.cyxcloud.s3.protocol.core.XmlWriter;
import io.cyxcloud.s3.request.ImportHeaders;
import io.cyxcloud.server.migration.core.ListedKeyVersion;
import io.cyxcloud.server.s3client.http.RawS3Client;
import io.cyxcloud.server.s3client.http.RejectedRequestException;
import io.cyxcloud.server.s3client.http.ResponseStream;
import io.cyxcloud.server.s3client.http.S3Request;
import java.io.IOException;
import java.net.ProtocolException;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Streams single versions from the source to the target. Blocking and thread-safe.
 *
 * @param overrides headers that replace those of the source when a version is created
 */
public record VersionCopier(
        RemoteBucket source, RemoteBucket target, RunLedger ledger, Map<String, String> overrides) {
    private static final Logger LOG = LoggerFactory.getLogger(VersionCopier.class);
    private static final long PUT_BYTES_MAX = 5L << 30;
    private static final long RANGE_BYTES = 256L << 20;
    private static final int PARTS_MAX = 10_000;
    private static final Pattern RANGE = Pattern.compile("bytes (\\d{1,18})-(\\d{1,18})/\\d+");

    private record Sent(String etag, long endOffset) {}

    /**
     * Appends a version to its key.
     *
     * @param after the value of {@link ImportHeaders#AFTER}
     * @return that value for the next version
     */
    String copy(ListedKeyVersion version, String after) throws IOException {
        return position(send(version, importHeaders(version, ImportHeaders.AFTER, after)), version);
    }

    /** Returns the headers that keep a version's time and ETag, and one that gives its position. */
    public static Map<String, String> importHeaders(
            ListedKeyVersion version, String name, String position) {
        Map<String, String> headers =
                new TreeMap<>(
                        Map.of(
                                name,
                                position,
                                ImportHeaders.TIME,
                                IsoTime.format(version.modifiedMs())));
        if (!version.marker()) {
            headers.put(ImportHeaders.ETAG, version.etag());
        }
        return headers;
    }

    /**
     * Writes a version or a delete marker, and returns its id at the target, if it has one.
     *
     * @param imported further headers of the request that commits it
     */
    public @Nullable String send(ListedKeyVersion version, Map<String, String> imported)
            throws IOException {
        Headers written =
                version.marker()
                        ? target.client()
                                .call(target.request("DELETE", version.key()).withHeaders(imported))
                        : isSentInParts(version)
                                ? copyInParts(version, imported)
                                : copyWhole(version, imported);
        return written.first("x-amz-version-id");
    }

    public static boolean isSentInParts(ListedKeyVersion version) {
        return version.sizeBytes() > PUT_BYTES_MAX
                || (version.etag().contains("-") && version.sizeBytes() > 0);
    }

    /** Returns whether a copy has the headers and the user metadata of a version. */
    public boolean hasSameMetadata(ListedKeyVersion version, ListedKeyVersion copy)
            throws IOException {
        return properties(source, version).metadata().equals(properties(target, copy).metadata());
    }

    /** Gives a copy the tags and the locks of a version. */
    public void copyProperties(ListedKeyVersion version, ListedKeyVersion copy) throws IOException {
        VersionProperties found = properties(target, copy);
        VersionProperties wanted = properties(source, version);
        for (Map.Entry<String, String> change : wanted.changesFrom(found).entrySet()) {
            // The target may have a longer retention of its own.
            if (!change.getKey().equals("retention") || wanted.retainsLongerThan(found)) {
                var _ =
                        target.client()
                                .call(
                                        target.request("PUT", copy).with(change.getKey(), ""),
                                        change.getValue().getBytes(StandardCharsets.UTF_8));
            }
        }
    }

    private static VersionProperties properties(RemoteBucket bucket, ListedKeyVersion version)
            throws IOException {
        return VersionProperties.read(
                bucket, version, bucket.client().call(bucket.request("HEAD", version)), true);
    }

    /** Returns the value of {@link ImportHeaders#AFTER} for a version with an id at the target. */
    static String position(@Nullable String id, ListedKeyVersion version) {
        return (Objects.toString(id, "null") + " " + version.etag()).strip();
    }

    /** Returns the headers that create the copy, and reports what they leave out. */
    Map<String, String> creationHeaders(
            ListedKeyVersion version, Headers found, boolean mayHaveTags) throws IOException {
        Map<String, String> headers =
                VersionProperties.read(source, version, found, mayHaveTags).headers();
        String storageClass = found.first(StorageClasses.HEADER);
        if (storageClass != null && StorageClasses.DEFAULT.byName().containsKey(storageClass)) {
            headers.put(StorageClasses.HEADER, storageClass);
        } else if (storageClass != null) {
            ledger.note(
                    version.key(),
                    "objects of a class or tier that S3 does not have get the bucket's default class");
        }
        if (Objects.toString(found.first("x-amz-server-side-encryption")).startsWith("aws:kms")) {
            ledger.note(
                    version.key(),
                    "objects with SSE-KMS are encrypted with the bucket's default key");
        }
        headers.putAll(overrides);
        return headers;
    }

    private Headers copyWhole(ListedKeyVersion version, Map<String, String> imported)
            throws IOException {
        try (ResponseStream body = open(version, source.request("GET", version))) {
            Headers found = body.headers();
            S3Request put =
                    target.request("PUT", version.key())
                            .withHeaders(imported)
                            .withHeaders(
                                    creationHeaders(
                                            version, found, found.has("x-amz-tagging-count")));
            return target.client().upload(put, body, version.sizeBytes(), ledger::transfer);
        }
    }

    /** Keeps the source's parts if it can, because clients check a multipart ETag against them. */
    private Headers copyInParts(ListedKeyVersion version, Map<String, String> imported)
            throws IOException {
        Map<String, String> headers =
                creationHeaders(
                        version, source.client().call(source.request("HEAD", version)), true);
        if (version.etag().contains("-")) {
            try {
                return upload(version, headers, imported, true);
            } catch (RejectedRequestException e) {
                if (!Set.of(400, 416, 501).contains(e.status())) {
                    throw e;
                }
            } catch (ProtocolException e) {
                LOG.debug("cannot read {} by part", version.key(), e);
            }
        }
        Headers written = upload(version, headers, imported, false);
        ledger.note(version.key(), "some objects keep their ETag, but get other part boundaries");
        return written;
    }

    private Headers upload(
            ListedKeyVersion version,
            Map<String, String> headers,
            Map<String, String> imported,
            boolean byPart)
            throws IOException {
        S3Request post = target.request("POST", version.key());
        String id =
                Objects.requireNonNull(
                        target.client()
                                .readXml(post.with("uploads", "").withHeaders(headers))
                                .childText("UploadId"));
        ledger.uploads().put(id, version.key());
        try {
            Headers written =
                    target.client()
                            .call(
                                    post.with("uploadId", id).withHeaders(imported),
                                    copyParts(version, id, byPart));
            ledger.uploads().remove(id);
            return written;
        } catch (IOException e) {
            abort(target.client(), target.name(), version.key(), id);
            ledger.uploads().remove(id);
            throw e;
        }
    }

    static void abort(RawS3Client client, String bucket, String key, String uploadId)
            throws IOException {
        try {
            var _ = client.call(S3Request.of("DELETE", bucket, key).with("uploadId", uploadId));
        } catch (RejectedRequestException e) {
            if (e.status() != 404) {
                throw e;
            }
        }
    }

    /** Returns the document that completes the upload. */
    private byte[] copyParts(ListedKeyVersion version, String id, boolean byPart)
            throws IOException {
        XmlWriter parts = XmlWriter.document("CompleteMultipartUpload");
        long offset = 0;
        for (int number = 1; offset < version.sizeBytes(); number++) {
            String part = Integer.toString(number);
            long start = offset;
            S3Request get =
                    byPart
                            ? source.request("GET", version).with("partNumber", part)
                            : range(version, start);
            S3Request put =
                    target.request("PUT", version.key())
                            .with("uploadId", id)
                            .with("partNumber", part);
            Sent sent = Retries.of(_ -> copyPart(version, get, put, start));
            parts.open("Part").text("PartNumber", part).text("ETag", sent.etag()).close();
            offset = sent.endOffset();
        }
        return parts.finish().getBytes(StandardCharsets.UTF_8);
    }

    private S3Request range(ListedKeyVersion version, long start) {
        long end =
                Math.min(
                        version.sizeBytes(),
                        start
                                + Math.max(
                                        RANGE_BYTES, Math.ceilDiv(version.sizeBytes(), PARTS_MAX)));
        return source.request("GET", version)
                .withHeaders(Map.of("range", "bytes=" + start + "-" + (end - 1)));
    }

    private Sent copyPart(ListedKeyVersion version, S3Request get, S3Request put, long start)
            throws IOException {
        try (ResponseStream body = open(version, get)) {
            Matcher range = RANGE.matcher(Objects.toString(body.headers().first("content-range")));
            boolean partial = range.matches();
            long end = partial ? Long.parseLong(range.group(2)) + 1 : version.sizeBytes();
            if ((partial
                            ? Long.parseLong(range.group(1)) != start
                            : start > 0 || get.query().containsKey("partNumber"))
                    || end <= start
                    || end > version.sizeBytes()) {
                throw new ProtocolException(
                        "the source did not return the bytes from offset " + start);
            }
            return new Sent(
                    Objects.requireNonNull(
                            target.client()
                                    .upload(put, body, end - start, ledger::transfer)
                                    .first("etag")),
                    end);
        }
    }

    /**
     * Opens the listed content. SeaweedFS would compare If-Match with the current version instead.
     */
    private ResponseStream open(ListedKeyVersion version, S3Request get) throws IOException {
        ResponseStream body = source.client().open(get);
        if (!version.etag()
                .equals(Preconditions.unquote(Objects.toString(body.headers().first("etag"))))) {
            body.close();
            throw new ProtocolException("its ETag is not the listed one; migrate again");
        }
        return body;
    }
}
