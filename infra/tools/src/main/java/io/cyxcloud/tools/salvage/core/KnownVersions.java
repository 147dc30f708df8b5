package io.cyxcloud.tools.salvage.core;

import io.cyxcloud.events.object.ObjectBody;
import io.cyxcloud.events.value.Bytes;
import io.cyxcloud.events.value.StreamManifest;
import io.cyxcloud.events.value.WrappedKey;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Decides which of the versions found in shards the metadata rules out. A data key is identified by
 * its nonce prefix, which stays the same when the key is wrapped again. Not thread-safe while
 * entries are added.
 */
public final class KnownVersions {
    /** The bucket is null if it no longer exists, so that its name is unknown. */
    private record Name(@Nullable String bucket, String key) {}

    private final Set<Bytes> inline = new HashSet<>();
    private final Map<Name, Long> purgedMs = new HashMap<>();
    private final Set<Bytes> spared = new HashSet<>();

    /** Adds a version whose bytes the metadata has. */
    public void addInline(WrappedKey key) {
        inline.add(key.noncePrefix());
    }

    /**
     * Adds the latest purge of a key.
     *
     * @param atMs Unix ms
     * @param remaining the bodies of the key's versions that still exist
     */
    public void addPurge(
            @Nullable String bucket, String key, long atMs, List<ObjectBody> remaining) {
        purgedMs.merge(new Name(bucket, key), atMs, Math::max);
        remaining.stream().flatMap(KnownVersions::keys).forEach(spared::add);
    }

    /** Adds an existing small version that the metadata names, whatever its labels say. */
    public void addShared(WrappedKey key) {
        inline.add(key.noncePrefix());
        spared.add(key.noncePrefix());
    }

    /** Returns whether a pack entry is only a copy of an inline version. */
    public boolean isInline(WrappedKey key) {
        return inline.contains(key.noncePrefix());
    }

    /** Returns whether a version was written before a purge of its key, and no longer exists. */
    public boolean isPurged(FoundVersion version) {
        if (version.body() instanceof ObjectBody.Streamed body && body.isCopy()) {
            return false; // Only the metadata's existing versions are found as copies.
        }
        String key = version.origin().key();
        long atMs =
                Math.max(
                        purgedMs.getOrDefault(new Name(version.origin().bucket(), key), -1L),
                        purgedMs.getOrDefault(new Name(null, key), -1L));
        return version.timestampMs() <= atMs && keys(version.body()).noneMatch(spared::contains);
    }

    private static Stream<Bytes> keys(ObjectBody body) {
        Stream<WrappedKey> keys =
                switch (body) {
                    case ObjectBody.Inline one -> Stream.of(one.key());
                    case ObjectBody.Packed one -> Stream.of(one.key());
                    case ObjectBody.Streamed all ->
                            all.streams().stream()
                                    .filter(one ->
                                            one.slice()
                                                    == null) // A copy does not spare its source.
                                    .map(StreamManifest::key);
                };
        return keys.map(WrappedKey::noncePrefix);
    }
}
