package io.cyxcloud.testkit;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** The kernel's counts of the bytes that system calls have transferred, cached or not. */
public final class IoCounters {
    private IoCounters() {}

    public static long bytesReadByThread() throws IOException {
        return Long.parseLong(
                Files.readAllLines(Path.of("/proc/thread-self/io")).getFirst().split(" ", 2)[1]);
    }
}
