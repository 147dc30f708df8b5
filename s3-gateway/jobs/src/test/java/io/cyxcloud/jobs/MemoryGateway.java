package io.cyxcloud.jobs;

import io.cyxcloud.ingest.InlineBodies;
import io.cyxcloud.ingest.api.StreamReader;
import io.cyxcloud.ingest.api.StreamWriter;
import io.cyxcloud.ingest.keys.KeyRing;
import io.cyxcloud.jobs.migration.RemoteStore;
import io.cyxcloud.jobs.s3client.http.RawS3Client;
import io.cyxcloud.placement.api.Metadata;
import io.cyxcloud.s3.S3Gateway;
import io.cyxcloud.s3.auth.core.Credential;
import io.cyxcloud.s3.auth.core.Credentials;
import io.cyxcloud.s3.config.GatewayConfig;
import io.cyxcloud.s3.http.Probes;
import io.cyxcloud.s3.protocol.core.Owner;
import io.cyxcloud.s3.request.ReadThrough;
import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.util.Optional;

/** Starts gateways without disks, so all objects must be small enough to be inline. */
public final class MemoryGateway {
    private static final Credential ROOT = Credential.root("key", "secret", "root", "root");

    private MemoryGateway() {}

    public static S3Gateway start(Metadata metadata, KeyRing keys, ReadThrough readThrough)
            throws IOException {
        InvocationHandler unused =
                (self, method, _) -> method.getReturnType().isInstance(self) ? self : null;
        return S3Gateway.start(
                GatewayConfig.of("127.0.0.1", 0, ROOT),
                new Credentials() {
                    @Override
                    public Optional<Credential> find(String accessKey) {
                        return Optional.of(ROOT);
                    }

                    @Override
                    public Owner owner(String ownerId) {
                        return new Owner(ownerId, ownerId);
                    }
                },
                metadata,
                stub(StreamWriter.class, unused),
                stub(StreamReader.class, unused),
                new InlineBodies(keys),
                null,
                _ -> {},
                null,
                Probes.NONE,
                readThrough);
    }

    /** Returns a client with the root key. */
    public static RawS3Client connect(S3Gateway gateway) {
        String endpoint = "http://127.0.0.1:" + gateway.port();
        return new RemoteStore(endpoint, "us-east-1", "key", "secret", null, null).open();
    }

    public static <T> T stub(Class<T> type, InvocationHandler handler) {
        return type.cast(
                Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
    }
}
