package io.cyxcloud.server.roles;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cyxcloud.events.integrity.BindingEvent.LogRestored;
import io.cyxcloud.events.integrity.BindingEvent.NodeBound;
import io.cyxcloud.events.value.NodeId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LogBindingsTest {
    private static final NodeId A = new NodeId("a");
    private static final NodeId B = new NodeId("b");
    private static final NodeId C = new NodeId("c");

    private final LogBindings log = new LogBindings("new");

    @Test
    void aLogIsServedWhileMostNodesBelongToIt() {
        assertThat(log.hold(List.of(), 1).orElseThrow()).contains("the log is new");
        log.apply(new NodeBound(A, "new"));
        assertThat(log.hold(List.of(A), 1)).isEmpty();
        assertThat(log.hold(List.of(A, B), 1).orElseThrow())
                .as("B outlived its log")
                .contains("1 of 2", "cyxcloud recover");
        log.apply(new NodeBound(B, "old"));
        assertThat(log.hold(List.of(A), 1)).as("B refused to start").isPresent();
        log.apply(new NodeBound(C, "new"));
        assertThat(log.hold(List.of(A, C), 1)).isEmpty();
    }

    @Test
    void onlyARestoredLogTakesOverDirectories(@TempDir Path used, @TempDir Path empty)
            throws IOException {
        List<Path> both = List.of(empty, used);
        assertThat(new LogBindings("old").bind(List.of(used))).isEqualTo("old");
        assertThatThrownBy(() -> log.requireOwn(both, log.bind(both)))
                .hasMessageContaining("belongs to log old");
        assertThat(empty).isEmptyDirectory();

        log.apply(new LogRestored("old"));
        assertThat(log.hold(List.of(A, B), 1)).isEmpty();
        assertThat(log.bind(both)).isEqualTo("new");
        LogBindings old = new LogBindings("old");
        old.apply(new LogRestored("older"));
        assertThat(old.bind(List.of(used))).as("the old brokers return").isEqualTo("new");
    }

    @Test
    void replacedNodesThatStartFirstDoNotConfirmALog() {
        log.apply(new NodeBound(A, "new"));
        assertThat(log.hold(List.of(A), 3).orElseThrow()).contains("only 1 of 3");
        log.apply(new NodeBound(B, "new"));
        assertThat(log.hold(List.of(A, B), 3)).isEmpty();
    }

    @Test
    void aFailedDiskStopsOnlyANodeWithoutAnother(@TempDir Path working) throws IOException {
        Path unreadable = Files.createFile(working.resolve("file"));
        Path readOnly = Path.of("/proc/self");
        assertThatThrownBy(() -> log.bind(List.of(unreadable, readOnly)))
                .isInstanceOf(IOException.class);

        List<Path> all = List.of(unreadable, readOnly, working);
        assertThat(new LogBindings("old").bind(all)).isEqualTo("old");
        assertThat(log.bind(all)).isEqualTo("old");
    }
}
