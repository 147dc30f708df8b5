package io.cyxcloud.runtime.process;

import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.IThrowableProxy;
import ch.qos.logback.core.filter.Filter;
import ch.qos.logback.core.spi.FilterReply;
import org.apache.kafka.common.errors.NotControllerException;

/**
 * Drops the errors that Kafka logs in normal operation, and keeps the other messages of their
 * loggers. Logback creates it. Thread-safe.
 */
public final class ExpectedKafkaErrors extends Filter<ILoggingEvent> {
    @Override
    public FilterReply decide(ILoggingEvent event) {
        boolean expected =
                switch (event.getLoggerName()) {
                    // A new replica reports each partition that it creates.
                    case "state.change.logger" ->
                            String.valueOf(event.getFormattedMessage())
                                    .endsWith("to exist, but it was missing. Creating...");
                    // A request has arrived during an election. Its sender retries.
                    case "kafka.server.ControllerApis" -> isNotController(event);
                    // Kafka indexes the records that a replica has fetched before its start.
                    case "org.apache.kafka.storage.internals.log.LogLoader" ->
                            String.valueOf(event.getFormattedMessage())
                                    .contains("Could not find offset index file");
                    // An external Kafka cannot skip offsets, so a restore pads them.
                    case "org.apache.kafka.clients.admin.internals.DeleteRecordsHandler" ->
                            String.valueOf(event.getFormattedMessage())
                                    .contains("OFFSET_OUT_OF_RANGE");
                    default -> false;
                };
        return expected ? FilterReply.DENY : FilterReply.NEUTRAL;
    }

    private static boolean isNotController(ILoggingEvent event) {
        for (IThrowableProxy cause = event.getThrowableProxy();
                cause != null;
                cause = cause.getCause()) {
            if (cause.getClassName().equals(NotControllerException.class.getName())) {
                return true;
            }
        }
        return false;
    }
}
