package io.cyxcloud.cli.options;

import io.cyxcloud.machine.disk.ServerInfo;
import io.cyxcloud.runtime.error.OperatorException;
import io.cyxcloud.runtime.pki.RootCredentials;
import io.cyxcloud.server.machine.LocalServer;
import io.cyxcloud.tools.transfer.S3Connection;
import io.cyxcloud.tools.transfer.S3Endpoint;
import java.net.URI;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;

/** The options that select an endpoint and its credentials, for S3 and admin commands alike. */
final class AwsOptions {
    @Option(
            names = "--endpoint",
            paramLabel = "URL",
            description =
                    "Cluster endpoint. Default: AWS_ENDPOINT_URL_S3, AWS_ENDPOINT_URL, the profile's endpoint_url, or the local cluster (see --data).")
    private @Nullable String endpoint;

    @Option(
            names = "--profile",
            paramLabel = "NAME",
            description =
                    "AWS profile. Default: the AWS environment variables, then the default profile.")
    private @Nullable String profile;

    @Option(
            names = "--region",
            paramLabel = "REGION",
            description = "Signing region. Default: AWS_REGION, the profile's, or us-east-1.")
    private @Nullable String region;

    @Option(
            names = "--ca-bundle",
            paramLabel = "FILE",
            description =
                    "PEM file of the authorities to trust. Default: AWS_CA_BUNDLE, or the profile's.")
    private @Nullable Path caBundle;

    AwsSettings.Given given() {
        return new AwsSettings.Given(endpoint, profile, region, caBundle);
    }

    /**
     * Returns the endpoint's settings, or empty for a local cluster. Options for a local cluster
     * win over the environment.
     */
    Optional<S3Connection> remote(BrokerOptions cluster, Map<String, String> environment) {
        if (cluster.isGiven()) {
            if (given().selectsEndpoint()) {
                throw new OperatorException(
                        (endpoint != null ? "--endpoint" : "--profile")
                                + " cannot be combined with --data, --bootstrap, --config or --set");
            }
            return Optional.empty();
        }
        AwsSettings settings = new AwsSettings(given(), environment);
        return settings.endpoint().map(settings::connection);
    }

    /** Returns the settings for a local cluster's gateway. AWS_PROFILE does not apply to it. */
    S3Connection local(URI gateway, AwsCredentialsProvider root) {
        Map<String, String> environment = new HashMap<>(System.getenv());
        environment.remove("AWS_PROFILE");
        return new AwsSettings(given(), environment).connection(gateway, root);
    }

    /**
     * Returns the selected endpoint, or else the local cluster's with its root key.
     *
     * @param url selects one of the local server's addresses
     */
    S3Connection connection(BrokerOptions cluster, Function<ServerInfo, String> url) {
        return remote(cluster, System.getenv()).orElseGet(() -> rootOf(cluster, url));
    }

    private S3Connection rootOf(BrokerOptions cluster, Function<ServerInfo, String> url) {
        LocalServer server =
                cluster.server()
                        .orElseThrow(() ->
                                new OperatorException(
                                        "no local server is running or selected. Start 'cyxcloud server', or select"
                                                + " an endpoint with --endpoint or AWS_ENDPOINT_URL"));
        server.run().guard();
        S3Connection root =
                local(URI.create(url.apply(server.info())), keyIn(server.run().credentials()));
        return server.endpointCertificate().map(root::pinning).orElse(root);
    }

    private static AwsCredentialsProvider keyIn(Path file) {
        RootCredentials root = RootCredentials.read(file);
        return S3Endpoint.keyPair(root.accessKey(), root.secret());
    }
}
