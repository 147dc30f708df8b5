package io.cyxcloud.cli.options;

import io.cyxcloud.machine.disk.ServerInfo;
import io.cyxcloud.runtime.error.OperatorException;
import io.cyxcloud.runtime.pki.RootCredentials;
import io.cyxcloud.server.roles.EmbeddedGateway;
import io.cyxcloud.tools.transfer.S3Connection;
import io.cyxcloud.tools.transfer.S3Endpoint;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Options that select the S3 endpoint and the credentials for a command. */
public final class EndpointOptions {
    private static final Logger LOG = LoggerFactory.getLogger(EndpointOptions.class);
    private static final int PROBE_MS_MAX = 2_000;

    @Mixin private AwsOptions aws = new AwsOptions();

    @Option(
            names = "--direct",
            description =
                    "Bypass the gateways and connect to metadata and disks directly, as"
                            + " root. Requires a gateway configuration (--config) or a local cluster"
                            + " (--data).")
    private boolean direct;

    @Mixin private BrokerOptions cluster = new BrokerOptions();

    /** Opens the selected endpoint. The caller must close it. */
    public S3Endpoint open() {
        return direct ? direct() : open(aws.connection(cluster, ServerInfo::endpoint));
    }

    /** Returns the settings for links to the selected endpoint, without connecting to it. */
    public S3Connection publicConnection() {
        if (direct) {
            throw new OperatorException("this command needs a gateway's address: omit --direct");
        }
        return aws.connection(cluster, ServerInfo::publicEndpoint);
    }

    /**
     * Starts an embedded gateway in this process, because only the gateway implements S3 semantics.
     */
    private S3Endpoint direct() {
        if (!aws.given().isEmpty()) {
            throw new OperatorException(
                    "--direct cannot be combined with --endpoint, --profile, --region or --ca-bundle");
        }
        if (aws.remote(cluster, System.getenv()).isPresent()) {
            throw new OperatorException(
                    "--direct cannot use the endpoint of the AWS environment or profile. Select a cluster with --data or --config");
        }
        try {
            EmbeddedGateway gateway = EmbeddedGateway.start(cluster.gatewayLoader("--direct"));
            RootCredentials root = gateway.root();
            return new S3Endpoint(
                    new S3Connection(
                            gateway.endpoint(),
                            gateway.region(),
                            S3Endpoint.keyPair(root.accessKey(), root.secret()),
                            null),
                    gateway::close);
        } catch (IOException e) {
            throw new OperatorException("--direct: " + e.getMessage(), e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new OperatorException("interrupted", e);
        }
    }

    static S3Endpoint open(S3Connection connection) {
        requireListening(connection.endpoint());
        var _ = connection.credentials().resolveCredentials(); // Fail once, not for each object.
        return new S3Endpoint(connection);
    }

    /** Fails fast if the port is closed. Otherwise each object would fail after its retries. */
    private static void requireListening(URI endpoint) {
        int port = endpoint.getPort();
        if (port < 0) {
            port = endpoint.getScheme().equals("https") ? 443 : 80;
        }
        try (Socket probe = new Socket()) {
            probe.connect(new InetSocketAddress(endpoint.getHost(), port), PROBE_MS_MAX);
        } catch (ConnectException e) {
            throw new OperatorException(
                    "connection refused by " + endpoint + ": is the gateway running?", e);
        } catch (IOException e) {
            LOG.debug(
                    "cannot connect to {} directly; it may be reachable through a proxy",
                    endpoint,
                    e);
        }
    }
}
