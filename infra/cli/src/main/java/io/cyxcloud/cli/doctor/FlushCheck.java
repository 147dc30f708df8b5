package io.cyxcloud.cli.doctor;

import io.cyxcloud.machine.disk.Disk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Measures how long a server's disk takes to make a small write durable. */
final class FlushCheck {
    /** A hard disk needs a rotation: 4 ms at 15,000 rpm. */
    private static final double SLOW_MS = 4;

    private static final int FLUSH_COUNT = 9;
    private static final int BLOCK_BYTES = 4_096;
    private static final int TIMEOUT_SECONDS = 10;

    private FlushCheck() {}

    /** Blocks for up to 10 s. Skips a directory without a label, such as an empty mount point. */
    static Optional<Diagnosis> run(Path directory) {
        return CompletableFuture.supplyAsync(
                        () -> Disk.in(directory).map(FlushCheck::measure),
                        Thread.ofPlatform().daemon().name("flush-check")::start)
                .completeOnTimeout(
                        Optional.of(failed(directory, "timed out")),
                        TIMEOUT_SECONDS,
                        TimeUnit.SECONDS)
                .join();
    }

    private static Diagnosis measure(Disk disk) {
        try {
            return judge(disk.root(), medianMs(disk.root()), Files.isDirectory(disk.log()));
        } catch (IOException e) {
            return failed(disk.root(), e.toString());
        }
    }

    private static double medianMs(Path directory) throws IOException {
        long[] timesNs = new long[FLUSH_COUNT];
        Path file = Files.createTempFile(directory, "doctor", null);
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
            for (int i = 0; i < FLUSH_COUNT; i++) {
                var _ = channel.write(ByteBuffer.allocate(BLOCK_BYTES), 0);
                long startNs = System.nanoTime();
                channel.force(false);
                timesNs[i] = System.nanoTime() - startNs;
            }
        } finally {
            Files.delete(file);
        }
        Arrays.sort(timesNs);
        return timesNs[FLUSH_COUNT / 2] / 1e6;
    }

    static Diagnosis judge(Path directory, double medianMs, boolean hasLog) {
        String finding = String.format(Locale.ROOT, "%s takes %.1f ms", directory, medianMs);
        // Hard disks are supported, so the advice is no warning.
        String advice =
                ", and every write waits for its log replica. For faster small writes, give each replica an SSD with 'cyxcloud server --metadata-dir'";
        return Diagnosis.ok("flush", finding + (hasLog && medianMs >= SLOW_MS ? advice : ""));
    }

    private static Diagnosis failed(Path directory, String reason) {
        return Diagnosis.problem(
                "flush",
                directory + " cannot be written: " + reason,
                "check that its disk is healthy and has space, and run this command as the server's user");
    }
}
