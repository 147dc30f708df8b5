package io.cyxcloud.perf.retention;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;

/** The allocated bytes of a server's parts on all its disks, including their reserves. */
record DiskUse(long brokerBytes, long stateBytes, long nodeBytes) {
    /**
     * Measures with {@code du}, because Java reports neither holes nor preallocated blocks, and
     * would count hard links twice.
     */
    static DiskUse measure(Path cluster) throws IOException, InterruptedException {
        String totals = "for part in log state shards; do du -skc d*/$part | tail -n 1; done";
        Process du =
                new ProcessBuilder("sh", "-c", totals)
                        .directory(cluster.toFile())
                        .redirectError(ProcessBuilder.Redirect.DISCARD) // files come and go
                        .start();
        List<Long> bytes =
                new String(du.getInputStream().readAllBytes(), UTF_8)
                        .lines()
                        .map(line -> Long.parseLong(line.split("\\s", 2)[0]) << 10)
                        .toList();
        var _ = du.waitFor();
        if (bytes.size() != 3 || bytes.contains(0L)) {
            throw new IOException("du could not measure " + cluster);
        }
        return new DiskUse(bytes.get(0), bytes.get(1), bytes.get(2));
    }

    /** Returns the mean of at least one sample. */
    static DiskUse mean(List<DiskUse> samples) {
        return new DiskUse(
                samples.stream().mapToLong(DiskUse::brokerBytes).sum() / samples.size(),
                samples.stream().mapToLong(DiskUse::stateBytes).sum() / samples.size(),
                samples.stream().mapToLong(DiskUse::nodeBytes).sum() / samples.size());
    }

    long totalBytes() {
        return brokerBytes + stateBytes + nodeBytes;
    }

    DiskUse minus(DiskUse other) {
        return new DiskUse(
                brokerBytes - other.brokerBytes,
                stateBytes - other.stateBytes,
                nodeBytes - other.nodeBytes);
    }

    /** Formats a table row below {@link #header}. */
    String row(String label) {
        return String.format(
                Locale.ROOT,
                "%-18s %10.1f %10.1f %10.1f",
                label,
                brokerBytes / 1e6,
                stateBytes / 1e6,
                nodeBytes / 1e6);
    }

    static String header() {
        return "%-18s %10s %10s %10s".formatted("MB", "broker", "state", "nodes");
    }
}
