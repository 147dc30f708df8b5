package io.cyxcloud.server.roles;

import io.cyxcloud.backup.format.LogIdentity;
import io.cyxcloud.events.integrity.BindingEvent;
import io.cyxcloud.events.integrity.BindingEvent.NodeBound;
import io.cyxcloud.events.log.EventTail;
import io.cyxcloud.events.log.KafkaAccess;
import io.cyxcloud.events.log.LogUnavailableException;
import io.cyxcloud.events.topic.RecordKeys;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.events.value.ClusterMap;
import io.cyxcloud.events.value.NodeId;
import io.cyxcloud.events.value.NodeInfo;
import io.cyxcloud.runtime.config.CyxConfig;
import io.cyxcloud.runtime.context.CloseableStack;
import io.cyxcloud.runtime.context.ProcessContext;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.function.Supplier;
import org.apache.kafka.clients.admin.Admin;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps separate roles from serving an empty log in place of a lost one. A server needs no guard,
 * because its disks' labels name their log. Thread-safe.
 */
final class LogGuard {
    private static final Logger LOG = LoggerFactory.getLogger(LogGuard.class);

    private final LogBindings bindings;
    private final int nodesMin;
    private List<NodeId> members = List.of();
    private volatile Optional<String> hold = Optional.empty();

    private LogGuard(LogBindings bindings, int nodesMin) {
        this.nodesMin = nodesMin;
        this.bindings = bindings;
    }

    /**
     * Binds a node's directories, and publishes their log even if it is another. Blocking.
     *
     * @throws OperatorException if it is another
     */
    static void admitNode(ProcessContext context, NodeId node, List<Path> directories)
            throws IOException, InterruptedException {
        LogBindings bindings = read(context.kafka());
        var bound = new NodeBound(node, bindings.bind(directories));
        if (!bindings.contains(bound)) {
            try {
                var _ =
                        context.backgroundLog()
                                .append(Topics.LOG_BINDINGS, RecordKeys.ofText(node.value()), bound)
                                .get();
            } catch (ExecutionException e) {
                throw new LogUnavailableException(
                        "cannot append to %s: %s".formatted(Topics.LOG_BINDINGS, e.getCause()), e);
            }
        }
        bindings.requireOwn(directories, bound.logId());
    }

    /**
     * Binds a metadata instance's directory, and follows the nodes until the parts are closed.
     * Blocking.
     *
     * @return why the instance must neither serve buckets nor write a backup now; does not block
     * @throws OperatorException if the directory belongs to another log
     */
    static Supplier<Optional<String>> admitMetadata(
            ProcessContext context, CyxConfig config, CloseableStack parts)
            throws IOException, InterruptedException {
        Path directory = config.machine().metadataDir();
        LogBindings bindings = new LogBindings(logId(context.kafka()));
        var tail =
                EventTail.following(context.kafka(), Topics.LOG_BINDINGS, EventTail.From.BEGINNING);
        try {
            tail.drain((_, _, event) -> bindings.apply(event));
            bindings.requireOwn(List.of(directory), bindings.bind(List.of(directory)));
        } catch (IOException | RuntimeException e) {
            tail.closeIdle();
            throw e;
        }
        LogGuard guard = new LogGuard(bindings, config.cluster().disksMin());
        parts.add(tail);
        Thread.ofPlatform()
                .daemon()
                .name("log-guard")
                .start(() -> tail.run((_, _, event) -> guard.apply(event)));
        parts.add(context.cluster().watch(guard::apply));
        return () -> guard.hold;
    }

    private static LogBindings read(KafkaAccess kafka) throws InterruptedException {
        LogBindings bindings = new LogBindings(logId(kafka));
        EventTail.readAll(kafka, Topics.LOG_BINDINGS, (_, _, event) -> bindings.apply(event));
        return bindings;
    }

    private static String logId(KafkaAccess kafka) throws InterruptedException {
        Admin admin = Admin.create(kafka.with(Map.of("client.id", "cyxcloud-log-guard")));
        try {
            return LogIdentity.topicId(admin);
        } finally {
            admin.close(Duration.ZERO);
        }
    }

    private synchronized void apply(BindingEvent event) {
        bindings.apply(event);
        decide();
    }

    private synchronized void apply(ClusterMap map) {
        members = map.nodes().stream().map(NodeInfo::id).toList();
        decide();
    }

    private void decide() {
        Optional<String> next = bindings.hold(members, nodesMin);
        if (next.isPresent() && !next.equals(hold)) {
            LOG.warn("serving no bucket: {}", next.get());
        }
        hold = next;
    }
}
