package io.cyxcloud.ingest.keys;

import io.cyxcloud.ingest.crypto.KeyProvider;

/** Selects the key that wraps and unwraps the data keys of one body. */
@FunctionalInterface
public interface KeyChoice {
    /** Selects the cluster's master key. */
    KeyChoice DEFAULT = keys -> keys;

    /**
     * Returns the selected key.
     *
     * @throws io.cyxcloud.ingest.error.IngestException as for {@link KeyRing#named}
     */
    KeyProvider of(KeyRing keys);

    /** Selects a named key. See {@link KeyRing#named}. */
    static KeyChoice named(String name, String context) {
        return keys -> keys.named(name, context);
    }
}
