package io.cyxcloud.perf.retention;

import io.cyxcloud.runtime.process.DirectoryTree;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** Implements {@code cyxcloud bench space}, which measures the disk use of small objects. */
@Command(
        name = "space",
        mixinStandardHelpOptions = true,
        description = {
            "Store 4 KiB objects, pack and checkpoint them, and measure the bytes on all disks per",
            "byte of user data. Exits with 1 if that exceeds 2.0."
        })
@SuppressWarnings("NullAway.Init") // picocli sets the fields
public final class BenchSpaceCommand implements Callable<Integer> {
    private static final double BYTES_PER_USER_BYTE_MAX = 2.0;

    @Spec CommandSpec spec;

    @Option(
            names = "--objects",
            defaultValue = "1000000",
            paramLabel = "N",
            description = "Number of objects. Default: ${DEFAULT-VALUE}.")
    long count;

    @Override
    public Integer call() throws Exception {
        if (count < 1) {
            throw new ParameterException(spec.commandLine(), "--objects must be at least 1");
        }
        Path directory = Files.createTempDirectory("cyxcloud-bench");
        PrintWriter out = new PrintWriter(spec.commandLine().getOut(), true);
        PrintWriter err = new PrintWriter(spec.commandLine().getErr(), true);
        try {
            SpaceRun run = new SpaceRun(directory, count, err::println);
            DiskUse empty = run.load();
            SpaceRun.Result result = run.measure();
            DiskUse full = result.use();
            out.println(DiskUse.header());
            out.println(empty.row("empty cluster"));
            out.println(full.row("with the objects"));
            result.systemFileBytes()
                    .forEach((kind, bytes) ->
                            out.printf(
                                    Locale.ROOT,
                                    "%-30s %8.1f MB before erasure coding%n",
                                    kind,
                                    bytes / 1e6));
            double userBytes = (double) count * SpaceRun.OBJECT_BYTES;
            double ratio = full.totalBytes() / userBytes;
            boolean isMet = ratio <= BYTES_PER_USER_BYTE_MAX;
            out.printf(
                    Locale.ROOT,
                    "%.3f bytes per user byte (%.3f without the empty cluster); target: %.1f, %s%n",
                    ratio,
                    full.minus(empty).totalBytes() / userBytes,
                    BYTES_PER_USER_BYTE_MAX,
                    isMet ? "met" : "missed");
            DirectoryTree.delete(directory);
            return isMet ? 0 : 1;
        } catch (IOException e) {
            err.println("The cluster's data is kept in " + directory);
            throw e;
        }
    }
}
