package io.cyxcloud.perf.measure;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Identifies the processor in benchmark reports. */
public final class Processor {
    private Processor() {}

    /** Returns the model name, or the architecture where the system does not report a model. */
    public static String name() {
        try {
            return Files.readString(Path.of("/proc/cpuinfo"))
                    .lines()
                    .filter(line -> line.startsWith("model name"))
                    .map(line -> line.substring(line.indexOf(':') + 1).strip())
                    .findFirst()
                    .orElse(System.getProperty("os.arch", ""));
        } catch (IOException e) {
            return System.getProperty("os.arch", "");
        }
    }
}
