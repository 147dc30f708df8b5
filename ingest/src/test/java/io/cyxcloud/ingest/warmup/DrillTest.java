package io.cyxcloud.ingest.warmup;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class DrillTest {
    private long nowNs;
    private int callCount;
    private final Drill drill = new Drill(() -> nowNs, () -> nowNs += 5_000_000);

    /** Processes 10 MB/s, and 1,000 MB/s once it has been called often enough. */
    private Exercise compiledAfter(String name, int calls) {
        return new Exercise(
                name,
                400,
                call -> {
                    callCount++;
                    nowNs += call < calls ? 1_000_000 : 10_000;
                    return 10_000;
                });
    }

    @Test
    void eachExerciseStopsAtItsFirstFastCall() throws InterruptedException {
        assertThat(drill.run(List.of(compiledAfter("a", 10), compiledAfter("b", 500)))).isEmpty();
        assertThat(callCount).isEqualTo(11 + 501);
    }

    @Test
    void anExerciseThatStaysSlowIsReportedAtTheDeadline() throws InterruptedException {
        assertThat(
                        drill.run(
                                List.of(
                                        compiledAfter("a", 10),
                                        compiledAfter("b", Integer.MAX_VALUE))))
                .containsExactly("b");
        assertThat(nowNs).isBetween(Drill.DURATION_NS_MAX, Drill.DURATION_NS_MAX + 20_000_000);
    }

    @Test
    void everyRealExerciseRunsInAllItsShapes() {
        for (Exercise exercise : Exercises.create()) {
            for (int call = 0; call < 15; call++) {
                assertThat(exercise.step().applyAsInt(call)).as(exercise.name()).isPositive();
            }
        }
    }
}
