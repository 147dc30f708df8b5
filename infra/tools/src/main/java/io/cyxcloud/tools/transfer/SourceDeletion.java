package io.cyxcloud.tools.transfer;

import io.cyxcloud.events.value.VersionName;
import io.cyxcloud.jobs.copy.RemoteBucket;
import io.cyxcloud.jobs.copy.RemoteVersion;
import io.cyxcloud.jobs.copy.core.ListedKeyVersion;
import io.cyxcloud.jobs.copy.core.ListingPage;
import io.cyxcloud.jobs.s3client.http.RejectedRequestException;
import io.cyxcloud.jobs.s3client.http.S3Request;
import io.cyxcloud.runtime.error.OperatorException;
import io.cyxcloud.s3.object.ObjectReads;
import io.cyxcloud.s3.protocol.core.Headers;
import io.cyxcloud.s3.protocol.core.XmlElement;
import io.cyxcloud.tools.transfer.TransferLocation.Remote;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Deletes the sources of moves, without losing a change that follows their last read. S3's own
 * condition cannot ensure that: an ETag misses new attributes, and MinIO 2025-01 ignores {@code
 * If-Match} on a DELETE. So one of these must hold, unless the user accepts the loss:
 *
 * <ul>
 *   <li>The store is CyxCloud, whose revision tag covers the attributes.
 *   <li>The deletion only adds a marker. That is removed again unless it covers the copied version.
 * </ul>
 *
 * <p>Blocking and thread-safe.
 */
final class SourceDeletion {
    private static final String VERSION_ID = "x-amz-version-id";

    private final S3Endpoint endpoint;
    private final boolean acceptsLoss;
    private final Map<String, Boolean> versioned = new ConcurrentHashMap<>();

    SourceDeletion(S3Endpoint endpoint, boolean acceptsLoss) {
        this.endpoint = endpoint;
        this.acceptsLoss = acceptsLoss;
    }

    /** Throws if no object in the bucket of this one can be deleted safely. */
    void requirePossible(Remote object) {
        Headers head;
        try {
            head =
                    call(
                            object.request("HEAD", null)
                                    .withHeaders(Map.of(ObjectReads.REVISION, "true")));
        } catch (OperatorException _) {
            return; // The move of this object reports the failure.
        }
        if (!head.has(ObjectReads.REVISION) && !isVersioned(object)) {
            requireAcceptance(object);
        }
    }

    /**
     * Returns the action that deletes an object if it is still this version. Call it before the
     * copy. Both throw {@link OperatorException} if the object cannot be deleted safely.
     */
    Runnable prepare(Remote object, RemoteVersion copied) {
        if (!copied.entityTag().equals(copied.listed().etag())) {
            return () -> send(object, conditional(object, copied.entityTag()));
        }
        String id = isVersioned(object) ? keptVersion(object) : null;
        if (id != null) {
            return () -> hide(object, copied, id);
        }
        requireAcceptance(object);
        return () -> deleteElsewhere(object, copied);
    }

    private void requireAcceptance(Remote object) {
        if (!acceptsLoss) {
            throw new OperatorException(
                    "mv could destroy a concurrent change of %s, because the store is not known to keep its versions. %s all writers and use --accept-loss"
                            .formatted(
                                    object,
                                    isVersioned(object)
                                            ? "MinIO keeps none for a key that ends in '/', and listing them needs s3:ListBucketVersions. Stop"
                                            : "Enable versioning there, or stop"));
        }
    }

    private boolean isVersioned(Remote object) {
        return versioned.computeIfAbsent(object.bucket(), _ -> keepsVersions(object));
    }

    /** MinIO can exclude prefixes from versioning. */
    private boolean keepsVersions(Remote object) {
        RemoteBucket bucket = endpoint.bucket(object.bucket());
        try {
            XmlElement setting =
                    endpoint.request(_ -> bucket.xml(bucket.request("GET", ""), "versioning"));
            return "Enabled".equals(setting.childText("Status"))
                    && setting.all("ExcludedPrefixes").isEmpty();
        } catch (OperatorException e) {
            requireStatus(e, 403);
            return false;
        }
    }

    /** Returns the id of the current version, or null unless it would be listed below a marker. */
    private @Nullable String keptVersion(Remote object) {
        try {
            return newestFirst(object).stream()
                    .findFirst()
                    .filter(one -> !one.marker())
                    .map(ListedKeyVersion::id)
                    // MinIO gives such a key no versions, and deletes it for good.
                    .filter(id -> !(object.key().endsWith("/") && id.equals(VersionName.NULL_TEXT)))
                    .orElse(null);
        } catch (OperatorException e) {
            requireStatus(e, 403, 501);
            return null;
        }
    }

    private List<ListedKeyVersion> newestFirst(Remote object) {
        RemoteBucket bucket =
                new RemoteBucket(
                        endpoint.bucket(object.bucket()).client(), object.bucket(), true, false);
        return ListingPage.oldestFirst(endpoint.request(_ -> bucket.versionsOf(object.key())))
                .reversed();
    }

    private void hide(Remote object, RemoteVersion copied, String id) {
        if (!keepsVersions(object)) {
            throw new OperatorException(
                    object + " was copied, but not deleted: its bucket's versioning has changed");
        }
        String marker = deleteElsewhere(object, copied);
        if (marker == null) {
            throw new OperatorException(
                    object + " was deleted, but the store named no marker; check its versions");
        }
        try {
            requireBelow(object, marker, copied, id);
        } catch (OperatorException e) {
            throw new OperatorException(
                    "%s was not moved: %s. %s"
                            .formatted(object, e.getMessage(), removeMarker(object, marker)),
                    e);
        }
    }

    /** Deletes at another store, and returns the id of the marker if it names one. */
    private @Nullable String deleteElsewhere(Remote object, RemoteVersion copied) {
        try {
            return send(object, conditional(object, copied.entityTag())).first(VERSION_ID);
        } catch (OperatorException e) {
            requireStatus(e, 501);
            return send(object, object.request("DELETE", null)).first(VERSION_ID);
        }
    }

    /** Other markers may lie between the two, because a request can be repeated. */
    private void requireBelow(Remote object, String marker, RemoteVersion copied, String id) {
        List<ListedKeyVersion> below =
                newestFirst(object).stream()
                        .dropWhile(one -> !marker.equals(one.id()))
                        .skip(1)
                        .toList();
        ListedKeyVersion hidden =
                below.stream()
                        .filter(one -> !one.marker())
                        .findFirst()
                        .orElseThrow(() ->
                                new OperatorException("no version is listed below its marker"));
        if (!id.equals(hidden.id()) || !hidden.etag().equals(copied.listed().etag())) {
            throw new OperatorException(
                    "it was overwritten by version %s, which was not copied%s"
                            .formatted(
                                    hidden.id(),
                                    below.getFirst().marker()
                                            ? " and stays behind an earlier delete marker"
                                            : ""));
        }
    }

    /** Returns a sentence with the outcome. */
    private String removeMarker(Remote object, String marker) {
        try {
            endpoint.call(object.request("DELETE", marker), "");
            return "The new delete marker was removed";
        } catch (OperatorException e) {
            return "Remove the delete marker %s yourself (%s)".formatted(marker, e.getMessage());
        }
    }

    private static S3Request conditional(Remote object, String entityTag) {
        return object.request("DELETE", null)
                .withHeaders(Map.of("if-match", '"' + entityTag + '"'));
    }

    private Headers send(Remote object, S3Request delete) {
        try {
            return call(delete);
        } catch (OperatorException e) {
            throw new OperatorException(
                    "%s was copied, but not deleted: %s".formatted(object, e.getMessage()), e);
        }
    }

    private Headers call(S3Request request) {
        return endpoint.request(_ -> endpoint.bucket(request.bucket()).client().call(request));
    }

    /** Throws a failure again unless it has one of the statuses. */
    private static void requireStatus(OperatorException failure, Integer... statuses) {
        if (!Set.of(statuses).contains(RejectedRequestException.statusOf(failure))) {
            throw failure;
        }
    }
}
