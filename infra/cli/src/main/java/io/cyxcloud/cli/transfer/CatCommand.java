package io.cyxcloud.cli.transfer;

import io.cyxcloud.cli.options.EndpointOptions;
import io.cyxcloud.runtime.error.OperatorException;
import io.cyxcloud.tools.transfer.S3Endpoint;
import io.cyxcloud.tools.transfer.TransferLocation;
import io.cyxcloud.tools.transfer.TransferLocation.Remote;
import java.io.IOException;
import java.io.InputStream;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Writes an object's content to standard output. */
@Command(
        name = "cat",
        description = "Write an object to standard output.",
        footer = {
            "Examples:",
            "  cyxcloud cat s3://logs/today.log",
            "  cyxcloud cat --range 0-99 s3://logs/today.log"
        })
@SuppressWarnings("NullAway.Init") // picocli sets the fields
public final class CatCommand implements Callable<Integer> {
    private static final int BUFFER_BYTES = 1 << 16;

    @Parameters(index = "0", paramLabel = "OBJECT", description = "s3://BUCKET/KEY.")
    private String location;

    @Option(
            names = "--version-id",
            paramLabel = "ID",
            description = "A version other than the current one.")
    private @Nullable String versionId;

    @Option(
            names = "--range",
            paramLabel = "RANGE",
            description =
                    "Bytes to write: FIRST-LAST (inclusive), FIRST-, or -COUNT for the last ones.")
    private @Nullable String range;

    @Mixin private EndpointOptions options = new EndpointOptions();

    @Override
    public Integer call() throws IOException {
        Remote object = TransferLocation.remote(location);
        String header = range == null ? null : header(range);
        try (S3Endpoint endpoint = options.open();
                InputStream content = endpoint.read(object, versionId, header)) {
            byte[] buffer = new byte[BUFFER_BYTES];
            for (int count = content.read(buffer); count >= 0; count = content.read(buffer)) {
                System.out.write(buffer, 0, count);
                if (System.out.checkError()) {
                    return 1; // the caller reports it
                }
            }
        }
        return 0;
    }

    /** Validates a range, because S3 ignores an invalid one and returns the whole object. */
    private static String header(String range) {
        String[] ends = range.split("-", -1);
        if (!range.matches("\\d{1,18}-\\d{0,18}|-\\d{1,18}")
                || (!ends[0].isEmpty()
                        && !ends[1].isEmpty()
                        && Long.parseLong(ends[0]) > Long.parseLong(ends[1]))) {
            throw new OperatorException(
                    "--range " + range + ": expected FIRST-LAST, FIRST- or -COUNT");
        }
        return "bytes=" + range;
    }
}
