package io.cyxcloud.placement.model;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.events.identity.IdentityCommand;
import io.cyxcloud.events.identity.IdentityCommand.CreateUser;
import io.cyxcloud.events.identity.IdentityCommand.DeleteUser;
import io.cyxcloud.events.identity.IdentityCommand.SetEventLimit;
import io.cyxcloud.events.identity.IdentityReply;
import io.cyxcloud.events.identity.IdentityReply.IdentityDone;
import io.cyxcloud.events.integrity.Alert;
import io.cyxcloud.events.integrity.AlertKind;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.events.value.CommandId;
import io.cyxcloud.placement.chunk.core.GarbageLimits;
import io.cyxcloud.placement.membership.core.MembershipLimits;
import io.cyxcloud.placement.object.core.Given;
import io.cyxcloud.placement.runtime.AggregateKind;
import io.cyxcloud.placement.runtime.FoldLimits;
import io.cyxcloud.placement.topology.ServedPartitions;
import io.cyxcloud.testkit.Seeds;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the real identity processor against the size limit of its events. */
class IdentityLimitTest {
    private static final long LIMIT_BYTES = 64 << 10;
    private static final FoldLimits LIMITS =
            new FoldLimits(MembershipLimits.DEFAULT, GarbageLimits.DEFAULT, 1, 1, _ -> {});

    private final ServedPartitions served = new ServedPartitions();
    private final TopicLog<IdentityCommand> log = new TopicLog<>(Topics.IDENTITY_COMMANDS, 0);
    private final FoldTask task;
    private long number = 1_000_000;

    IdentityLimitTest(@TempDir Path directory) {
        task = FoldTask.of(directory, AggregateKind.IDENTITY, served, LIMITS, 0, List.of(log));
    }

    @Test
    void aFullLogAlertsAndAcceptsOnlyRemovalsUntilItsLimitIsRaised() {
        var _ = execute(new SetEventLimit(id(), LIMIT_BYTES));
        for (int i = 0; i < 64; i++) {
            assertThat(served.identity(0).open().alerts()).hasSize(i > 48 ? 1 : 0);
            assertThat(create("user" + i)).isInstanceOf(IdentityDone.class);
        }
        task.restart();
        assertThat(served.identity(0).open().alerts())
                .extracting(Alert::kind)
                .containsExactly(AlertKind.IDENTITY_LOG_FULL);
        assertThat(create("late").toString()).contains("LIMIT_EXCEEDED", "user log-limit");
        assertThat(execute(new DeleteUser(id(), "user0", 1))).isInstanceOf(IdentityDone.class);

        var _ = execute(new SetEventLimit(id(), 2 * LIMIT_BYTES));
        assertThat(served.identity(0).open().alerts()).isEmpty();
        assertThat(create("late")).isInstanceOf(IdentityDone.class);
    }

    @Test
    void randomCommandsStayWithinTheBound() {
        long seed = Seeds.next();
        RandomIdentities commands = new RandomIdentities(new Random(seed));
        var _ = execute(new SetEventLimit(id(), LIMIT_BYTES));
        for (int i = 0; i < 3_000; i++) {
            log.append(commands.command(i), 1);
        }
        task.drain();
        // 64 events fit. Each can be undone once, and rewraps have as much room again.
        assertThat(task.take(Topics.IDENTITY_EVENTS).size())
                .as("-Dseed=%d", seed)
                .isBetween(1, 3 * 64);
    }

    private IdentityReply create(String name) {
        return execute(new CreateUser(id(), name, name, "a".repeat(64), true, 1));
    }

    private IdentityReply execute(IdentityCommand command) {
        log.append(command, 1);
        task.drain();
        return requireNonNull(served.identity(0).findReply(command.commandId()));
    }

    private CommandId id() {
        return Given.command(++number);
    }
}
