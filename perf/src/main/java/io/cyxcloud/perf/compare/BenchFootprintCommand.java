package io.cyxcloud.perf.compare;

import io.cyxcloud.perf.compare.FootprintRun.Mode;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** Implements {@code cyxcloud bench footprint}. */
@Command(
        name = "footprint",
        mixinStandardHelpOptions = true,
        description = "Measure restart time, idle CPU time and memory, and the cost of commands.",
        footer = {
            "Compares 'server' on four directories with the baseline's 'dev', one after the other."
                    + " The default run takes about four minutes, once both checkouts are built.",
            "Exit code: 0 on success, even if a target is missed; 1 if a server failed; 2 for"
                    + " invalid options."
        })
@SuppressWarnings("NullAway.Init") // picocli sets the fields
public final class BenchFootprintCommand implements Callable<Integer> {
    @Spec CommandSpec spec;

    @Option(
            names = "--baseline",
            required = true,
            paramLabel = "DIR",
            description = "Checkout of commit a6af9d04, to which the targets refer.")
    Path baseline;

    @Option(
            names = "--rounds",
            defaultValue = "1",
            paramLabel = "N",
            description =
                    "Restarts and runs per command; the median counts. Default: ${DEFAULT-VALUE}.")
    int rounds;

    @Option(
            names = "--seconds",
            defaultValue = "25",
            paramLabel = "N",
            description =
                    "Length of the idle measurement, and of the pause before it. Default:"
                            + " ${DEFAULT-VALUE}.")
    int seconds;

    @Option(
            names = "--checkout",
            defaultValue = "${sys:cyxcloud.home:-.}",
            paramLabel = "DIR",
            description = "CyxCloud checkout to measure. Default: this one.")
    Path checkout;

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
        require(seconds >= 1 && seconds <= 3_600, "--seconds " + seconds + ": expected 1 to 3600");
        require(Files.isDirectory(directory), "--directory: " + directory + " is not a directory");
        Checkout subject = Checkout.ofOption(spec, "CyxCloud", "--checkout", checkout);
        Checkout peer = Checkout.ofOption(spec, "baseline", "--baseline", baseline);
        try (var _ = new StopSignal()) {
            Footprint own = measure(subject, Mode.SERVER);
            PrintWriter out = spec.commandLine().getOut();
            out.print(own.report(measure(peer, Mode.DEV)));
            out.flush();
            return 0;
        } catch (IOException e) {
            progress("failed: " + e.getMessage());
            return 1;
        } catch (InterruptedException e) {
            progress("interrupted; the servers and their data have been removed");
            return 1;
        }
    }

    private Footprint measure(Checkout product, Mode mode)
            throws IOException, InterruptedException {
        progress(product.name() + ": " + product.description());
        return FootprintRun.measure(
                product,
                mode,
                directory.toAbsolutePath(),
                rounds,
                Duration.ofSeconds(seconds),
                this::progress);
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
