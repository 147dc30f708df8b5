package io.cyxcloud.perf.measure;

import com.sun.management.OperatingSystemMXBean;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.ToLongFunction;

/** An immutable snapshot of the running processes, read from {@code /proc}. Linux only. */
public final class ProcessTable {
    /** The page size on x86-64 and on most ARM kernels. */
    private static final int PAGE_BYTES = 4_096;

    private final Map<Long, ProcStat> processes;

    private ProcessTable(Map<Long, ProcStat> processes) {
        this.processes = Map.copyOf(processes);
    }

    public static boolean isSupported() {
        return Files.isReadable(Path.of("/proc/self/stat"));
    }

    /** Reads all processes; empty where there is no {@code /proc}. */
    public static ProcessTable read() {
        return read(Path.of("/proc"));
    }

    static ProcessTable read(Path proc) {
        Map<Long, ProcStat> found = new HashMap<>();
        try (DirectoryStream<Path> entries = Files.newDirectoryStream(proc, "[0-9]*")) {
            for (Path entry : entries) {
                readStat(entry.resolve("stat")).ifPresent(stat -> found.put(stat.pid(), stat));
            }
        } catch (IOException noProc) {
            return new ProcessTable(Map.of());
        }
        return new ProcessTable(found);
    }

    private static Optional<ProcStat> readStat(Path file) {
        try {
            return Optional.of(ProcStat.parse(Files.readString(file, StandardCharsets.ISO_8859_1)));
        } catch (IOException endedMeanwhile) {
            return Optional.empty();
        }
    }

    public boolean contains(long pid) {
        return processes.containsKey(pid);
    }

    public Optional<Long> parentOf(long pid) {
        return Optional.ofNullable(processes.get(pid)).map(ProcStat::parentPid);
    }

    /** Returns the running roots and all their descendants. */
    public Set<Long> treeOf(Collection<Long> roots) {
        Map<Long, List<Long>> children = new HashMap<>();
        processes
                .values()
                .forEach(stat ->
                        children.merge(
                                stat.parentPid(), List.of(stat.pid()), ProcessTable::concatenated));
        Set<Long> tree = new HashSet<>();
        Deque<Long> open = new ArrayDeque<>(roots);
        while (!open.isEmpty()) {
            long pid = open.pop();
            if (processes.containsKey(pid) && tree.add(pid)) {
                open.addAll(children.getOrDefault(pid, List.of()));
            }
        }
        return tree;
    }

    /** Returns the total CPU seconds used by the roots and their descendants. */
    public double cpuSecondsOf(Collection<Long> roots) {
        return (double) sum(roots, ProcStat::cpuTicks) / ProcStat.TICKS_PER_SECOND;
    }

    /**
     * Returns the resident memory of the roots and their descendants. Shared pages count once per
     * process.
     */
    public long residentBytesOf(Collection<Long> roots) {
        return sum(roots, ProcStat::residentPages) * PAGE_BYTES;
    }

    /** Returns the number of threads of the roots and their descendants. */
    public long threadCountOf(Collection<Long> roots) {
        return sum(roots, ProcStat::threadCount);
    }

    private long sum(Collection<Long> roots, ToLongFunction<ProcStat> field) {
        Set<Long> tree = treeOf(roots);
        return processes.values().stream()
                .filter(stat -> tree.contains(stat.pid()))
                .mapToLong(field)
                .sum();
    }

    private static List<Long> concatenated(List<Long> left, List<Long> right) {
        return java.util.stream.Stream.concat(left.stream(), right.stream()).toList();
    }

    /** Returns the CPU time of this process, without its children. */
    public static double ownCpuSeconds() {
        return ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class).getProcessCpuTime()
                / 1e9;
    }

    /**
     * Returns the CPU time of a JVM's running compiler threads, given their directory in procfs.
     */
    public static double compilerCpuSeconds(Path tasks) throws IOException {
        long timeNs = 0;
        try (DirectoryStream<Path> threads = Files.newDirectoryStream(tasks)) {
            for (Path thread : threads) {
                try {
                    if (Files.readString(thread.resolve("comm")).contains("CompilerThre")) {
                        timeNs +=
                                Long.parseLong(
                                        Files.readString(thread.resolve("schedstat"))
                                                .split(" ", 2)[0]);
                    }
                } catch (IOException endedMeanwhile) {
                    // Its time counts as the application's.
                }
            }
        }
        return timeNs / 1e9;
    }
}
