package io.cyxcloud.events.log;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/**
 * Each poll interval and each flush blocks until the test has supplied the records that arrive
 * during it.
 */
class GroupCommitTest {
    private final BlockingQueue<String> startedSteps = new LinkedBlockingQueue<>();
    private final Semaphore stepFinished = new Semaphore(0);
    private final GroupCommit groupCommit =
            new GroupCommit(() -> step("flush"), () -> step("look"));

    private void step(String name) {
        startedSteps.add(name);
        stepFinished.acquireUninterruptibly();
    }

    private void expect(String step, int recordsMeanwhile) throws InterruptedException {
        assertThat(startedSteps.poll(10, TimeUnit.SECONDS)).isEqualTo(step);
        for (int i = 0; i < recordsMeanwhile; i++) {
            groupCommit.appended();
        }
        stepFinished.release();
    }

    @AfterEach
    void stop() {
        groupCommit.close();
    }

    @Test
    void flushesLoneRecordsImmediately() throws InterruptedException {
        groupCommit.appended();
        expect("flush", 1);
        expect("flush", 0);
        groupCommit.appended();
        expect("flush", 0);
    }

    @Test
    void toleratesShortGapUnderSustainedLoad() throws InterruptedException {
        groupCommit.appended();
        expect("flush", GroupCommit.BUSY_RECORDS_MIN);
        for (int i = 0; i < GroupCommit.BUSY_POLLS_PER_GAP; i++) {
            expect("look", GroupCommit.BUSY_RECORDS_MIN);
        }
        expect("look", 0);
        expect("look", 0);
        expect("flush", 0);
    }

    @Test
    void defersFlushWhileRecordsKeepArriving() throws InterruptedException {
        groupCommit.appended();
        expect("flush", GroupCommit.BUSY_RECORDS_MIN);
        expect("look", 50);
        expect("look", GroupCommit.BUSY_RECORDS_MIN);
        expect("look", GroupCommit.BUSY_RECORDS_MIN - 1);
        expect("flush", 0);
    }
}
