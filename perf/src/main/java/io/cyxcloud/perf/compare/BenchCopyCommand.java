package io.cyxcloud.perf.compare;

import io.cyxcloud.perf.s3.Payload;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** Implements {@code cyxcloud bench copy}. */
@Command(
        name = "copy",
        mixinStandardHelpOptions = true,
        description = "Measure CopyObject of 1 MiB and 1 GiB, on CyxCloud and on MinIO.",
        footer = {
            "Starts each server in turn in a temporary directory, and verifies the copies. Needs about 9 GB of free disk space.",
            "Exit code: 0 on success, even if a target is missed; 1 if a server failed; 2 for invalid options."
        })
@SuppressWarnings("NullAway.Init") // picocli sets the fields
public final class BenchCopyCommand implements Callable<Integer> {
    private static final int WARM_UP_COPIES = 50;

    @Spec CommandSpec spec;

    @Option(
            names = "--minio",
            paramLabel = "FILE",
            description = "The MinIO server. Default: minio on the PATH.")
    @Nullable Path minio;

    @Option(
            names = "--rounds",
            defaultValue = "5",
            paramLabel = "N",
            description = "Copies per figure; the median counts. Default: ${DEFAULT-VALUE}.")
    int rounds;

    @Option(
            names = "--directory",
            defaultValue = "${sys:java.io.tmpdir}",
            paramLabel = "DIR",
            description =
                    "Directory for the temporary data. Default: the system's temporary directory.")
    Path directory;

    @Override
    public Integer call() {
        require(rounds >= 1 && rounds <= 100, "--rounds " + rounds + ": expected 1 to 100");
        require(Files.isDirectory(directory), "--directory: " + directory + " is not a directory");
        Minio peer = Minio.ofOption(spec, minio);
        Checkout subject = Checkout.OWN;
        try (var _ = new StopSignal()) {
            CopyTimes own = measure(subject);
            PrintWriter out = spec.commandLine().getOut();
            out.print(own.report(measure(peer)));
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

    private CopyTimes measure(Product product) throws IOException, InterruptedException {
        progress(product.name() + ": " + product.description());
        try (Contender server = new Contender(product, Disks.WIDE, directory.toAbsolutePath())) {
            Payload small = new Payload(1 << 20, 1);
            var _ = server.copyMs(small, WARM_UP_COPIES);
            var _ = server.copyMs(new Payload(2 << 20, 1), WARM_UP_COPIES);
            var times =
                    new CopyTimes(
                            server.copyMs(small, rounds),
                            server.copyMs(new Payload(1 << 30, 1), rounds));
            progress(product.name() + ": " + times);
            return times;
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
