package io.cyxcloud.perf.compare;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SavedStepsTest {
    private static final SavedSteps.Step FAILING =
            () -> {
                throw new IOException("interrupted");
            };

    @TempDir Path directory;

    @Test
    void secondRunRepeatsOnlyUnfinishedSteps() throws Exception {
        SavedSteps first = new SavedSteps(directory, "--size 1", "a");
        var _ = first.once("fill", () -> new double[] {0.1, 3e12});
        assertThatThrownBy(() -> first.once("read", FAILING)).hasMessage("interrupted");

        SavedSteps second = new SavedSteps(directory, "--size 1", "b");

        assertThat(second.once("fill", FAILING)).containsExactly(0.1, 3e12);
        assertThat(second.once("read", () -> new double[] {7})).containsExactly(7);
        assertThat(first.interruptions()).isEmpty();
        assertThat(second.interruptions().orElseThrow()).endsWith("- `fill`: a\n- `read`: b\n");
    }

    @Test
    void runWithOtherSettingsIsRejected() throws Exception {
        var _ = new SavedSteps(directory, "--size 1", "a");

        assertThatThrownBy(() -> new SavedSteps(directory, "--size 2", "a"))
                .hasMessageEndingWith("use --size 1");
    }

    @Test
    void directoryWithOtherFilesIsLeftAlone() throws Exception {
        Files.createDirectory(directory.resolve("disk1"));

        assertThatThrownBy(() -> new SavedSteps(directory, "--size 1", "a"))
                .hasMessageContaining("holds other files");
        assertThat(directory.toFile().list()).containsExactly("disk1");
    }
}
