package io.cyxcloud.perf.compare;

import io.cyxcloud.perf.measure.SizeConverter;
import io.cyxcloud.perf.s3.Payload;
import io.cyxcloud.runtime.config.ByteSize;
import io.cyxcloud.runtime.process.DirectoryTree;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** Implements {@code cyxcloud bench scale}. */
@Command(
        name = "scale",
        mixinStandardHelpOptions = true,
        description = "Fill a server through S3, and measure how its costs grow with its size.",
        footer = {
            "Starts a server with default settings on four temporary directories. The default run"
                    + " takes hours and about 70 GB of disk space.",
            "Exit code: 0 on success, even if a target is missed; 1 if a server or a check failed; 2 for"
                    + " invalid options."
        })
@SuppressWarnings("NullAway.Init") // picocli sets the fields
public final class BenchScaleCommand implements Callable<Integer> {
    private static final long OBJECTS_MIN = 10_000;

    @Spec CommandSpec spec;

    @Option(
            names = "--objects",
            split = ",",
            paramLabel = "N",
            description =
                    "Numbers of objects at which to measure, each at least twice the previous one. Default:"
                            + " 100000,500000,1500000,5000000, or 1000000 with --minio.")
    @Nullable List<Long> objectCounts;

    @Option(
            names = "--size",
            defaultValue = "1KiB",
            converter = SizeConverter.class,
            paramLabel = "SIZE",
            description = "Size of an object. Default: ${DEFAULT-VALUE}.")
    ByteSize size;

    @Option(
            names = "--minio",
            paramLabel = "PROGRAM",
            description =
                    "Instead, compare listing, rebuilding a disk and deleting with this MinIO server.")
    @Nullable Path minio;

    @Option(
            names = "--large",
            description = "Instead, measure the costs per TiB with large objects. Needs 20 GB.")
    boolean isLarge;

    @Option(
            names = "--plot",
            paramLabel = "FILE",
            description = "Where to write the plots, as SVG. Default: scale.svg.")
    @Nullable Path plot;

    @Option(
            names = "--directory",
            defaultValue = "${sys:java.io.tmpdir}",
            paramLabel = "DIR",
            description =
                    "Directory for the temporary data. Default: the system's temporary directory.")
    Path directory;

    @Option(
            names = "--keep",
            paramLabel = "DIR",
            description =
                    "Keep the data in this directory. The same command then continues an interrupted run.")
    @Nullable Path kept;

    private final long startNs = System.nanoTime();

    @Override
    public Integer call() {
        List<Long> counts =
                Objects.requireNonNullElse(
                        objectCounts,
                        minio == null
                                ? List.of(100_000L, 500_000L, 1_500_000L, 5_000_000L)
                                : List.of(1_000_000L));
        long countMin = OBJECTS_MIN;
        for (long count : counts) {
            require(
                    count >= countMin,
                    "--objects " + count + ": expected " + countMin + " or more");
            countMin = 2 * count;
        }
        require(size.bytes() >= 1 && size.bytes() <= 1 << 20, "--size: expected 1 byte to 1MiB");
        require(Files.isDirectory(directory), "--directory: " + directory + " is not a directory");
        require(
                minio == null || (plot == null && kept == null),
                "--minio supports neither --plot nor --keep");
        require(
                !isLarge
                        || spec.commandLine().getParseResult().matchedOptions().stream()
                                .allMatch(one ->
                                        one.longestName().matches("--large|--directory|--verbose")),
                "--large supports only --directory");
        require(
                kept == null
                        || !spec.commandLine().getParseResult().hasMatchedOption("--directory"),
                "use either --keep or --directory");
        Payload payload = new Payload((int) size.bytes(), 1);
        try (var _ = new StopSignal()) {
            progress(Checkout.OWN.name() + ": " + Checkout.OWN.description());
            if (isLarge) {
                measureLarge();
            } else if (minio == null) {
                grow(payload, counts);
            } else {
                compare(Minio.ofOption(spec, minio), payload, counts);
            }
            return 0;
        } catch (IOException e) {
            progress("failed: " + e);
            return 1;
        } catch (InterruptedException e) {
            progress("interrupted; the servers have been stopped");
            return 1;
        }
    }

    /** Reports what was measured even if the run fails. */
    private void grow(Payload payload, List<Long> counts) throws IOException, InterruptedException {
        ScaleReport report = new ScaleReport();
        Path svg =
                Files.writeString(
                        Objects.requireNonNullElse(plot, Path.of("scale.svg")), report.svg());
        Path data =
                kept == null
                        ? Files.createTempDirectory(directory.toAbsolutePath(), "cyxcloud-scale")
                        : Files.createDirectories(kept.toAbsolutePath());
        String objects = counts.stream().map(String::valueOf).collect(Collectors.joining(","));
        SavedSteps steps =
                new SavedSteps(
                        data,
                        "--objects " + objects + " --size " + size.bytes(),
                        Checkout.OWN.description());
        try (ScaleRun run = new ScaleRun(data, steps, payload, report, this::progress)) {
            for (long count : counts) {
                run.measureAt(count, count == counts.getLast());
                progress("the plots are in " + Files.writeString(svg, report.svg()));
            }
            run.measureRecoveries();
        } finally {
            steps.interruptions().ifPresent(report::remark);
            print(spec.commandLine().getOut(), report.table());
            if (kept != null) {
                progress("the server's data is kept in " + data);
            } else {
                DirectoryTree.delete(data);
            }
        }
    }

    private void measureLarge() throws IOException, InterruptedException {
        Path data = Files.createTempDirectory(directory.toAbsolutePath(), "cyxcloud-scale");
        try {
            print(spec.commandLine().getOut(), ByteCosts.measure(data, this::progress).table());
        } finally {
            DirectoryTree.delete(data);
        }
    }

    private void compare(Minio other, Payload payload, List<Long> counts)
            throws IOException, InterruptedException {
        progress(other.name() + ": " + other.description());
        Path parent = directory.toAbsolutePath();
        for (long count : counts) {
            BulkTimes own = BulkTimes.measure(Checkout.OWN, parent, payload, count, this::progress);
            BulkTimes theirs = BulkTimes.measure(other, parent, payload, count, this::progress);
            print(spec.commandLine().getOut(), own.table(theirs, count));
        }
    }

    private void require(boolean condition, String message) {
        if (!condition) {
            throw new ParameterException(spec.commandLine(), message);
        }
    }

    private void progress(String line) {
        long seconds = Duration.ofNanos(System.nanoTime() - startNs).toSeconds();
        print(spec.commandLine().getErr(), seconds + " s: " + line);
    }

    private static void print(PrintWriter to, String text) {
        to.println(text);
        to.flush();
    }
}
