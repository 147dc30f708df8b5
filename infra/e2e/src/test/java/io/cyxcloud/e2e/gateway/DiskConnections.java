package io.cyxcloud.e2e.gateway;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import java.util.List;
import org.slf4j.LoggerFactory;

/** Captures this process's log messages about new connections to disks. */
final class DiskConnections implements AutoCloseable {
    private final Logger logger =
            (Logger) LoggerFactory.getLogger("io.cyxcloud.shardstore.client.DiskConnection");
    private final ListAppender<ILoggingEvent> events = new ListAppender<>();

    DiskConnections() {
        events.start();
        logger.addAppender(events);
    }

    /** Returns one message per connection, which names its transport. */
    List<String> messages() {
        return List.copyOf(events.list).stream()
                .map(ILoggingEvent::getFormattedMessage)
                .filter(message -> message.contains(" over "))
                .toList();
    }

    @Override
    public void close() {
        logger.detachAppender(events);
    }
}
