package io.cyxcloud.cli.transfer;

import io.cyxcloud.cli.options.EndpointOptions;
import io.cyxcloud.cli.options.Terminal;
import io.cyxcloud.runtime.error.OperatorException;
import io.cyxcloud.tools.transfer.BucketContents;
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

/** Deletes a bucket. */
@Command(
        name = "rb",
        description = "Delete a bucket.",
        footer = {"Example:", "  cyxcloud rb --force s3://photos"})
@SuppressWarnings("NullAway.Init") // picocli sets the fields
public final class RemoveBucketCommand implements Callable<Integer> {

    @Parameters(index = "0", paramLabel = "BUCKET", description = "s3://BUCKET.")
    private String location;

    @Option(
            names = "--force",
            description =
                    "First delete all objects, including their versions, and abort all uploads.")
    private boolean force;

    @Option(names = "--json", description = "Print the result as a JSON object.")
    private boolean json;

    @Mixin private EndpointOptions options = new EndpointOptions();
    @Spec private CommandSpec spec;

    private record Done(String bucket, long deleted) {
        @Override
        public String toString() {
            return "deleted the bucket %s and %,d object versions".formatted(bucket, deleted);
        }
    }

    @Override
    public Integer call() {
        Remote remote = TransferLocation.remote(location);
        if (!remote.key().isEmpty()) {
            throw new OperatorException("expected s3://BUCKET, without a key");
        }
        try (S3Endpoint endpoint = options.open()) {
            BucketContents contents = new BucketContents(endpoint, remote.bucket());
            long deleted = 0;
            if (force) {
                deleted = contents.deleteAll();
            } else {
                contents.deleteBucket();
            }
            Terminal.printResult(spec, json, new Done(remote.bucket(), deleted));
            Terminal.note(spec, contents.undoAdvice());
        }
        return 0;
    }
}
