package io.cyxcloud.jobs.copy;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.cyxcloud.events.object.Acl;
import io.cyxcloud.events.object.Attribute;
import io.cyxcloud.events.object.AttributePath;
import io.cyxcloud.events.object.Encryption;
import io.cyxcloud.events.object.Grant;
import io.cyxcloud.events.object.ObjectAttributes;
import io.cyxcloud.events.value.LockMode;
import io.cyxcloud.events.value.Retention;
import io.cyxcloud.jobs.s3client.http.RawS3Client;
import io.cyxcloud.jobs.s3client.http.RejectedRequestException;
import io.cyxcloud.jobs.s3client.http.ResponseStream;
import io.cyxcloud.jobs.s3client.http.S3Request;
import io.cyxcloud.s3.acl.core.AclParser;
import io.cyxcloud.s3.lock.core.LockParser;
import io.cyxcloud.s3.protocol.core.ChecksumAlgorithm;
import io.cyxcloud.s3.protocol.core.ObjectHeaders;
import io.cyxcloud.s3.protocol.core.Owner;
import io.cyxcloud.s3.protocol.core.StorageClasses;
import io.cyxcloud.s3.protocol.core.XmlWriter;
import io.cyxcloud.s3.tagging.core.Tagging;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Compares a version with its copy, as both were read, and updates the copy. Blocking and
 * thread-safe.
 */
public record CopiedVersion(VersionCopier copier, RemoteVersion original, RemoteVersion copy) {
    /**
     * What can change without a new version. Grants come first, so that a failure does not delay a
     * revocation. The locks come last, because they protect annotations.
     */
    public static final List<Attribute> MUTABLE =
            List.of(
                    Attribute.GRANTS,
                    Attribute.TAGS,
                    Attribute.ANNOTATIONS,
                    Attribute.LEGAL_HOLD,
                    Attribute.RETENTION);

    /** What is added to a copy after its content. */
    public static final Set<Attribute> ATTACHED = Set.of(Attribute.GRANTS, Attribute.ANNOTATIONS);

    /**
     * Returns the attributes that the path keeps, and that differ or cannot be read in the copy.
     */
    public Set<Attribute> differences() throws IOException {
        Set<Attribute> found = EnumSet.noneOf(Attribute.class);
        for (Attribute attribute : Attribute.values()) {
            if (copier.path().keeps(attribute) && (isDenied(attribute) || !isSame(attribute))) {
                found.add(attribute);
            }
        }
        return found;
    }

    private boolean isDenied(Attribute attribute) {
        return copy.denied().contains(attribute);
    }

    private boolean isSame(Attribute attribute) throws IOException {
        ObjectAttributes wanted = original.attributes();
        ObjectAttributes found = copy.attributes();
        return switch (attribute) {
            // A store assigns these itself, unless the version is imported.
            case VERSION_ID, MODIFIED, ETAG, PARTS -> true;
            case OWNER, CUSTOMER_KEY, EVENT_HOLD ->
                    throw new IllegalStateException("a copy cannot keep the " + attribute.label());
            // No client asked for the default checksum, and not every store has it.
            case CHECKSUMS ->
                    original.checksums().entrySet().stream()
                            .allMatch(one ->
                                    copy.checksums().containsKey(one.getKey())
                                            ? copy.checksums().entrySet().contains(one)
                                            : one.getKey()
                                                    .equals(ChecksumAlgorithm.DEFAULT.header()));
            // The lifecycle rules on both sides of a job change the class.
            case STORAGE_CLASS ->
                    copier.isJob()
                            || copier.creationHeaders(original)
                                    .getOrDefault(StorageClasses.HEADER, found.storageClass())
                                    .equals(found.storageClass());
            case HEADERS -> ObjectHeaders.SYSTEM.stream().allMatch(this::hasSameHeader);
            case REDIRECT -> hasSameHeader(ObjectAttributes.REDIRECT);
            case USER_METADATA -> comparedMetadata(wanted).equals(comparedMetadata(found));
            case TAGS -> wanted.tags().equals(found.tags());
            // Only a migration expects the target to have no longer retention of its own.
            case RETENTION ->
                    Objects.equals(wanted.retention(), found.retention())
                            || (copier.path() != AttributePath.MIGRATE
                                    && !extendsRetention(wanted.retention(), found.retention()));
            case LEGAL_HOLD -> wanted.legalHold() == found.legalHold();
            case GRANTS -> Set.copyOf(grants()).equals(copy.sharedWith());
            case KMS_KEY ->
                    !(wanted.encryption() instanceof Encryption.KmsEncryption key)
                            || (found.encryption() instanceof Encryption.KmsEncryption other
                                    && key.name().equals(other.name()));
            case ANNOTATIONS -> changedAnnotations().isEmpty() && extraAnnotations().isEmpty();
        };
    }

    /** Only an import can carry the snowball marker; see {@link ObjectUpload}. */
    private static Map<String, String> comparedMetadata(ObjectAttributes attributes) {
        Map<String, String> metadata = new HashMap<>(attributes.userMetadata());
        metadata.remove("snowball-auto-extract");
        return metadata;
    }

    private boolean hasSameHeader(String name) {
        String wanted = original.attributes().headers().get(name);
        // A store gives a type to an object that has none.
        return Objects.equals(wanted, copy.attributes().headers().get(name))
                || (wanted == null && name.equals("content-type"));
    }

    private static boolean extendsRetention(@Nullable Retention wanted, @Nullable Retention found) {
        return wanted != null
                && (found == null
                        || (wanted.untilMs() >= found.untilMs()
                                && (wanted.mode() == found.mode()
                                        || wanted.mode() == LockMode.COMPLIANCE)));
    }

    private List<Grant> grants() {
        return original.sharedWith().stream().filter(grant -> !copy.isOwner(grant)).toList();
    }

    /** Returns the names of the annotations that only the copy has. */
    public List<String> extraAnnotations() {
        return copy.annotations().keySet().stream()
                .filter(name -> !original.annotations().containsKey(name))
                .toList();
    }

    private List<String> changedAnnotations() throws IOException {
        List<String> names = new ArrayList<>();
        for (String name : original.annotations().keySet()) {
            if (!hasAnnotation(name)) {
                names.add(name);
            }
        }
        return names;
    }

    /** An ETag need not be an MD5, so equal texts can have different ones. */
    private boolean hasAnnotation(String name) throws IOException {
        String etag = copy.annotations().get(name);
        return etag != null
                && ((!etag.isEmpty() && etag.equals(original.annotations().get(name)))
                        || Arrays.equals(
                                copier.source().client().read(sourceAnnotation(name)),
                                target().read(annotation(request("GET"), name))));
    }

    /**
     * Updates some of the {@link #MUTABLE} attributes, as far as the target has such a feature, and
     * returns the differences that remain. Idempotent.
     */
    public Set<Attribute> update(Collection<Attribute> attributes) throws IOException {
        Set<Attribute> remaining = differences();
        List<Attribute> due =
                MUTABLE.stream()
                        .filter(one ->
                                attributes.contains(one)
                                        && remaining.contains(one)
                                        && !isDenied(one))
                        // A hold is released first, for the same reason that it is placed last.
                        .sorted(
                                Comparator.comparing(one ->
                                        one != Attribute.LEGAL_HOLD
                                                || original.attributes().legalHold()))
                        .toList();
        if (due.isEmpty()) {
            return remaining;
        }
        for (Attribute attribute : due) {
            apply(attribute);
        }
        // Some stores accept what they do not keep.
        var after =
                new CopiedVersion(
                        copier,
                        original,
                        VersionReader.read(copier.target(), copy.listed(), due::contains));
        for (Attribute attribute : due) {
            if (!after.isDenied(attribute) && after.isSame(attribute)) {
                remaining.remove(attribute);
            }
        }
        return remaining;
    }

    private void apply(Attribute attribute) throws IOException {
        ObjectAttributes wanted = original.attributes();
        switch (attribute) {
            case TAGS -> put("tagging", Tagging.document(wanted.tags()));
            case LEGAL_HOLD -> put("legal-hold", LockParser.legalHoldDocument(wanted.legalHold()));
            case RETENTION ->
                    put(
                            "retention",
                            wanted.retention() == null
                                    ? XmlWriter.document("Retention").finish()
                                    : LockParser.document(
                                            wanted.retention(), System.currentTimeMillis()));
            case GRANTS -> putGrants();
            case ANNOTATIONS -> putAnnotations();
            default -> throw new IllegalArgumentException(attribute + " is immutable");
        }
    }

    /** The copy keeps its owner, because each store has its own user ids. */
    private void putGrants() throws IOException {
        Acl present = copy.attributes().acl();
        if (present == null) {
            return;
        }
        List<Grant> shared = grants();
        List<Grant> all =
                shared.isEmpty()
                        ? Acl.ofOwner(present.owner()).grants()
                        : Objects.requireNonNull(original.attributes().acl()).grants().stream()
                                .map(grant ->
                                        original.isOwner(grant)
                                                ? new Grant(present.owner(), grant.permission())
                                                : grant)
                                .filter(grant -> copy.isOwner(grant) || shared.contains(grant))
                                .toList();
        // The target may reject a new grant, which must not keep a revoked one in force.
        if (!all.containsAll(copy.sharedWith())) {
            putAcl(present.owner(), all.stream().filter(present.grants()::contains).toList());
        }
        try {
            putAcl(present.owner(), all);
        } catch (RejectedRequestException e) {
            // The target has no ACLs, or not these users, so the difference remains.
            if (e.isTransient() || (e.status() != 400 && e.status() != 501)) {
                throw e;
            }
        }
    }

    private void putAcl(String owner, List<Grant> grants) throws IOException {
        put("acl", AclParser.document(new Acl(owner, grants), id -> new Owner(id, "")));
    }

    private void putAnnotations() throws IOException {
        // A store without annotations would overwrite or delete the object itself.
        if (target().missingFeatures().contains(VersionReader.ANNOTATION)) {
            return;
        }
        Map<String, String> condition =
                Map.of("x-amz-object-if-match", '"' + copy.listed().etag() + '"');
        for (String name : extraAnnotations()) {
            var _ = target().call(annotation(request("DELETE"), name).withHeaders(condition));
        }
        for (String name : changedAnnotations()) {
            try (ResponseStream body = copier.source().client().open(sourceAnnotation(name))) {
                byte[] text = RawS3Client.readAll(body);
                copier.context().meter().count(text.length);
                var _ =
                        target().call(
                                        annotation(request("PUT"), name)
                                                .withHeaders(condition)
                                                .withHeaders(
                                                        VersionReader.checksums(body.headers())),
                                        text);
            }
        }
    }

    private S3Request sourceAnnotation(String name) {
        return annotation(copier.source().request("GET", original.listed()), name)
                .withHeaders(VersionReader.WITH_CHECKSUMS);
    }

    private static S3Request annotation(S3Request version, String name) {
        return version.with(VersionReader.ANNOTATION, "").with("annotationName", name);
    }

    private void put(String subresource, String document) throws IOException {
        var _ = target().call(request("PUT").with(subresource, ""), document.getBytes(UTF_8));
    }

    private S3Request request(String method) {
        return copier.target().request(method, copy.listed());
    }

    private RawS3Client target() {
        return copier.target().client();
    }
}
