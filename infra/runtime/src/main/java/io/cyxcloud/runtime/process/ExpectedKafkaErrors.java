package io.cyxcloud.runtime.process;

import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.IThrowableProxy;
import ch.qos.logback.core.filter.Filter;
import ch.qos.logback.core.spi.FilterReply;
import java.util.concurrent.CancellationException;
import org.apache.kafka.common.errors.NotControllerException;
import org.apache.kafka.common.errors.NotEnoughReplicasException;
import org.apache.kafka.common.errors.NotLeaderOrFollowerException;

/**
 * Drops the warnings and errors that Kafka and Vert.x log in normal operation, and keeps the other
 * messages of their loggers. Logback creates it. Thread-safe.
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
                    // A starting replica was stopped, as when a further machine takes its place.
                    // Replica reports a start that fails for any other reason.
                    case "kafka.server.BrokerServer" ->
                            isCausedBy(event, CancellationException.class)
                                    // The last machine to stop has no quorum.
                                    || says(event, "controller to approve controlled shutdown");
                    // ExtendedBroker.shutdown marks the coordinators as active, to end their
                    // threads.
                    case "org.apache.kafka.coordinator.group.GroupCoordinatorService",
                            "org.apache.kafka.coordinator.share.ShareCoordinatorService" ->
                            says(event, "coordinator is already running");
                    // A new replica fetches before the leader has learned of it, and retries.
                    case "kafka.cluster.Partition" -> says(event, "exist in the leader node");
                    // A request has arrived during an election. Its sender retries.
                    case "kafka.server.ControllerApis" ->
                            isCausedBy(event, NotControllerException.class);
                    // The groups have moved to another replica, as when several machines start or
                    // stop.
                    case "org.apache.kafka.coordinator.common.runtime.CoordinatorRuntime" ->
                            isCausedBy(event, NotLeaderOrFollowerException.class)
                                    // This replica stops while it loads the groups of another.
                                    || says(event, "Coordinator loader is closed");
                    // The transactions have moved in the same way. Their producers retry.
                    case "kafka.coordinator.transaction.TransactionCoordinator" ->
                            says(event, "error NOT_COORDINATOR");
                    // Other machines have stopped. Each writer retries ten times a second, and
                    // reports its own failure.
                    case "kafka.server.ReplicaManager" ->
                            isCausedBy(event, NotEnoughReplicasException.class);
                    // Kafka indexes the records that a replica has fetched before its start.
                    case "org.apache.kafka.storage.internals.log.LogLoader" ->
                            says(event, "Could not find offset index file");
                    // Those records can be of a later epoch, which Kafka then adopts.
                    case "org.apache.kafka.raft.QuorumState" ->
                            says(event, "smaller than last written");
                    // An external Kafka cannot skip offsets, so a restore pads them.
                    case "org.apache.kafka.clients.admin.internals.DeleteRecordsHandler" ->
                            says(event, "OFFSET_OUT_OF_RANGE");
                    // A disk is under /tmp, as in a trial. The state can be rebuilt from the log.
                    case "org.apache.kafka.streams.processor.internals.StateDirectory" ->
                            says(event, "Using an OS temp directory");
                    // Two brokers create one of Kafka's own topics at once.
                    case "kafka.server.DefaultAutoTopicCreationManager" ->
                            says(event, "TOPIC_ALREADY_EXISTS");
                    // Both ends close a TLS connection at once, as when two machines stop.
                    case "io.vertx.core.net.impl.ConnectionBase" ->
                            says(event, "SSLEngine closed already");
                    default -> false;
                };
        return expected ? FilterReply.DENY : FilterReply.NEUTRAL;
    }

    private static boolean says(ILoggingEvent event, String text) {
        return String.valueOf(event.getFormattedMessage()).contains(text);
    }

    private static boolean isCausedBy(ILoggingEvent event, Class<?> type) {
        for (IThrowableProxy cause = event.getThrowableProxy();
                cause != null;
                cause = cause.getCause()) {
            if (cause.getClassName().equals(type.getName())) {
                return true;
            }
        }
        return false;
    }
}
