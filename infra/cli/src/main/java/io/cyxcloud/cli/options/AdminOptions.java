package io.cyxcloud.cli.options;

import io.cyxcloud.s3.auth.core.RequestSigner;
import io.cyxcloud.server.admin.AdminService;
import io.cyxcloud.server.admin.HttpAdminClient;
import io.cyxcloud.server.admin.api.AdminClient;
import io.cyxcloud.server.admin.api.Endpoint;
import io.cyxcloud.server.error.OperatorException;
import java.io.IOException;
import java.net.URI;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import software.amazon.awssdk.auth.credentials.AwsCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.auth.credentials.AwsSessionCredentials;
import software.amazon.awssdk.auth.credentials.DefaultCredentialsProvider;

/** The options with which an admin command reaches the admin API. */
public final class AdminOptions {
    @Option(
            names = "--endpoint",
            paramLabel = "URL",
            description =
                    "S3 endpoint or console of a cluster. Credentials come from the default AWS provider chain. Default: AWS_ENDPOINT_URL, or the local cluster (see --data) with an operator's certificate.")
    private @Nullable String endpoint;

    @Mixin private BrokerOptions cluster = new BrokerOptions();

    /**
     * Opens a client. The caller must close it. Without an endpoint, the API runs in this process,
     * so it also works while no console does.
     *
     * @param command the command name, reported as the source of the short wait limit
     */
    public AdminClient open(String command) throws InterruptedException {
        Optional<URI> remote = remote();
        if (remote.isEmpty()) {
            return AdminService.local(cluster.load(command));
        }
        AwsCredentialsProvider provider = DefaultCredentialsProvider.builder().build();
        return HttpAdminClient.connect(
                remote.get(),
                () -> {
                    AwsCredentials key = provider.resolveCredentials();
                    return new RequestSigner(
                            key.accessKeyId(),
                            key.secretAccessKey(),
                            key instanceof AwsSessionCredentials session
                                    ? session.sessionToken()
                                    : null,
                            "us-east-1",
                            HttpAdminClient.SERVICE);
                });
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
        if (endpoint != null && cluster.isGiven()) {
            throw new OperatorException(
                    "--endpoint cannot be combined with --data, --bootstrap, --config or --set");
        }
        String given =
                endpoint != null || cluster.isGiven()
                        ? endpoint
                        : System.getenv("AWS_ENDPOINT_URL");
        if (given != null && !given.matches("https?://\\S+")) {
            throw new OperatorException(
                    "invalid endpoint '" + given + "': expected http://HOST:PORT");
        }
        return Optional.ofNullable(given).map(URI::create);
    }

    /** Returns the options for a local cluster. */
    public BrokerOptions cluster() {
        return cluster;
    }
}
