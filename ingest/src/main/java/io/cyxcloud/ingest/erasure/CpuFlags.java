package io.cyxcloud.ingest.erasure;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.stream.Stream;

/** The CPU's instruction set extensions, using Linux flag names. Immutable. */
record CpuFlags(Set<String> names) {
    private static final Path LINUX = Path.of("/proc/cpuinfo");
    private static final String FLAGS = "flags";

    CpuFlags {
        names = Set.copyOf(names);
    }

    /** Returns this machine's flags, or no flags if {@code /proc/cpuinfo} is unreadable. */
    static CpuFlags read() {
        try {
            return parse(Files.readString(LINUX));
        } catch (IOException e) {
            return new CpuFlags(Set.of());
        }
    }

    /**
     * Parses the first processor's flags. A machine with mixed cores reports only the flags common
     * to all of them.
     */
    static CpuFlags parse(String cpuinfo) {
        return new CpuFlags(
                cpuinfo.lines()
                        .filter(line -> line.startsWith(FLAGS))
                        .findFirst()
                        .map(line -> line.substring(line.indexOf(':') + 1).strip())
                        .map(flags -> Set.copyOf(Stream.of(flags.split("\\s+")).toList()))
                        .orElse(Set.of()));
    }

    /** Returns whether the CPU has a 64-byte shuffle (Ice Lake, Zen 4 and later). */
    boolean hasWideByteShuffle() {
        return names.contains("avx512vbmi");
    }
}
