package io.cyxcloud.server.roles;

import io.cyxcloud.events.value.DiskEndpoint;
import io.cyxcloud.jobs.notification.ConfiguredTargets;
import io.cyxcloud.kafka.broker.BrokerServer;
import io.cyxcloud.kafka.recovery.ReplicaFiles;
import io.cyxcloud.runtime.config.CyxConfig;
import io.cyxcloud.runtime.config.ResourceBudget;
import io.cyxcloud.runtime.config.sections.SchemaSection;
import io.cyxcloud.runtime.context.CloseableStack;
import io.cyxcloud.runtime.context.ProcessContext;
import io.cyxcloud.runtime.error.OperatorException;
import io.cyxcloud.runtime.log.BrokerLink;
import io.cyxcloud.runtime.log.Readers;
import io.cyxcloud.runtime.metrics.ProcessMonitor;
import io.cyxcloud.runtime.process.StartupWatch;
import io.cyxcloud.runtime.trace.Traces;
import java.lang.management.ManagementFactory;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The roles of a cluster in startup order; they stop in reverse order. */
public enum RoleKind {
    BROKER,
    RELAY,
    METADATA,
    DISK,
    REPAIR,
    GATEWAY,
    WORKER,
    CONSOLE,
    PROJECTION;

    /** Returns the default port for metrics and health checks. */
    private int metricsPort() {
        return switch (this) {
            case BROKER -> throw new IllegalArgumentException("the broker has no metrics port");
            case METADATA -> 9_601;
            case DISK -> 9_602;
            case REPAIR -> 9_603;
            case GATEWAY -> 9_604;
            case CONSOLE -> 9_605;
            case PROJECTION -> 9_606;
            case RELAY -> 9_608;
            case WORKER -> 9_609;
        };
    }

    /** Returns the name that {@code cyxcloud role} takes. */
    public String command() {
        return name().toLowerCase(Locale.ROOT);
    }

    /** Returns the role's name in reports: the command, then this process as pid@host. */
    String processName() {
        return command() + " " + processId();
    }

    private static String processId() {
        return ManagementFactory.getRuntimeMXBean().getName();
    }

    /**
     * Checks the settings that the roles read, but not the files, hosts and ports that they name.
     *
     * @throws OperatorException if one is invalid
     */
    public static void check(Collection<RoleKind> kinds, CyxConfig config) {
        var _ = SchemaSection.registryUrl(config.schema());
        var _ = Setting.parse("metadata.query", () -> ProcessContext.instances(config));
        for (String broker : config.kafka().bootstrapServers().split(",", -1)) {
            var _ =
                    Setting.parse(
                            "kafka.bootstrapServers", () -> DiskEndpoint.parse(broker.strip()));
        }
        Traces.check(config.traces());
        if (!Collections.disjoint(kinds, List.of(GATEWAY, WORKER, CONSOLE))) {
            var _ = ConfiguredTargets.of(config);
        }
        for (RoleKind kind : kinds) {
            switch (kind) {
                case BROKER -> BrokerServer.check(config.broker());
                case METADATA -> PlacementRole.check(config);
                case DISK -> DiskRole.check(config);
                case GATEWAY -> GatewayRole.check(config);
                case WORKER -> WorkerRole.check(config);
                case CONSOLE -> ConsoleRole.check(config);
                case PROJECTION -> ProjectionRole.check(config.projection());
                case RELAY, REPAIR -> {} // The types and bounds of their keys suffice.
            }
        }
    }

    /**
     * Starts the role as the only one in this process. Close the result to stop it.
     *
     * @param onFailure receives the reason if the role stops unexpectedly
     */
    public AutoCloseable start(CyxConfig config, Consumer<String> onFailure) throws Exception {
        check(List.of(this), config);
        // Not a static field: commands load this class before they choose the log destination.
        Logger log = LoggerFactory.getLogger(RoleKind.class);
        StartupWatch startup = new StartupWatch(config.kafka().waitMax(), log::info);
        if (this == BROKER) {
            try (var _ = startup.reportRecovery(command())) {
                return BrokerServer.start(
                        config, directory -> new ReplicaFiles(directory).restoreEpochs());
            }
        }
        CloseableStack parts = new CloseableStack();
        try {
            ProcessMonitor monitor =
                    parts.add(ProcessMonitor.serve(config.metrics(), command(), metricsPort()));
            ResourceBudget budget = ResourceBudget.ofProcess();
            ResourceBudget.Memory memory =
                    budget.memory(
                            this == METADATA ? budget.metadataCacheBytes(config.metadata()) : 0,
                            this == DISK ? config.diskDirs().size() : 0);
            log.info("budget: {}", memory);
            monitor.export(memory);
            monitor.healthChecks().expect(name(config));
            if (this == RELAY) {
                parts.add(RelayRole.start(config, monitor));
                return parts;
            }
            ProcessContext context =
                    parts.add(
                            ProcessContext.connect(
                                    config,
                                    BrokerLink.access(config.kafka()),
                                    false,
                                    onFailure,
                                    monitor,
                                    startup));
            parts.add(RulesWatch.guard(context.kafka(), context::roleFailed));
            if (this == PROJECTION) {
                parts.add(Readers.join(context.kafka(), command()));
            }
            parts.add(start(config, context));
            parts.add(RoleReporter.start(processId(), List.of(this), context));
            return parts;
        } catch (Exception e) {
            parts.close();
            throw e;
        }
    }

    /** Returns the role's name in health checks. */
    private String name(CyxConfig config) {
        return this == DISK ? config.disk().id() : command();
    }

    /**
     * Starts the role in a process shared with other roles. The broker and the relay always need
     * their own process.
     */
    public AutoCloseable start(CyxConfig config, ProcessContext context) throws Exception {
        StartAttempts attempts = new StartAttempts(name(config), () -> startOnce(config, context));
        return attempts.run(context.startup());
    }

    private AutoCloseable startOnce(CyxConfig config, ProcessContext context) throws Exception {
        return switch (this) {
            case BROKER, RELAY ->
                    throw new IllegalArgumentException(
                            "a " + command() + " must run in its own process");
            case METADATA -> PlacementRole.start(config, context);
            case DISK -> DiskRole.start(config, context);
            case REPAIR -> RepairRole.start(config, context);
            case GATEWAY -> GatewayRole.start(config, context);
            case WORKER -> WorkerRole.start(config, context);
            case CONSOLE -> ConsoleRole.start(config, context);
            case PROJECTION -> ProjectionRole.start(config, context);
        };
    }
}
