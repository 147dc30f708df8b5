package io.cyxcloud.jobs.copy;

import io.cyxcloud.events.codec.UnreadableRecordException;
import io.cyxcloud.events.object.Acl;
import io.cyxcloud.events.object.Annotation;
import io.cyxcloud.events.object.Attribute;
import io.cyxcloud.events.object.Encryption;
import io.cyxcloud.events.object.ObjectAttributes;
import io.cyxcloud.events.value.EventHold;
import io.cyxcloud.events.value.LockMode;
import io.cyxcloud.events.value.Retention;
import io.cyxcloud.jobs.copy.core.ListedKeyVersion;
import io.cyxcloud.jobs.s3client.http.RawS3Client;
import io.cyxcloud.jobs.s3client.http.RejectedRequestException;
import io.cyxcloud.jobs.s3client.http.ResponseStream;
import io.cyxcloud.jobs.s3client.http.S3Request;
import io.cyxcloud.runtime.pki.RootCredentials;
import io.cyxcloud.s3.acl.core.AclParser;
import io.cyxcloud.s3.object.AttributeValue;
import io.cyxcloud.s3.object.ObjectReads;
import io.cyxcloud.s3.protocol.core.ChecksumAlgorithm;
import io.cyxcloud.s3.protocol.core.HeaderText;
import io.cyxcloud.s3.protocol.core.Headers;
import io.cyxcloud.s3.protocol.core.IsoTime;
import io.cyxcloud.s3.protocol.core.ObjectHeaders;
import io.cyxcloud.s3.protocol.core.S3Exception;
import io.cyxcloud.s3.protocol.core.StorageClasses;
import io.cyxcloud.s3.protocol.core.XmlChildren;
import io.cyxcloud.s3.protocol.core.XmlElement;
import io.cyxcloud.s3.tagging.core.Tagging;
import java.io.IOException;
import java.net.ProtocolException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Reads one version's attributes: as one value from CyxCloud, or else from S3's headers and
 * subresources. Blocking, and not thread-safe.
 */
public final class VersionReader {
    static final String ANNOTATION = "annotation";
    static final Map<String, String> WITH_CHECKSUMS = Map.of("x-amz-checksum-mode", "ENABLED");
    private static final String WORD_START = "=?UTF-8?B?";
    private static final XmlElement UNSET = new XmlElement("", "", List.of());

    /** The headers of a version. The first call may send the request. */
    private interface Head {
        Headers get() throws IOException;
    }

    private final RemoteBucket bucket;
    private final S3Request get;
    private final Predicate<Attribute> isWanted;
    private final Set<Attribute> denied = EnumSet.noneOf(Attribute.class);

    private VersionReader(
            RemoteBucket bucket, ListedKeyVersion version, Predicate<Attribute> isWanted) {
        this.bucket = bucket;
        this.get = bucket.request("GET", version);
        this.isWanted = isWanted;
    }

    /** Returns the headers of a version, or of the current one if the id is null. */
    static Headers head(RemoteBucket bucket, String key, @Nullable String id) throws IOException {
        try {
            return bucket.client()
                    .call(
                            bucket.request("HEAD", key)
                                    .with("versionId", id)
                                    .withHeaders(WITH_CHECKSUMS)
                                    .withHeaders(Map.of(ObjectReads.REVISION, "true")));
        } catch (RejectedRequestException e) {
            throw explained(e);
        }
    }

    /** Adds the likely cause to the rejection of a HEAD or a GET. */
    static IOException explained(RejectedRequestException rejection) {
        return rejection.status() == 400
                ? new ProtocolException(
                        "a version cannot be read; it may need a customer key (SSE-C)")
                : rejection;
    }

    /** Reads a key's current version. */
    public static RemoteVersion read(RemoteBucket bucket, String key, Predicate<Attribute> isWanted)
            throws IOException {
        Headers head = head(bucket, key, null);
        return read(bucket, RemoteBucket.described(key, null, head), head, isWanted);
    }

    /** Reads only the size, the ETag and the checksums of a key's current version. */
    public static RemoteVersion readContent(RemoteBucket bucket, String key) throws IOException {
        Headers head = head(bucket, key, null);
        ListedKeyVersion version = RemoteBucket.described(key, null, head);
        return new RemoteVersion(
                version,
                ObjectAttributes.DEFAULT,
                checksums(head),
                Map.of(),
                Set.of(),
                version.etag());
    }

    /** Reads a listed version. */
    public static RemoteVersion read(
            RemoteBucket bucket, ListedKeyVersion version, Predicate<Attribute> isWanted)
            throws IOException {
        return read(bucket, version, head(bucket, version.key(), version.id()), isWanted);
    }

    /**
     * Reads a version that is about to be copied. Once the store is known not to be CyxCloud, the
     * GET of the content replaces the HEAD. It stays the last request, so that it detects an
     * overwrite since the listing.
     */
    static RemoteVersion read(
            RemoteBucket bucket, VersionContent content, Predicate<Attribute> isWanted)
            throws IOException {
        return content.isWhole() && bucket.client().missingFeatures().contains(AttributeValue.NAME)
                ? read(bucket, content.version(), content::headers, false, isWanted)
                : read(bucket, content.version(), isWanted);
    }

    /**
     * Completes the response to a HEAD.
     *
     * @param isWanted selects among tags, locks, grants and annotations, which take requests and
     *     permissions of their own
     * @throws ProtocolException if an attribute is not valid in S3
     */
    public static RemoteVersion read(
            RemoteBucket bucket,
            ListedKeyVersion version,
            Headers head,
            Predicate<Attribute> isWanted)
            throws IOException {
        boolean hasValue = "CyxCloud".equals(head.first("server"));
        if (!hasValue) {
            bucket.client().missingFeatures().add(AttributeValue.NAME);
        }
        // The headers and the tags are exact, so they alone do not justify loading the codec.
        boolean usesValue =
                hasValue && (isWanted.test(Attribute.GRANTS) || isWanted.test(Attribute.RETENTION));
        return read(bucket, version, () -> head, usesValue, isWanted);
    }

    private static RemoteVersion read(
            RemoteBucket bucket,
            ListedKeyVersion version,
            Head head,
            boolean usesValue,
            Predicate<Attribute> isWanted)
            throws IOException {
        VersionReader reader = new VersionReader(bucket, version, isWanted);
        try {
            ObjectAttributes value = usesValue ? reader.value() : null;
            Map<String, String> annotations =
                    isWanted.test(Attribute.ANNOTATIONS) ? reader.annotations() : Map.of();
            ObjectAttributes attributes = value == null ? reader.rendered(head) : value;
            return new RemoteVersion(
                    version,
                    attributes.withRetention(active(attributes.retention())),
                    checksums(head.get()),
                    annotations,
                    Set.copyOf(reader.denied),
                    Objects.toString(head.get().first(ObjectReads.REVISION), version.etag()));
        } catch (S3Exception | IllegalArgumentException | UnreadableRecordException e) {
            throw new ProtocolException(
                    version.label() + " has an invalid attribute: " + e.getMessage());
        }
    }

    static Map<String, String> checksums(Headers headers) {
        return headers.names().stream()
                .filter(name -> ChecksumAlgorithm.ofHeader(name) != null)
                .collect(Collectors.toMap(name -> name, name -> headers.all(name).getFirst()));
    }

    /** Returns null if the caller may not read every attribute. */
    private @Nullable ObjectAttributes value() throws IOException {
        try {
            S3Request request =
                    get.with("attributes", "")
                            .withHeaders(Map.of("x-amz-object-attributes", AttributeValue.NAME));
            RawS3Client.Document response = bucket.client().callXml(request, new byte[0]);
            ObjectAttributes all = AttributeValue.decode(response.required(AttributeValue.NAME));
            return all.withTags(isWanted.test(Attribute.TAGS) ? all.tags() : Map.of())
                    .withAcl(isWanted.test(Attribute.GRANTS) ? all.acl() : null);
        } catch (RejectedRequestException e) {
            if (e.status() == 403) {
                return null;
            }
            throw e;
        }
    }

    /** Locks are requested, because S3 silently omits their headers without the permission. */
    private ObjectAttributes rendered(Head last) throws IOException {
        XmlElement tags = xml(Attribute.TAGS, "tagging").child("TagSet");
        Retention retention =
                bucket.locked() ? retention(xml(Attribute.RETENTION, "retention")) : null;
        boolean isHeld =
                bucket.locked()
                        && "ON".equals(xml(Attribute.LEGAL_HOLD, "legal-hold").childText("Status"));
        Acl acl = acl(xml(Attribute.GRANTS, "acl"));
        Headers head = last.get();
        ObjectHeaders metadata = ObjectHeaders.of(decoded(head));
        String key = head.first("x-amz-server-side-encryption-aws-kms-key-id");
        return new ObjectAttributes(
                Objects.toString(
                        head.first(StorageClasses.HEADER), ObjectAttributes.DEFAULT.storageClass()),
                metadata.system(),
                metadata.user(),
                tags == null ? Map.of() : Tagging.parse(tags, Tagging.OBJECT_TAGS_MAX),
                retention,
                isHeld,
                acl,
                key == null
                        ? null
                        : new Encryption.KmsEncryption(
                                key,
                                "",
                                "true"
                                        .equals(
                                                head.first(
                                                        "x-amz-server-side-encryption-bucket-key-enabled"))),
                false);
    }

    private XmlElement xml(Attribute attribute, String subresource) throws IOException {
        try {
            return isWanted.test(attribute) ? bucket.xml(get, subresource) : UNSET;
        } catch (RejectedRequestException e) {
            if (e.status() != 403) {
                throw e;
            }
            denied.add(attribute);
            return UNSET;
        }
    }

    private Map<String, String> annotations() throws IOException {
        Map<String, String> etags = new TreeMap<>();
        String token = null;
        do {
            XmlElement page = annotationPage(token);
            int countBefore = etags.size();
            for (XmlElement entry :
                    Objects.requireNonNullElse(page.child("Annotations"), UNSET).children()) {
                etags.put(
                        XmlChildren.required(entry, "AnnotationName").text(),
                        Objects.toString(entry.childText("ETag"), ""));
            }
            token = page.childText("NextContinuationToken");
            if (token != null
                    && (etags.size() == countBefore || etags.size() > Annotation.COUNT_MAX)) {
                throw new ProtocolException("the listing of annotations does not end");
            }
        } while (token != null);
        return etags;
    }

    private XmlElement annotationPage(@Nullable String token) throws IOException {
        if (bucket.client().missingFeatures().contains(ANNOTATION)) {
            return UNSET;
        }
        try (ResponseStream response =
                bucket.client().open(get.with(ANNOTATION, "").with("continuation-token", token))) {
            // Most stores ignore a subresource that they do not know, and return the object.
            if (!response.headers().has("etag") && !response.headers().has("last-modified")) {
                XmlElement page = RawS3Client.parse(RawS3Client.readAll(response));
                if (page.name().contains("Annotation")) {
                    return page;
                }
            }
        } catch (RejectedRequestException e) {
            if (e.status() == 403) {
                denied.add(Attribute.ANNOTATIONS);
                return UNSET;
            }
            if (e.status() != 501) {
                throw e;
            }
        }
        bucket.client().missingFeatures().add(ANNOTATION);
        return UNSET;
    }

    /** A store without ACLs returns none, or like MinIO one without an owner. */
    private static @Nullable Acl acl(XmlElement policy) {
        String owner = Objects.requireNonNullElse(policy.child("Owner"), UNSET).childText("ID");
        if (owner == null || owner.isEmpty()) {
            return null;
        }
        // Root's id is not a canonical user id, so the parser accepts it only for an owner.
        List<XmlElement> grants =
                XmlChildren.required(policy, "AccessControlList").all("Grant").stream()
                        .filter(grant ->
                                owner.equals(RootCredentials.OWNER_ID)
                                        || !RootCredentials.OWNER_ID.equals(
                                                XmlChildren.required(grant, "Grantee")
                                                        .childText("ID")))
                        .toList();
        return new Acl(owner, AclParser.grants(new XmlElement("", "", grants), owner));
    }

    private static @Nullable Retention retention(XmlElement retention) throws ProtocolException {
        if ("ON".equals(retention.childText("EventHold"))) {
            throw new ProtocolException("the version's event hold cannot be carried over");
        }
        String mode = retention.childText("Mode");
        String until = retention.childText("RetainUntilDate");
        return mode == null || until == null
                ? null
                : Retention.withoutEventHold(LockMode.valueOf(mode), IsoTime.parse(until));
    }

    /** A released event hold is an ordinary retention. */
    private static @Nullable Retention active(@Nullable Retention retention) {
        if (retention == null || !retention.isActiveAt(System.currentTimeMillis())) {
            return null;
        }
        return retention.eventHold() == EventHold.ON
                ? retention
                : Retention.withoutEventHold(retention.mode(), retention.untilMs());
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
}
