package io.cyxcloud.runtime.process;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.spi.LoggingEvent;
import ch.qos.logback.classic.spi.ThrowableProxy;
import ch.qos.logback.core.spi.FilterReply;
import java.io.IOException;
import java.util.concurrent.CancellationException;
import org.junit.jupiter.api.Test;

class ExpectedKafkaErrorsTest {
    @Test
    void dropsACancelledStartButNotAFailedOne() {
        assertThat(decide(new CancellationException())).isEqualTo(FilterReply.DENY);
        assertThat(decide(new IOException())).isEqualTo(FilterReply.NEUTRAL);
    }

    private static FilterReply decide(Exception cause) {
        LoggingEvent event = new LoggingEvent();
        event.setLoggerName("kafka.server.BrokerServer");
        event.setThrowableProxy(new ThrowableProxy(new IllegalStateException(cause)));
        return new ExpectedKafkaErrors().decide(event);
    }
}
