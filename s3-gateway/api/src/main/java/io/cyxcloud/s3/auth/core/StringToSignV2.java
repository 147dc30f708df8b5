package io.cyxcloud.s3.auth.core;

import io.cyxcloud.s3.operations.core.S3Api;
import io.cyxcloud.s3.protocol.core.Addressing.Resource;
import io.cyxcloud.s3.protocol.core.Query;
import io.cyxcloud.s3.protocol.core.RequestHead;
import io.cyxcloud.s3.protocol.core.S3Error;
import io.cyxcloud.s3.protocol.core.S3Exception;
import io.cyxcloud.s3.protocol.core.UriCodec;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The text that a Version 2 signature covers. Immutable.
 *
 * <p>Version 2 signs only the query parameters that S3 calls sub-resources, and clients have fixed
 * lists of them. Here every parameter that any operation reads counts as one, apart from {@link
 * #UNSIGNED}. Adding a parameter to a signed request therefore breaks the signature, also for
 * operations that are implemented later.
 *
 * @see <a href="https://docs.aws.amazon.com/AmazonS3/latest/API/RESTAuthentication.html">Signing
 *     and authenticating REST requests</a>
 */
final class StringToSignV2 {
    /**
     * No client signs these. They only filter and page a listing, and the same signature is valid
     * for the whole listing without them.
     */
    static final Set<String> UNSIGNED =
            Set.of(
                    "annotation-prefix",
                    "bucket-region",
                    "continuation-token",
                    "delimiter",
                    "encoding-type",
                    "fetch-owner",
                    "key-marker",
                    "list-type",
                    "marker",
                    "max-annotation-results",
                    "max-buckets",
                    "max-keys",
                    "max-parts",
                    "max-uploads",
                    "part-number-marker",
                    "prefix",
                    "start-after",
                    "upload-id-marker",
                    "version-id-marker",
                    "x-id");

    /**
     * Names an inventory, and no client signs it. The holder of a URL must not choose it, so it is
     * accepted unsigned only with an Authorization header.
     */
    private static final String CONFIGURATION_ID = "id";

    private static final String AMZ = "x-amz-";
    private static final String CONTENT_MD5 = "content-md5";
    private static final String CONTENT_TYPE = "content-type";

    private final RequestHead head;
    private final Resource resource;
    private final boolean presigned;

    /** The signed headers, including those that were sent as query parameters. */
    private final SortedMap<String, String> headers = new TreeMap<>();

    private final List<Query.Parameter> subresources = new ArrayList<>();

    /**
     * Collects the signed parts of a request.
     *
     * @throws S3Exception InvalidArgument if a different request would have the same text
     */
    StringToSignV2(RequestHead head, Resource resource, boolean presigned) {
        this.head = head;
        this.resource = resource;
        this.presigned = presigned;
        for (String name : head.headers().names()) {
            if (isSignedHeader(name)) {
                List<String> values = head.headers().all(name).stream().map(String::strip).toList();
                headers.put(name, String.join(",", values));
            }
        }
        for (Query.Parameter parameter : head.query().parameters()) {
            String header = parameter.name().toLowerCase(Locale.ROOT);
            if (isSignedHeader(header)) {
                addHeader(header, parameter.value().strip());
            } else if (isSubresource(parameter.name())) {
                addSubresource(parameter);
            }
        }
        subresources.sort(Comparator.comparing(Query.Parameter::name));
    }

    /** Returns a signed header's value, or null if the request has none. */
    @Nullable String amzHeader(String name) {
        return headers.get(name);
    }

    /**
     * Returns the texts that a client may have signed, starting with the one for the path as sent.
     * They differ only in how they spell the same bucket and key.
     *
     * @param dateLine the Date header, the Expires parameter, or empty
     */
    List<String> spellings(String dateLine) {
        StringBuilder start = new StringBuilder(head.method()).append('\n');
        start.append(headers.getOrDefault(CONTENT_MD5, "")).append('\n');
        start.append(headers.getOrDefault(CONTENT_TYPE, "")).append('\n');
        start.append(dateLine).append('\n');
        headers.forEach((name, value) -> {
            if (name.startsWith(AMZ)) {
                start.append(name).append(':').append(value).append('\n');
            }
        });
        String query =
                subresources.stream()
                        .map(p -> p.value().isEmpty() ? p.name() : p.name() + "=" + p.value())
                        .collect(Collectors.joining("&"));
        String end = query.isEmpty() ? "" : "?" + query;
        return paths().distinct().map(path -> start + path + end).toList();
    }

    /** The path always starts with the bucket, even if the request names it in the host. */
    private Stream<String> paths() {
        String bucket = resource.bucket();
        String key = resource.key();
        if (bucket == null) {
            return Stream.of("/");
        }
        String bucketPath = "/" + UriCodec.encode(bucket);
        if (key == null) {
            return Stream.of(
                    bucketPath + "/", bucketPath); // botocore signs a slash it does not send
        }
        String sent = head.path().equals("/" + key) ? bucketPath + head.rawPath() : head.rawPath();
        String encoded = bucketPath + "/" + UriCodec.encodePath(key);
        return UriCodec.decode(sent).equals("/" + bucket + "/" + key)
                ? Stream.of(sent, encoded)
                : Stream.of(encoded);
    }

    private static boolean isSignedHeader(String name) {
        return name.startsWith(AMZ) || name.equals(CONTENT_MD5) || name.equals(CONTENT_TYPE);
    }

    private boolean isSubresource(String name) {
        // mc does not sign "metadata". It reveals more, so the holder of a URL must not add it.
        boolean exempt =
                presigned
                        ? SigV2.isSignatureField(name)
                        : name.equals(CONFIGURATION_ID) || name.equals("metadata");
        return !exempt && !UNSIGNED.contains(name) && S3Api.hasEffect(name);
    }

    /** A client may send a header of its URL again. A different value breaks the signature. */
    private void addHeader(String name, String value) {
        if (name.contains(":") || name.contains("\n") || value.contains("\n")) {
            throw ambiguous(name);
        }
        headers.merge(
                name, value, (first, next) -> first.equals(next) ? first : first + "," + next);
    }

    /** Values are signed decoded, so {@code a=1%26versionId%3D2} would hide the version. */
    private void addSubresource(Query.Parameter parameter) {
        if (Arrays.stream(parameter.value().split("&", -1))
                .skip(1)
                .map(rest -> rest.split("=", 2)[0])
                .anyMatch(name -> name.compareTo(parameter.name()) >= 0 && isSubresource(name))) {
            throw ambiguous(parameter.name());
        }
        subresources.add(parameter);
    }

    private static S3Exception ambiguous(String name) {
        return S3Error.INVALID_ARGUMENT
                .failure(
                        "Signature Version 2 cannot sign this query parameter unambiguously. Please"
                                + " use AWS4-HMAC-SHA256.")
                .with("ArgumentName", name);
    }
}
