package io.cyxcloud.s3.listing;

import io.cyxcloud.events.notification.ObjectNotification;
import io.cyxcloud.events.object.Encryption;
import io.cyxcloud.events.object.ObjectAttributes;
import io.cyxcloud.events.object.ObjectVersion;
import io.cyxcloud.events.value.VersionName;
import io.cyxcloud.s3.object.ObjectReads;
import io.cyxcloud.s3.protocol.core.HeaderText;
import io.cyxcloud.s3.protocol.core.Query;
import io.cyxcloud.s3.protocol.core.S3Exception;
import io.cyxcloud.s3.protocol.core.XmlWriter;
import io.cyxcloud.s3.request.KeyCalls;
import io.cyxcloud.s3.request.Parameters;
import io.cyxcloud.s3.request.S3Call;
import io.cyxcloud.s3.tagging.core.Tagging;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Gatherers;
import org.jspecify.annotations.Nullable;

/**
 * What MinIO's {@code metadata=true} adds to an entry of a listing: as much as HeadObject and
 * GetObjectTagging would return to the sender. Immutable.
 *
 * @param headers by element name
 */
record ListedMetadata(Map<String, String> headers, Map<String, String> tags) {
    static final ListedMetadata NONE = new ListedMetadata(Map.of(), Map.of());

    private static final int LOOKUPS_IN_FLIGHT_MAX = 16;

    /** Other header names would make the whole document malformed. */
    private static final Pattern ELEMENT_NAME = Pattern.compile("[\\w.-]+");

    /** Returns one value for each entry, in order. They are empty unless the request asks. */
    static <T> Iterator<ListedMetadata> of(
            S3Call call, List<T> entries, Function<T, ListedMetadata> lookup) {
        return Boolean.parseBoolean(Parameters.text(call.query(), "metadata").strip())
                ? entries.stream()
                        .gather(Gatherers.mapConcurrent(LOOKUPS_IN_FLIGHT_MAX, lookup))
                        .toList()
                        .iterator()
                : Collections.nCopies(entries.size(), NONE).iterator();
    }

    /** Looks up a listed object. The result is empty if it has been replaced or deleted since. */
    static ListedMetadata find(
            S3Call call, String key, @Nullable VersionName version, String etag) {
        List<Query.Parameter> query = new ArrayList<>(call.query().parameters());
        query.removeIf(parameter -> !parameter.name().equals("asOf"));
        if (version != null) {
            query.add(new Query.Parameter("versionId", version.text()));
        }
        ObjectAttributes object = read(call, "HEAD", key, query, etag);
        query.add(new Query.Parameter("tagging", ""));
        ObjectAttributes tagged =
                object != null && object.tags().isEmpty()
                        ? null
                        : read(call, "GET", key, query, etag);
        Map<String, String> headers = new TreeMap<>();
        if (object != null && !(object.encryption() instanceof Encryption.CustomerKeyEncryption)) {
            object.headers()
                    .forEach((name, value) -> headers.put(name, HeaderText.readable(value)));
            headers.putAll(ObjectNotification.minioMetadata(Map.of(), object.userMetadata()));
            headers.keySet().removeIf(ELEMENT_NAME.asMatchPredicate().negate());
        }
        return new ListedMetadata(headers, tagged == null ? Map.of() : tagged.tags());
    }

    private static @Nullable ObjectAttributes read(
            S3Call listing, String method, String key, List<Query.Parameter> query, String etag) {
        try {
            S3Call call =
                    KeyCalls.derive(listing, method, key, new Query(query), listing.headers());
            ObjectVersion found = ObjectReads.lookup(call).row().version();
            return found.etag().equals(etag) ? found.attributes() : null;
        } catch (S3Exception e) {
            return switch (e.error()) {
                case ACCESS_DENIED, NO_SUCH_KEY, NO_SUCH_VERSION, METHOD_NOT_ALLOWED -> null;
                default -> throw e;
            };
        }
    }

    void write(XmlWriter xml) {
        if (!headers.isEmpty()) {
            xml.open("UserMetadata");
            headers.forEach(xml::text);
            xml.close();
        }
        if (!tags.isEmpty()) {
            xml.text("UserTags", Tagging.header(tags));
        }
    }
}
