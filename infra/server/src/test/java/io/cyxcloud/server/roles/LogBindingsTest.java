package io.cyxcloud.server.roles;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cyxcloud.events.integrity.BindingEvent.LogCreated;
import io.cyxcloud.events.integrity.BindingEvent.LogRestored;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LogBindingsTest {
    private final LogBindings log = new LogBindings();

    @Test
    void aNewClusterDoesNotTakeOverDirectories(@TempDir Path used, @TempDir Path empty)
            throws IOException {
        new LogBindings().bind("old", List.of(used));
        assertThat(log.isDeclared()).isFalse();
        assertRefuses(log, "new", List.of(empty, used), "old");

        log.apply(new LogCreated(0));
        assertThat(log.isDeclared()).isTrue();
        assertRefuses(log, "new", List.of(empty, used), "old");
        assertThat(empty).isEmptyDirectory();
    }

    @Test
    void aRestoredLogTakesOverDirectoriesForGood(@TempDir Path used) throws IOException {
        LogBindings old = new LogBindings();
        old.apply(new LogRestored("older", "", List.of(), List.of()));
        old.bind("old", List.of(used));

        log.apply(new LogRestored("old", "", List.of(), List.of()));
        assertThat(log.isDeclared()).isTrue();
        log.bind("new", List.of(used));
        assertRefuses(old, "old", List.of(used), "new");
    }

    @Test
    void aFailedDriveStopsOnlyADiskWithoutAnother(@TempDir Path working) throws IOException {
        Path unreadable = Files.createFile(working.resolve("file"));
        Path readOnly = Path.of("/proc/self");
        assertThatThrownBy(() -> log.bind("new", List.of(unreadable, readOnly)))
                .isInstanceOf(IOException.class);

        List<Path> all = List.of(unreadable, readOnly, working);
        new LogBindings().bind("old", all);
        assertRefuses(log, "new", all, "old");
    }

    private static void assertRefuses(
            LogBindings log, String logId, List<Path> directories, String boundId) {
        assertThatThrownBy(() -> log.bind(logId, directories))
                .hasMessageContainingAll("belongs to log " + boundId, "cyxcloud recover");
    }
}
