package io.cyxcloud.s3.auth.core;

import java.util.concurrent.atomic.AtomicReferenceArray;

/**
 * A direct-mapped cache of signing keys. A derivation takes four of a request's five HMACs, and its
 * result is valid for a day. Thread-safe.
 */
final class SigningKeys {
    private static final int SLOTS = 1024;

    private record Entry(Credential credential, SigningScope scope, SigningKey key) {}

    private final AtomicReferenceArray<Entry> slots = new AtomicReferenceArray<>(SLOTS);

    /** Returns the same key as {@link SigningScope#key}. */
    SigningKey of(Credential credential, SigningScope scope) {
        int slot = Math.floorMod(31 * credential.accessKey().hashCode() + scope.hashCode(), SLOTS);
        Entry entry = slots.get(slot);
        // The access keys are compared first, so a secret is never compared with another user's.
        if (entry == null
                || !entry.credential().accessKey().equals(credential.accessKey())
                || !entry.credential().secretKey().equals(credential.secretKey())
                || !entry.scope().equals(scope)) {
            entry = new Entry(credential, scope, scope.key(credential.secretKey()));
            slots.set(slot, entry);
        }
        return entry.key();
    }
}
