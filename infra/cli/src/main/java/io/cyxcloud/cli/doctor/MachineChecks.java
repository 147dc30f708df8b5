package io.cyxcloud.cli.doctor;

import com.sun.management.UnixOperatingSystemMXBean;
import io.cyxcloud.runtime.config.CyxConfig;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;

/** Checks this machine's Java version, open file limit and disks. */
public final class MachineChecks {
    /** A loaded gateway has thousands of connections, and a broker has as many segment files. */
    static final long OPEN_FILES_MIN = 16_384;

    private static final long FREE_BYTES_MIN = 1L << 30;
    private static final double FREE_FRACTION_MIN = 0.1;
    private static final double GIB = 1L << 30;

    private MachineChecks() {}

    /**
     * Runs the checks.
     *
     * @param directories data directories; those that do not exist are skipped
     */
    public static List<Diagnosis> run(List<Path> directories) {
        List<Diagnosis> found = new ArrayList<>();
        found.add(java());
        if (ManagementFactory.getOperatingSystemMXBean()
                instanceof UnixOperatingSystemMXBean system) {
            found.add(openFiles(system.getMaxFileDescriptorCount()));
        }
        found.addAll(disks(directories));
        directories.forEach(directory -> FlushCheck.run(directory).ifPresent(found::add));
        return found;
    }

    /** Returns the data directories of all roles in a configuration. */
    public static List<Path> directories(CyxConfig config) {
        return Stream.concat(
                        Stream.of(
                                config.machine().brokerDir(),
                                config.machine().metadataDir(),
                                config.machine().repairDir()),
                        config.diskDirs().stream())
                .toList();
    }

    private static Diagnosis java() {
        return Diagnosis.ok("java", Runtime.version() + " in " + System.getProperty("java.home"));
    }

    static Diagnosis openFiles(long max) {
        String finding = String.format(Locale.ROOT, "limit is %,d", max);
        return max >= OPEN_FILES_MIN
                ? Diagnosis.ok("open files", finding)
                : Diagnosis.warning(
                        "open files",
                        finding,
                        "raise the limit to 65536: 'ulimit -Hn', LimitNOFILE= in a systemd unit, or"
                                + " /etc/security/limits.conf");
    }

    private static List<Diagnosis> disks(List<Path> directories) {
        Map<FileStore, Path> disks = new LinkedHashMap<>();
        List<Diagnosis> found = new ArrayList<>();
        for (Path directory : directories) {
            if (Files.exists(directory)) {
                try {
                    disks.putIfAbsent(Files.getFileStore(directory), directory);
                } catch (IOException e) {
                    found.add(unreadable(directory, e));
                }
            }
        }
        disks.forEach((disk, directory) -> {
            try {
                found.add(disk(directory, disk.getUsableSpace(), disk.getTotalSpace()));
            } catch (IOException e) {
                found.add(unreadable(directory, e));
            }
        });
        return found;
    }

    private static Diagnosis unreadable(Path directory, IOException failure) {
        return Diagnosis.problem(
                "disk",
                directory + " is not accessible: " + failure.getMessage(),
                "check that its disk is mounted and healthy");
    }

    static Diagnosis disk(Path directory, long freeBytes, long totalBytes) {
        String finding =
                String.format(
                        Locale.ROOT,
                        "%s has %.1f of %.1f GiB free",
                        directory,
                        freeBytes / GIB,
                        totalBytes / GIB);
        String advice = "free disk space, or add disks";
        if (freeBytes < FREE_BYTES_MIN) {
            return Diagnosis.problem("disk", finding, advice);
        }
        return freeBytes < totalBytes * FREE_FRACTION_MIN
                ? Diagnosis.warning("disk", finding, advice)
                : Diagnosis.ok("disk", finding);
    }
}
