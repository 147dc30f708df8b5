package io.cyxcloud.runtime.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.util.LogbackMDCAdapter;
import ch.qos.logback.core.read.ListAppender;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ServerLogTest {
    private final Logger root = new LoggerContext().getLogger(Logger.ROOT_LOGGER_NAME);
    private final ListAppender<ILoggingEvent> terminal = new ListAppender<>();

    ServerLogTest() {
        root.getLoggerContext().setMDCAdapter(new LogbackMDCAdapter());
        terminal.list = new CopyOnWriteArrayList<>();
        terminal.setName("ERR");
        terminal.start();
        root.addAppender(terminal);
    }

    @Test
    void onlyWarningsAndProgressReachTheTerminal(@TempDir Path directory) {
        Path file = directory.resolve("new/server.log");
        try (ServerLog log = new ServerLog(root, "")) {
            root.info("early detail");
            assertThat(log.open(file)).contains(file);
            root.warn("problem");
            root.info(ServerLog.PROGRESS, "waiting");
            await().untilAsserted(
                            () -> assertThat(file).content().contains("early detail", "problem"));
        }
        assertThat(terminal.list)
                .map(ILoggingEvent::getMessage)
                .containsExactly("problem", "waiting");
    }

    @Test
    @Tag("faults") // Only root can give a file away.
    void rootDoesNotLogToAnotherUsersDirectory(@TempDir Path directory) throws IOException {
        Files.setAttribute(directory, "unix:uid", 65_534);
        try (ServerLog log = new ServerLog(root, "")) {
            var _ = log.open(directory.resolve("server.log"));
            await().until(() -> !terminal.list.isEmpty());
        }
        assertThat(terminal.list.getFirst().getFormattedMessage())
                .contains("could replace the files");
        assertThat(directory).isEmptyDirectory();
    }

    @Test
    void aDeletedFileReturns(@TempDir Path directory) throws IOException {
        Path file = directory.resolve("server.log");
        try (ServerLog log = new ServerLog(root, "")) {
            assertThat(log.open(file)).contains(file);
            await().until(() -> Files.deleteIfExists(file));
            log.reopenIfMissing();
            await().until(() -> Files.exists(file));
            root.info("later detail");
        }
        assertThat(file).content().contains("later detail");
        assertThat(terminal.list).isEmpty();
    }

    @Test
    void anExpectedOutageHidesNoOtherWarning() {
        AtomicBoolean isLast = new AtomicBoolean();
        try (ServerLog log = new ServerLog(root, "-")) {
            log.expectOutage(isLast::get);
            root.warn("cannot commit", new TimeoutException());
            isLast.set(true);
            root.warn("cannot commit", new TimeoutException());
            root.warn("failed to write {}", "segment");
        }
        assertThat(terminal.list)
                .map(event -> event.getLevel().toString())
                .containsExactly("WARN", "INFO", "WARN");
    }

    @Test
    void aWriterThatTakesNothingBlocksNobody() {
        try (var _ = new ServerLog(root, "")) {
            for (int i = 0; i <= ServerLog.QUEUED_MAX; i++) {
                root.info("detail");
            }
        }
        assertThat(terminal.list).hasSize(1);
    }

    @ParameterizedTest
    @CsvSource({"/dev/full", "/dev/null/server.log"})
    void theTerminalReplacesAFileThatFails(String target) {
        try (ServerLog log = new ServerLog(root, target)) {
            assertThat(log.open(Path.of("unused"))).contains(Path.of(target));
            root.info("first");
            await().until(() -> terminal.list.toString().contains("cannot write " + target));
            root.info("second");
        }
        assertThat(terminal.list.getLast().getMessage()).isEqualTo("second");
    }
}
