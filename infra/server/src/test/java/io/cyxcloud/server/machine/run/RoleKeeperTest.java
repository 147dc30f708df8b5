package io.cyxcloud.server.machine.run;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cyxcloud.server.roles.RoleKind;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(120)
class RoleKeeperTest {
    private final BlockingQueue<String> events = new LinkedBlockingQueue<>();
    private final RoleKeeper keeper =
            new RoleKeeper("role", new RoleKeeper.Policy(3, Duration.ZERO, Duration.ofMinutes(1)));

    private RoleKeeper.Wanted wanted(String key, Callable<?> work) {
        return new RoleKeeper.Wanted(
                key,
                () -> {
                    events.add("start " + key);
                    var _ = work.call();
                    return () -> events.add("stop " + key);
                },
                e -> events.add("failed " + key));
    }

    @Test
    void aRoleRestartsOnlyWhenItsKeyChanges() {
        for (String key : List.of("a", "a", "b")) {
            keeper.want(wanted(key, () -> key));
            keeper.awaitSettled(Duration.ofMinutes(1));
            assertThat(keeper.isRunning()).isTrue();
        }
        keeper.want(null);
        keeper.awaitSettled(Duration.ofMinutes(1));
        assertThat(events).containsExactly("start a", "stop a", "start b", "stop b");
    }

    @Test
    void aStartThatIsNoLongerWantedIsInterruptedAndIsNoFailure() throws InterruptedException {
        keeper.want(wanted("a", new LinkedBlockingQueue<>()::take));
        assertThat(events.take()).isEqualTo("start a");
        keeper.want(wanted("b", () -> "b"));
        assertThat(events.take()).isEqualTo("start b");
    }

    @Test
    void repeatedFailuresAreReportedOnce() throws InterruptedException {
        keeper.want(
                wanted(
                        "a",
                        () -> {
                            throw new IOException("broken");
                        }));
        for (String event : List.of("start a", "start a", "start a", "failed a")) {
            assertThat(events.take()).isEqualTo(event);
        }
        assertThat(keeper.isRunning()).isFalse();
    }

    @Test
    void retriesBeyondItsLimitWhenAskedTo() throws Exception {
        CountDownLatch locked = new CountDownLatch(5);
        keeper.retryFor(Duration.ofDays(1));
        keeper.start(() -> {
            locked.countDown();
            if (locked.getCount() > 0) {
                throw new IOException("locked");
            }
            return () -> {};
        });
        assertThat(keeper.isRunning()).isTrue();
    }

    @Test
    void aWaitingCallerGetsTheFailureAndCanStartAgain() throws Exception {
        RoleKeeper directed = new RoleKeeper("role", RoleKeeper.Policy.DIRECTED);
        IOException broken = new IOException("broken");
        RoleKeeper.Wanted failing =
                wanted(
                        "a",
                        () -> {
                            throw broken;
                        });
        assertThatThrownBy(() -> directed.start(failing.start())).isSameAs(broken);
        directed.start(wanted("b", () -> "b").start());
        assertThat(directed.isRunning()).isTrue();
        assertThat(events).containsExactly("start a", "start b");
    }

    @Test
    void anInterruptedCallerAbandonsTheStart() {
        RoleSet roles = new RoleSet(RoleKeeper.Policy.DIRECTED);
        RoleKeeper directed = roles.keeper(RoleKind.NODE, "n1");
        Thread caller = Thread.currentThread();
        RoleKeeper.Wanted hanging =
                wanted(
                        "a",
                        () -> {
                            try {
                                caller.interrupt();
                                return new LinkedBlockingQueue<>().take();
                            } finally {
                                events.add("abandoned a");
                            }
                        });
        assertThatThrownBy(() -> directed.start(hanging.start()))
                .isInstanceOf(InterruptedException.class);
        roles.stop(RoleKind.NODE::equals, Duration.ofMinutes(1));
        assertThat(events).containsExactly("start a", "abandoned a");
    }
}
