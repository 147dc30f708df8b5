package io.cyxcloud.perf.measure;

import io.cyxcloud.infra.process.Precedence;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/**
 * This process and those that it starts, against all else on the machine. Linux shares a core among
 * sessions first, so nice values count only within one; see "The autogroup feature" in sched(7).
 */
public final class Session {
    private Session() {}

    /**
     * Gives the process a nice value, and its session, too, if it leads it: any other is somebody
     * else's, and would keep the value.
     *
     * @return what came of it, for people
     */
    public static String renice(int nice) {
        if (!Precedence.renice(nice)) {
            return "nice %d is not allowed here: the machine's other work counts in the times"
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
            return false; // a kernel without the feature
        }
    }
}
