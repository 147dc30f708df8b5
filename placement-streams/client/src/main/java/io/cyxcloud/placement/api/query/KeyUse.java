package io.cyxcloud.placement.api.query;

import io.cyxcloud.events.object.Encryption;
import io.cyxcloud.events.value.BucketId;
import io.cyxcloud.events.value.VersionName.ExactVersion;
import io.cyxcloud.events.value.WrappedKey;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A row with data keys that a key-encryption key wraps.
 *
 * @param version null for a part of an upload
 * @param encryption the version's key; null for the cluster's default key, and for a part
 * @param keys the row's data keys that the requested key-encryption keys wrap; not empty
 */
public record KeyUse(
        KeyUseKind kind,
        BucketId bucket,
        String key,
        @Nullable ExactVersion version,
        @Nullable Encryption encryption,
        List<WrappedKey> keys) {
    public KeyUse {
        keys = List.copyOf(keys);
    }
}
