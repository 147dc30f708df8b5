package io.cyxcloud.backup.checkpoint;

import io.cyxcloud.backup.files.ClusterFiles;
import io.cyxcloud.events.value.ClusterMap;
import io.cyxcloud.repair.core.reencode.ReencodeSchedule;
import io.cyxcloud.repair.core.reencode.ReencodeSchedule.Outcome;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Rewrites the system files whose scheme no longer fits the cluster. It returns after a few
 * seconds, so that backups of the log continue. Confined to the leader's thread.
 */
public final class FileReencodingTask implements LeaderTask {
    private static final Duration RUN_MAX = Duration.ofSeconds(2);

    /**
     * The backup protects all metadata and is small, so it does not wait as long as objects do.
     * Each new leader waits again, and growth moves the leader.
     */
    private static final Duration AFTER_MAX = Duration.ofSeconds(10);

    private final ClusterFiles files;
    private final Supplier<ClusterMap> map;
    private final long afterMs;
    private final Deque<String> pending = new ArrayDeque<>();
    private ReencodeSchedule schedule;

    /**
     * Creates the task.
     *
     * @param after how long the members must have been unchanged and up; at most 10 s count
     */
    public FileReencodingTask(ClusterFiles files, Supplier<ClusterMap> map, Duration after) {
        this.files = files;
        this.map = map;
        this.afterMs = Math.min(after.toMillis(), AFTER_MAX.toMillis());
        this.schedule = new ReencodeSchedule(afterMs);
    }

    @Override
    public void run(CheckpointLeader leader) throws IOException {
        long nowMs = TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
        if (schedule.observe(map.get(), nowMs)) {
            pending.clear();
        }
        if (pending.isEmpty() && schedule.isDue(nowMs)) {
            pending.addAll(files.outdated());
            // The backoff applies if these files are still outdated after their rewrite.
            schedule.passEnded(pending.isEmpty() ? Outcome.NOTHING_LEFT : Outcome.BLOCKED, nowMs);
        }
        long startNanos = System.nanoTime();
        while (!pending.isEmpty() && System.nanoTime() - startNanos < RUN_MAX.toNanos()) {
            var _ = files.rewrite(pending.removeFirst());
        }
    }

    @Override
    public void reset() {
        pending.clear();
        schedule = new ReencodeSchedule(afterMs);
    }
}
