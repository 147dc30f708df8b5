package io.cyxcloud.jobs.migration;

import io.cyxcloud.events.checksum.ClaimBaseline;
import io.cyxcloud.events.object.Attribute;
import io.cyxcloud.jobs.copy.RemoteBucket;
import io.cyxcloud.jobs.copy.RemoteVersion;
import io.cyxcloud.jobs.copy.VersionReader;
import io.cyxcloud.jobs.copy.core.ListedKeyVersion;
import io.cyxcloud.s3.protocol.core.Headers;
import java.io.IOException;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Finds the claimed keys that have also changed at the source. A migration copies neither side over
 * the other, so only the operator can resolve them. Blocking and thread-safe.
 */
record ClaimCheck(RemoteBucket source, RemoteBucket target) {
    private static final Set<Attribute> COMPARED =
            Set.of(Attribute.TAGS, Attribute.RETENTION, Attribute.LEGAL_HOLD);

    /** Describes the conflict, unless the source is unchanged or both sides now agree. */
    Optional<String> conflict(String key, String baseline) throws IOException {
        RemoteVersion there = current(source, key);
        if (ClaimBaseline.covers(baseline, describe(there, true))
                || ClaimBaseline.covers(
                        describe(current(target, key), false), describe(there, false))) {
            return Optional.empty();
        }
        String change =
                there == null
                        ? "its deletion at the source"
                        : there.listed().label() + " at the source, or its tags or lock,";
        return Optional.of(
                "it has changed on both sides, and %s is not copied; make both sides equal to resolve that"
                        .formatted(change));
    }

    private static @Nullable RemoteVersion current(RemoteBucket bucket, String key)
            throws IOException {
        Headers head = new SourceKeys(bucket).head(key);
        return head == null
                ? null
                : VersionReader.read(
                                bucket,
                                RemoteBucket.described(key, null, head),
                                head,
                                COMPARED::contains)
                        .requireReadable();
    }

    /** Two writes of the same object differ in their times. */
    private static String describe(@Nullable RemoteVersion version, boolean withTime) {
        if (version == null) {
            return ClaimBaseline.ABSENT;
        }
        ListedKeyVersion listed = version.listed();
        return ClaimBaseline.of(
                listed.etag(),
                listed.sizeBytes(),
                withTime ? listed.modifiedMs() : 0,
                version.attributes());
    }
}
