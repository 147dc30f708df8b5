package io.cyxcloud.jobs.replication;

import io.cyxcloud.events.object.Acl;
import io.cyxcloud.events.object.Attribute;
import io.cyxcloud.events.object.AttributePath;
import io.cyxcloud.events.value.ReplicationState;
import io.cyxcloud.events.value.ReplicationStatus;
import io.cyxcloud.events.value.VersionName;
import io.cyxcloud.jobs.copy.CopiedVersion;
import io.cyxcloud.jobs.copy.CopyContext;
import io.cyxcloud.jobs.copy.RemoteBucket;
import io.cyxcloud.jobs.copy.RemoteVersion;
import io.cyxcloud.jobs.copy.UncopyableVersionException;
import io.cyxcloud.jobs.copy.VersionCopier;
import io.cyxcloud.jobs.copy.VersionReader;
import io.cyxcloud.jobs.copy.Written;
import io.cyxcloud.jobs.copy.core.ListedKeyVersion;
import io.cyxcloud.jobs.s3client.http.RejectedRequestException;
import io.cyxcloud.jobs.s3client.http.S3Request;
import io.cyxcloud.placement.api.query.ListedVersion;
import io.cyxcloud.s3.acl.core.AclParser;
import io.cyxcloud.s3.protocol.core.Headers;
import io.cyxcloud.s3.protocol.core.Owner;
import io.cyxcloud.s3.protocol.core.StorageClasses;
import io.cyxcloud.s3.replication.core.ReplicationRules;
import io.cyxcloud.s3.request.ImportHeaders;
import java.io.IOException;
import java.net.ProtocolException;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Writes single versions to a replication target. Blocking and thread-safe. */
record ReplicaWriter(KeyReplication.Link link) {
    /** The id of a copy that the next one replaces, as in MinIO if the key ends with a slash. */
    static final String UNVERSIONED = "";

    private static final int LISTED_MAX = 20;
    private static final String VERSION_ID = "x-amz-version-id";
    private static final Set<Attribute> METADATA =
            Set.of(Attribute.HEADERS, Attribute.REDIRECT, Attribute.USER_METADATA);

    /** What the request that creates a copy sets, as far as every store keeps it exactly. */
    private static final Set<Attribute> CREATED =
            Set.of(
                    Attribute.HEADERS,
                    Attribute.REDIRECT,
                    Attribute.USER_METADATA,
                    Attribute.TAGS,
                    Attribute.LEGAL_HOLD);

    private interface Write<T> {
        T send(Map<String, String> condition) throws IOException;
    }

    /**
     * Brings the mutable attributes of a copy up to date. Throws if one of them is not kept.
     *
     * @return the attributes that were changed at the target; empty if it lacks the copy
     */
    Optional<Set<Attribute>> update(ListedVersion version, String remoteId) throws IOException {
        if (version.deleteMarker()
                && !link.target().keepsIds()
                && remoteId.equals(VersionName.NULL_TEXT)) {
            return Optional.of(Set.of()); // It hid nothing there, and was not written.
        }
        ListedKeyVersion wanted = listed(version, remoteId);
        Headers found;
        try {
            found = link.to().client().call(link.to().request("HEAD", wanted));
        } catch (RejectedRequestException e) {
            if (e.status() == 404 || e.status() == 405) {
                return version.deleteMarker() && e.status() == 405
                        ? Optional.of(Set.of())
                        : Optional.empty();
            }
            throw e;
        }
        ListedKeyVersion copy = RemoteBucket.described(version.key(), wanted.id(), found);
        if (version.deleteMarker()
                || (link.target().keepsIds() && !version.etag().equals(copy.etag()))) {
            return Optional.empty(); // The target has a null version of its own.
        }
        VersionCopier copier = copier(Map.of());
        CopiedVersion both = copier.pair(original(version), copy);
        ReplicationState state = ReplicationState.orNone(version.replication());
        if (state.status() != ReplicationStatus.REPLICA
                && !(state.status() == ReplicationStatus.COMPLETED
                        && state.remoteVersion().equals(remoteId))) {
            copier.requireKept(both, both.update(CopiedVersion.MUTABLE));
            return Optional.of(Set.of());
        }
        Set<Attribute> changed = both.differences();
        if (both.original()
                .annotations()
                .entrySet()
                .containsAll(both.copy().annotations().entrySet())) {
            // A comparison must not revert what clients have changed at the target, as after a
            // failover. It only completes a copy that was interrupted.
            boolean isUnchanged =
                    "REPLICA".equals(found.first("x-amz-replication-status"))
                            && both.copy().isFirstRevision();
            Set<Attribute> due =
                    isUnchanged ? CopiedVersion.ATTACHED : Set.of(Attribute.ANNOTATIONS);
            if (both.original().hasAttachments()) {
                Set<Attribute> lost = both.update(due);
                lost.retainAll(due);
                copier.requireKept(both, lost);
                changed.removeAll(due);
            }
        }
        changed.removeAll(both.copy().denied());
        changed.remove(Attribute.CHECKSUMS);
        return Optional.of(changed);
    }

    /** Returns whether a version at the target has the attributes that cannot change. */
    boolean hasSameMetadata(ListedVersion version, String remoteId) throws IOException {
        var both =
                new CopiedVersion(
                        copier(Map.of()),
                        VersionReader.read(link.from(), original(version), METADATA::contains),
                        VersionReader.read(
                                link.to(), listed(version, remoteId), METADATA::contains));
        return Collections.disjoint(METADATA, both.differences());
    }

    /**
     * Returns whether reading the key at the target has the same result as reading this version.
     */
    boolean isCurrent(ListedVersion version, String remoteId) throws IOException {
        ListedKeyVersion current = current(version.key());
        if (current == null || version.deleteMarker()) {
            return current == null && version.deleteMarker();
        }
        return remoteId.equals(UNVERSIONED)
                ? current.sizeBytes() == version.sizeBytes()
                : remoteId.equals(Objects.toString(current.id(), VersionName.NULL_TEXT));
    }

    /** Returns the key's current object at the target, or null if it has none. */
    @Nullable ListedKeyVersion current(String key) throws IOException {
        try {
            Headers head = link.to().head(key);
            return head == null ? null : RemoteBucket.described(key, head.first(VERSION_ID), head);
        } catch (RejectedRequestException e) {
            if (e.status() != 400) {
                throw e;
            }
            // Unlike a HEAD, a listing says why it fails, and shows an object with a customer key.
            return latest(key).filter(one -> !one.marker()).orElse(null);
        }
    }

    private Optional<ListedKeyVersion> latest(String key) throws IOException {
        return link.to().page(key, Map.of(), LISTED_MAX).versions().stream()
                .filter(one -> one.latest() && one.key().equals(key))
                .findFirst();
    }

    /** Writes a version to a CyxCloud bucket, with its id, time and position. Idempotent. */
    void sendReplica(ListedVersion version, ReplicationRules.Rule rule) throws IOException {
        String id = version.name().text();
        try {
            var _ =
                    copier(rule.headers())
                            .copy(
                                    original(version),
                                    VersionCopier.importHeaders(
                                            original(version),
                                            ImportHeaders.REPLICA,
                                            version.sequence() + " " + id));
        } catch (RejectedRequestException e) {
            // A purge of another version also rejects a replica that exists.
            boolean mayExist = e.status() == 412 || e.code().equals("InvalidArgument");
            if (!mayExist || update(version, id).isEmpty()) {
                throw e;
            }
        }
    }

    /**
     * Makes a version the current one in another store. A copy whose response was lost is
     * recognized, and not written twice.
     *
     * @param previousId the id of the copy that was written last, if any
     * @param onReceipt receives the id of the copy before its attributes are completed and checked
     */
    void append(
            ListedVersion version,
            ReplicationRules.Rule rule,
            @Nullable String previousId,
            Consumer<String> onReceipt)
            throws IOException {
        String key = version.key();
        if (key.startsWith("/")) {
            requireLeadingSlashes();
        }
        ListedKeyVersion current = current(key);
        // Without versioning, a marker or a copy would replace the target's null version.
        if (current != null
                && (version.deleteMarker()
                        || current.id() == null
                        || current.id().equals(VersionName.NULL_TEXT))
                && !link.to().isVersioningEnabled()) {
            throw new ProtocolException("versioning must be enabled at the target");
        }
        if (version.deleteMarker()) {
            onReceipt.accept(hide(key, current));
            return;
        }
        VersionCopier copier = copier(rule.headers());
        if (current != null
                && current.id() != null
                && !current.id().equals(previousId)
                && current.etag().equals(version.etag())
                && current.sizeBytes() == version.sizeBytes()) {
            CopiedVersion both = copier.pair(original(version), current);
            // Any other may be a client's work, which the update would undo.
            if (Collections.disjoint(CREATED, both.differences())
                    && both.extraAnnotations().isEmpty()) {
                onReceipt.accept(current.id());
                copier.requireKept(both, both.update(CopiedVersion.MUTABLE));
                return;
            }
        }
        RemoteVersion original = copier.read(original(version));
        Written written = onTopOf(current, "PUT", condition -> write(original, rule, condition));
        String id = Objects.toString(written.id(), VersionName.NULL_TEXT);
        boolean hasId = !id.equals(VersionName.NULL_TEXT);
        if (!hasId && !link.to().isVersioningEnabled()) {
            throw new ProtocolException(
                    "the target gave it no version id; enable versioning there");
        }
        onReceipt.accept(hasId ? id : UNVERSIONED);
        copier.finish(original, key, written);
    }

    /** MinIO drops a key's leading slash, and so writes another key. It rejects the key "/". */
    private void requireLeadingSlashes() throws IOException {
        try {
            var _ = link.to().head("/");
        } catch (RejectedRequestException e) {
            if (e.status() != 400) {
                throw e;
            }
            if (latest("/").isEmpty()) {
                throw new UncopyableVersionException("the target has no keys that begin with /");
            }
        }
    }

    /** Replaces a storage class that the target lacks with STANDARD, unless the rule names it. */
    private Written write(
            RemoteVersion original, ReplicationRules.Rule rule, Map<String, String> condition)
            throws IOException {
        String key = original.listed().key();
        String storageClass = original.attributes().storageClass();
        Set<String> missing = link.to().client().missingFeatures();
        if (!missing.contains(storageClass)) {
            try {
                return copier(rule.headers()).write(original, key, condition);
            } catch (RejectedRequestException e) {
                if (!e.code().equals("InvalidStorageClass")
                        || rule.headers().containsKey(StorageClasses.HEADER)) {
                    throw e;
                }
            }
            missing.add(storageClass);
            link.ledger()
                    .copyContext()
                    .notes()
                    .accept(key, "the target has no class " + storageClass + "; using STANDARD");
        }
        Map<String, String> overrides = new HashMap<>(rule.headers());
        overrides.putIfAbsent(StorageClasses.HEADER, "STANDARD");
        return copier(overrides).write(original, key, condition);
    }

    /**
     * Returns the id of a marker. One that hides nothing can have no condition, and is not written.
     */
    private String hide(String key, @Nullable ListedKeyVersion current) throws IOException {
        if (current == null) {
            return latest(key)
                    .filter(ListedKeyVersion::marker)
                    .map(ListedKeyVersion::id)
                    .orElse(VersionName.NULL_TEXT);
        }
        S3Request delete = link.to().request("DELETE", key);
        Headers response =
                onTopOf(
                        current,
                        "DELETE",
                        condition -> link.to().client().call(delete.withHeaders(condition)));
        return Objects.toString(response.first(VERSION_ID), VersionName.NULL_TEXT);
    }

    /**
     * Writes only if the key's current object is still the given one. That was read before the
     * write checks the lease, so the target rejects a write that arrives after a new owner's.
     */
    private <T> T onTopOf(@Nullable ListedKeyVersion current, String method, Write<T> write)
            throws IOException {
        Set<String> missing = link.to().client().missingFeatures();
        String header = current == null ? "if-none-match" : "if-match";
        if (!missing.contains(method + header)) {
            try {
                return write.send(
                        Map.of(header, current == null ? "*" : '"' + current.etag() + '"'));
            } catch (RejectedRequestException e) {
                if (e.status() != 501 && !e.code().equals("NotImplemented")) {
                    throw e;
                }
            }
        }
        T result = write.send(Map.of());
        missing.add(method + header);
        return result;
    }

    /** Makes a copy private, if it exists. Returns the ACL that this has replaced, if any. */
    @Nullable Acl revokeGrants(ListedVersion version, String remoteId) throws IOException {
        if (version.deleteMarker()) {
            return null;
        }
        ListedKeyVersion copy = listed(version, remoteId);
        try {
            RemoteVersion found = VersionReader.read(link.to(), copy, Attribute.GRANTS::equals);
            if (found.hasAttachments()) {
                S3Request put = link.to().request("PUT", copy).with("acl", "");
                var _ = link.to().client().call(put.withHeaders(Map.of("x-amz-acl", "private")));
                return found.attributes().acl();
            }
        } catch (RejectedRequestException e) {
            if (e.status() != 404) {
                throw e;
            }
        }
        return null;
    }

    /** Undoes {@link #revokeGrants}. */
    void restoreGrants(ListedVersion version, String remoteId, Acl acl) throws IOException {
        S3Request put = link.to().request("PUT", listed(version, remoteId)).with("acl", "");
        String document = AclParser.document(acl, id -> new Owner(id, ""));
        var _ = link.to().client().call(put, document.getBytes(StandardCharsets.UTF_8));
    }

    private VersionCopier copier(Map<String, String> overrides) {
        CopyContext context = link.ledger().copyContext();
        return new VersionCopier(
                link.from(), link.to(), AttributePath.REPLICATE, overrides, context);
    }

    static ListedKeyVersion original(ListedVersion version) {
        return listed(version, version.position().text());
    }

    private static ListedKeyVersion listed(ListedVersion version, String id) {
        return new ListedKeyVersion(
                version.key(),
                id.equals(UNVERSIONED) ? null : id,
                version.deleteMarker(),
                version.latest(),
                version.etag(),
                version.sizeBytes(),
                version.modifiedMs());
    }
}
