package io.cyxcloud.s3.request;

import io.cyxcloud.events.object.StreamOrigin;
import io.cyxcloud.events.value.CommandId;
import io.cyxcloud.events.value.StreamId;
import io.cyxcloud.events.value.UploadId;
import io.cyxcloud.events.value.VersionId;
import io.cyxcloud.ingest.InlineBodies;
import io.cyxcloud.ingest.api.StreamReader;
import io.cyxcloud.ingest.api.StreamWriter;
import io.cyxcloud.ingest.keys.KeyChoice;
import io.cyxcloud.ingest.pack.PackedBodies;
import io.cyxcloud.placement.api.Metadata;
import io.cyxcloud.s3.acl.core.Ownership;
import io.cyxcloud.s3.auth.core.Credentials;
import io.cyxcloud.s3.protocol.core.Regions;
import io.cyxcloud.s3.protocol.core.StorageClasses;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.function.IntSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The dependencies and settings that S3 operation handlers share. Thread-safe.
 *
 * @param packs null if small bodies are stored as streams
 * @param inlineSizeBytesMax bodies up to this size are stored inline in the event log
 * @param regions the regions in which buckets can be created
 * @param classes the storage class names that clients may use
 * @param nowMs supplies the current time in Unix ms
 * @param ids supplies random ids
 * @param ownership the default object ownership setting of new buckets
 * @param ignorePublicAcls whether an upload with a public canned ACL is stored as private
 * @param credentials looks up access keys and owner names
 * @param customerKeysWithoutTls whether SSE-C keys are accepted over a network without TLS
 * @param lifecycleDayMs the length of a day in new lifecycle configurations
 * @param notificationTargets the names of the configured notification targets
 * @param bucketsPerUserMax the bucket limit of users whose quota sets none; 0 for no limit
 * @param readThrough the sources of migrating buckets
 */
public record Backend(
        Metadata metadata,
        StreamWriter writer,
        StreamReader reader,
        InlineBodies inline,
        @Nullable PackedBodies packs,
        IntSupplier inlineSizeBytesMax,
        Regions regions,
        StorageClasses classes,
        LongSupplier nowMs,
        Supplier<UUID> ids,
        Ownership ownership,
        boolean ignorePublicAcls,
        Credentials credentials,
        boolean customerKeysWithoutTls,
        long lifecycleDayMs,
        Set<String> notificationTargets,
        int bucketsPerUserMax,
        ReadThrough readThrough) {
    /** Returns a copy that wraps data keys with the chosen key. */
    public Backend withKey(KeyChoice choice) {
        return copyWith(
                metadata,
                writer.with(choice),
                reader.with(choice),
                inline.with(choice),
                packs == null ? null : packs.with(choice));
    }

    /** Returns a copy that labels new streams with their origin. */
    public Backend withOrigin(StreamOrigin origin) {
        return copyWith(
                metadata,
                writer.withOrigin(origin),
                reader,
                inline,
                packs == null ? null : packs.withOrigin(origin));
    }

    /** Returns the backend for one operation; see {@link Metadata#pinned}. */
    public Backend pinned() {
        Metadata pinned = metadata.pinned();
        return metadata.equals(pinned) ? this : copyWith(pinned, writer, reader, inline, packs);
    }

    /** Returns a copy that allows stale metadata reads. */
    public Backend staleOk() {
        return copyWith(
                metadata.staleOk(),
                writer,
                reader.staleOk(),
                inline,
                packs == null ? null : packs.staleOk());
    }

    private Backend copyWith(
            Metadata otherMetadata,
            StreamWriter otherWriter,
            StreamReader otherReader,
            InlineBodies otherInline,
            @Nullable PackedBodies otherPacks) {
        return new Backend(
                otherMetadata,
                otherWriter,
                otherReader,
                otherInline,
                otherPacks,
                inlineSizeBytesMax,
                regions,
                classes,
                nowMs,
                ids,
                ownership,
                ignorePublicAcls,
                credentials,
                customerKeysWithoutTls,
                lifecycleDayMs,
                notificationTargets,
                bucketsPerUserMax,
                readThrough);
    }

    /** Returns the packed bodies of a gateway that must have them, because it found one. */
    public PackedBodies requirePacks() {
        return Objects.requireNonNull(packs, "this gateway was started without packs");
    }

    /** Returns this endpoint's region. */
    public String region() {
        return regions.own();
    }

    public CommandId commandId() {
        return new CommandId(ids.get());
    }

    public StreamId streamId() {
        return metadata.newStreamId(ids.get());
    }

    public VersionId versionId() {
        return new VersionId(ids.get());
    }

    public UploadId uploadId() {
        return new UploadId(ids.get());
    }
}
