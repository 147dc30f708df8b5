package io.cyxcloud.cli.options;

import io.cyxcloud.admin.AdminService;
import io.cyxcloud.admin.HttpAdminClient;
import io.cyxcloud.admin.api.AdminClient;
import io.cyxcloud.admin.api.Endpoint;
import io.cyxcloud.machine.disk.ServerInfo;
import io.cyxcloud.runtime.error.OperatorException;
import io.cyxcloud.tools.transfer.S3Connection;
import java.io.IOException;
import java.net.URI;
import java.util.Optional;
import picocli.CommandLine.Mixin;

/** The options with which an admin command reaches the admin API. */
public final class AdminOptions {
    @Mixin private AwsOptions aws = new AwsOptions();
    @Mixin private BrokerOptions cluster = new BrokerOptions();

    /**
     * Opens a client. The caller must close it. Without an endpoint, the API runs in this process,
     * so it also works while no console does.
     *
     * @param command the command name, reported as the source of the short wait limit
     */
    public AdminClient open(String command) throws InterruptedException {
        Optional<S3Connection> remote = connection();
        if (remote.isEmpty()) {
            cluster.requireCluster();
            return AdminService.local(cluster.load(command));
        }
        return connect(remote.get());
    }

    /** Opens a client of a running console, also for a local cluster. The caller must close it. */
    public AdminClient openConsole() throws InterruptedException {
        return connect(aws.connection(cluster, ServerInfo::localConsole));
    }

    private static AdminClient connect(S3Connection connection) throws InterruptedException {
        return HttpAdminClient.connect(
                connection.endpoint(),
                connection.sslContext(),
                () -> connection.signer(HttpAdminClient.SERVICE));
    }

    /** Opens a client for a single call. */
    public <Q extends Record, R> R call(Endpoint<Q, R> operation, Q request)
            throws IOException, InterruptedException {
        try (AdminClient client = open(operation.id())) {
            return client.call(operation, request);
        }
    }

    /** Returns the endpoint, or empty if the options select a cluster by its files or brokers. */
    public Optional<URI> remote() {
        return connection().map(S3Connection::endpoint);
    }

    /** Returns whether an option, rather than the environment, selects an endpoint. */
    public boolean isEndpointGiven() {
        return aws.given().selectsEndpoint();
    }

    private Optional<S3Connection> connection() {
        Optional<S3Connection> remote = aws.remote(cluster, System.getenv());
        if (remote.isEmpty() && !aws.given().isEmpty()) {
            throw new OperatorException(
                    "--region and --ca-bundle need an endpoint: add --endpoint or --profile");
        }
        return remote;
    }

    /** Returns the selected endpoint, or else the local server's with its root key. */
    public S3Connection gateway() {
        return aws.connection(cluster, ServerInfo::endpoint);
    }

    /** Returns the options for a local cluster. */
    public BrokerOptions cluster() {
        return cluster;
    }
}
