package io.cyxcloud.jobs;

import io.cyxcloud.ingest.InlineBodies;
import io.cyxcloud.ingest.api.StreamReader;
import io.cyxcloud.ingest.api.StreamWriter;
import io.cyxcloud.ingest.keys.KeyRing;
import io.cyxcloud.jobs.migration.RemoteStore;
import io.cyxcloud.jobs.s3client.http.RawS3Client;
import io.cyxcloud.placement.api.Metadata;
import io.cyxcloud.runtime.pki.RootCredentials;
import io.cyxcloud.s3.S3Gateway;
import io.cyxcloud.s3.auth.core.Credential;
import io.cyxcloud.s3.auth.core.Credentials;
import io.cyxcloud.s3.config.GatewayConfig;
import io.cyxcloud.s3.dispatch.WriteLimiter;
import io.cyxcloud.s3.http.Probes;
import io.cyxcloud.s3.policy.core.IdentityPolicies;
import io.cyxcloud.s3.protocol.core.Owner;
import io.cyxcloud.s3.request.ReadThrough;
import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.Optional;

/** Starts gateways without disks, so all objects must be small enough to be inline. */
public final class MemoryGateway {
    private static final Credential ROOT =
            Credential.root("key", "secret", RootCredentials.OWNER_ID, "root");

    private static final String TENANT_POLICY =
            """
            {"Statement": [{"Effect": "Allow", "Action": "cyx:ImportObject", "Resource": "*"},
              {"Effect": "Deny", "Action": "s3:GetObjectLegalHold", "Resource": "*"}]}
            """;

    /** Has an account of its own, may import, and may not read {@code CyxAttributes}. */
    private static final Credential TENANT =
            Credential.user("tenant", "secret", "a".repeat(64), "tenant", "tenant")
                    .with(
                            new IdentityPolicies(
                                    IdentityPolicies.NONE
                                            .withSessionPolicy(TENANT_POLICY)
                                            .restrictions()
                                            .getFirst(),
                                    List.of()));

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
                        return Optional.of(accessKey.equals(TENANT.accessKey()) ? TENANT : ROOT);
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
                WriteLimiter.NONE,
                readThrough);
    }

    /** Returns a client with the root key. */
    public static RawS3Client connect(S3Gateway gateway) {
        return connect(gateway, ROOT);
    }

    public static RawS3Client connectAsTenant(S3Gateway gateway) {
        return connect(gateway, TENANT);
    }

    private static RawS3Client connect(S3Gateway gateway, Credential caller) {
        String endpoint = "http://127.0.0.1:" + gateway.port();
        return new RemoteStore(endpoint, "us-east-1", caller.accessKey(), "secret", null, null)
                .open();
    }

    public static <T> T stub(Class<T> type, InvocationHandler handler) {
        return type.cast(
                Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
    }
}
