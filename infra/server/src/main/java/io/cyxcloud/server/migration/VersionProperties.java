package io.cyxcloud.server.migration;

import io.cyxcloud.s3.protocol.core.HeaderText;
import io.cyxcloud.s3.protocol.core.Headers;
import io.cyxcloud.s3.protocol.core.IsoTime;
import io.cyxcloud.s3.protocol.core.ObjectHeaders;
import io.cyxcloud.s3.protocol.core.S3Exception;
import io.cyxcloud.s3.protocol.core.XmlElement;
import io.cyxcloud.s3.protocol.core.XmlWriter;
import io.cyxcloud.s3.tagging.core.Tagging;
import io.cyxcloud.server.migration.core.ListedKeyVersion;
import io.cyxcloud.server.s3client.http.S3Request;
import java.io.IOException;
import java.net.ProtocolException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * What a version has besides its content, in a form that is equal between stores.
 *
 * @param retention null if there is none, or it has expired
 */
record VersionProperties(
        ObjectHeaders metadata,
        Map<String, String> tags,
        @Nullable Lock retention,
        boolean legalHold) {
    private static final String WORD_START = "=?UTF-8?B?";

    record Lock(String mode, long untilMs) {}

    /**
     * Completes the headers of a GET or HEAD. Locks are always requested, because S3 silently omits
     * their headers without the permission.
     *
     * @param mayHaveTags false to save the request for tags
     */
    static VersionProperties read(
            RemoteBucket bucket, ListedKeyVersion version, Headers headers, boolean mayHaveTags)
            throws IOException {
        S3Request get = bucket.request("GET", version);
        try {
            XmlElement tags = mayHaveTags ? bucket.xml(get, "tagging").child("TagSet") : null;
            return new VersionProperties(
                    ObjectHeaders.of(decoded(headers)),
                    tags == null ? Map.of() : Tagging.parse(tags, Tagging.OBJECT_TAGS_MAX),
                    bucket.locked() ? lock(bucket.xml(get, "retention")) : null,
                    bucket.locked()
                            && "ON".equals(bucket.xml(get, "legal-hold").childText("Status")));
        } catch (S3Exception e) {
            throw new ProtocolException(version.label() + " is not valid in S3: " + e.text());
        }
    }

    /** S3 returns user metadata that is not ASCII as an RFC 2047 word, and MinIO as it was sent. */
    private static Headers decoded(Headers headers) {
        Map<String, String> fields = new TreeMap<>();
        for (String name : headers.names()) {
            String value = String.join(",", headers.all(name));
            fields.put(name, name.startsWith("x-amz-meta-") ? decoded(value) : value);
        }
        return Headers.of(fields);
    }

    private static String decoded(String value) {
        if (!value.startsWith(WORD_START) || value.length() < WORD_START.length() + 2) {
            return value;
        }
        try {
            String text =
                    new String(
                            Base64.getDecoder()
                                    .decode(
                                            value.substring(
                                                    WORD_START.length(), value.length() - 2)),
                            StandardCharsets.UTF_8);
            return HeaderText.isValid(text) && ObjectHeaders.printable(text.trim()).equals(value)
                    ? text
                    : value;
        } catch (IllegalArgumentException e) {
            return value;
        }
    }

    private static @Nullable Lock lock(XmlElement retention) throws ProtocolException {
        if ("ON".equals(retention.childText("EventHold"))) {
            throw new ProtocolException("a version has an event hold, which is not carried over");
        }
        String mode = retention.childText("Mode");
        String until = retention.childText("RetainUntilDate");
        return mode == null || until == null || IsoTime.parse(until) <= System.currentTimeMillis()
                ? null
                : new Lock(mode, IsoTime.parse(until));
    }

    /** Returns the headers that give a new version these properties. */
    Map<String, String> headers() {
        Map<String, String> headers = new TreeMap<>(metadata.system());
        metadata.user().forEach((name, value) -> headers.put("x-amz-meta-" + name, value));
        if (!tags.isEmpty()) {
            headers.put("x-amz-tagging", S3Request.encode(tags));
        }
        if (retention != null) {
            headers.put("x-amz-object-lock-mode", retention.mode());
            headers.put("x-amz-object-lock-retain-until-date", IsoTime.format(retention.untilMs()));
        }
        if (legalHold) {
            headers.put("x-amz-object-lock-legal-hold", "ON");
        }
        return headers;
    }

    /** Returns the documents that give an existing version these properties, by subresource. */
    Map<String, String> changesFrom(VersionProperties other) {
        Map<String, String> changes = new LinkedHashMap<>();
        if (!tags.equals(other.tags)) {
            changes.put("tagging", Tagging.document(tags));
        }
        if (legalHold != other.legalHold) {
            changes.put(
                    "legal-hold",
                    XmlWriter.document("LegalHold")
                            .text("Status", legalHold ? "ON" : "OFF")
                            .finish());
        }
        if (!Objects.equals(retention, other.retention)) {
            XmlWriter xml = XmlWriter.document("Retention");
            changes.put(
                    "retention",
                    (retention == null
                                    ? xml
                                    : xml.text("Mode", retention.mode())
                                            .text(
                                                    "RetainUntilDate",
                                                    IsoTime.format(retention.untilMs())))
                            .finish());
        }
        return changes;
    }

    boolean retainsLongerThan(VersionProperties other) {
        return retention != null
                && (other.retention == null
                        || (retention.untilMs() >= other.retention.untilMs()
                                && (retention.mode().equals(other.retention.mode())
                                        || retention.mode().equals("COMPLIANCE"))));
    }
}
