package io.cyxcloud.server.replication;

import io.cyxcloud.events.query.ListedVersion;
import io.cyxcloud.events.value.ReplicationState;
import io.cyxcloud.events.value.ReplicationStatus;
import io.cyxcloud.events.value.VersionName;
import io.cyxcloud.s3.protocol.core.Headers;
import io.cyxcloud.s3.protocol.core.Preconditions;
import io.cyxcloud.s3.replication.core.ReplicationRules;
import io.cyxcloud.s3.request.ImportHeaders;
import io.cyxcloud.server.migration.VersionCopier;
import io.cyxcloud.server.migration.core.ListedKeyVersion;
import io.cyxcloud.server.s3client.http.RejectedRequestException;
import java.io.IOException;
import java.net.ProtocolException;
import java.util.Base64;
import java.util.HexFormat;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Writes single versions to a replication target. Blocking and thread-safe. */
record ReplicaWriter(KeyReplication.Link link) {
    private static final int LISTED_MAX = 20;

    /** Brings the tags and locks of a copy up to date, and returns false if the target lacks it. */
    boolean update(ListedVersion version, String remoteId) throws IOException {
        if (version.deleteMarker()
                && !link.target().keepsIds()
                && remoteId.equals(VersionName.NULL_TEXT)) {
            return true; // MinIO creates no marker for a key that it does not have.
        }
        ListedKeyVersion copy = listed(version, remoteId);
        try {
            Headers found = link.to().client().call(link.to().request("HEAD", copy));
            if (version.deleteMarker()
                    || (link.target().keepsIds()
                            && !version.etag()
                                    .equals(
                                            Preconditions.unquote(
                                                    Objects.toString(found.first("etag")))))) {
                return false; // The target has a null version of its own.
            }
        } catch (RejectedRequestException e) {
            if (e.status() == 404 || e.status() == 405) {
                return version.deleteMarker() && e.status() == 405;
            }
            throw e;
        }
        // A comparison must not revert what clients have changed at the target, as after a
        // failover.
        ReplicationState state = ReplicationState.orNone(version.replication());
        if (state.status() != ReplicationStatus.REPLICA
                && !(state.status() == ReplicationStatus.COMPLETED
                        && state.remoteVersion().equals(remoteId))) {
            copier(Map.of()).copyProperties(original(version), copy);
        }
        return true;
    }

    /** Writes a version to a CyxCloud bucket, with its id, time and position. Idempotent. */
    String sendReplica(ListedVersion version, ReplicationRules.Rule rule) throws IOException {
        String id = version.name().text();
        try {
            var _ =
                    send(
                            version,
                            rule,
                            VersionCopier.importHeaders(
                                    original(version),
                                    ImportHeaders.REPLICA,
                                    version.sequence() + " " + id));
        } catch (RejectedRequestException e) {
            if (e.status() != 412 || !update(version, id)) {
                throw e;
            }
        }
        return id;
    }

    /**
     * Makes a version the current one in another store, and returns its id there. A copy whose
     * response was lost is recognized, and not written twice.
     *
     * @param previousId the id of the copy that was written last, if any
     */
    String append(ListedVersion version, ReplicationRules.Rule rule, @Nullable String previousId)
            throws IOException {
        ListedKeyVersion latest =
                link.to().page(version.key(), Map.of(), LISTED_MAX).versions().stream()
                        .filter(one -> one.latest() && one.key().equals(version.key()))
                        .findFirst()
                        .orElse(null);
        if (latest != null
                && latest.id() != null
                && !latest.id().equals(previousId)
                && latest.etag().equals(version.etag())
                && latest.sizeBytes() == version.sizeBytes()
                && (latest.marker()
                        || (copier(Map.of()).hasSameMetadata(original(version), latest)
                                && update(version, latest.id())))) {
            return latest.id();
        }
        String id = send(version, rule, Map.of());
        if ((id == null || id.equals(VersionName.NULL_TEXT)) && !version.deleteMarker()) {
            throw new ProtocolException(
                    "the target gave it no version id; enable versioning there");
        }
        return Objects.toString(id, VersionName.NULL_TEXT);
    }

    /** Lets the target check the content against the ETag, unless that turns out to be no MD5. */
    private @Nullable String send(
            ListedVersion version, ReplicationRules.Rule rule, Map<String, String> headers)
            throws IOException {
        ListedKeyVersion original = original(version);
        if (version.etag().matches("[0-9a-f]{32}") && !VersionCopier.isSentInParts(original)) {
            Map<String, String> checked = new TreeMap<>(headers);
            checked.put(
                    "content-md5",
                    Base64.getEncoder().encodeToString(HexFormat.of().parseHex(version.etag())));
            try {
                return copier(rule.headers()).send(original, checked);
            } catch (RejectedRequestException e) {
                if (!e.code().equals("BadDigest")) {
                    throw e;
                }
            }
        }
        return copier(rule.headers()).send(original, headers);
    }

    private VersionCopier copier(Map<String, String> overrides) {
        return new VersionCopier(link.from(), link.to(), link.ledger(), overrides);
    }

    private static ListedKeyVersion original(ListedVersion version) {
        return listed(version, version.position().text());
    }

    private static ListedKeyVersion listed(ListedVersion version, String id) {
        return new ListedKeyVersion(
                version.key(),
                id,
                version.deleteMarker(),
                version.latest(),
                version.etag(),
                version.sizeBytes(),
                version.modifiedMs());
    }
}
