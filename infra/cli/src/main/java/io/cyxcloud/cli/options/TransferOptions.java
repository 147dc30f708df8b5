package io.cyxcloud.cli.options;

import io.cyxcloud.runtime.error.OperatorException;
import io.cyxcloud.tools.transfer.CopySettings;
import io.cyxcloud.tools.transfer.S3Endpoint;
import io.cyxcloud.tools.transfer.TransferLocation;
import io.cyxcloud.tools.transfer.TransferLocation.Local;
import io.cyxcloud.tools.transfer.Transfers;
import java.io.IOException;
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

    @Mixin private SourceOptions sourceOptions = new SourceOptions();
    @Mixin private EndpointOptions options = new EndpointOptions();

    /** Opens the endpoints for transfers between two locations, and runs an action. */
    public int run(TransferLocation from, TransferLocation to, Action action) throws IOException {
        if (from instanceof Local && to instanceof Local) {
            throw new OperatorException("the source or the destination must be s3://BUCKET/KEY");
        }
        if (storageClass != null && to instanceof Local) {
            throw new OperatorException("--storage-class needs a destination in a bucket");
        }
        if (sourceOptions.isGiven() && (from instanceof Local || to instanceof Local)) {
            throw new OperatorException(
                    "the --source options are for copies between two endpoints. For one, use --endpoint or --profile");
        }
        try (S3Endpoint source =
                        sourceOptions.isGiven()
                                ? EndpointOptions.open(sourceOptions.connection())
                                : null;
                S3Endpoint target = options.open();
                Transfers transfers =
                        new Transfers(
                                source == null ? target : source,
                                target,
                                new CopySettings(storageClass, !noTags),
                                Terminal::noteProgress)) {
            return action.run(transfers);
        }
    }
}
