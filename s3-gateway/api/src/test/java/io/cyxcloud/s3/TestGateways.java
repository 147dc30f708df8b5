package io.cyxcloud.s3;

import io.cyxcloud.ingest.InlineBodies;
import io.cyxcloud.ingest.api.StreamReader;
import io.cyxcloud.ingest.api.StreamWriter;
import io.cyxcloud.placement.api.Metadata;
import io.cyxcloud.s3.auth.core.AccessKeyLimiter;
import io.cyxcloud.s3.auth.core.Credentials;
import io.cyxcloud.s3.auth.core.RootOnly;
import io.cyxcloud.s3.config.GatewayConfig;
import io.cyxcloud.s3.dispatch.S3Dispatcher;
import io.cyxcloud.s3.dispatch.WriteLimiter;
import io.cyxcloud.s3.http.Probes;
import io.cyxcloud.s3.protocol.core.Addressing;
import io.cyxcloud.s3.request.Backend;
import io.cyxcloud.s3.request.ReadThrough;
import io.cyxcloud.s3.request.RequestListener;

/** Creates gateways without packs, the IAM API, health checks or read-through. */
public final class TestGateways {
    private TestGateways() {}

    /** Starts a gateway that accepts only the root key. */
    static S3Gateway start(
            GatewayConfig config,
            Metadata metadata,
            StreamWriter writer,
            StreamReader reader,
            InlineBodies inline) {
        return start(
                config, new RootOnly(config.root()), metadata, writer, reader, inline, _ -> {});
    }

    static S3Gateway start(
            GatewayConfig config,
            Credentials credentials,
            Metadata metadata,
            StreamWriter writer,
            StreamReader reader,
            InlineBodies inline,
            RequestListener listener) {
        return S3Gateway.start(
                config,
                credentials,
                metadata,
                writer,
                reader,
                inline,
                null,
                listener,
                null,
                Probes.NONE,
                WriteLimiter.NONE,
                ReadThrough.NONE);
    }

    /** Creates a dispatcher without rate limits that accepts both signature versions. */
    public static S3Dispatcher dispatcher(Addressing addressing, Backend backend) {
        return new S3Dispatcher(
                addressing, backend, null, new AccessKeyLimiter(0, 0), WriteLimiter.NONE, true);
    }
}
