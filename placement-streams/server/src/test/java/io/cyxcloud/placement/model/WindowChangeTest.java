package io.cyxcloud.placement.model;

import static io.cyxcloud.placement.model.PackFixture.HORIZON_MS;
import static io.cyxcloud.placement.model.PackFixture.MINUTE_MS;
import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.events.object.ObjectBody.Streamed;
import io.cyxcloud.events.value.StreamId;
import io.cyxcloud.placement.api.query.ObjectReply.ObjectRejected;
import io.cyxcloud.placement.server.SettingsProposer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Changes of the history window, which starts at 5 hours. A key has just been deleted. */
final class WindowChangeTest {
    private final PackFixture at;
    private final Streamed body;
    private final StreamId pack;
    private final long thenMs;

    WindowChangeTest(@TempDir Path directory) {
        at = new PackFixture(directory);
        body = at.streamed();
        at.put("k", body, 0);
        pack = at.putPack("small");
        thenMs = at.nowMs;
        at.delete("k");
        at.delete("small");
    }

    @Test
    void aShorterWindowFreesOldDataOnceEveryPartitionHasIt() {
        at.advance(60);
        at.apply(0, at.proposal(MINUTE_MS));
        at.advance(5);
        assertThat(at.deleted).isEmpty();

        at.chunks.restart();
        at.objects.forEach(FoldTask::restart);
        at.apply(1, at.proposal(MINUTE_MS));

        assertThat(at.sweep()).containsExactlyInAnyOrder(body.firstStream(), pack);
    }

    @Test
    void aShorterWindowEndsTheLeaseOfARestore() {
        at.setWindow(30 * MINUTE_MS);
        at.advance(60);

        assertThat(at.deleted).contains(body.firstStream());
        assertThat(at.put("k", body.withLease(thenMs + HORIZON_MS), thenMs))
                .isInstanceOf(ObjectRejected.class);
    }

    @Test
    void aLongerWindowKeepsWhatIsStillInTheHistory() {
        at.advance(290);
        at.setWindow(2 * HORIZON_MS);
        at.advance(300);
        assertThat(at.deleted).isEmpty();
        assertThat(at.metadata.history().fromMs()).isLessThan(thenMs);

        at.advance(20);
        assertThat(at.deleted).hasSize(2);
    }

    @Test
    void aLongerWindowBringsNothingBackEvenIfTheSweepIsLate() {
        at.advance(290);
        at.nowMs += 20 * MINUTE_MS;
        at.setWindow(2 * HORIZON_MS);

        assertThat(at.metadata.history().fromMs()).isGreaterThan(thenMs);
        assertThat(at.put("k", body.withLease(thenMs + 2 * HORIZON_MS), thenMs))
                .isInstanceOf(ObjectRejected.class);
        assertThat(at.sweep()).hasSize(2);
    }

    @Test
    void theLongestWindowAppliesUntilItsMachineHasBeenGoneForADay() {
        var proposer = new SettingsProposer(at.served, at, "b", PackFixture.settings(MINUTE_MS));
        proposer.step(false, List.of(), 0);
        int recordCount = at.objects.getFirst().read[0];
        for (int hour = 1; hour < 124; hour++) {
            List<String> group =
                    hour < 50 ? List.of() : hour < 100 ? List.of("a", "b") : List.of("b");
            proposer.step(false, group, Duration.ofHours(hour).toNanos());
        }
        assertThat(at.objects.getFirst().read[0]).isEqualTo(recordCount);
        assertThat(at.metadata.history().historyWindowMs()).isEqualTo(HORIZON_MS);

        proposer.step(false, List.of("b"), Duration.ofHours(124).toNanos());

        assertThat(at.metadata.history().historyWindowMs()).isEqualTo(MINUTE_MS);
    }
}
