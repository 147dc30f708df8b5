package io.cyxcloud.perf.compare;

import io.cyxcloud.runtime.process.DirectoryTree;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** Implements {@code cyxcloud bench restart}. */
@Command(
        name = "restart",
        mixinStandardHelpOptions = true,
        description =
                "Measure the time from kill -9 to the first GET, with and without local state.",
        footer = {
            "Starts a server on four temporary directories and appends commits to its log."
                    + " The default run takes about 30 minutes and 20 GB of disk space.",
            "Exit code: 0 on success, even if a target is missed; 1 if a server failed; 2 for"
                    + " invalid options."
        })
@SuppressWarnings("NullAway.Init") // picocli sets the fields
public final class BenchRestartCommand implements Callable<Integer> {
    @Spec CommandSpec spec;

    @Option(
            names = "--objects",
            defaultValue = "5000000",
            paramLabel = "N",
            description = "Number of objects. Default: ${DEFAULT-VALUE}.")
    long objectCount;

    @Option(
            names = "--rounds",
            defaultValue = "3",
            paramLabel = "N",
            description = "Restarts per figure; the median counts. Default: ${DEFAULT-VALUE}.")
    int rounds;

    @Option(
            names = "--directory",
            defaultValue = "${sys:java.io.tmpdir}",
            paramLabel = "DIR",
            description =
                    "Directory for the temporary data. Default: the system's temporary directory.")
    Path directory;

    @Option(names = "--keep", description = "Keep the cluster's data, for example to profile it.")
    boolean keepsData;

    @Override
    public Integer call() {
        require(objectCount >= 10_000, "--objects " + objectCount + ": expected 10000 or more");
        require(rounds >= 1 && rounds <= 100, "--rounds " + rounds + ": expected 1 to 100");
        require(Files.isDirectory(directory), "--directory: " + directory + " is not a directory");
        try (var _ = new StopSignal()) {
            RestartTimes times = measure(Checkout.OWN);
            PrintWriter out = spec.commandLine().getOut();
            out.print(times.report(objectCount));
            out.flush();
            return 0;
        } catch (IOException e) {
            progress("failed: " + e.getMessage());
            return 1;
        } catch (InterruptedException e) {
            progress("interrupted; the servers have been stopped");
            return 1;
        }
    }

    private RestartTimes measure(Checkout product) throws IOException, InterruptedException {
        progress(product.name() + ": " + product.description());
        Path data = Files.createTempDirectory(directory.toAbsolutePath(), "cyxcloud-restart");
        try {
            return RestartRun.measure(product, data, objectCount, rounds, this::progress);
        } finally {
            if (keepsData) {
                progress("the cluster's data is kept in " + data);
            } else {
                DirectoryTree.delete(data);
            }
        }
    }

    private void require(boolean condition, String message) {
        if (!condition) {
            throw new ParameterException(spec.commandLine(), message);
        }
    }

    private void progress(String line) {
        PrintWriter err = spec.commandLine().getErr();
        err.println(line);
        err.flush();
    }
}
