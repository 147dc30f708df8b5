package io.cyxcloud.runtime.process;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.stream.Stream;

/**
 * Measures the progress of a starting process from outside. Loading classes, recovering a log,
 * rebuilding an index and restoring a state store all read data. A process that is stuck reads
 * almost nothing, although its timers and retries still use CPU time.
 */
public final class ProcessProgress {
    /** Bytes read from files and sockets; see proc_pid_io(5). */
    private static final String BYTES_READ = "rchar:";

    private ProcessProgress() {}

    /**
     * The work done so far, such as "34 MiB read". Falls back to CPU time where the operating
     * system does not count reads.
     */
    public static String describe(ProcessHandle process) {
        try (Stream<String> lines = Files.lines(Path.of("/proc/" + process.pid() + "/io"))) {
            long bytes =
                    lines.filter(line -> line.startsWith(BYTES_READ))
                            .mapToLong(line ->
                                    Long.parseLong(line.substring(BYTES_READ.length()).strip()))
                            .sum();
            return (bytes >> 20) + " MiB read";
        } catch (IOException | UncheckedIOException e) {
            return process.info().totalCpuDuration().orElse(Duration.ZERO).toSeconds()
                    + " s of CPU time used";
        }
    }
}
