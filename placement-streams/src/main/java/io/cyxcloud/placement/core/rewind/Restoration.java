package io.cyxcloud.placement.core.rewind;

import io.cyxcloud.events.object.AccessList;
import io.cyxcloud.events.object.ObjectBody;
import io.cyxcloud.events.object.ObjectVersion;
import io.cyxcloud.events.value.StreamManifest;
import io.cyxcloud.events.value.VersionId;
import java.util.Objects;

/**
 * Creates a new version from a past one without copying data. The new version references the same streams or carries the same inline ciphertext.
 */
public final class Restoration {
    private Restoration() {}

    /**
 * Returns whether two versions look the same to a reader, apart from their modification times.
 */
    public static boolean isSame(ObjectVersion then, ObjectVersion now) {
        return then.sizeBytes() == now.sizeBytes()
                && then.etag().equals(now.etag())
                && then.storageClass().equals(now.storageClass())
                && then.headers().equals(now.headers())
                && then.userMetadata().equals(now.userMetadata())
                && then.checksums().equals(now.checksums())
                && then.tags().equals(now.tags())
                && Objects.equals(then.encryption(), now.encryption());
    }

    /**
 * Returns the new version. Like a copy, it keeps headers, metadata and tags, and drops retention and legal hold. It keeps its owner but no other grants, because those may have been revoked since.
 * @param nowMs the modification time, Unix ms
 * @param untilMs the log time until which the streams are guaranteed to exist, Unix ms; a commit appended later is rejected
 */
    public static ObjectVersion of(ObjectVersion then, VersionId id, long nowMs, long untilMs) {
        return new ObjectVersion(
                id,
                then.sizeBytes(),
                then.etag(),
                nowMs,
                then.storageClass(),
                then.headers(),
                then.userMetadata(),
                then.checksums(),
                leased(then.body(), untilMs),
                then.tags(),
                null,
                false,
                then.acl() == null ? null : AccessList.ofOwner(then.acl().owner()),
                then.encryption(),
                then.partChecksums());
    }

    private static ObjectBody leased(ObjectBody body, long untilMs) {
        return switch (body) {
            case ObjectBody.Inline inline -> inline;
            case ObjectBody.Streamed(var streams) ->
                    new ObjectBody.Streamed(
                            streams.stream().map(stream -> leased(stream, untilMs)).toList());
        };
    }

    private static StreamManifest leased(StreamManifest stream, long untilMs) {
        return new StreamManifest(
                stream.stream(),
                stream.chunkSizeBytes(),
                stream.chunkCount(),
                stream.lengthBytes(),
                stream.key(),
                stream.chunkSizeBytesMax(),
                untilMs);
    }
}
