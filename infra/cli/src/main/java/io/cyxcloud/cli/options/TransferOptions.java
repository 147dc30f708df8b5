package io.cyxcloud.cli.options;

import io.cyxcloud.server.error.OperatorException;
import io.cyxcloud.tools.transfer.CopySettings;
import io.cyxcloud.tools.transfer.S3Connection;
import io.cyxcloud.tools.transfer.S3Endpoint;
import io.cyxcloud.tools.transfer.TransferLocation;
import io.cyxcloud.tools.transfer.TransferLocation.Local;
import io.cyxcloud.tools.transfer.Transfers;
import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The options that {@code cp}, {@code mv} and {@code mirror} share. */
public final class TransferOptions {
    /** Runs a command's transfers, and returns its exit code. */
    public interface Action {
        int run(Transfers transfers) throws IOException;
    }

    @Option(
            names = "--storage-class",
            paramLabel = "CLASS",
            description = "Storage class of the new objects; 'cyxcloud classes' lists them.")
    private @Nullable String storageClass;

    @Option(names = "--no-tags", description = "Do not copy the tags of objects.")
    private boolean noTags;

    @Option(
            names = "--source-endpoint",
            paramLabel = "URL",
            description = "Read FROM at this S3 endpoint. The other options then apply to TO.")
    private @Nullable String endpoint;

    @Option(
            names = "--source-profile",
            paramLabel = "NAME",
            description = "Read FROM with this AWS profile's endpoint and credentials.")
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

    @Mixin private EndpointOptions options = new EndpointOptions();

    /** Opens the endpoints for transfers between two locations, and runs an action. */
    public int run(TransferLocation from, TransferLocation to, Action action) throws IOException {
        if (from instanceof Local && to instanceof Local) {
            throw new OperatorException("the source or the destination must be s3://BUCKET/KEY");
        }
        if (storageClass != null && to instanceof Local) {
            throw new OperatorException("--storage-class needs a destination in a bucket");
        }
        AwsSettings.Given given = new AwsSettings.Given(endpoint, profile, region, caBundle);
        if (!given.isEmpty() && (from instanceof Local || to instanceof Local)) {
            throw new OperatorException(
                    "the --source options are for copies between two endpoints. For one, use --endpoint or --profile");
        }
        try (S3Endpoint source = given.isEmpty() ? null : EndpointOptions.open(source(given));
                S3Endpoint target = options.open();
                Transfers transfers =
                        new Transfers(
                                source == null ? target : source,
                                target,
                                new CopySettings(storageClass, !noTags))) {
            return action.run(transfers);
        }
    }

    private static S3Connection source(AwsSettings.Given given) {
        if (!given.selectsEndpoint()) {
            throw new OperatorException(
                    "--source-region and --source-ca-bundle need --source-endpoint or --source-profile");
        }
        // The environment describes the destination, so it must not redirect the source's profile.
        AwsSettings settings =
                new AwsSettings(
                        given,
                        given.profile() == null
                                ? System.getenv()
                                : AwsSettings.profileOnly(System.getenv()));
        return settings.connection(settings.endpoint().orElseThrow());
    }
}
