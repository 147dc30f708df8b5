package io.cyxcloud.s3.protocol.core;

import io.cyxcloud.s3.protocol.core.Addressing.Resource;
import java.util.HexFormat;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Adds the elements of S3's error documents that follow from the request, such as the bucket of
 * NoSuchBucket. Code that rejects a request then only adds what the request does not show, and may
 * override any element, for example with the source of a copy.
 */
public final class ErrorDetails {
    private ErrorDetails() {}

    /** Returns the failure with every element that S3 sends for its error and that it lacks. */
    public static S3Exception complete(S3Exception failure, RequestHead head, Resource resource) {
        S3Exception completed = failure;
        for (String element : elements(failure.error())) {
            String value = value(element, head, resource);
            if (value != null && !failure.details().containsKey(element)) {
                completed = completed.with(element, value);
            }
        }
        return withBytes(withBytes(completed, "StringToSign"), "CanonicalRequest");
    }

    /** Repeats a signed text in hex, which shows differences in white space and encoding. */
    private static S3Exception withBytes(S3Exception failure, String element) {
        String text = failure.details().get(element);
        return text == null
                ? failure
                : failure.with(
                        element + "Bytes",
                        HexFormat.ofDelimiter(" ").formatHex(HeaderText.bytes(text)));
    }

    private static List<String> elements(S3Error error) {
        return switch (error) {
            case BUCKET_ALREADY_EXISTS,
                    BUCKET_ALREADY_OWNED_BY_YOU,
                    BUCKET_NOT_EMPTY,
                    INVALID_BUCKET_NAME,
                    NO_SUCH_BUCKET,
                    NO_SUCH_BUCKET_POLICY,
                    NO_SUCH_CORS_CONFIGURATION,
                    NO_SUCH_LIFECYCLE_CONFIGURATION,
                    NO_SUCH_OBJECT_LOCK_CONFIGURATION,
                    NO_SUCH_OWNERSHIP_CONTROLS,
                    NO_SUCH_PUBLIC_ACCESS_BLOCK,
                    NO_SUCH_REPLICATION_CONFIGURATION,
                    NO_SUCH_TAG_SET,
                    NO_SUCH_WEBSITE_CONFIGURATION ->
                    List.of("BucketName");
            case NO_SUCH_KEY -> List.of("Key");
            case NO_SUCH_VERSION -> List.of("Key", "VersionId");
            case NO_SUCH_UPLOAD, INVALID_PART, INVALID_PART_ORDER -> List.of("UploadId");
            case PRECONDITION_FAILED -> List.of("Condition");
            case CONDITIONAL_REQUEST_CONFLICT -> List.of("Condition", "Key");
            case METHOD_NOT_ALLOWED -> List.of("Method", "ResourceType");
            case INVALID_URI -> List.of("URI");
            default -> List.of();
        };
    }

    private static @Nullable String value(String element, RequestHead head, Resource resource) {
        return switch (element) {
            case "BucketName" -> resource.bucket();
            case "Key" -> resource.key();
            case "VersionId" -> head.query().first("versionId");
            case "UploadId" -> head.query().first("uploadId");
            case "Condition" -> writeCondition(head.headers());
            case "Method" -> head.method();
            case "ResourceType" ->
                    resource.bucket() == null
                            ? "SERVICE"
                            : resource.key() == null ? "BUCKET" : "OBJECT";
            case "URI" -> head.rawPath();
            default -> throw new IllegalArgumentException(element);
        };
    }

    /** A write has at most one condition. Reads and copy sources name the one that failed. */
    private static @Nullable String writeCondition(Headers headers) {
        if (headers.has("if-none-match")) {
            return "If-None-Match";
        }
        return headers.has("if-match") ? "If-Match" : null;
    }
}
