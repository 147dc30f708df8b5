package io.cyxcloud.kafka.broker;

import java.util.Arrays;
import java.util.List;
import java.util.concurrent.RejectedExecutionException;
import java.util.regex.Pattern;
import org.apache.kafka.server.util.ShutdownableThread;

/**
 * Replaces the timer threads of Kafka features that CyxCloud does not use with one thread. Kafka
 * 4.2.2 starts 19 of them for a broker and its controller, and most wake five times a second. Their
 * timeouts still fire, about ten seconds late. Thread-safe.
 */
final class DormantThreads implements AutoCloseable {

    private static final Pattern UNUSED =
            Pattern.compile(
                    ".*-ThrottledChannelReaper-.*|ExpirationReaper-\\d+-(AlterAcls|Remote.*|ShareFetch)"
                            + "|(client-metrics|share|persister|network-partition).*-reaper");

    private volatile boolean closed;

    /** Takes over the threads in the caller's thread group, which must belong to one replica. */
    void adopt() {
        Thread[] group = new Thread[Thread.activeCount()];
        List<ShutdownableThread> adopted =
                Arrays.stream(group, 0, Thread.enumerate(group))
                        .filter(one -> UNUSED.matcher(one.getName()).matches())
                        .map(ShutdownableThread.class::cast)
                        .toList();
        adopted.forEach(ShutdownableThread::initiateShutdown);
        var _ = Thread.ofPlatform().daemon().name("log-timers").start(() -> run(adopted));
    }

    void run(List<ShutdownableThread> adopted) {
        try {
            for (int i = 0; !closed && i < adopted.size(); i = (i + 1) % adopted.size()) {
                adopted.get(i).doWork(); // waits for up to a second
            }
        } catch (RejectedExecutionException _) {
            // The broker is stopping, and has closed a timer during that wait.
        }
    }

    @Override
    public void close() {
        closed = true;
    }
}
