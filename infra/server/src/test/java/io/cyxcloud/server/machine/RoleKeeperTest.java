package io.cyxcloud.server.machine;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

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
    void aStartThatHangsIsAbandonedAndStoppedIfItEverEnds() throws InterruptedException {
        RoleKeeper impatient =
                new RoleKeeper(
                        "role", new RoleKeeper.Policy(1, Duration.ZERO, Duration.ofMillis(1)));
        CompletableFuture<String> frozenDisk = new CompletableFuture<>();
        impatient.want(wanted("a", frozenDisk::join));
        assertThat(events.take()).isEqualTo("start a");

        impatient.want(wanted("b", () -> "b"));
        assertThat(events.take()).isEqualTo("start b");

        frozenDisk.complete("thawed");
        assertThat(events.take()).isEqualTo("stop a");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aSuccessorOutwaitsARunThatStillHoldsItsFiles(boolean hasStarted) throws Exception {
        var impatient =
                new RoleKeeper(
                        "role", new RoleKeeper.Policy(1, Duration.ZERO, Duration.ofMillis(1)));
        CompletableFuture<AutoCloseable> commit = new CompletableFuture<>();
        impatient.want(
                new RoleKeeper.Wanted(
                        "a",
                        () -> {
                            events.add("start a");
                            return hasStarted ? commit::join : commit.join();
                        },
                        _ -> {}));
        assertThat(events.take()).isEqualTo("start a");
        impatient.awaitSettled(Duration.ofMinutes(hasStarted ? 1 : 0));

        impatient.want(
                wanted(
                        "b",
                        () -> {
                            if (events.size() < 5) {
                                throw new IOException("locked");
                            }
                            return commit.complete(() -> {});
                        }));
        impatient.awaitSettled(Duration.ofMinutes(1));
        assertThat(impatient.isRunning()).isTrue();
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
        keeper.outwaitPredecessor();
        keeper.want(
                wanted(
                        "a",
                        () -> {
                            locked.countDown();
                            if (locked.getCount() > 0) {
                                throw new IOException("locked");
                            }
                            return "a";
                        }));
        keeper.awaitSettled(Duration.ofMinutes(1));
        assertThat(keeper.isRunning()).isTrue();
    }
}
