package io.cyxcloud.cli.transfer;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.cyxcloud.cli.options.EndpointOptions;
import io.cyxcloud.tools.transfer.S3Endpoint;
import io.cyxcloud.tools.transfer.TransferLocation;
import io.cyxcloud.tools.transfer.TransferLocation.Remote;
import io.cyxcloud.tools.transfer.core.TransferItem;
import java.io.PrintWriter;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Locale;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Lists buckets and objects. */
@Command(
        name = "ls",
        description = "List buckets, or the objects in a bucket.",
        footer = {
            "Examples:",
            "  cyxcloud ls",
            "  cyxcloud ls s3://photos/2026/",
            "  cyxcloud ls -r --json s3://photos"
        })
@SuppressWarnings("NullAway.Init") // picocli sets the fields
public final class ListCommand implements Callable<Integer> {
    @Parameters(
            index = "0",
            arity = "0..1",
            paramLabel = "LOCATION",
            description = "s3://BUCKET/PREFIX. Default: all buckets.")
    private @Nullable String location;

    @Option(
            names = {"-r", "--recursive"},
            description = "List all keys under the prefix instead of grouping them at '/'.")
    private boolean recursive;

    @Option(names = "--json", description = "Print one JSON object per line.")
    private boolean json;

    @Mixin private EndpointOptions options = new EndpointOptions();

    @Spec private CommandSpec spec;

    @Override
    public Integer call() {
        try (S3Endpoint endpoint = options.open()) {
            if (location == null) {
                endpoint.buckets(
                        bucket -> print(bucket.creationDate(), null, "bucket", bucket.name()));
            } else {
                list(endpoint, TransferLocation.remote(location));
            }
        }
        spec.commandLine().getOut().flush();
        return 0;
    }

    private void list(S3Endpoint endpoint, Remote prefix) {
        if (recursive) {
            endpoint.list(prefix, this::print);
        } else {
            endpoint.listDirectory(
                    prefix, directory -> print(null, null, "prefix", directory), this::print);
        }
    }

    private void print(TransferItem item) {
        print(Instant.ofEpochMilli(item.modifiedMs()), item.sizeBytes(), "key", item.name());
    }

    private void print(@Nullable Instant time, @Nullable Long sizeBytes, String kind, String name) {
        PrintWriter out = spec.commandLine().getOut();
        if (json) {
            ObjectNode line = JsonNodeFactory.instance.objectNode().put(kind, name);
            if (time != null) {
                line.put("time", time.toString());
            }
            if (sizeBytes != null) {
                line.put("sizeBytes", sizeBytes);
            }
            out.println(line);
        } else {
            out.println(
                    String.format(
                            Locale.ROOT,
                            "%-20s %15s  %s",
                            time == null ? "" : time.truncatedTo(ChronoUnit.SECONDS),
                            sizeBytes == null ? "" : "%,d".formatted(sizeBytes),
                            name));
        }
    }
}
