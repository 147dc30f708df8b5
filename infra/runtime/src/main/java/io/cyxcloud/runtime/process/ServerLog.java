package io.cyxcloud.runtime.process;

import static java.util.Objects.requireNonNull;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.joran.JoranConfigurator;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.Appender;
import ch.qos.logback.core.UnsynchronizedAppenderBase;
import ch.qos.logback.core.joran.spi.JoranException;
import ch.qos.logback.core.status.Status;
import io.cyxcloud.events.thread.BackgroundThread;
import io.cyxcloud.runtime.error.OperatorException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import org.slf4j.LoggerFactory;
import org.slf4j.Marker;
import org.slf4j.MarkerFactory;

/**
 * Sends a server's messages to a rolling file, and only its warnings and errors to standard error.
 * Only this class's own thread touches the file, so a disk that hangs blocks no caller. While the
 * queue is full, or once the file has failed, all messages go to standard error. Thread-safe.
 */
public final class ServerLog implements AutoCloseable {
    /** Names the file; {@code -} stands for standard error. */
    public static final String VARIABLE = "CYXCLOUD_SERVER_LOG";

    /** Marks a message that is no warning, but explains to the operator why the start waits. */
    public static final Marker PROGRESS = MarkerFactory.getMarker("PROGRESS");

    static final int QUEUED_MAX = 4_096;
    private static final Duration WRITE_PERIOD = Duration.ofMillis(250);
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(2);

    private final BlockingQueue<ILoggingEvent> queue = new ArrayBlockingQueue<>(QUEUED_MAX);
    private final BackgroundThread writer = new BackgroundThread("server-log");
    private final Logger root;
    private final String target;
    private final Optional<Appender<ILoggingEvent>> terminal;
    private final AtomicBoolean mayBeMissing = new AtomicBoolean();
    private volatile boolean hasFailed;

    ServerLog(Logger root, String target) {
        this.root = root;
        this.target = target;
        // An operator's own configuration of Logback has no such appender, and stays as it is.
        this.terminal =
                target.equals("-")
                        ? Optional.empty()
                        : Optional.ofNullable(root.getAppender("ERR"));
        if (terminal.isPresent()) {
            var appender =
                    new UnsynchronizedAppenderBase<ILoggingEvent>() {
                        @Override
                        protected void append(ILoggingEvent event) {
                            enqueue(event);
                        }
                    };
            appender.setContext(root.getLoggerContext());
            appender.start();
            root.addAppender(appender);
            root.detachAppender(terminal.get());
        }
    }

    /** Starts to queue messages. Call it after {@link LogSetup#toConsole}. */
    public static ServerLog install() {
        // JSON is meant for a collector, which reads standard error.
        String target = System.getenv().getOrDefault(VARIABLE, LogSetup.isJson() ? "-" : "");
        return new ServerLog((Logger) LoggerFactory.getLogger(Logger.ROOT_LOGGER_NAME), target);
    }

    /** Starts to write, and returns the file, if there is one. Call it once. Does not block. */
    public Optional<Path> open(Path defaultFile) {
        if (terminal.isEmpty()) {
            return Optional.empty();
        }
        Path file = target.isEmpty() ? defaultFile : Path.of(target).toAbsolutePath();
        writer.start(() -> write(file));
        return Optional.of(file);
    }

    /** Has the file created again if it was deleted. Does not block. */
    public void reopenIfMissing() {
        mayBeMissing.set(true);
    }

    /** Does not warn about an unavailable log while a condition holds, which must not block. */
    public void expectOutage(BooleanSupplier condition) {
        root.getLoggerContext().addTurboFilter(new ExpectedOutage(condition));
    }

    private void enqueue(ILoggingEvent event) {
        event.prepareForDeferredProcessing();
        if (hasFailed
                || !queue.offer(event)
                || event.getLevel().isGreaterOrEqual(Level.WARN)
                || List.of(PROGRESS).equals(event.getMarkerList())) {
            terminal.orElseThrow().doAppend(event);
        }
    }

    private void write(Path file) throws InterruptedException {
        LoggerContext logs = new LoggerContext();
        try {
            configure(logs, file);
            for (boolean isRunning = true; isRunning; ) {
                isRunning = writer.pause(WRITE_PERIOD);
                if (mayBeMissing.getAndSet(false) && !Files.exists(file)) {
                    logs.reset();
                    configure(logs, file);
                }
                for (ILoggingEvent event = queue.poll(); event != null; event = queue.poll()) {
                    logs.getLogger(Logger.ROOT_LOGGER_NAME).callAppenders(event);
                }
            }
        } catch (JoranException | IOException | OperatorException e) {
            fail(file, OperatorException.describe(e));
        } finally {
            logs.stop();
        }
    }

    private void configure(LoggerContext logs, Path file) throws JoranException, IOException {
        FileOwners.createTrustedParents(file);
        logs.putProperty(LogSetup.FILE, file.toString());
        logs.getStatusManager()
                .add((Status status) -> {
                    if (status.getLevel() == Status.ERROR) {
                        fail(file, status.getThrowable() == null ? status : status.getThrowable());
                    }
                });
        JoranConfigurator configurator = new JoranConfigurator();
        configurator.setContext(logs);
        configurator.doConfigure(
                requireNonNull(ServerLog.class.getResource("/" + LogSetup.configuration("file"))));
    }

    private void fail(Path file, Object reason) {
        if (!hasFailed) {
            hasFailed = true;
            root.warn(
                    "cannot write {}, so messages go to standard error: {}",
                    file,
                    reason.toString());
        }
    }

    /** Waits up to 2 s for the queued messages to be written. */
    @Override
    public void close() {
        writer.stop(STOP_TIMEOUT);
    }
}
