package io.cyxcloud.cli.transfer;

import io.cyxcloud.cli.options.EndpointOptions;
import io.cyxcloud.cli.options.Terminal;
import io.cyxcloud.runtime.error.OperatorException;
import io.cyxcloud.tools.transfer.S3Endpoint;
import io.cyxcloud.tools.transfer.TransferLocation;
import io.cyxcloud.tools.transfer.TransferLocation.Remote;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Creates a bucket. */
@Command(
        name = "mb",
        description = "Create a bucket.",
        footer = {"Example:", "  cyxcloud mb s3://photos"})
@SuppressWarnings("NullAway.Init") // picocli sets the fields
public final class MakeBucketCommand implements Callable<Integer> {
    @Parameters(index = "0", paramLabel = "BUCKET", description = "s3://BUCKET.")
    private String location;

    @Option(names = "--json", description = "Print the result as a JSON object.")
    private boolean json;

    @Mixin private EndpointOptions options = new EndpointOptions();

    @Spec private CommandSpec spec;

    private record Done(String bucket) {}

    @Override
    public Integer call() {
        Remote remote = TransferLocation.remote(location);
        if (!remote.key().isEmpty()) {
            throw new OperatorException("expected s3://BUCKET, without a key");
        }
        try (S3Endpoint endpoint = options.open()) {
            endpoint.createBucket(remote.bucket());
        }
        if (json) {
            Terminal.printResult(spec, true, new Done(remote.bucket()));
        }
        return 0;
    }
}
