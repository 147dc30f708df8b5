package io.cyxcloud.cli.options;

import io.cyxcloud.jobs.migration.RemoteStore;
import io.cyxcloud.runtime.error.OperatorException;
import io.cyxcloud.s3.auth.core.RequestSigner;
import io.cyxcloud.tools.transfer.S3Connection;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options that select a second S3 endpoint, to read from. */
public final class SourceOptions {
    @Option(
            names = "--source-endpoint",
            paramLabel = "URL",
            description =
                    "S3 endpoint of the source. The other options then apply to the destination.")
    private @Nullable String endpoint;

    @Option(
            names = "--source-profile",
            paramLabel = "NAME",
            description = "AWS profile with the source's endpoint and credentials.")
    private @Nullable String profile;

    @Option(
            names = "--source-region",
            paramLabel = "REGION",
            description = "Signing region of the source endpoint.")
    private @Nullable String region;

    @Option(
            names = "--source-ca-bundle",
            paramLabel = "FILE",
            description = "PEM file of the authorities to trust for the source endpoint.")
    private @Nullable Path caBundle;

    boolean isGiven() {
        return !given().isEmpty();
    }

    S3Connection connection() {
        AwsSettings settings = settings();
        return settings.connection(settings.endpoint().orElseThrow());
    }

    /** Returns the source with its credentials, for a console to connect to. */
    public RemoteStore forMigration() throws IOException {
        return remote(settings());
    }

    private AwsSettings.Given given() {
        return new AwsSettings.Given(endpoint, profile, region, caBundle);
    }

    private AwsSettings settings() {
        if (!given().selectsEndpoint()) {
            throw new OperatorException(
                    "name the source with --source-endpoint or --source-profile");
        }
        return settings(given());
    }

    /**
     * The environment describes this cluster, so it must not redirect the other store's profile.
     */
    static AwsSettings settings(AwsSettings.Given given) {
        return new AwsSettings(
                given,
                given.profile() == null
                        ? System.getenv()
                        : AwsSettings.profileOnly(System.getenv()));
    }

    static RemoteStore remote(AwsSettings settings) throws IOException {
        S3Connection connection = settings.connection(settings.endpoint().orElseThrow());
        RequestSigner key = connection.signer("s3");
        Optional<Path> bundle = settings.caBundle();
        return new RemoteStore(
                connection.endpoint().toString(),
                connection.region(),
                key.accessKey(),
                key.secretKey(),
                key.sessionToken(),
                bundle.isPresent() && connection.endpoint().getScheme().equals("https")
                        ? Files.readString(bundle.get())
                        : null);
    }
}
