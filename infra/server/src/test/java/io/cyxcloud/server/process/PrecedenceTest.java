package io.cyxcloud.server.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.cyxcloud.placement.service.PlacementService;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.lang.module.ModuleDescriptor.Version;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;

class PrecedenceTest {
    private static final Path SCHEDULED = Path.of("/proc/thread-self/sched");
    private static final String SHORT_TURNS = turns(Precedence.SHORT_TURN_NS);
    private static final String FOLD = PlacementService.APPLICATION_ID + "-a-StreamThread-1";
    private static final String OTHER = "log-ends-1";

    @Test
    void threadsThatAreStartedAfterwardsHaveShortTurns() throws Exception {
        assumeTurns();

        String after =
                on(
                        OTHER,
                        () -> {
                            assertThat(Precedence.shortenTurns()).isTrue();
                            return on(OTHER, () -> Files.readString(SCHEDULED));
                        });

        assertThat(after).containsPattern(SHORT_TURNS);
    }

    @Test
    void foldsGetLongerTurnsAndOthersKeepTheShortOnes() throws Exception {
        assumeTurns();
        Callable<String> shortened =
                () -> {
                    assertThat(Precedence.shortenTurns()).isTrue();
                    return heldBack();
                };

        assertThat(on(FOLD, shortened)).containsPattern(turns(Precedence.FOLD_TURN_NS));
        assertThat(on(OTHER, shortened)).containsPattern(SHORT_TURNS);
    }

    @Test
    void compilersAloneHaveLessOfAnOperatorsPrecedence() throws Exception {
        assumeTurns();
        assumeTrue(on(OTHER, PrecedenceTest::prefer), "needs the right to lower a nice value");
        Callable<String> preferred =
                () -> {
                    assertThat(prefer()).isTrue();
                    return heldBack();
                };

        assertThat(on("C2 CompilerThread0", preferred)).containsPattern(nice(-5));
        assertThat(on(FOLD, preferred)).containsPattern(nice(-15));
        assertThat(on(OTHER, preferred)).containsPattern(nice(-15));
    }

    @ParameterizedTest
    @CsvSource({"-20, -10", "-10, 0", "-1, 0", "0, 0", "5, 5"})
    void compilersAreNotPutBehindOtherPrograms(int process, int theirs) {
        assertThat(Precedence.niceOfCompilers(process)).isEqualTo(theirs);
    }

    /** The calling thread alone. */
    private static boolean prefer() throws Exception {
        Path thread = Files.readSymbolicLink(SCHEDULED.getParent()).getFileName();
        return new ProcessBuilder("renice", "-15", "-p", thread.toString()).start().waitFor() == 0;
    }

    private static String heldBack() throws Exception {
        Precedence.holdBackLongRunners();
        return Files.readString(SCHEDULED);
    }

    private static String turns(long ns) {
        return "se.slice +: +" + ns + "\n";
    }

    private static String nice(int nice) {
        return "\nprio +: +" + (120 + nice) + "\n";
    }

    private static void assumeTurns() {
        String release = System.getProperty("os.version").replaceFirst("[^0-9.].*", "");
        assumeTrue(
                Files.exists(SCHEDULED)
                        && Version.parse(release).compareTo(Version.parse("6.12")) >= 0,
                "needs Linux 6.12, and that it tells of its scheduler");
    }

    private static <T> T on(String thread, Callable<T> work) throws Exception {
        FutureTask<T> task = new FutureTask<>(work);
        Thread.ofPlatform().name(thread).start(task);
        return task.get(30, TimeUnit.SECONDS);
    }
}
