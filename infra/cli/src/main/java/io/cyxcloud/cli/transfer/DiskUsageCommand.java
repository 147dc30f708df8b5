package io.cyxcloud.cli.transfer;

import io.cyxcloud.cli.options.EndpointOptions;
import io.cyxcloud.runtime.json.EventJson;
import io.cyxcloud.tools.transfer.BucketContents;
import io.cyxcloud.tools.transfer.S3Endpoint;
import io.cyxcloud.tools.transfer.TransferLocation;
import io.cyxcloud.tools.transfer.TransferLocation.Remote;
import java.io.PrintWriter;
import java.util.Locale;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Sums the sizes of objects by listing them. */
@Command(
        name = "du",
        description = "Show the size and number of objects.",
        footer = {
            "Sizes are logical bytes, without redundancy, history and incomplete uploads.",
            "Examples:",
            "  cyxcloud du",
            "  cyxcloud du --versions s3://photos/2026/"
        })
@SuppressWarnings("NullAway.Init") // picocli sets the fields
public final class DiskUsageCommand implements Callable<Integer> {

    @Parameters(
            index = "0",
            arity = "0..1",
            paramLabel = "LOCATION",
            description = "s3://BUCKET/PREFIX. Default: each bucket.")
    private @Nullable String location;

    @Option(names = "--versions", description = "Include noncurrent versions.")
    private boolean versions;

    @Option(names = "--json", description = "Print one JSON object per line.")
    private boolean json;

    @Mixin private EndpointOptions options = new EndpointOptions();
    @Spec private CommandSpec spec;

    private record Row(String bucket, String prefix, long objects, long sizeBytes) {}

    @Override
    public Integer call() {
        try (S3Endpoint endpoint = options.open()) {
            if (location == null) {
                endpoint.buckets(bucket -> print(endpoint, new Remote(bucket.name(), "")));
            } else {
                print(endpoint, TransferLocation.remote(location));
            }
        }
        return 0;
    }

    private void print(S3Endpoint endpoint, Remote prefix) {
        BucketContents.Usage usage =
                new BucketContents(endpoint, prefix.bucket()).usage(prefix.key(), versions);
        PrintWriter out = spec.commandLine().getOut();
        out.println(
                json
                        ? EventJson.render(
                                new Row(
                                        prefix.bucket(),
                                        prefix.key(),
                                        usage.objects(),
                                        usage.sizeBytes()))
                        : String.format(
                                Locale.ROOT,
                                "%,19d bytes %,13d %s  %s",
                                usage.sizeBytes(),
                                usage.objects(),
                                versions ? "versions" : "objects",
                                prefix));
        out.flush();
    }
}
