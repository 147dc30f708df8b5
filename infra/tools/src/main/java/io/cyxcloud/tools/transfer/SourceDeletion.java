package io.cyxcloud.tools.transfer;

import io.cyxcloud.events.value.VersionName;
import io.cyxcloud.jobs.copy.RemoteBucket;
import io.cyxcloud.jobs.copy.RemoteVersion;
import io.cyxcloud.jobs.copy.core.ListedKeyVersion;
import io.cyxcloud.jobs.copy.core.ListingPage;
import io.cyxcloud.jobs.s3client.http.RejectedRequestException;
import io.cyxcloud.jobs.s3client.http.S3Request;
import io.cyxcloud.runtime.error.OperatorException;
import io.cyxcloud.s3.protocol.core.Headers;
import io.cyxcloud.s3.protocol.core.HttpDate;
import io.cyxcloud.s3.protocol.core.XmlElement;
import io.cyxcloud.tools.transfer.TransferLocation.Remote;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Deletes the sources of moves, without losing a write that follows their last read. Some stores
 * reject {@code If-Match} on a DELETE, and MinIO 2025-01 ignores it. So one of these must hold:
 *
 * <ul>
 *   <li>The deletion only adds a marker. That is removed again unless it covers the copied version.
 *   <li>The store honors the condition. CyxCloud does, and another store is tested once.
 * </ul>
 *
 * <p>An ETag misses an overwrite with the same bytes, so the condition includes the modification
 * time where the test shows that the store compares it.
 *
 * <p>Blocking and thread-safe.
 */
final class SourceDeletion {
    private static final String VERSION_ID = "x-amz-version-id";
    private static final String PROBE_PREFIX = ".cyxcloud-mv-probe-";

    /** The deletion of one object. */
    interface Prepared {
        /** Deletes the object if it is still this version, or throws {@link OperatorException}. */
        void delete(RemoteVersion copied);
    }

    private enum Source {
        CYXCLOUD,
        VERSIONED,
        OTHER
    }

    /**
     * How a bucket treats conditions.
     *
     * @param doubt why {@code If-Match} cannot be relied on; empty if it can
     */
    private record Conditions(String doubt, boolean comparesTime) {}

    private final S3Endpoint endpoint;
    private final Map<String, Source> sources = new ConcurrentHashMap<>();
    private final Map<String, Conditions> probed = new ConcurrentHashMap<>();

    SourceDeletion(S3Endpoint endpoint) {
        this.endpoint = endpoint;
    }

    /** Throws if no object in the bucket of this one can be deleted safely. */
    void requirePossible(Remote object) {
        if (sourceOf(object) == Source.OTHER) {
            requireCondition(object, "is not known to keep all versions");
        }
    }

    /** Must precede the copy. Throws if the object cannot be deleted safely. */
    Prepared prepare(Remote object) {
        requirePossible(object);
        if (sourceOf(object) == Source.VERSIONED) {
            String id = keptVersion(object);
            if (id != null) {
                return copied -> hide(object, copied, id);
            }
            requireCondition(object, "does not keep or list the versions of " + object.key());
        }
        Conditions conditions = probed.get(object.bucket());
        return conditions != null && conditions.comparesTime()
                ? copied ->
                        send(
                                object,
                                conditional(
                                        object, copied.entityTag(), copied.listed().modifiedMs()))
                : copied -> send(object, conditional(object, copied.entityTag()));
    }

    private Source sourceOf(Remote object) {
        return sources.computeIfAbsent(
                object.bucket(),
                _ ->
                        isCyxCloud(object)
                                ? Source.CYXCLOUD
                                : keepsVersions(object) ? Source.VERSIONED : Source.OTHER);
    }

    private boolean isCyxCloud(Remote object) {
        try {
            return "CyxCloud".equals(endpoint.head(object, null).first("server"));
        } catch (OperatorException _) {
            return false; // The move of this object reports the failure.
        }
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
        String marker = addMarker(object, copied);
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

    private @Nullable String addMarker(Remote object, RemoteVersion copied) {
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

    private void requireCondition(Remote object, String lack) {
        String doubt = probed.computeIfAbsent(object.bucket(), _ -> probe(object)).doubt();
        if (!doubt.isEmpty()) {
            throw new OperatorException(
                    "mv could delete a concurrent write, because the bucket %s %s, and %s. Use cp and then rm"
                            .formatted(object.bucket(), lack, doubt));
        }
    }

    /** Tries a wrong condition on a new object, in a directory that the caller may change. */
    private Conditions probe(Remote beside) {
        String directory = beside.key().substring(0, beside.key().lastIndexOf('/') + 1);
        Remote probe = new Remote(beside.bucket(), directory + PROBE_PREFIX + UUID.randomUUID());
        Headers created;
        try {
            created = call(probe.request("PUT", null));
        } catch (OperatorException e) {
            return new Conditions(
                    "If-Match on DELETE cannot be tested (writing %s: %s)"
                            .formatted(probe, e.getMessage()),
                    false);
        }
        Set<String> versions = new HashSet<>(created.all(VERSION_ID));
        String doubt = "the store ignores If-Match on DELETE";
        try {
            versions.addAll(call(conditional(probe, "0".repeat(32))).all(VERSION_ID));
        } catch (OperatorException e) {
            doubt =
                    RejectedRequestException.statusOf(e) == 412
                            ? ""
                            : "If-Match on DELETE fails (%s)".formatted(e.getMessage());
        }
        boolean comparesTime = doubt.isEmpty() && comparesTime(probe, versions);
        try {
            if (!created.has(VERSION_ID)) {
                versions.addAll(call(probe.request("DELETE", null)).all(VERSION_ID));
            }
            versions.forEach(id -> endpoint.call(probe.request("DELETE", id), ""));
        } catch (OperatorException e) {
            return new Conditions(
                    "the test object %s cannot be removed (%s)".formatted(probe, e.getMessage()),
                    false);
        }
        return new Conditions(doubt, comparesTime);
    }

    /**
     * Returns whether a wrong time keeps the probe, and the right one deletes it. A store that
     * compares fractions of a second would reject both.
     *
     * @param versions receives the ids of the markers that this creates
     */
    private boolean comparesTime(Remote probe, Set<String> versions) {
        try {
            ListedKeyVersion found =
                    endpoint.request(_ ->
                            RemoteBucket.described(probe.key(), null, endpoint.head(probe, null)));
            return !deletes(conditional(probe, found.etag(), found.modifiedMs() - 1_000), versions)
                    && deletes(conditional(probe, found.etag(), found.modifiedMs()), versions);
        } catch (OperatorException _) {
            return false; // Most stores do not implement the header.
        }
    }

    private boolean deletes(S3Request conditional, Set<String> versions) {
        try {
            versions.addAll(call(conditional).all(VERSION_ID));
            return true;
        } catch (OperatorException e) {
            requireStatus(e, 412);
            return false;
        }
    }

    private static S3Request conditional(Remote object, String entityTag, long modifiedMs) {
        return conditional(object, entityTag)
                .withHeaders(
                        Map.of("x-amz-if-match-last-modified-time", HttpDate.format(modifiedMs)));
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
