package io.cyxcloud.events.object;

import io.cyxcloud.events.value.Bytes;
import io.cyxcloud.events.value.VersionId;
import java.util.Base64;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * One version of an object as a commit writes it.
 *
 * @param etag without quotes: MD5 in hex, or MD5-of-MD5s in hex, "-" and the part count
 * @param modifiedMs Unix time in ms, at the gateway that took the command
 * @param headers what S3 gives back as it was sent: content-type, cache-control and so on, by
 *     lower-case name
 * @param userMetadata by lower-case name without {@code x-amz-meta-}
 * @param checksums S3 checksums in Base64 by algorithm (CRC32, CRC32C, CRC64NVME, SHA1, SHA256)
 * @param tags at most 10, by key
 * @param retention until when the version may not be deleted; null for no retention
 * @param legalHold whether the version may not be deleted until the hold is taken off
 * @param acl whose it is and who else may use it; null when it is the bucket owner's alone
 * @param encryption which key wraps the data keys; null for the cluster's own
 * @param partChecksums of an object that was made of parts: their checksums of the algorithm in
 *     {@code checksums}, one after the other; empty where they are not known
 */
public record ObjectVersion(
        VersionId id,
        long sizeBytes,
        String etag,
        long modifiedMs,
        String storageClass,
        Map<String, String> headers,
        Map<String, String> userMetadata,
        Map<String, String> checksums,
        ObjectBody body,
        Map<String, String> tags,
        @Nullable Retention retention,
        boolean legalHold,
        @Nullable AccessList acl,
        @Nullable Encryption encryption,
        Bytes partChecksums) {
    public ObjectVersion {
        headers = Map.copyOf(headers);
        userMetadata = Map.copyOf(userMetadata);
        checksums = Map.copyOf(checksums);
        tags = Map.copyOf(tags);
        if (body.lengthBytes() != sizeBytes) {
            throw new IllegalArgumentException(
                    "size %d, but the body has %d bytes".formatted(sizeBytes, body.lengthBytes()));
        }
    }

    /** A version without tags, retention, legal hold, access list and a key of its own. */
    public ObjectVersion(
            VersionId id,
            long sizeBytes,
            String etag,
            long modifiedMs,
            String storageClass,
            Map<String, String> headers,
            Map<String, String> userMetadata,
            Map<String, String> checksums,
            ObjectBody body) {
        this(
                id,
                sizeBytes,
                etag,
                modifiedMs,
                storageClass,
                headers,
                userMetadata,
                checksums,
                body,
                Map.of(),
                null,
                false,
                null,
                null,
                Bytes.EMPTY);
    }

    /** The checksum of a part in Base64, by its place; null where it is not known. */
    public @Nullable String partChecksum(int index) {
        if (partChecksums.size() == 0 || !(body instanceof ObjectBody.Streamed streamed)) {
            return null;
        }
        int size = partChecksums.size() / streamed.streams().size();
        byte[] checksum = new byte[size];
        partChecksums.toBuffer().get(index * size, checksum);
        return Base64.getEncoder().encodeToString(checksum);
    }

    public ObjectVersion withBody(ObjectBody now) {
        return with(now, tags, retention, legalHold, acl, encryption);
    }

    /** Returns this version with another modification time, Unix ms. */
    public ObjectVersion withModifiedMs(long now) {
        return new ObjectVersion(
                id,
                sizeBytes,
                etag,
                now,
                storageClass,
                headers,
                userMetadata,
                checksums,
                body,
                tags,
                retention,
                legalHold,
                acl,
                encryption,
                partChecksums);
    }

    public ObjectVersion withTags(Map<String, String> now) {
        return with(body, now, retention, legalHold, acl, encryption);
    }

    public ObjectVersion withRetention(@Nullable Retention now) {
        return with(body, tags, now, legalHold, acl, encryption);
    }

    public ObjectVersion withLegalHold(boolean now) {
        return with(body, tags, retention, now, acl, encryption);
    }

    public ObjectVersion withAcl(@Nullable AccessList now) {
        return with(body, tags, retention, legalHold, now, encryption);
    }

    public ObjectVersion withEncryption(@Nullable Encryption now) {
        return with(body, tags, retention, legalHold, acl, now);
    }

    private ObjectVersion with(
            ObjectBody newBody,
            Map<String, String> newTags,
            @Nullable Retention newRetention,
            boolean newHold,
            @Nullable AccessList newAcl,
            @Nullable Encryption newEncryption) {
        return new ObjectVersion(
                id,
                sizeBytes,
                etag,
                modifiedMs,
                storageClass,
                headers,
                userMetadata,
                checksums,
                newBody,
                newTags,
                newRetention,
                newHold,
                newAcl,
                newEncryption,
                partChecksums);
    }
}
