package io.cyxcloud.perf.compare;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** Observes the CPU time that servers use while they have no requests. */
final class Background {
    /** Long enough to include periodic work, and to resolve 0.2% of a core. */
    static final Duration WINDOW = Duration.ofSeconds(5);

    private static final Duration QUIET_WINDOW = Duration.ofMillis(200);
    private static final double QUIET_CORES_MAX = 0.25;

    /** A server that uses this much more than in its quietest window is still working. */
    private static final double WORKING_CORES_MIN = 0.05;

    private static final int WATCH_EXTENSION_FACTOR_MAX = 3;

    private Background() {}

    /** Returns a modifiable list with one reading per server. */
    static List<Usage> read(List<Contender> servers) throws IOException {
        List<Usage> readings = new ArrayList<>();
        for (Contender server : servers) {
            readings.add(server.usage());
        }
        return readings;
    }

    /** Waits until the work left by a turn would no longer slow the other server down. */
    static void awaitQuiet(Contender server, Duration timeout)
            throws IOException, InterruptedException {
        for (long left = timeout.dividedBy(QUIET_WINDOW); left > 0; left--) {
            Usage before = server.usage();
            Thread.sleep(QUIET_WINDOW);
            if (server.usage().minus(before).cores() <= QUIET_CORES_MAX) {
                return;
            }
        }
    }

    /**
     * Waits for the duration, and up to three times as long while a server is still working.
     *
     * @return each server's usage in its quietest window, in cores; 0 if the duration is shorter
     *     than a window
     */
    static double[] watch(List<Contender> servers, Duration duration)
            throws IOException, InterruptedException {
        long windowCount = duration.dividedBy(WINDOW);
        double[] idleCores = new double[servers.size()];
        Arrays.fill(idleCores, windowCount == 0 ? 0 : Double.MAX_VALUE);
        for (long window = 1; window <= windowCount * WATCH_EXTENSION_FACTOR_MAX; window++) {
            List<Usage> before = read(servers);
            Thread.sleep(WINDOW);
            boolean working = false;
            for (int i = 0; i < servers.size(); i++) {
                double cores = servers.get(i).usage().minus(before.get(i)).cores();
                idleCores[i] = Math.min(idleCores[i], cores);
                working |= cores - idleCores[i] >= WORKING_CORES_MIN;
            }
            if (window >= windowCount && !working) {
                break;
            }
        }
        return idleCores;
    }
}
