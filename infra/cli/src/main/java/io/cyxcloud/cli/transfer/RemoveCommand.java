package io.cyxcloud.cli.transfer;

import io.cyxcloud.cli.options.EndpointOptions;
import io.cyxcloud.cli.options.Terminal;
import io.cyxcloud.runtime.error.OperatorException;
import io.cyxcloud.tools.transfer.S3Endpoint;
import io.cyxcloud.tools.transfer.TransferLocation;
import io.cyxcloud.tools.transfer.TransferLocation.Remote;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Deletes objects. */
@Command(
        name = "rm",
        description = "Delete objects from a bucket.",
        footer = {
            "Examples:",
            "  cyxcloud rm s3://photos/2026/cat.jpg",
            "  cyxcloud rm -r s3://photos/2026/",
            "To undo an accidental deletion, see 'cyxcloud bucket restore'."
        })
@SuppressWarnings("NullAway.Init") // picocli sets the fields
public final class RemoveCommand implements Callable<Integer> {
    @Parameters(index = "0", paramLabel = "LOCATION", description = "s3://BUCKET/KEY.")
    private String location;

    @Option(
            names = {"-r", "--recursive"},
            description = "Delete all objects whose keys start with KEY.")
    private boolean recursive;

    @Option(names = "--json", description = "Print the result as a JSON object.")
    private boolean json;

    @Mixin private EndpointOptions options = new EndpointOptions();

    @Spec private CommandSpec spec;

    @Override
    public Integer call() {
        Remote remote = TransferLocation.remote(location);
        try (S3Endpoint endpoint = options.open()) {
            long deleted =
                    recursive ? deletePrefix(endpoint, remote) : deleteObject(endpoint, remote);
            Terminal.printResult(spec, json, new Done(deleted));
        }
        return 0;
    }

    private record Done(long deleted) {
        @Override
        public String toString() {
            return "%,d deleted".formatted(deleted);
        }
    }

    private static long deleteObject(S3Endpoint endpoint, Remote object) {
        if (object.key().isEmpty()) {
            throw new OperatorException(
                    object + " is a bucket: use -r to delete all of its objects");
        }
        var _ = endpoint.find(object); // DeleteObjects does not report a missing key.
        endpoint.delete(object.bucket(), List.of(object.key()));
        return 1;
    }

    private static long deletePrefix(S3Endpoint endpoint, Remote prefix) {
        List<String> keys = new ArrayList<>();
        long[] deleted = {0};
        endpoint.list(
                prefix,
                item -> {
                    keys.add(item.name());
                    if (keys.size() == S3Endpoint.DELETE_BATCH_MAX) {
                        endpoint.delete(prefix.bucket(), keys);
                        deleted[0] += keys.size();
                        keys.clear();
                    }
                });
        if (!keys.isEmpty()) {
            endpoint.delete(prefix.bucket(), keys);
        }
        return deleted[0] + keys.size();
    }
}
