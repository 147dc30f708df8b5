package io.cyxcloud.s3;

import io.cyxcloud.events.bucket.Lifecycle;
import io.cyxcloud.ingest.InlineBodies;
import io.cyxcloud.ingest.keys.FileKeyProvider;
import io.cyxcloud.placement.api.Metadata;
import io.cyxcloud.s3.acl.core.Ownership;
import io.cyxcloud.s3.auth.core.Credential;
import io.cyxcloud.s3.body.RequestBody;
import io.cyxcloud.s3.protocol.core.Regions;
import io.cyxcloud.s3.protocol.core.StorageClasses;
import io.cyxcloud.s3.request.Backend;
import io.cyxcloud.s3.request.ReadThrough;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Set;
import java.util.UUID;
import java.util.function.Supplier;

/** Builds in-memory backends for dispatcher tests. */
public final class MemoryBackend {
    static final Credential ROOT = Credential.root("k", "s", "root", "root");
    static final Credential USER = Credential.user("u", "s", "u".repeat(64), "user", "user");

    private MemoryBackend() {}

    public static Backend of(Metadata metadata, Path masterKey, boolean customerKeysInClear)
            throws IOException {
        MemoryStreams streams = new MemoryStreams();
        return new Backend(
                metadata,
                streams,
                streams,
                new InlineBodies(FileKeyProvider.open(masterKey)),
                null,
                () -> 1024,
                Regions.of("us-east-1"),
                StorageClasses.DEFAULT,
                System::currentTimeMillis,
                UUID::randomUUID,
                Ownership.BUCKET_OWNER_ENFORCED,
                false,
                new MemoryCredentials(ROOT, USER),
                customerKeysInClear,
                Lifecycle.DAY_MS,
                Set.of(),
                0,
                ReadThrough.NONE);
    }

    /**
     * Returns a backend whose commands depend only on the requests. It encrypts no body into a
     * command.
     */
    static Backend reproducible(
            Metadata metadata,
            MemoryStreams streams,
            Path masterKey,
            long nowMs,
            Supplier<UUID> ids)
            throws IOException {
        return new Backend(
                metadata,
                streams,
                streams,
                new InlineBodies(FileKeyProvider.open(masterKey)),
                null,
                () -> 0,
                Regions.of("us-east-1"),
                StorageClasses.DEFAULT,
                () -> nowMs,
                ids,
                Ownership.BUCKET_OWNER_ENFORCED,
                false,
                new MemoryCredentials(ROOT, USER),
                false,
                Lifecycle.DAY_MS,
                Set.of("target"),
                0,
                ReadThrough.NONE);
    }

    /** Returns a request body with the given text. */
    public static RequestBody body(String text) {
        ByteBuffer unread = ByteBuffer.wrap(text.getBytes(StandardCharsets.UTF_8));
        int length = unread.remaining();
        return new RequestBody() {
            @Override
            public long lengthBytes() {
                return length;
            }

            @Override
            public int read(ByteBuffer into) {
                if (!unread.hasRemaining()) {
                    return -1;
                }
                int before = unread.remaining();
                while (unread.hasRemaining() && into.hasRemaining()) {
                    into.put(unread.get());
                }
                return before - unread.remaining();
            }
        };
    }
}
