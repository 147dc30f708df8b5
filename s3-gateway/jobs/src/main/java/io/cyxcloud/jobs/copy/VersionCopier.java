package io.cyxcloud.jobs.copy;

import io.cyxcloud.events.object.Attribute;
import io.cyxcloud.events.object.AttributePath;
import io.cyxcloud.events.object.ObjectAttributes;
import io.cyxcloud.jobs.copy.core.ListedKeyVersion;
import io.cyxcloud.jobs.s3client.http.RejectedRequestException;
import io.cyxcloud.jobs.s3client.http.ResponseStream;
import io.cyxcloud.jobs.s3client.http.S3Request;
import io.cyxcloud.s3.protocol.core.ChecksumAlgorithm;
import io.cyxcloud.s3.protocol.core.Headers;
import io.cyxcloud.s3.protocol.core.IsoTime;
import io.cyxcloud.s3.protocol.core.StorageClasses;
import io.cyxcloud.s3.request.ImportHeaders;
import java.io.IOException;
import java.net.ProtocolException;
import java.net.URI;
import java.util.Base64;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Copies single versions between buckets, as the path's column of {@link Attribute} says. A copy
 * takes {@link #write} and then {@link #finish}. Blocking and thread-safe.
 *
 * @param overrides headers that replace those of the source when a version is created
 */
public record VersionCopier(
        RemoteBucket source,
        RemoteBucket target,
        AttributePath path,
        Map<String, String> overrides,
        CopyContext context) {
    private static final Set<String> MISMATCHES =
            Set.of("BadDigest", "XAmzContentChecksumMismatch");

    /** Returns the headers that keep a version's time and ETag, and one that gives its position. */
    public static Map<String, String> importHeaders(
            ListedKeyVersion version, String name, String position) {
        Map<String, String> headers =
                new TreeMap<>(
                        Map.of(
                                name,
                                position,
                                ImportHeaders.TIME,
                                IsoTime.format(version.modifiedMs())));
        if (!version.marker()) {
            headers.put(ImportHeaders.ETAG, version.etag());
        }
        return headers;
    }

    /**
     * Reads a version of the source. Throws if the path rejects it, or cannot read all that it
     * keeps.
     */
    public RemoteVersion read(ListedKeyVersion version) throws IOException {
        return requireCopyable(VersionReader.read(source, version, path::keeps));
    }

    private RemoteVersion requireCopyable(RemoteVersion original) throws IOException {
        var _ = original.requireReadable().carried(path);
        return original;
    }

    /** Pairs a version with its listed copy. */
    public CopiedVersion pair(ListedKeyVersion version, ListedKeyVersion copy) throws IOException {
        return new CopiedVersion(
                this, read(version), VersionReader.read(target, copy, path::keeps));
    }

    /**
     * Imports a version or a delete marker into CyxCloud, and returns its id there, if it has one.
     *
     * @param imported the {@link #importHeaders}
     */
    public @Nullable String copy(ListedKeyVersion version, Map<String, String> imported)
            throws IOException {
        if (version.marker()) {
            return Written.of(
                            target.client()
                                    .call(
                                            target.request("DELETE", version.key())
                                                    .withHeaders(imported)))
                    .id();
        }
        try (var content = new VersionContent(source, version)) {
            RemoteVersion original =
                    requireCopyable(VersionReader.read(source, content, path::keeps));
            Written written = write(original, content, version.key(), imported);
            // CyxCloud rejects the headers that it cannot honor, so they need no check.
            if (original.hasAttachments()) {
                finish(original, version.key(), written);
            }
            return written.id();
        }
    }

    /**
     * Throws if a copy lacks attributes. Many stores keep no checksums, so their loss is only noted
     * while the source remains.
     */
    public void requireKept(String key, Set<Attribute> lost) throws ProtocolException {
        String text = lossOf(lost);
        if (isTolerated(lost)) {
            context.notes().accept(key, text);
        } else if (!lost.isEmpty()) {
            throw new ProtocolException(text);
        }
    }

    /** Does the same, and tells a loss at the target from a missing permission to read. */
    public void requireKept(CopiedVersion both, Set<Attribute> lost) throws ProtocolException {
        if (!lost.isEmpty()
                && !isTolerated(lost)
                && Collections.disjoint(lost, both.copy().denied())) {
            throw new UncopyableVersionException(lossOf(lost), true);
        }
        requireKept(both.copy().listed().key(), lost);
    }

    private static String lossOf(Set<Attribute> lost) {
        return "the target did not keep, or does not show, the " + RemoteVersion.labels(lost);
    }

    private boolean isTolerated(Set<Attribute> lost) {
        return lost.equals(Set.of(Attribute.CHECKSUMS)) && path != AttributePath.MV;
    }

    /**
     * Adds the grants and the annotations to a new copy, reads it back, and calls {@link
     * #requireKept}.
     */
    public void finish(RemoteVersion original, String key, Written written) throws IOException {
        // Naming a version takes more permissions, and is necessary only to change it.
        String id = target.versioned() || original.hasAttachments() ? written.id() : null;
        Headers head = VersionReader.head(target, key, id);
        ListedKeyVersion found = RemoteBucket.described(key, id, head);
        if (!found.etag().equals(written.etag())
                || found.sizeBytes() != original.listed().sizeBytes()) {
            throw new ProtocolException("the copy has been replaced, or is incomplete");
        }
        CopiedVersion both = readBack(original, found, head, Set.of());
        requireKept(both, both.update(CopiedVersion.ATTACHED));
    }

    /**
     * Returns whether a key's current version has the attributes that {@link #finish} requires.
     *
     * @param exact attributes that are compared even if the original has none
     */
    public boolean isFinished(RemoteVersion original, String key, Set<Attribute> exact)
            throws IOException {
        Headers head = VersionReader.head(target, key, null);
        Set<Attribute> lost =
                readBack(original, RemoteBucket.described(key, null, head), head, exact)
                        .differences();
        return lost.isEmpty() || isTolerated(lost);
    }

    private CopiedVersion readBack(
            RemoteVersion original, ListedKeyVersion found, Headers head, Set<Attribute> exact)
            throws IOException {
        Predicate<Attribute> isChecked =
                attribute ->
                        switch (attribute) {
                            case TAGS -> !original.attributes().tags().isEmpty();
                            case GRANTS -> !original.sharedWith().isEmpty();
                            case ANNOTATIONS -> !original.annotations().isEmpty();
                            default -> path.keeps(attribute);
                        };
        return new CopiedVersion(
                this,
                original,
                VersionReader.read(target, found, head, isChecked.or(exact::contains)));
    }

    /** Returns the headers that create a copy, and notes what they leave out. */
    public Map<String, String> creationHeaders(RemoteVersion original) throws ProtocolException {
        String key = original.listed().key();
        ObjectAttributes kept = original.carried(path);
        Map<String, String> headers = ObjectUpload.headers(kept);
        if (isJob() && !StorageClasses.DEFAULT.byName().containsKey(kept.storageClass())) {
            headers.remove(StorageClasses.HEADER);
            context.notes()
                    .accept(
                            key,
                            "objects of a class or tier that S3 does not have get the bucket's default class");
        }
        headers.putAll(overrides);
        if (original.attributes().encryption() != null
                && !headers.containsKey("x-amz-server-side-encryption")) {
            context.notes()
                    .accept(
                            key,
                            "objects with SSE-KMS are encrypted with the bucket's default key");
        }
        return headers;
    }

    /**
     * Creates a copy with the same parts, because ETags and checksums depend on them.
     *
     * @param commit further headers of the request that commits it
     */
    public Written write(RemoteVersion original, String key, Map<String, String> commit)
            throws IOException {
        try (var content = new VersionContent(source, original.listed())) {
            return write(original, content, key, commit);
        }
    }

    private Written write(
            RemoteVersion original, VersionContent content, String key, Map<String, String> commit)
            throws IOException {
        ListedKeyVersion version = original.listed();
        var upload = new ObjectUpload(target, key, creationHeaders(original), commit, context);
        if (isServerSide()
                && source.name().equals(target.name())
                && key.equals(version.key())
                && (version.sizeBytes() <= ContentPart.SIZE_BYTES_MAX
                        || original.hasAttachments()
                        || original.denied().contains(Attribute.ANNOTATIONS))) {
            // The copy replaces its source, so only CopyObject can keep the annotations.
            return send(
                    original,
                    content,
                    upload,
                    ContentPart.split(version.sizeBytes(), Long.MAX_VALUE, Map.of()),
                    Map.of(),
                    true);
        }
        List<ContentPart> parts = ContentPart.of(source, original);
        Map<String, String> checksums = original.checksums();
        if (parts.isEmpty()) {
            boolean hasParts = version.etag().contains("-");
            parts =
                    ContentPart.split(
                            version.sizeBytes(),
                            hasParts ? 0 : ContentPart.SIZE_BYTES_MAX,
                            checksums);
            checksums = ContentPart.ofAllBytes(checksums);
            if (hasParts) {
                context.notes()
                        .accept(
                                key,
                                "some objects get other part boundaries, and lose a composite checksum");
            }
        }
        // MinIO's CopyObject drops Expires, and its UploadPartCopy fails with checksums.
        boolean triesServer =
                isServerSide()
                        && (parts.getFirst().number() > 0
                                || !upload.creation().containsKey("expires"));
        for (boolean atServer : triesServer ? List.of(true, false) : List.of(false)) {
            try {
                return send(original, content, upload, parts, checksums, atServer);
            } catch (RejectedRequestException e) {
                // MinIO miscalculates the checksum of empty parts, which cannot have been damaged.
                if (checksums.isEmpty()
                        || e.isTransient()
                        || (e.status() != 400 && e.status() != 501)
                        || (MISMATCHES.contains(e.code()) && version.sizeBytes() > 0)) {
                    throw e;
                }
            }
        }
        Written written = send(original, content, upload, parts, Map.of(), triesServer);
        context.notes()
                .accept(
                        key,
                        "the target rejects the checksums of some objects, which are copied without them");
        return written;
    }

    private Written send(
            RemoteVersion original,
            VersionContent content,
            ObjectUpload upload,
            List<ContentPart> parts,
            Map<String, String> checksums,
            boolean atServer)
            throws IOException {
        Map<String, String> creation = new TreeMap<>(upload.creation());
        Map<String, String> commit = new TreeMap<>(upload.commit());
        if (parts.getFirst().number() > 0) {
            checksums.forEach((header, value) -> {
                creation.put(
                        "x-amz-checksum-algorithm",
                        Objects.requireNonNull(ChecksumAlgorithm.ofHeader(header)).name());
                creation.put("x-amz-checksum-type", ChecksumAlgorithm.type(value).name());
                commit.put("x-amz-checksum-type", ChecksumAlgorithm.type(value).name());
            });
            commit.putAll(ContentPart.ofAllBytes(checksums));
        }
        return new ObjectUpload(target, upload.key(), creation, commit, context)
                .run(
                        parts,
                        (put, part) -> {
                            S3Request checked =
                                    checksums.isEmpty() ? put : put.withHeaders(part.checksums());
                            if (part.number() > 0 && part.sizeBytes() == 0) {
                                return Written.of(target.client().call(checked));
                            }
                            return atServer
                                    ? copyAtServer(original, put, part)
                                    : streamWithMd5(content, checked, part);
                        });
    }

    private Written copyAtServer(RemoteVersion original, S3Request put, ContentPart part)
            throws IOException {
        ListedKeyVersion version = original.listed();
        Map<String, String> headers = new TreeMap<>();
        headers.put("x-amz-copy-source", source.request("GET", version).target(URI.create("")));
        headers.put("x-amz-copy-source-if-match", '"' + version.etag() + '"');
        if (part.sizeBytes() < version.sizeBytes()) {
            headers.put("x-amz-copy-source-range", part.range());
        }
        if (part.number() == 0 && !original.denied().contains(Attribute.TAGS)) {
            headers.put("x-amz-tagging-directive", "REPLACE");
        }

        Written written =
                Written.of(target.client().callXml(put.withHeaders(headers), new byte[0]));
        context.meter().count((int) Math.min(Integer.MAX_VALUE, part.sizeBytes()));
        return written;
    }

    /**
     * Lets the target check the content against the ETag, unless that turns out to be no MD5. A
     * migration compares the bytes instead.
     */
    private Written streamWithMd5(VersionContent content, S3Request put, ContentPart part)
            throws IOException {
        ListedKeyVersion version = content.version();
        if (path != AttributePath.MIGRATE
                && part.number() == 0
                && version.etag().matches("[0-9a-f]{32}")) {
            String md5 =
                    Base64.getEncoder().encodeToString(HexFormat.of().parseHex(version.etag()));
            try {
                return stream(content, put.withHeaders(Map.of("content-md5", md5)), part);
            } catch (RejectedRequestException e) {
                if (!e.code().equals("BadDigest")) {
                    throw e;
                }
            }
        }
        return stream(content, put, part);
    }

    private Written stream(VersionContent content, S3Request put, ContentPart part)
            throws IOException {
        try (ResponseStream body = content.open(part)) {
            return Written.of(target.client().upload(put, body, part.sizeBytes(), context.meter()));
        }
    }

    boolean isJob() {
        return path == AttributePath.MIGRATE || path == AttributePath.REPLICATE;
    }

    /** One client means one endpoint and one identity. CopyObject cannot import a version. */
    private boolean isServerSide() {
        return !isJob() && source.client().equals(target.client());
    }
}
