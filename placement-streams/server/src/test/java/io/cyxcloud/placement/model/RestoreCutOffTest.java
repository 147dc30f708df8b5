package io.cyxcloud.placement.model;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.events.object.ObjectCommand.ConfirmTime;
import io.cyxcloud.placement.api.query.ListedObject;
import io.cyxcloud.placement.clone.Clones;
import io.cyxcloud.placement.restore.Point;
import io.cyxcloud.placement.restore.PointInTimeRestore;
import io.cyxcloud.placement.restore.RestoreStep;
import io.cyxcloud.placement.restore.RestoreStep.Outcome;
import io.cyxcloud.placement.restore.TestRestore;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A restore undoes the changes before its start in the log, and no later ones. */
final class RestoreCutOffTest {
    private final PackFixture at;

    RestoreCutOffTest(@TempDir Path directory) {
        at = new PackFixture(directory);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aResumedRestoreLeavesLaterDeletionsAlone(boolean fromSnapshot) {
        at.putPack("restored", "unchanged", "waiting");
        Point then = fromSnapshot ? snapshot() : Point.at(at.nowMs);
        at.delete("restored");
        at.delete("waiting");
        PointInTimeRestore restore = at.restore(then, () -> {});
        assertThat(TestRestore.run(restore, "restored", TestRestore.ALL, false))
                .extracting(RestoreStep::outcome)
                .containsExactly(Outcome.MADE);

        at.delete("restored");
        at.delete("unchanged");

        assertThat(TestRestore.run(restore))
                .extracting(RestoreStep::outcome)
                .containsExactly(Outcome.OVERTAKEN, Outcome.OVERTAKEN, Outcome.MADE);
        assertThat(keys()).containsExactly("waiting");
    }

    /** The log starts decades behind this process's clock, and may jump back or far ahead of it. */
    @ParameterizedTest
    @ValueSource(longs = {0, -1, 100_000})
    void theStartDependsOnNoClock(long jumpDays) {
        Point empty = snapshot();
        at.nowMs += Duration.ofDays(jumpDays).toMillis();
        at.broadcast(() -> new ConfirmTime(at.command(), at.nowMs));
        at.put("earlier", at.inline(), 0);
        PointInTimeRestore restore = at.restore(empty, () -> {});
        at.put("later", at.inline(), 0);

        assertThat(TestRestore.run(restore))
                .extracting(RestoreStep::outcome)
                .containsExactly(Outcome.MADE, Outcome.OVERTAKEN);
        assertThat(keys()).containsExactly("later");
    }

    private Point snapshot() {
        return Point.of(new Clones(at.metadata).snapshot(at.bucket, "s", 0));
    }

    private List<String> keys() {
        return Point.NOW.list(at.metadata, at.bucket, "", "").entries().stream()
                .map(ListedObject::key)
                .toList();
    }
}
