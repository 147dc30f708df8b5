package io.cyxcloud.infra.roles;

import io.cyxcloud.infra.broker.BrokerServer;
import io.cyxcloud.infra.config.CyxConfig;
import io.cyxcloud.infra.metrics.ProcessMonitor;
import io.cyxcloud.infra.process.Precedence;
import io.cyxcloud.infra.process.StartupWatch;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The roles of a cluster, in the order in which they start; they stop in the reverse order. A
 * role's Java flags are for a process of its own on one machine with all the others.
 */
public enum RoleKind {
    BROKER(
            0,
            "-Xms192m",
            "-Xmn96m",
            "-Xmx400m",
            "-XX:MaxDirectMemorySize=64m",
            "-XX:ReservedCodeCacheSize=64m"),
    RELAY(0, "-Xmx64m", "-XX:MaxDirectMemorySize=256m", "-XX:ReservedCodeCacheSize=48m"),
    // the launcher says why
    PLACEMENT(
            1,
            "-Xmn352m",
            "-XX:SurvivorRatio=20",
            "-Xmx672m",
            "-XX:MaxDirectMemorySize=64m",
            "-XX:ReservedCodeCacheSize=64m"),
    // 14 of them; never the small compiler alone, on which vectors crawl
    NODE(2, "-Xmx96m", "-XX:MaxDirectMemorySize=96m", "-XX:ReservedCodeCacheSize=48m"),
    REPAIR(3, "-Xmx192m", "-XX:MaxDirectMemorySize=128m", "-XX:ReservedCodeCacheSize=64m"),
    GATEWAY(4, "-Xmx384m", "-XX:MaxDirectMemorySize=384m", "-XX:ReservedCodeCacheSize=64m"),
    CONSOLE(5, "-Xmx96m", "-XX:MaxDirectMemorySize=48m", "-XX:ReservedCodeCacheSize=48m"),
    PROJECTION(5, "-Xmx256m", "-XX:MaxDirectMemorySize=64m", "-XX:ReservedCodeCacheSize=48m"),
    NOTIFICATIONS(5, "-Xmx128m", "-XX:MaxDirectMemorySize=48m", "-XX:ReservedCodeCacheSize=48m");

    private static final Logger LOG = LoggerFactory.getLogger(RoleKind.class);

    /** Of broker and metadata; the launcher has the same, and says why. */
    private static final List<String> SHORT_PAUSES =
            List.of(
                    "-XX:MaxTenuringThreshold=1",
                    "-XX:FreqInlineSize=100",
                    "-XX:InlineSmallCode=1000",
                    "-XX:MaxInlineLevel=8",
                    "-XX:+UseTransparentHugePages");

    @SuppressWarnings("ImmutableEnumChecker") // List.of is
    private final List<String> javaFlags;

    private final int stage;

    RoleKind(int stage, String... javaFlags) {
        this.stage = stage;
        this.javaFlags = List.of(javaFlags);
    }

    public List<String> javaFlags() {
        return this == BROKER || this == PLACEMENT
                ? Stream.concat(javaFlags.stream(), SHORT_PAUSES.stream()).toList()
                : javaFlags;
    }

    /** Where a process of it tells of itself, unless another port is configured. */
    private int metricsPort() {
        return switch (this) {
            case BROKER -> throw new IllegalArgumentException("the broker tells nothing");
            case PLACEMENT -> 9_601;
            case NODE -> 9_602;
            case REPAIR -> 9_603;
            case GATEWAY -> 9_604;
            case CONSOLE -> 9_605;
            case PROJECTION -> 9_606;
            case NOTIFICATIONS -> 9_607;
            case RELAY -> 9_608;
        };
    }

    /** What has a higher number needs what has a lower one: it starts later and stops sooner. */
    public int stage() {
        return stage;
    }

    /** The subcommand of {@code cyxcloud} that runs it. */
    public String command() {
        return name().toLowerCase(Locale.ROOT);
    }

    /**
     * Starts the role alone in this process; closing what it returns stops it.
     *
     * @param ended told, with why, when the role has stopped by itself
     */
    public AutoCloseable start(CyxConfig config, Consumer<String> ended) throws Exception {
        if (this != BROKER && this != PLACEMENT && this != GATEWAY) {
            return startAlone(config, ended);
        }
        var _ = Precedence.shortenTurns(); // every request waits for these three
        AutoCloseable role = startAlone(config, ended);
        Precedence.holdBackLongRunners();
        return role;
    }

    private AutoCloseable startAlone(CyxConfig config, Consumer<String> ended) throws Exception {
        StartupWatch startup = new StartupWatch(config.kafka().waitMax(), LOG::info);
        if (this == BROKER) {
            try (var _ = startup.reportRecovery(command())) {
                return BrokerServer.start(config.broker());
            }
        }
        Closeables parts = new Closeables();
        try {
            ProcessMonitor monitor =
                    parts.add(ProcessMonitor.serve(config.metrics(), command(), metricsPort()));
            monitor.vitals().expect(name(config));
            if (this == RELAY) {
                parts.add(RelayRole.start(config, monitor));
                return parts;
            }
            ProcessContext context =
                    parts.add(ProcessContext.connect(config, false, ended, monitor, startup));
            parts.add(start(config, context));
            return parts;
        } catch (Exception e) {
            parts.close();
            throw e;
        }
    }

    /** By which the process's vitals know it. */
    private String name(CyxConfig config) {
        return this == NODE ? config.node().id() : command();
    }

    /** Starts the role in a process with others. Broker and relay always have one of their own. */
    public AutoCloseable start(CyxConfig config, ProcessContext context) throws Exception {
        StartAttempts attempts = new StartAttempts(name(config), () -> startOnce(config, context));
        return attempts.run(context.startup());
    }

    private AutoCloseable startOnce(CyxConfig config, ProcessContext context) throws Exception {
        return switch (this) {
            case BROKER, RELAY ->
                    throw new IllegalArgumentException("a " + command() + " has its own process");
            case PLACEMENT -> PlacementRole.start(config, context);
            case NODE -> {
                try (var _ = context.startup().reportRecovery(name(config))) {
                    yield NodeRole.start(config, context);
                }
            }
            case REPAIR -> RepairRole.start(config, context);
            case GATEWAY -> GatewayRole.start(config, context);
            case CONSOLE -> ConsoleRole.start(config, context);
            case PROJECTION -> ProjectionRole.start(config, context);
            case NOTIFICATIONS -> NotificationsRole.start(config, context);
        };
    }
}
