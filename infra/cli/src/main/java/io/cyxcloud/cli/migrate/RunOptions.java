package io.cyxcloud.cli.migrate;

import io.cyxcloud.cli.options.SourceOptions;
import io.cyxcloud.jobs.migration.core.RunMode;
import io.cyxcloud.runtime.config.ByteSize;
import io.cyxcloud.runtime.error.OperatorException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The options that a migration and its verification share. */
final class RunOptions {
    static final String RATE = "Bytes to read per second, such as 50MiB. 0 is no limit.";
    static final String QUICK = "Verify everything but the bytes of objects.";

    @Mixin SourceOptions source = new SourceOptions();

    @Parameters(paramLabel = "BUCKET", description = "Buckets. Default: all of the source's.")
    List<String> buckets = new ArrayList<>();

    @Option(names = "--rate", paramLabel = "RATE", description = RATE)
    String rate = "0";

    @Option(names = "--quick", description = QUICK)
    boolean quick;

    @Option(
            names = "--report",
            paramLabel = "FILE",
            description = "Also write all findings and totals to this new file, as JSON Lines.")
    @Nullable Path report;

    RunMode verification() {
        return quick ? RunMode.VERIFY_METADATA : RunMode.VERIFY_CONTENT;
    }

    static long parseRate(String text) {
        try {
            return ByteSize.parse(text).bytes();
        } catch (IllegalArgumentException e) {
            throw new OperatorException("invalid rate: " + e.getMessage(), e);
        }
    }
}
