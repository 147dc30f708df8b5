package io.cyxcloud.cli.options;

import io.cyxcloud.jobs.migration.RemoteStore;
import io.cyxcloud.runtime.error.OperatorException;
import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options that select the S3 endpoint of a replication target. */
public final class TargetOptions {
    @Option(
            names = "--target-endpoint",
            paramLabel = "URL",
            description = "S3 endpoint of the target.")
    private @Nullable String endpoint;

    @Option(
            names = "--target-profile",
            paramLabel = "NAME",
            description = "AWS profile with the target's endpoint and credentials.")
    private @Nullable String profile;

    @Option(
            names = "--target-region",
            paramLabel = "REGION",
            description = "Signing region of the target.")
    private @Nullable String region;

    @Option(
            names = "--target-ca-bundle",
            paramLabel = "FILE",
            description = "PEM file of the authorities to trust for the target.")
    private @Nullable Path caBundle;

    /** Returns the target with its credentials, for a console to connect to. */
    public RemoteStore store() throws IOException {
        var given = new AwsSettings.Given(endpoint, profile, region, caBundle);
        if (!given.selectsEndpoint()) {
            throw new OperatorException(
                    "name the target with --target-endpoint or --target-profile");
        }
        return SourceOptions.remote(SourceOptions.settings(given));
    }
}
