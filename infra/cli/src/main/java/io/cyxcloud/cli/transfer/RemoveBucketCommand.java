package io.cyxcloud.cli.transfer;

import io.cyxcloud.cli.options.EndpointOptions;
import io.cyxcloud.cli.options.Terminal;
import io.cyxcloud.jobs.s3client.http.RejectedRequestException;
import io.cyxcloud.runtime.error.OperatorException;
import io.cyxcloud.s3.bucket.DeleteBucket;
import io.cyxcloud.tools.transfer.BucketContents;
import io.cyxcloud.tools.transfer.S3Endpoint;
import io.cyxcloud.tools.transfer.TransferLocation;
import io.cyxcloud.tools.transfer.TransferLocation.Remote;
import java.net.HttpURLConnection;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicBoolean;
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
        String undo =
                "To undo this within CyxCloud's history window: cyxcloud undelete s3://"
                        + remote.bucket();
        AtomicBoolean isEmptying = new AtomicBoolean();
        try (S3Endpoint endpoint = options.open()) {
            BucketContents contents = new BucketContents(endpoint, remote.bucket());
            long deleted = 0;
            if (force) {
                deleted = contents.deleteAll(() -> isEmptying.set(true));
            } else {
                contents.deleteBucket();
            }
            Terminal.printResult(spec, json, new Done(remote.bucket(), deleted));
            Terminal.note(spec, undo);
        } catch (OperatorException e) {
            if (isEmptying.get()) {
                throw new OperatorException(
                        "%s%nThe bucket remains, but objects may have been deleted. %s"
                                .formatted(e.getMessage(), undo),
                        e);
            }
            if (!force
                    && RejectedRequestException.statusOf(e) == HttpURLConnection.HTTP_CONFLICT
                    && !String.valueOf(e.getMessage()).contains(DeleteBucket.HAS_SNAPSHOTS)) {
                throw new OperatorException(
                        e.getMessage() + " Use --force to delete its contents too.", e);
            }
            throw e;
        }
        return 0;
    }
}
