package io.cyxcloud.jobs.copy;

import io.cyxcloud.jobs.copy.core.ListedKeyVersion;
import io.cyxcloud.jobs.s3client.http.RejectedRequestException;
import io.cyxcloud.jobs.s3client.http.ResponseStream;
import io.cyxcloud.s3.protocol.core.Headers;
import io.cyxcloud.s3.protocol.core.Preconditions;
import java.io.IOException;
import java.net.ProtocolException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;

/**
 * A range of an object or a file that one request transfers.
 *
 * @param number from 1; 0 for content that has no parts
 * @param checksums of this range, by header name; empty if unknown
 */
record ContentPart(int number, long offset, long sizeBytes, Map<String, String> checksums) {
    /** S3's limit for one request. */
    static final long SIZE_BYTES_MAX = 5L << 30;

    static final long SPLIT_BYTES = 16L << 20;

    /** S3's limit for all parts but the last. */
    private static final long SIZE_BYTES_MIN = 5L << 20;

    private static final int COUNT_MAX = 10_000;

    /** Returns the whole content if it is small enough, or else equal parts. */
    static List<ContentPart> split(
            long sizeBytes, long wholeBytesMax, Map<String, String> checksums) {
        if (sizeBytes <= wholeBytesMax) {
            return List.of(new ContentPart(0, 0, sizeBytes, ofAllBytes(checksums)));
        }
        long partBytes = Math.max(SPLIT_BYTES, Math.ceilDiv(sizeBytes, COUNT_MAX));
        List<ContentPart> parts = new ArrayList<>();
        for (long offset = 0; offset < sizeBytes; offset += partBytes) {
            parts.add(
                    new ContentPart(
                            parts.size() + 1,
                            offset,
                            Math.min(partBytes, sizeBytes - offset),
                            Map.of()));
        }
        return List.copyOf(parts);
    }

    /** Leaves out a composite checksum, which depends on the parts. */
    static Map<String, String> ofAllBytes(Map<String, String> checksums) {
        Map<String, String> full = new TreeMap<>(checksums);
        full.values().removeIf(value -> value.contains("-"));
        return full;
    }

    /**
     * Returns the parts in which a version was uploaded; empty if it has none, or they are unknown.
     * Blocking.
     */
    static List<ContentPart> of(RemoteBucket bucket, RemoteVersion original) throws IOException {
        ListedKeyVersion version = original.listed();
        List<ContentPart> parts = new ArrayList<>();
        long offset = 0;
        while (version.etag().contains("-") && parts.size() < COUNT_MAX) {
            int number = parts.size() + 1;
            Headers head = Retries.of(_ -> head(bucket, version, number));
            String count = head.first("x-amz-mp-parts-count");
            if (count == null && !head.has("content-range")) {
                break;
            }
            long size = RemoteBucket.described(version.key(), null, head).sizeBytes();
            Map<String, String> checksums = ofAllBytes(VersionReader.checksums(head));
            // Some stores repeat the checksum of the whole object.
            boolean isOwn = size == version.sizeBytes() || !checksums.equals(original.checksums());
            parts.add(new ContentPart(number, offset, size, isOwn ? checksums : Map.of()));
            offset += size;
            if (size > SIZE_BYTES_MAX || offset > version.sizeBytes()) {
                break;
            }
            // The last part may be empty.
            if (offset == version.sizeBytes() && !Integer.toString(number + 1).equals(count)) {
                return List.copyOf(parts);
            }
            if (size < SIZE_BYTES_MIN) {
                break;
            }
        }
        return List.of();
    }

    private static Headers head(RemoteBucket bucket, ListedKeyVersion version, int number)
            throws IOException {
        try {
            return bucket.client()
                    .call(
                            bucket.request("HEAD", version)
                                    .with("partNumber", Integer.toString(number))
                                    .withHeaders(VersionReader.WITH_CHECKSUMS));
        } catch (RejectedRequestException e) {
            if (Set.of(400, 416, 501).contains(e.status())) {
                return Headers.of(Map.of());
            }
            throw e;
        }
    }

    /** Returns the value of a Range header. The part must not be empty. */
    String range() {
        return "bytes=" + offset + "-" + (offset + sizeBytes - 1);
    }

    /**
     * Opens this range of the listed content. SeaweedFS would compare If-Match with the current
     * version instead.
     */
    ResponseStream open(RemoteBucket bucket, ListedKeyVersion version) throws IOException {
        return open(bucket, version, Map.of());
    }

    /** Does the same with further request headers. */
    ResponseStream open(RemoteBucket bucket, ListedKeyVersion version, Map<String, String> headers)
            throws IOException {
        boolean isAll = sizeBytes == version.sizeBytes();
        ResponseStream body =
                bucket.client()
                        .open(
                                bucket.request("GET", version)
                                        .withHeaders(headers)
                                        .withHeaders(isAll ? Map.of() : Map.of("range", range())));
        Headers found = body.headers();
        boolean isListed =
                version.etag().equals(Preconditions.unquote(Objects.toString(found.first("etag"))));
        if (isListed
                && (isAll
                        || Objects.toString(found.first("content-range"))
                                .startsWith(range().replace('=', ' ') + "/"))) {
            return body;
        }
        body.close();
        throw new ProtocolException(
                isListed
                        ? "the source did not return the bytes from offset " + offset
                        : "it changed during the copy; try again");
    }
}
