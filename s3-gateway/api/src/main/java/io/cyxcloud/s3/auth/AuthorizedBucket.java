package io.cyxcloud.s3.auth;

import io.cyxcloud.events.object.Acl;
import io.cyxcloud.events.value.BucketId;
import io.cyxcloud.placement.api.FoundVersion;
import io.cyxcloud.placement.api.Metadata;
import io.cyxcloud.placement.api.row.BucketRow;
import io.cyxcloud.placement.clone.Clones;
import io.cyxcloud.s3.policy.core.AccountId;
import io.cyxcloud.s3.policy.core.Action;
import io.cyxcloud.s3.protocol.core.ObjectNames;
import io.cyxcloud.s3.protocol.core.S3Error;
import io.cyxcloud.s3.protocol.core.S3Exception;
import io.cyxcloud.s3.protocol.core.SnapshotAlias;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Returns the bucket with a given name to a sender who has the required permissions on it.
 *
 * <p>Policies are evaluated once per bucket id. A name can move to a new bucket during a request,
 * and object lookups follow it. Each call therefore resolves the name, and evaluates again if the
 * id has changed.
 *
 * <p>A snapshot's alias is authorized as an as-of read of its bucket, under the current policies.
 *
 * <p>All methods throw {@link S3Exception} with InvalidBucketName, NoSuchBucket or AccessDenied.
 * Not thread-safe.
 */
public final class AuthorizedBucket {
    private final Metadata metadata;
    private final RequestAuthorizer authorizer;
    private final String name;
    private final SnapshotAlias alias;
    private @Nullable BucketId snapshotId;
    private final @Nullable String expectedOwner;
    private List<RequiredPermission> required;
    private @Nullable Runnable authorizeFoundAgain;
    private @Nullable BucketId evaluated;
    private Optional<Denial> denial = Optional.empty();

    /**
     * Creates an instance without looking up the bucket.
     *
     * @param expectedOwner the owner id or account id that the bucket must have; null for any owner
     */
    public AuthorizedBucket(
            Metadata metadata,
            RequestAuthorizer authorizer,
            String name,
            @Nullable String expectedOwner,
            List<RequiredPermission> required) {
        this.metadata = metadata;
        this.authorizer = authorizer;
        this.alias = SnapshotAlias.parse(name);
        this.name = alias.bucket();
        this.expectedOwner = expectedOwner;
        this.required =
                isSnapshot()
                        ? required.stream()
                                .flatMap(RequiredPermission::inSnapshot)
                                .distinct()
                                .toList()
                        : List.copyOf(required);
    }

    public boolean isSnapshot() {
        return alias.snapshot() != null;
    }

    /** Returns the id under which objects are read: that of the bucket, or of its snapshot. */
    public BucketId id() {
        if (!isSnapshot()) {
            return row().bucket();
        }
        if (snapshotId == null) {
            snapshotId =
                    addressed(metadata, row(), alias)
                            .or(() -> addressed(metadata, currentRow(), alias))
                            .orElseThrow(() ->
                                    S3Error.NO_SUCH_BUCKET
                                            .failure()
                                            .with("BucketName", alias.toString()))
                            .bucket();
        }
        return snapshotId;
    }

    /** Resolves a name that was already authorized. For an alias, the row has the snapshot's id. */
    public static Optional<BucketRow> resolve(Metadata metadata, String name) {
        SnapshotAlias alias = SnapshotAlias.parse(name);
        return metadata.resolve(alias.bucket()).flatMap(row -> addressed(metadata, row, alias));
    }

    private static Optional<BucketRow> addressed(
            Metadata metadata, BucketRow row, SnapshotAlias alias) {
        return alias.snapshot() == null
                ? Optional.of(row)
                : new Clones(metadata)
                        .findSnapshot(row.bucket(), alias.snapshot())
                        .map(found -> row.withBucket(found.id()));
    }

    /**
     * Returns the cached row. If that row denies access, reads the current one, because another
     * owner may have re-created the bucket.
     */
    public BucketRow row() {
        if (evaluated == null) { // A request asks a dozen times.
            ObjectNames.checkBucket(name);
        }
        return metadata.resolve(name).filter(this::isAllowed).orElseGet(this::currentRow);
    }

    /** Returns the current row, bypassing the cache. */
    public BucketRow currentRow() {
        ObjectNames.checkBucket(name);
        BucketRow row =
                metadata.bucket(name)
                        .orElseThrow(
                                () -> S3Error.NO_SUCH_BUCKET.failure().with("BucketName", name));
        if (!isAllowed(row)) {
            throw accessDenied().because(denial.orElseThrow().cause());
        }
        return row;
    }

    /**
     * Evaluates the permissions that were deferred until the request's document was read.
     *
     * @param root the name of the document's root element
     * @param document empty if the request has no body
     */
    public void authorizeDocument(String root, byte[] document) {
        if (required.stream().noneMatch(RequiredPermission::awaitsDocument)) {
            return;
        }
        required = required.stream().map(one -> withDocument(one, root, document)).toList();
        evaluated = null;
        if (required.stream().anyMatch(one -> one.action() == Action.CREATE_BUCKET)) {
            authorizer.denialWithoutBucket(name, required).ifPresent(Denial::reject);
        } else if (authorizeFoundAgain != null) {
            authorizeFoundAgain.run();
        } else {
            var _ = row();
        }
    }

    private RequiredPermission withDocument(RequiredPermission one, String root, byte[] document) {
        return one.awaitsDocument()
                ? one.withDocument(
                        DocumentValues.parse(one.action(), root, document, authorizer.nowMs()))
                : one;
    }

    /** Returns whether {@link #authorizeFound} has permissions to evaluate. */
    public boolean awaitsLookup() {
        return required.stream().anyMatch(RequiredPermission::afterLookup);
    }

    /** Returns why {@link #authorizeFound} cannot pass with this ACL, whatever the tags. */
    public Optional<Denial> denialOfFound(@Nullable Acl acl) {
        return authorizer.denialAfterLookup(row(), required, acl, null, false);
    }

    /**
     * Evaluates the deferred permissions against the object or upload that was looked up.
     *
     * @param acl its ACL, or null if it has none
     */
    public void authorizeFound(@Nullable Acl acl, Map<String, String> tags) {
        authorizeFoundAgain = () -> authorizeFound(acl, tags);
        if (isSnapshot()) {
            FoundVersion found =
                    metadata.find(id(), Objects.requireNonNull(required.getFirst().key()), null);
            if (found.row() == null) {
                throw S3Error.NO_SUCH_KEY.failure(); // It was purged just now.
            }
            authorizeFoundAsOf(
                    acl,
                    Stream.concat(Stream.of(tags), found.latestTags().stream()).toList(),
                    found.row().name().text());
            return;
        }
        authorizer.denialAfterLookup(row(), required, acl, tags, false).ifPresent(Denial::reject);
    }

    /**
     * Evaluates the deferred permissions against a past state of an object. Each set of tags is
     * evaluated with and without the version id, so that a time cannot bypass a Deny on tags or on
     * {@code s3:VersionId}.
     */
    public void authorizeFoundAsOf(
            @Nullable Acl acl, List<Map<String, String>> tagSets, String versionId) {
        BucketRow row = row();
        List<RequiredPermission> both =
                required.stream()
                        .flatMap(one -> Stream.of(one, one.withVersion(versionId)))
                        .toList();
        for (Map<String, String> tags : tagSets) {
            authorizer.denialAfterLookup(row, both, acl, tags, true).ifPresent(Denial::reject);
        }
    }

    private boolean isAllowed(BucketRow row) {
        if (!row.bucket().equals(evaluated)) {
            denial =
                    expectedOwner == null || AccountId.identifies(expectedOwner, row.owner())
                            ? authorizer.denial(row, required)
                            : Optional.of(() -> "The request expects another bucket owner.");
            evaluated = row.bucket();
        }
        return denial.isEmpty();
    }

    private S3Exception accessDenied() {
        return required.stream().anyMatch(permission -> permission.action().readsHistory())
                ? S3Error.ACCESS_DENIED.failure(
                        "Access Denied. An as-of or snapshot read needs the S3 actions for current objects"
                                + " and for versions, and cyx:GetObjectAsOf or cyx:ListBucketAsOf.")
                : S3Error.ACCESS_DENIED.failure();
    }
}
