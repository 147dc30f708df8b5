package io.cyxcloud.s3.lifecycle.core;

import io.cyxcloud.events.bucket.LifecycleFilter;
import io.cyxcloud.s3.protocol.core.S3Error;
import io.cyxcloud.s3.protocol.core.XmlChildren;
import io.cyxcloud.s3.protocol.core.XmlElement;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Parses the Filter of a lifecycle rule: one condition, or several inside an And. */
final class LifecycleFilterParser {
    /** S3's maximum key length. */
    private static final int PREFIX_LENGTH_MAX = 1_024;

    /** 1,000 TiB: S3's limit for size filters, independent of the maximum object size. */
    private static final long SIZE_BYTES_MAX = 1_099_511_627_776_000L;

    private LifecycleFilterParser() {}

    static LifecycleFilter parse(XmlElement filter) {
        XmlElement and = filter.child("And");
        if (filter.children().size() > 1 || (and != null && and.children().size() < 2)) {
            throw S3Error.MALFORMED_XML.failure();
        }
        XmlElement conditions = and == null ? filter : and;
        Long above = size(conditions, "ObjectSizeGreaterThan", 0);
        Long below = size(conditions, "ObjectSizeLessThan", 1);
        if (above != null && below != null && below <= above) {
            throw S3Error.INVALID_REQUEST.failure(
                    "'ObjectSizeLessThan' has to be a value greater than"
                            + " 'ObjectSizeGreaterThan'.");
        }
        Map<String, String> tags = tags(conditions.all("Tag"));
        long known =
                tags.size()
                        + Stream.of("Prefix", "ObjectSizeGreaterThan", "ObjectSizeLessThan")
                                .filter(name -> conditions.child(name) != null)
                                .count();
        if (known != conditions.children().size()) {
            throw S3Error.MALFORMED_XML.failure();
        }
        return new LifecycleFilter(prefix(conditions), tags, above, below);
    }

    /** Returns the Prefix child's text, or null if there is none. */
    static @Nullable String prefix(XmlElement parent) {
        String prefix = parent.childText("Prefix");
        if (prefix != null && prefix.length() > PREFIX_LENGTH_MAX) {
            throw S3Error.INVALID_REQUEST.failure(
                    "The maximum size of a prefix is " + PREFIX_LENGTH_MAX);
        }
        return prefix;
    }

    /** Rejects tag and size conditions, for actions whose targets have neither tags nor a size. */
    static void requirePrefixOnly(LifecycleFilter filter, String action) {
        boolean sizes = filter.sizeAboveBytes() != null || filter.sizeBelowBytes() != null;
        if (sizes || !filter.tags().isEmpty()) {
            throw S3Error.INVALID_REQUEST.failure(
                    "%s cannot be specified with %s."
                            .formatted(action, sizes ? "Object Size" : "Tags"));
        }
    }

    private static @Nullable Long size(XmlElement conditions, String name, long min) {
        Long size = XmlChildren.numberIfAny(conditions, name);
        if (size != null && (size < min || size > SIZE_BYTES_MAX)) {
            throw S3Error.INVALID_REQUEST.failure(
                    "'%s' should be between %d and %d.".formatted(name, min, SIZE_BYTES_MAX));
        }
        return size;
    }

    private static Map<String, String> tags(List<XmlElement> elements) {
        Map<String, String> tags = new TreeMap<>();
        for (XmlElement tag : elements) {
            String key = tag.childText("Key");
            String value = tag.childText("Value");
            if (key == null || value == null) {
                throw S3Error.MALFORMED_XML.failure();
            }
            if (tags.put(key, value) != null) {
                throw S3Error.INVALID_REQUEST.failure("Duplicate Tag Keys are not allowed.");
            }
        }
        return tags;
    }
}
