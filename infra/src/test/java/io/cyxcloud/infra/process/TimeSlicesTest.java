package io.cyxcloud.infra.process;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.module.ModuleDescriptor.Version;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Test;

class TimeSlicesTest {
    private static <T> T onNewThread(Callable<T> work) throws Exception {
        FutureTask<T> task = new FutureTask<>(work);
        Thread.ofPlatform().start(task);
        return task.get(30, TimeUnit.SECONDS);
    }

    @Test
    void threadsThatAreStartedAfterwardsHaveShortTurns() throws Exception {
        Path told = Path.of("/proc/thread-self/sched");
        Assumptions.assumeTrue(
                Files.exists(told)
                        && Version.parse(
                                                System.getProperty("os.version")
                                                        .replaceFirst("[^0-9.].*", ""))
                                        .compareTo(Version.parse("6.12"))
                                >= 0,
                "needs Linux 6.12, and that it tells of its scheduler");

        String after =
                onNewThread(() -> {
                    assertThat(TimeSlices.shorten()).isTrue();
                    return onNewThread(() -> Files.readString(told));
                });

        assertThat(after).containsPattern("se.slice +: +" + TimeSlices.SHORT_NS + "\n");
    }
}
