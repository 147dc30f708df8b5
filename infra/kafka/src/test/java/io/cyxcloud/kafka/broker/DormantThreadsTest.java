package io.cyxcloud.kafka.broker;

import static org.assertj.core.api.Assertions.assertThatCode;

import java.util.List;
import org.apache.kafka.server.util.ShutdownableThread;
import org.apache.kafka.server.util.timer.SystemTimer;
import org.apache.kafka.server.util.timer.TimerTask;
import org.junit.jupiter.api.Test;

class DormantThreadsTest {
    @Test
    void endsQuietlyIfATaskExpiresAfterItsTimerWasClosed() {
        SystemTimer timer = new SystemTimer("closed");
        timer.close();
        var reaper =
                new ShutdownableThread("reaper") {
                    @Override
                    public void doWork() {
                        timer.add(
                                new TimerTask(-Integer.MAX_VALUE) {
                                    @Override
                                    public void run() {}
                                });
                    }
                };
        assertThatCode(() -> new DormantThreads().run(List.of(reaper))).doesNotThrowAnyException();
    }
}
