package io.cyxcloud.s3.tagging.core;

import io.cyxcloud.s3.protocol.core.Headers;
import io.cyxcloud.s3.protocol.core.Query;
import io.cyxcloud.s3.protocol.core.S3Error;
import io.cyxcloud.s3.protocol.core.UriCodec;
import io.cyxcloud.s3.protocol.core.XmlElement;
import io.cyxcloud.s3.protocol.core.XmlWriter;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Parses and formats tags, as an XML document or as a query-encoded header. */
public final class Tagging {
    public static final int OBJECT_TAGS_MAX = 10;
    public static final int BUCKET_TAGS_MAX = 50;
    private static final int KEY_CHARS_MAX = 128;
    private static final int VALUE_CHARS_MAX = 256;
    private static final Pattern ALLOWED = Pattern.compile("[\\p{L}\\p{Z}\\p{N}_.:/=+\\-@]*");

    private Tagging() {}

    /**
     * Parses a Tagging document.
     *
     * @throws io.cyxcloud.s3.protocol.core.S3Exception MalformedXML, InvalidTag
     */
    public static Map<String, String> parse(byte[] document, int tagsMax) {
        XmlElement set = XmlElement.parse(document, "Tagging").child("TagSet");
        if (set == null) {
            throw S3Error.MALFORMED_XML.failure();
        }
        return parse(set, tagsMax);
    }

    /**
     * Parses the Tag children of an element.
     *
     * @throws io.cyxcloud.s3.protocol.core.S3Exception MalformedXML, InvalidTag
     */
    public static Map<String, String> parse(XmlElement set, int tagsMax) {
        Map<String, String> tags = new TreeMap<>();
        for (XmlElement tag : set.all("Tag")) {
            String key = tag.childText("Key");
            String value = tag.childText("Value");
            if (key == null || value == null) {
                throw S3Error.MALFORMED_XML.failure();
            }
            add(tags, key, value);
        }
        return checked(tags, tagsMax);
    }

    /**
     * Parses x-amz-tagging. Returns an empty map if the header is absent.
     *
     * @throws io.cyxcloud.s3.protocol.core.S3Exception InvalidTag
     */
    public static Map<String, String> ofHeader(Headers headers) {
        String header = headers.first("x-amz-tagging");
        Map<String, String> tags = new TreeMap<>();
        if (header != null) {
            for (Query.Parameter tag : Query.parse(header).parameters()) {
                add(tags, tag.name(), tag.value());
            }
        }
        return checked(tags, OBJECT_TAGS_MAX);
    }

    /** Formats tags as a value of x-amz-tagging. */
    public static String header(Map<String, String> tags) {
        return new TreeMap<>(tags)
                .entrySet().stream()
                        .map(e -> UriCodec.encode(e.getKey()) + "=" + UriCodec.encode(e.getValue()))
                        .collect(Collectors.joining("&"));
    }

    /** Validates the body of PutBucketTagging. Returns an empty string if it has no tags. */
    public static String bucketDocument(byte[] document) {
        Map<String, String> tags = parse(document, BUCKET_TAGS_MAX);
        return tags.isEmpty() ? "" : document(tags);
    }

    /** Returns the response document of GetObjectTagging and GetBucketTagging. */
    public static String document(Map<String, String> tags) {
        XmlWriter xml = XmlWriter.document("Tagging").open("TagSet");
        new TreeMap<>(tags)
                .forEach((key, value) ->
                        xml.open("Tag").text("Key", key).text("Value", value).close());
        return xml.finish();
    }

    private static void add(Map<String, String> tags, String key, String value) {
        if (key.isEmpty()
                || key.length() > KEY_CHARS_MAX
                || !ALLOWED.matcher(key).matches()
                || key.startsWith("aws:")) {
            throw S3Error.INVALID_TAG
                    .failure("The TagKey you have provided is invalid")
                    .with("TagKey", key);
        }
        if (value.length() > VALUE_CHARS_MAX || !ALLOWED.matcher(value).matches()) {
            throw S3Error.INVALID_TAG
                    .failure("The TagValue you have provided is invalid")
                    .with("TagKey", key)
                    .with("TagValue", value);
        }
        if (tags.put(key, value) != null) {
            throw S3Error.INVALID_TAG
                    .failure("Cannot provide multiple Tags with the same key")
                    .with("TagKey", key);
        }
    }

    private static Map<String, String> checked(Map<String, String> tags, int tagsMax) {
        if (tags.size() > tagsMax) {
            throw S3Error.INVALID_TAG.failure("Object tags cannot be greater than " + tagsMax);
        }
        return Map.copyOf(tags);
    }
}
