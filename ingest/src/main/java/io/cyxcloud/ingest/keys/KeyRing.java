package io.cyxcloud.ingest.keys;

import io.cyxcloud.ingest.crypto.KeyProvider;

/**
 * The cluster's key-encryption keys: the master key, which is used by default, and the named keys.
 * Thread-safe.
 */
public interface KeyRing extends KeyProvider {
    /**
     * Returns a named key bound to an encryption context. A data key can only be unwrapped in the
     * context that wrapped it.
     *
     * @param context any text; empty for no context
     * @throws io.cyxcloud.ingest.error.IngestException {@code NO_SUCH_KEY} or {@code KEY_DISABLED}
     */
    KeyProvider named(String name, String context);
}
