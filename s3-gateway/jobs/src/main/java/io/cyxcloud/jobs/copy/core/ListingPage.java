package io.cyxcloud.jobs.copy.core;

import io.cyxcloud.s3.protocol.core.IsoTime;
import io.cyxcloud.s3.protocol.core.Preconditions;
import io.cyxcloud.s3.protocol.core.UriCodec;
import io.cyxcloud.s3.protocol.core.XmlElement;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;

/**
 * A page of ListObjectVersions or ListObjectsV2. It does not assume that the keys are sorted.
 *
 * @param versions in the order of the document, so newest first for each key
 * @param next the query parameters of the next page; empty on the last
 * @param prefixes the common prefixes
 */
public record ListingPage(
        List<ListedKeyVersion> versions, Map<String, String> next, List<String> prefixes) {
    /** Creates a page without common prefixes. */
    public ListingPage(List<ListedKeyVersion> versions, Map<String, String> next) {
        this(versions, next, List.of());
    }

    /** Throws IllegalArgumentException if the document is not a complete listing. */
    public static ListingPage parse(XmlElement root) {
        boolean truncated = required(root, "IsTruncated").equals("true");
        UnaryOperator<String> decode =
                "url".equals(root.childText("EncodingType"))
                        ? text -> UriCodec.decode(text.replace("+", "%20"))
                        : UnaryOperator.identity();
        List<ListedKeyVersion> versions = new ArrayList<>();
        for (XmlElement entry : root.children()) {
            boolean marker = entry.name().equals("DeleteMarker");
            if (marker || entry.name().equals("Version") || entry.name().equals("Contents")) {
                versions.add(
                        new ListedKeyVersion(
                                decode.apply(required(entry, "Key")),
                                entry.childText("VersionId"),
                                marker,
                                "true".equals(entry.childText("IsLatest")),
                                marker ? "" : Preconditions.unquote(required(entry, "ETag")),
                                marker ? 0 : Long.parseLong(required(entry, "Size")),
                                IsoTime.parse(required(entry, "LastModified"))));
            }
        }
        Map<String, String> next = new TreeMap<>();
        if (truncated && root.child("NextContinuationToken") != null) {
            next.put("continuation-token", required(root, "NextContinuationToken"));
        } else if (truncated) {
            next.put("key-marker", decode.apply(required(root, "NextKeyMarker")));
            String version = Objects.toString(root.childText("NextVersionIdMarker"), "");
            if (!version.isEmpty()) {
                next.put("version-id-marker", version);
            }
        }
        return new ListingPage(
                versions,
                next,
                root.all("CommonPrefixes").stream()
                        .map(one -> decode.apply(required(one, "Prefix")))
                        .toList());
    }

    /** Returns the key whose versions may continue on the next page; empty if there is none. */
    public String splitKey() {
        String marker = next.get("key-marker");
        if (marker == null || versions.isEmpty()) {
            return "";
        }
        // MinIO appends its own state to the key.
        return versions.stream()
                .map(ListedKeyVersion::key)
                .filter(marker::startsWith)
                .max(Comparator.comparingInt(String::length))
                .orElse(versions.getLast().key());
    }

    /**
     * Reverses one key's listing. Times do not define the order, because S3 dates a multipart
     * object by its start. They only place the delete markers of a store that lists them
     * separately.
     */
    public static List<ListedKeyVersion> oldestFirst(List<ListedKeyVersion> listed) {
        int[] switches =
                IntStream.range(1, listed.size())
                        .filter(i -> listed.get(i).marker() != listed.get(i - 1).marker())
                        .toArray();
        int split = switches.length == 1 ? switches[0] : listed.size();
        Deque<ListedKeyVersion> first = new ArrayDeque<>(listed.subList(0, split));
        Deque<ListedKeyVersion> second = new ArrayDeque<>(listed.subList(split, listed.size()));
        List<ListedKeyVersion> merged = new ArrayList<>();
        while (!first.isEmpty() && !second.isEmpty()) {
            merged.add(
                    (second.getFirst().modifiedMs() > first.getFirst().modifiedMs()
                                    ? second
                                    : first)
                            .removeFirst());
        }
        merged.addAll(first);
        merged.addAll(second);
        // SeaweedFS also marks an old null version as the latest.
        return merged.isEmpty() || merged.getFirst().latest()
                ? merged.reversed()
                : merged.reversed().stream()
                        .sorted(Comparator.comparing(ListedKeyVersion::latest))
                        .toList();
    }

    private static String required(XmlElement parent, String name) {
        String text = parent.childText(name);
        if (text == null) {
            throw new IllegalArgumentException(
                    "the listing's " + parent.name() + " has no " + name);
        }
        return text;
    }
}
