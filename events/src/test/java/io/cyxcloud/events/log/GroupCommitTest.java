package io.cyxcloud.events.log;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/**
 * Each poll interval and each flush blocks until the test has supplied the records that arrive during it.
 */
class GroupCommitTest {
    private final BlockingQueue<String> begun = new LinkedBlockingQueue<>();
    private final Semaphore over = new Semaphore(0);
    private final GroupCommit groups = new GroupCommit(() -> step("flush"), () -> step("look"));

    private void step(String name) {
        begun.add(name);
        over.acquireUninterruptibly();
    }

    private void expect(String step, int recordsMeanwhile) throws InterruptedException {
        assertThat(begun.poll(10, TimeUnit.SECONDS)).isEqualTo(step);
        for (int i = 0; i < recordsMeanwhile; i++) {
            groups.appended();
        }
        over.release();
    }

    @AfterEach
    void stop() {
        groups.close();
    }

    @Test
    void recordsThatComeOneByOneNeverWait() throws InterruptedException {
        groups.appended();
        expect("flush", 1);
        expect("flush", 0);
        groups.appended();
        expect("flush", 0);
    }

    @Test
    void aShortGapInALongRunEndsNothing() throws InterruptedException {
        groups.appended();
        expect("flush", GroupCommit.COMPANY_MIN);
        for (int i = 0; i < GroupCommit.LOOKS_PER_GAP; i++) {
            expect("look", GroupCommit.COMPANY_MIN);
        }
        expect("look", 0);
        expect("look", 0);
        expect("flush", 0);
    }

    @Test
    void recordsLingerForAsLongAsOthersKeepComing() throws InterruptedException {
        groups.appended();
        expect("flush", GroupCommit.COMPANY_MIN);
        expect("look", 50);
        expect("look", GroupCommit.COMPANY_MIN);
        expect("look", GroupCommit.COMPANY_MIN - 1);
        expect("flush", 0);
    }
}
