package io.cyxcloud.server.machine.run;

import io.cyxcloud.events.log.KafkaAccess;
import io.cyxcloud.server.broker.BrokerLink;
import io.cyxcloud.server.config.CyxConfig;
import io.cyxcloud.server.context.ProcessContext;
import io.cyxcloud.server.metrics.ProcessMonitor;
import io.cyxcloud.server.process.StartupWatch;
import io.cyxcloud.server.roles.RoleKind;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The roles that run in this process. They stop in reverse order of kind; roles of the same kind
 * stop in parallel. Thread-safe.
 */
public final class LocalRoles implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(LocalRoles.class);

    private static final int METRICS_PORT = 9_600;

    private record Running(RoleKind kind, AutoCloseable role) {}

    private final Map<String, Running> running = new LinkedHashMap<>();
    private final String process;
    private final Consumer<String> onFailure;
    private final CyxConfig shared;
    private final StartupWatch startup;
    private @Nullable ProcessMonitor monitor;
    private @Nullable ProcessContext context;

    /**
     * Creates an empty set of roles.
     *
     * @param process the command that runs them, for the metrics
     * @param onFailure receives the reason when a role stops unexpectedly, on any thread
     * @param shared configures the Kafka clients that the roles share; its certificate must have
     *     the permissions of them all
     */
    public LocalRoles(
            String process, CyxConfig shared, StartupWatch startup, Consumer<String> onFailure) {
        this.process = process;
        this.onFailure = onFailure;
        this.startup = startup;
        this.shared = shared;
    }

    /** Registers roles that will be started. The process is not ready until they have started. */
    public synchronized void expect(List<String> names) {
        if (!names.isEmpty()) {
            ProcessMonitor opened = monitor();
            names.forEach(opened.healthChecks()::expect);
        }
    }

    /** Starts a role and returns once it is running. */
    public void start(RoleSpec spec) throws Exception {
        CyxConfig config = spec.config().load();
        AutoCloseable role = spec.kind().start(config, context(BrokerLink.access(shared.kafka())));
        synchronized (this) {
            running.put(spec.name(), new Running(spec.kind(), role));
        }
    }

    /** Stops a running role. */
    public void stop(String name) throws Exception {
        Running role;
        synchronized (this) {
            role = running.remove(name);
        }
        if (role == null) {
            throw new IllegalStateException(name + " is not running");
        }
        role.role().close();
    }

    @Override
    public void close() {
        List<RoleKind> kinds = List.of(RoleKind.values()).reversed();
        for (RoleKind kind : kinds) {
            List<Thread> stopping = new ArrayList<>();
            for (AutoCloseable role : remove(kind)) {
                stopping.add(Thread.ofPlatform().start(() -> close(role)));
            }
            stopping.forEach(LocalRoles::join);
        }
        synchronized (this) {
            if (context != null) {
                context.close();
            }
            if (monitor != null) {
                monitor.close();
            }
        }
    }

    /** Returns the shared resources, waiting for the log on the first call. */
    synchronized ProcessContext context(KafkaAccess kafka) throws InterruptedException {
        if (context == null) {
            context = ProcessContext.connect(shared, kafka, true, onFailure, monitor(), startup);
        }
        return context;
    }

    private synchronized ProcessMonitor monitor() {
        if (monitor == null) {
            monitor = ProcessMonitor.serve(shared.metrics(), process, METRICS_PORT);
        }
        return monitor;
    }

    private synchronized List<AutoCloseable> remove(RoleKind kind) {
        List<AutoCloseable> removed =
                running.values().stream()
                        .filter(one -> one.kind() == kind)
                        .map(Running::role)
                        .toList();
        running.values().removeIf(one -> one.kind() == kind);
        return removed;
    }

    static void close(AutoCloseable role) {
        try {
            role.close();
        } catch (Exception e) {
            LOG.warn("failed to stop {}", role, e);
        }
    }

    private static void join(Thread thread) {
        try {
            thread.join();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
