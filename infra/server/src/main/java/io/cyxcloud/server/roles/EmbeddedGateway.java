package io.cyxcloud.server.roles;

import io.cyxcloud.ingest.keys.KeyRing;
import io.cyxcloud.runtime.config.ConfigLoader;
import io.cyxcloud.runtime.config.CyxConfig;
import io.cyxcloud.runtime.config.sections.KeySection;
import io.cyxcloud.runtime.context.CloseableStack;
import io.cyxcloud.runtime.context.ProcessContext;
import io.cyxcloud.runtime.pki.RootCredentials;
import java.io.IOException;
import java.net.URI;

/**
 * A gateway private to this process. It listens on loopback, accepts a root key generated for it,
 * and exchanges shards directly with the disks. It leaves shared background work, such as bucket
 * log delivery, to the cluster's gateways.
 */
public final class EmbeddedGateway implements AutoCloseable {
    private static final String LOOPBACK = "127.0.0.1";

    private final RootCredentials root;
    private final String region;
    private final URI endpoint;
    private final CloseableStack parts;

    private EmbeddedGateway(
            RootCredentials root, String region, URI endpoint, CloseableStack parts) {
        this.root = root;
        this.region = region;
        this.endpoint = endpoint;
        this.parts = parts;
    }

    /** Starts the gateway with the same configuration as the cluster's gateways. */
    public static EmbeddedGateway start(ConfigLoader configured)
            throws IOException, InterruptedException {
        CyxConfig config =
                configured
                        .copy()
                        .set("gateway.host", LOOPBACK, "embedded gateway")
                        .set("gateway.port", "0", "embedded gateway")
                        .set("gateway.tlsCertificate", "", "embedded gateway")
                        .set("gateway.tlsKey", "", "embedded gateway")
                        .load();
        KeyRing keys = KeySection.openExisting(config.ingest());
        RootCredentials root = RootCredentials.random();
        CloseableStack parts = new CloseableStack();
        try {
            ProcessContext context = parts.add(ProcessContext.connect(config, false, _ -> {}));
            int port = GatewayRole.listen(config, root, keys, context, parts).port();
            URI endpoint = URI.create("http://" + LOOPBACK + ":" + port);
            return new EmbeddedGateway(root, config.gateway().region(), endpoint, parts);
        } catch (IOException | InterruptedException | RuntimeException e) {
            parts.close();
            throw e;
        }
    }

    public URI endpoint() {
        return endpoint;
    }

    /** Returns the region to sign requests for. */
    public String region() {
        return region;
    }

    public RootCredentials root() {
        return root;
    }

    @Override
    public void close() {
        parts.close();
    }
}
