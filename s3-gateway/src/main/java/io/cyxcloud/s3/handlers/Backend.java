package io.cyxcloud.s3.handlers;

import io.cyxcloud.events.object.StreamOrigin;
import io.cyxcloud.events.value.CommandId;
import io.cyxcloud.events.value.StreamId;
import io.cyxcloud.events.value.UploadId;
import io.cyxcloud.events.value.VersionId;
import io.cyxcloud.ingest.InlineBodies;
import io.cyxcloud.ingest.StreamReader;
import io.cyxcloud.ingest.StreamWriter;
import io.cyxcloud.ingest.seal.KeyChoice;
import io.cyxcloud.placement.client.Metadata;
import io.cyxcloud.s3.core.Credentials;
import io.cyxcloud.s3.core.Regions;
import io.cyxcloud.s3.core.acl.Ownership;
import java.util.Set;
import java.util.UUID;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * What the operations work on. Thread-safe.
 *
 * @param inlineSizeBytesMax bodies up to this size travel in the log
 * @param regions where buckets can be
 * @param nowMs Unix ms
 * @param ids fresh random ids
 * @param ownership of the objects in new buckets, where their creators do not say
 * @param credentials the access keys that there are, and the names of owners
 * @param customerKeysInClear whether clients may send keys of theirs over a network without TLS
 * @param lifecycleDayMs how long a day of new lifecycles takes
 * @param notificationTargets whom buckets can notify, by name
 * @param bucketsPerUserMax the bucket limit of users whose quota names none; 0 for no limit
 */
public record Backend(
        Metadata metadata,
        StreamWriter writer,
        StreamReader reader,
        InlineBodies inline,
        int inlineSizeBytesMax,
        Regions regions,
        LongSupplier nowMs,
        Supplier<UUID> ids,
        Ownership ownership,
        Credentials credentials,
        boolean customerKeysInClear,
        long lifecycleDayMs,
        Set<String> notificationTargets,
        int bucketsPerUserMax) {
    /** The same where another key wraps the data keys of bodies. */
    Backend with(KeyChoice choice) {
        return on(metadata, writer.with(choice), reader.with(choice), inline.with(choice));
    }

    /** The same where streams say what they are written for. */
    Backend writing(StreamOrigin origin) {
        return on(metadata, writer.writing(origin), reader, inline);
    }

    /** What reads work on that may be stale. */
    Backend staleOk() {
        return on(metadata.staleOk(), writer, reader.staleOk(), inline);
    }

    private Backend on(
            Metadata otherMetadata,
            StreamWriter otherWriter,
            StreamReader otherReader,
            InlineBodies otherInline) {
        return new Backend(
                otherMetadata,
                otherWriter,
                otherReader,
                otherInline,
                inlineSizeBytesMax,
                regions,
                nowMs,
                ids,
                ownership,
                credentials,
                customerKeysInClear,
                lifecycleDayMs,
                notificationTargets,
                bucketsPerUserMax);
    }

    /** The endpoint's own. */
    String region() {
        return regions.own();
    }

    CommandId commandId() {
        return new CommandId(ids.get());
    }

    StreamId streamId() {
        return new StreamId(ids.get());
    }

    VersionId versionId() {
        return new VersionId(ids.get());
    }

    UploadId uploadId() {
        return new UploadId(ids.get());
    }
}
