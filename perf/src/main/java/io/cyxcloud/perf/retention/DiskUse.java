package io.cyxcloud.perf.retention;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.cyxcloud.machine.disk.Disk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import java.util.stream.Stream;

/** The allocated bytes of a server's parts on all its disks, including their reserves. */
public record DiskUse(long brokerBytes, long stateBytes, long diskBytes) {
    /**
     * Measures with {@code du}, because Java reports neither holes nor preallocated blocks, and
     * would count hard links twice.
     */
    public static DiskUse measure(Path cluster) throws IOException, InterruptedException {
        try (Stream<Path> entries = Files.list(cluster)) {
            List<Disk> disks = entries.flatMap(path -> Disk.in(path).stream()).toList();
            return new DiskUse(
                    du(disks, Disk::log), du(disks, Disk::state), du(disks, Disk::shards));
        }
    }

    private static long du(List<Disk> disks, Function<Disk, Path> part)
            throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of("du", "-skc"));
        disks.forEach(disk -> command.add(part.apply(disk).toString()));
        Process du =
                new ProcessBuilder(command)
                        .redirectError(ProcessBuilder.Redirect.DISCARD) // files come and go
                        .start();
        List<String> lines = new String(du.getInputStream().readAllBytes(), UTF_8).lines().toList();
        var _ = du.waitFor();
        if (disks.isEmpty() || lines.size() < 2) {
            throw new IOException("found nothing to measure: " + String.join(" ", command));
        }
        return Long.parseLong(lines.getLast().split("\\s", 2)[0]) << 10;
    }

    /** Returns the mean of at least one sample. */
    static DiskUse mean(List<DiskUse> samples) {
        return new DiskUse(
                samples.stream().mapToLong(DiskUse::brokerBytes).sum() / samples.size(),
                samples.stream().mapToLong(DiskUse::stateBytes).sum() / samples.size(),
                samples.stream().mapToLong(DiskUse::diskBytes).sum() / samples.size());
    }

    long totalBytes() {
        return brokerBytes + stateBytes + diskBytes;
    }

    DiskUse minus(DiskUse other) {
        return new DiskUse(
                brokerBytes - other.brokerBytes,
                stateBytes - other.stateBytes,
                diskBytes - other.diskBytes);
    }

    /** Formats a table row below {@link #header}. */
    String row(String label) {
        return String.format(
                Locale.ROOT,
                "%-18s %10.1f %10.1f %10.1f",
                label,
                brokerBytes / 1e6,
                stateBytes / 1e6,
                diskBytes / 1e6);
    }

    static String header() {
        return "%-18s %10s %10s %10s".formatted("MB", "broker", "state", "disks");
    }
}
