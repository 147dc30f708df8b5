package io.cyxcloud.perf.compare;

import io.cyxcloud.perf.measure.ProcessTable;
import java.io.IOException;
import java.time.Duration;
import java.util.List;

/**
 * The cost of a server without requests.
 *
 * @param cores the mean CPU usage
 * @param quietestCores the CPU usage in the quietest sixth of the measurement
 * @param perSecond the work of its disks; unknown if it shares them with other processes
 */
record Idle(
        double cores,
        double quietestCores,
        DeviceWork perSecond,
        double threadCount,
        double residentBytes) {
    private static final int WINDOW_COUNT = 6;
    private static final double CPU_PERCENT_MAX = 4;
    private static final double THREAD_COUNT_MAX = 150;

    /** Observes a server for a duration. */
    static Idle measure(Contender server, Duration duration)
            throws IOException, InterruptedException {
        DeviceWork workBefore = server.ownsDevices() ? server.deviceWork() : DeviceWork.UNKNOWN;
        Usage before = server.usage();
        double quietestCores = Double.MAX_VALUE;
        for (int window = 0; window < WINDOW_COUNT; window++) {
            quietestCores =
                    Math.min(quietestCores, server.coresDuring(duration.dividedBy(WINDOW_COUNT)));
        }
        Usage usage = server.usage().minus(before);
        DeviceWork work = server.deviceWork().minus(workBefore);
        ProcessTable processes = ProcessTable.read();
        return new Idle(
                usage.cores(),
                quietestCores,
                new DeviceWork(
                        work.flushes() / usage.seconds(), work.writtenBytes() / usage.seconds()),
                (double) processes.threadCountOf(server.pids()),
                (double) processes.residentBytesOf(server.pids()));
    }

    /** Returns both servers' figures, with the targets against MinIO on four slow disks. */
    List<Figure> against(Idle peer) {
        double peerFlushes = peer.perSecond.flushes();
        return List.of(
                new Figure("idle: flushes/s", perSecond.flushes(), peerFlushes, peerFlushes),
                new Figure("idle: GB written/day", gbPerDay(), peer.gbPerDay(), peer.gbPerDay()),
                new Figure("idle: % of a core", cores * 100, peer.cores * 100, CPU_PERCENT_MAX),
                new Figure("idle: threads", threadCount, peer.threadCount, THREAD_COUNT_MAX),
                new Figure(
                        "idle: resident MiB",
                        residentBytes / (1 << 20),
                        peer.residentBytes / (1 << 20),
                        Double.NaN));
    }

    private double gbPerDay() {
        return perSecond.writtenBytes() * 86_400 / 1e9;
    }
}
