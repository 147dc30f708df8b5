package io.cyxcloud.s3;

import io.cyxcloud.s3.auth.core.Credential;
import io.cyxcloud.s3.auth.core.Credentials;
import io.cyxcloud.s3.protocol.core.Owner;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/** Access keys that a test sets directly. Thread-safe. */
final class MemoryCredentials implements Credentials {
    private final Map<String, Credential> keys = new ConcurrentHashMap<>();

    MemoryCredentials(Credential... initial) {
        for (Credential credential : initial) {
            put(credential);
        }
    }

    /** Adds an access key, or replaces the one with the same id. */
    void put(Credential credential) {
        keys.put(credential.accessKey(), credential);
    }

    @Override
    public Optional<Credential> find(String accessKey) {
        return Optional.ofNullable(keys.get(accessKey));
    }

    @Override
    public Owner owner(String ownerId) {
        return new Owner(ownerId, ownerId);
    }
}
