package io.cyxcloud.admin;

import com.fasterxml.jackson.databind.JsonNode;
import io.cyxcloud.admin.api.AdminCluster;
import io.cyxcloud.admin.api.AdminException;
import io.cyxcloud.admin.api.Caller;
import io.cyxcloud.admin.api.Endpoint;
import io.cyxcloud.events.audit.AuditEvent;
import io.cyxcloud.events.audit.AuditedCall;
import io.cyxcloud.events.log.AuditLog;
import io.cyxcloud.events.log.EventLog;
import io.cyxcloud.events.log.KafkaAccess;
import io.cyxcloud.events.log.LogUnavailableException;
import io.cyxcloud.runtime.log.BrokerLink;
import java.io.IOException;
import java.time.Duration;
import java.util.Locale;
import org.apache.kafka.common.KafkaException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Appends audit events to the log. A change over HTTP requires its event. An operator with a
 * certificate continues without one, because recovery must work while the log is down.
 */
final class LogAuditTrail implements AuditTrail {
    private static final Logger LOG = LoggerFactory.getLogger(LogAuditTrail.class);

    private static final EventLog.Limits COMMAND_LIMITS =
            new EventLog.Limits(0, 1L << 20, Duration.ofSeconds(5), Duration.ofSeconds(4));

    private final AdminCluster.Opener<AuditLog> log;

    /**
     * A command's own producer. Unlike a process context, it does not wait for the cluster to
     * start.
     */
    private record CommandProducer(EventLog log) implements AutoCloseable {
        @Override
        public void close() {
            log.close();
        }
    }

    LogAuditTrail(AdminCluster cluster) {
        this(() -> cluster.shared(AuditLog.class, () -> AuditLog.of(producer(cluster))));
    }

    LogAuditTrail(AdminCluster.Opener<AuditLog> log) {
        this.log = log;
    }

    private static EventLog producer(AdminCluster cluster)
            throws IOException, InterruptedException {
        if (cluster.isServing()) {
            return cluster.context().foregroundLog();
        }
        KafkaAccess kafka = BrokerLink.access(cluster.config().kafka());
        return cluster.shared(
                        CommandProducer.class,
                        () ->
                                new CommandProducer(
                                        new EventLog(kafka, "cyxcloud-audit", COMMAND_LIMITS)))
                .log();
    }

    @Override
    public Pending begin(Caller caller, Endpoint<?, ?> endpoint, JsonNode request)
            throws IOException, InterruptedException {
        try {
            AuditLog opened = log.open();
            AuditEvent.ChangeStarted started =
                    opened.started(call(caller, endpoint), request.toString());
            return (status, error) -> opened.finished(started, status, error);
        } catch (LogUnavailableException | KafkaException e) {
            if (caller.origin() != Caller.Origin.CERTIFICATE) {
                throw AdminException.unavailable(
                        "nothing was changed, because the audit log is unavailable (%s). Try again, or run the command on a machine of the cluster without --endpoint"
                                .formatted(e.getMessage()));
            }
            return (status, _) -> {
                if (status / 100 != 4) { // A rejected request has changed nothing.
                    LOG.warn("{} is not in the audit log: {}", endpoint.id(), e.getMessage());
                }
            };
        }
    }

    @Override
    public void denied(Caller caller, Endpoint<?, ?> endpoint) {
        try {
            log.open().denied(call(caller, endpoint));
        } catch (IOException | KafkaException e) {
            LOG.warn("a denial of {} is not in the audit log: {}", endpoint.id(), e.getMessage());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private static AuditedCall call(Caller caller, Endpoint<?, ?> endpoint) {
        boolean hasKey = caller.origin() != Caller.Origin.CERTIFICATE;
        return new AuditedCall(
                caller.requestId(),
                caller.name(),
                hasKey ? caller.credential().arn() : "",
                hasKey ? caller.credential().accessKey() : "",
                caller.origin().name().toLowerCase(Locale.ROOT).replace('_', '-'),
                caller.peer().address(),
                endpoint.id(),
                endpoint.action());
    }
}
