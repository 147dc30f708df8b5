package io.cyxcloud.s3.auth.core;

import io.cyxcloud.s3.protocol.core.Owner;
import java.util.Optional;

/** Credentials that contain only the root key. */
public record RootOnly(Credential root) implements Credentials {
    @Override
    public Optional<Credential> find(String accessKey) {
        return accessKey.equals(root.accessKey()) ? Optional.of(root) : Optional.empty();
    }

    @Override
    public Owner owner(String ownerId) {
        return new Owner(ownerId, ownerId.equals(root.ownerId()) ? root.displayName() : ownerId);
    }
}
