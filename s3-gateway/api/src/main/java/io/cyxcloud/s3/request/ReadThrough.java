package io.cyxcloud.s3.request;

import io.cyxcloud.events.bucket.BucketVersioning;
import io.cyxcloud.events.object.ObjectCommand.AnnounceWrite;
import io.cyxcloud.events.object.ObjectCommand.CommitObject;
import io.cyxcloud.events.object.ObjectCommand.CompleteUpload;
import io.cyxcloud.events.object.ObjectCommand.ForKey;
import io.cyxcloud.events.object.ObjectCommand.ForVersion;
import io.cyxcloud.events.object.ObjectVersion;
import io.cyxcloud.events.value.StreamId;
import io.cyxcloud.events.value.VersionName;
import io.cyxcloud.ingest.api.BodySink;
import io.cyxcloud.placement.api.FoundVersion;
import io.cyxcloud.placement.api.Metadata;
import io.cyxcloud.placement.api.query.ListQuery;
import io.cyxcloud.placement.api.query.ObjectPage;
import io.cyxcloud.placement.api.row.BucketRow;
import io.cyxcloud.placement.api.row.ObjectRow;
import io.cyxcloud.s3.auth.AuthorizedBucket;
import io.cyxcloud.s3.auth.Denial;
import io.cyxcloud.s3.protocol.core.S3Error;
import io.cyxcloud.s3.protocol.core.S3Exception;
import java.io.IOException;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Connects a bucket to the source of its migration. The source decides about a key until a client
 * changes it here. The key is copied before the write, and <i>claimed</i> if the write succeeds.
 * From then on only this cluster decides.
 *
 * <p>Blocking and thread-safe. A source that fails causes ServiceUnavailable, or InvalidBucketState
 * if a retry cannot help, but never a missing key.
 */
public interface ReadThrough {
    ReadThrough NONE = (_, _) -> Optional.empty();

    /**
     * With this header, the root key sees only what this cluster has, and cannot change claimed
     * keys or reach another account's bucket.
     */
    String HEADER = "x-cyx-migration";

    /** The header's value in a read-through, whose writes must end when the bucket is detached. */
    String BACKFILL = "backfill";

    /** Its value otherwise. */
    String LOCAL = "local";

    /** The source of one bucket. */
    interface Source {
        /** The stream in the body of an object that must be {@link #read} from the source. */
        StreamId REMOTE = new StreamId(new UUID(0, 0));

        /** Returns the epoch of the migration's job. */
        long epoch();

        /** Returns whether the migration has copied every key. */
        boolean isCopied();

        /** Returns a key's current object, without copying it. */
        FoundVersion find(String key);

        /** Writes a range of a {@link #REMOTE} object to a sink. */
        void read(String key, ObjectVersion version, long offset, long length, BodySink sink)
                throws IOException;

        /** Returns a page of the keys of both sides. */
        ObjectPage list(ListQuery query);

        /** Copies all versions of a key, unless it is claimed. */
        void pull(String key);
    }

    /** Returns a bucket's source, if it reads through to one. */
    Optional<Source> source(Metadata metadata, BucketRow bucket);

    /** Returns the source that applies to a request's own bucket. */
    static Optional<Source> of(S3Call call) {
        return of(call, Objects.requireNonNull(call.target()));
    }

    /** Returns the source that applies to a bucket in a request. */
    static Optional<Source> of(S3Call call, AuthorizedBucket bucket) {
        return isMigration(call) || bucket.isSnapshot()
                ? Optional.empty()
                : call.backend().readThrough().source(call.backend().metadata(), bucket.row());
    }

    /**
     * Returns a key's current object. Throws AccessDenied without asking the source, unless its
     * answer can allow the request. An object there is private, so only a local copy has grants.
     */
    static FoundVersion find(S3Call call, AuthorizedBucket bucket, Source source, String key) {
        if (bucket.awaitsLookup() && bucket.denialOfFound(null).isPresent()) {
            ObjectRow local = call.backend().metadata().find(bucket.id(), key, null).row();
            bucket.denialOfFound(local == null ? null : local.version().attributes().acl())
                    .ifPresent(Denial::reject);
        }
        return source.find(key);
    }

    /** Pulls the request's own key. */
    static void pull(S3Call call) {
        if (of(call).isPresent()) {
            pull(
                    call,
                    Objects.requireNonNull(call.target()),
                    call.key(),
                    VersionParameter.of(call.query()),
                    _ -> {});
        }
    }

    /**
     * Copies a key that a request is about to look up, or throws AccessDenied. Permissions that
     * depend on the object are evaluated first, on the named version if it is here, or else on the
     * source's current object. A missing object counts as private and untagged. Nothing is copied
     * for a version id that no copy would get.
     *
     * @param authorizeTags throws if the request needs more permissions for an object with these
     *     tags, and lacks them
     */
    static void pull(
            S3Call call,
            AuthorizedBucket bucket,
            String key,
            @Nullable VersionName version,
            Consumer<Map<String, String>> authorizeTags) {
        Metadata metadata = call.backend().metadata();
        Source source = of(call, bucket).orElse(null);
        if (source == null || metadata.isClaimed(bucket.id(), key)) {
            return;
        }
        FoundVersion named = version == null ? null : metadata.find(bucket.id(), key, version);
        if (named != null
                && named.row() == null
                && (!(version instanceof VersionName.NullVersion)
                        || metadata.rules(bucket.row().name())
                                .filter(rules -> rules.versioning() == BucketVersioning.ENABLED)
                                .isPresent())) {
            return;
        }
        if (bucket.awaitsLookup()) {
            ObjectRow row =
                    (named == null || named.row() == null ? find(call, bucket, source, key) : named)
                            .row();
            if (row == null) {
                // The key may have versions behind a delete marker.
                S3Exception missing =
                        call.maskNotFound(S3Error.NO_SUCH_KEY.failure(), bucket.row().name(), key);
                if (missing.error() == S3Error.ACCESS_DENIED) {
                    throw missing;
                }
            }
            Map<String, String> tags = row == null ? Map.of() : row.version().attributes().tags();
            bucket.authorizeFound(row == null ? null : row.version().attributes().acl(), tags);
            authorizeTags.accept(tags);
        }
        source.pull(key);
    }

    /** Returns whether a migration sent the request, or throws if its header is not acceptable. */
    static boolean isMigration(S3Call call) {
        String value = call.headers().first(HEADER);
        if (value != null && !call.caller().root()) {
            throw S3Error.ACCESS_DENIED.failure("Only the root key may use " + HEADER + ".");
        }
        if (value != null && !value.equals(LOCAL) && !value.equals(BACKFILL)) {
            throw Parameters.invalid(HEADER, value, "Expected local or backfill.");
        }
        return value != null;
    }

    /**
     * Must precede each command of a request. It prepares the claim of the key, or keeps a
     * migration from undoing a client's change.
     */
    static void beforeWrite(S3Call call, ForKey command) {
        if (!(command instanceof CommitObject
                || command instanceof CompleteUpload
                || command instanceof ForVersion)) {
            return;
        }
        Backend backend = call.backend();
        Metadata metadata = backend.metadata();
        Supplier<Optional<Source>> source =
                () ->
                        metadata.resolve(call.bucketName())
                                .flatMap(row -> backend.readThrough().source(metadata, row));
        if (!isMigration(call)) {
            source.get().ifPresent(found -> beforeClientWrite(backend, found, command));
            return;
        }
        // The partition itself recognizes an import, and rejects it if the key is claimed.
        boolean isImport = ImportHeaders.areGiven(call.headers());
        if (BACKFILL.equals(call.headers().first(HEADER))) {
            Source attached = source.get().orElseThrow(ReadThrough::noLongerFollows);
            if (!isImport) {
                announce(backend, attached, command, false);
            }
        } else if (!isImport && metadata.isClaimed(command.bucket(), command.key())) {
            throw noLongerFollows();
        }
    }

    /** Copies the key of a command, which then claims the key if it succeeds. */
    static void beforeClientWrite(Backend backend, Source source, ForKey command) {
        if (!backend.metadata().isClaimed(command.bucket(), command.key())) {
            source.pull(command.key());
            announce(backend, source, command, true);
        }
    }

    private static void announce(Backend backend, Source source, ForKey write, boolean claims) {
        var announcement =
                new AnnounceWrite(
                        backend.commandId(),
                        write.bucket(),
                        write.key(),
                        write.commandId(),
                        claims,
                        source.epoch(),
                        write.origin());
        var _ = S3ErrorMapper.accepted(backend.metadata().execute(announcement));
    }

    private static S3Exception noLongerFollows() {
        return S3Error.PRECONDITION_FAILED.failure(
                "The key no longer follows the migration's source.");
    }
}
