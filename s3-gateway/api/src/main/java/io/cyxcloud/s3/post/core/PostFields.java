package io.cyxcloud.s3.post.core;

import io.cyxcloud.s3.operations.core.S3Api;
import io.cyxcloud.s3.protocol.core.Headers;
import io.cyxcloud.s3.protocol.core.ObjectNames;
import io.cyxcloud.s3.protocol.core.S3Error;
import io.cyxcloud.s3.tagging.core.Tagging;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The fields that precede the file in a POST Object form. Names are in lower case. Duplicate fields
 * are rejected.
 */
public final class PostFields {
    private static final String FILENAME = "${filename}";

    /** Matches the fields that map to a PutObject header of the same name. */
    private static final Pattern HEADER =
            Pattern.compile(
                    "cache-control|content-(disposition|encoding|language|md5|range|type)|expires"
                            + "|if-(match|none-match|modified-since|unmodified-since)|x-minio-.+"
                            + "|x-amz-(?!(algorithm|credential|date|security-token|signature)$).+");

    /** As headers, these would select another operation or be dropped. */
    private static final List<String> NOT_IN_FORMS =
            List.of("x-amz-copy-source", "x-amz-content-sha256", "x-minio-fanout-list");

    private static final Pattern HEADER_NAME = Pattern.compile("[!#$%&'*+.^_`|~0-9a-z-]+");

    private final SortedMap<String, String> values;

    private PostFields(SortedMap<String, String> values) {
        this.values = values;
    }

    /** Collects the fields of one form. */
    public static final class Builder {
        private final SortedMap<String, String> values = new TreeMap<>();

        /**
         * Adds a field.
         *
         * @throws io.cyxcloud.s3.protocol.core.S3Exception InvalidArgument if the form already has
         *     this field
         */
        public void add(String name, String value) {
            String lower = name.toLowerCase(Locale.ROOT);
            if (values.putIfAbsent(lower, value) != null) {
                throw S3Error.INVALID_ARGUMENT
                        .failure("Each POST form field may appear only once.")
                        .with("ArgumentName", lower);
            }
        }

        /**
         * Builds the fields, substituting the file name for its placeholder in the key.
         *
         * @param filename the client's file name; any directory part is dropped
         * @throws io.cyxcloud.s3.protocol.core.S3Exception KeyTooLongError
         */
        public PostFields build(String filename) {
            String base = filename.substring(filename.lastIndexOf('/') + 1);
            base = base.substring(base.lastIndexOf('\\') + 1);
            String key = values.get("key");
            if (key != null) {
                int count = (key.length() - key.replace(FILENAME, "").length()) / FILENAME.length();
                if (count * base.length() > ObjectNames.KEY_BYTES_MAX) {
                    throw S3Error.KEY_TOO_LONG
                            .failure()
                            .with("MaxSizeAllowed", ObjectNames.KEY_BYTES_MAX);
                }
                values.put("key", key.replace(FILENAME, base));
            }
            return new PostFields(Collections.unmodifiableSortedMap(new TreeMap<>(values)));
        }
    }

    /** Returns a field's value, or null if it is absent. */
    public @Nullable String first(String name) {
        return values.get(name);
    }

    public boolean has(String name) {
        return values.containsKey(name);
    }

    /** Returns all fields in alphabetical order. */
    public SortedMap<String, String> all() {
        return values;
    }

    /**
     * Returns the value of a required field.
     *
     * @throws io.cyxcloud.s3.protocol.core.S3Exception InvalidArgument if the field is absent or
     *     empty
     */
    public String required(String name) {
        String value = values.get(name);
        if (value == null || value.isEmpty()) {
            throw S3Error.INVALID_ARGUMENT
                    .failure(
                            "Bucket POST must contain a field named '%s'.  If it is specified, please"
                                            .formatted(name)
                                    + " check the order of the fields.")
                    .with("ArgumentName", name)
                    .with("ArgumentValue", "");
        }
        return value;
    }

    /**
     * Returns the headers of the equivalent PutObject request, including the POST request's Host,
     * Referer, User-Agent and Origin.
     *
     * @throws io.cyxcloud.s3.protocol.core.S3Exception InvalidArgument if a field is not a valid
     *     header, or any error from {@link Tagging#parse}
     */
    public Headers headers(Headers requestHeaders) {
        Map<String, String> headers = new TreeMap<>();
        for (String name : new String[] {"host", "referer", "user-agent", "origin"}) {
            String value = requestHeaders.first(name);
            if (value != null) {
                headers.put(name, value);
            }
        }
        values.forEach((name, value) -> {
            if (HEADER.matcher(name).matches()) {
                headers.put(name, value);
            }
        });
        String acl = values.get("acl");
        if (acl != null) {
            putAlias(headers, "x-amz-acl", acl);
        }
        String tagging = values.get("tagging");
        if (tagging != null) {
            putAlias(headers, "x-amz-tagging", tagging(tagging));
        }
        for (String name : NOT_IN_FORMS) {
            if (headers.containsKey(name)) {
                throw S3Error.NOT_IMPLEMENTED.failure(
                        "The form field '" + name + "' is not implemented.");
            }
        }
        headers.forEach(PostFields::checkHeader);
        return Headers.of(headers);
    }

    private static void putAlias(Map<String, String> headers, String name, String value) {
        String other = headers.put(name, value);
        if (other != null && !other.equals(value)) {
            throw S3Error.INVALID_ARGUMENT
                    .failure("Two form fields give different values for " + name + ".")
                    .with("ArgumentName", name);
        }
    }

    private static String tagging(String text) {
        byte[] document = text.getBytes(StandardCharsets.UTF_8);
        S3Api.named("PutObjectTagging").checkDocument(document);
        return Tagging.header(Tagging.parse(document, Tagging.OBJECT_TAGS_MAX));
    }

    private static void checkHeader(String name, String value) {
        if (!HEADER_NAME.matcher(name).matches()
                || value.chars().anyMatch(c -> c < 0x20 || c == 0x7f)) {
            throw S3Error.INVALID_ARGUMENT
                    .failure("The name or value of a form field is not valid in an HTTP header.")
                    .with("ArgumentName", name);
        }
    }
}
