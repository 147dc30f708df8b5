package io.cyxcloud.perf.measure;

import io.cyxcloud.server.process.Precedence;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/**
 * Sets the CPU priority of this process and its children. Linux divides CPU time among sessions
 * first, so nice values apply only within a session; see "The autogroup feature" in sched(7).
 */
public final class SessionPriority {
    private SessionPriority() {}

    /**
     * Sets the nice value of this process, and of its session if it is the session leader. Any
     * other session belongs to the caller and would keep the value afterwards.
     *
     * @return a human-readable description of the result
     */
    public static String renice(int nice) {
        if (!Precedence.renice(nice)) {
            return "nice %d is not allowed here: other load on the machine will affect the results"
                    .formatted(nice);
        }
        return "nice %d, for %s".formatted(nice, reniceOwn(nice) ? "the session" : "threads only");
    }

    private static boolean reniceOwn(int nice) {
        try {
            ProcStat self = ProcStat.parse(Files.readString(Path.of("/proc/self/stat")));
            if (self.sessionId() != self.pid()) {
                return false;
            }
            Files.writeString(
                    Path.of("/proc/self/autogroup"),
                    Integer.toString(nice),
                    StandardOpenOption.WRITE);
            return true;
        } catch (IOException e) {
            return false; // The kernel has no autogroup support.
        }
    }
}
